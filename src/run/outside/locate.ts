import { BlockList, isIP } from 'node:net';
import { asText, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { RunContext } from '../context.ts';
import type { RedisServer } from '../watch/world.ts';

/** `unknown`: the name did not resolve, or the cluster's addresses could not be listed. */
type Place = 'inside' | 'outside' | 'unknown';
type Locate = (host: string, from: RedisServer) => Promise<Place>;

/** A `loadBalancerIP` is only a request, and production may hold that address. */
const addressFields: Readonly<Record<string, readonly string[]>> = {
  Pod: ['status.podIPs.ip', 'status.hostIP'],
  Node: ['status.addresses.address', 'spec.podCIDRs'],
  Service: [
    ...['spec.clusterIPs', 'spec.externalIPs'],
    ...['status.loadBalancer.ingress.ip', 'status.loadBalancer.ingress.hostname'],
  ],
};
/** How long any answer but `inside` holds, because the lists of a large cluster are costly. */
const answerLastsUs = 10_000_000;

function addressesOf(object: KubeObject): string[] {
  const step = (values: unknown[], key: string): unknown[] =>
    values.flatMap((value) => valueAt(value, [key]));
  return (addressFields[object.kind] ?? [])
    .flatMap((path) => path.split('.').reduce(step, [object]))
    .flatMap((value) => asText(value) ?? []);
}

function familyOf(ip: string): 'ipv4' | 'ipv6' {
  return isIP(ip) === 6 ? 'ipv6' : 'ipv4';
}

/** Tells whether a host is, or was, a pod, Service or node of the cluster. It never dials the host. */
export function hostLocator({ provider, recorder, signal }: RunContext): Locate {
  const own = new BlockList();
  const add = (range: string): void => {
    const [ip = '', bits = isIP(ip) === 6 ? 128 : 32] = range.split('/');
    if (isIP(ip)) own.addSubnet(ip, Number(bits), familyOf(ip));
  };
  ['127.0.0.0/8', '0.0.0.0', '::/127'].forEach(add);

  // Only the server's own container has its hostAliases and search domains.
  const resolve = async (host: string, { pod, container }: RedisServer): Promise<string[]> => {
    if (isIP(host)) return [host];
    const argv = ['getent', 'ahosts', host];
    const { stdout } = await provider.exec(pod, container, argv, { timeoutMs: 5000 }, signal);
    return String(stdout).split(/\s+/).filter(isIP);
  };
  const locate: Locate = async (host, from) => {
    const ips = await resolve(host, from);
    if (ips.length === 0) return 'unknown';
    const isOwn = (): boolean => ips.some((ip) => own.check(ip, familyOf(ip)));
    for (const event of recorder.events) if (event.kind === 'pod') event.pod.ips.forEach(add);
    if (isOwn()) return 'inside';
    // The run's own namespace needs no further rights.
    const near = await Promise.all(['Service', 'Pod'].map((of) => provider.list(of, null, signal)));
    for (const address of near.flat().flatMap(addressesOf)) {
      if (address !== 'None') (await resolve(address, from)).forEach(add);
    }
    if (isOwn()) return 'inside';
    for (const kind of ['Node', 'Service', 'Pod']) {
      (await provider.listEverywhere?.(kind, signal))?.flatMap(addressesOf).forEach(add);
      if (isOwn()) return 'inside';
    }
    return 'outside';
  };

  const answers = new Map<string, { readonly atUs: number; readonly place: Promise<Place> }>();
  return async (host, from) => {
    const key = isIP(host) ? host : `${host} ${from.uid}`;
    const known = answers.get(key);
    const atUs = recorder.nowUs();
    if (known && (atUs - known.atUs < answerLastsUs || (await known.place) === 'inside'))
      return known.place;
    const place = locate(host, from).catch((): Place => 'unknown');
    answers.set(key, { atUs, place });
    return place;
  };
}
