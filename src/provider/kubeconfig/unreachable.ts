import { lookup } from 'node:dns/promises';
import { BlockList } from 'node:net';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { formatMs } from '../../model/duration.ts';
import { asList, asMap, asText } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import { probeTcp } from '../../platform/tcp-probe.ts';
import { addressOf, type LoadBalancer, readyNodes } from './load-balancer.ts';

/** What is known of a LoadBalancer Service that has not answered yet. */
export interface Unanswered {
  readonly service: LoadBalancer;
  /** The Events about it, oldest first; null when we may not read them. */
  readonly events: readonly KubeObject[] | null;
  /** How long it has existed at least. */
  readonly ageMs: number;
  /** Its address, and for how long that has not answered; null while it has none. */
  readonly address: {
    readonly host: string;
    readonly isPrivate: boolean;
    readonly silentMs: number;
  } | null;
}

/** A controller marks a new Service within seconds, even if its address takes minutes. */
const controllerMs = 15_000;
/** A public address may take minutes to answer, because of DNS and health checks. */
const privateAddressMs = 30_000;
const everyMs = 200;
const probe = { timeoutMs: 1000, settleMs: 100 };

/** Why the Service will not be reached from this host; null while it still may be. */
export function hopeless({ service, events, ageMs, address }: Unanswered): string | null {
  const what = `LoadBalancer Service ${service.metadata.name}`;
  if (address !== null) {
    return address.isPrivate && address.silentMs >= privateAddressMs
      ? `${what} has the private address ${address.host}, which does not answer this host`
      : null;
  }
  if (ageMs < controllerMs) return null;
  const last = events?.at(-1);
  if (last?.type === 'Warning') return `${what} gets no address (${asText(last.message)})`;
  const { finalizers = [] } = service.metadata;
  const marks = [...finalizers, ...asList(asMap(service.status).conditions), ...(events ?? [])];
  return marks.length === 0 ? `no controller gives ${what} an address` : null;
}

interface Watched {
  readonly connection: KubeConnection;
  readonly namespace: string;
  readonly service: string;
  /** When the Service existed at the latest, by `performance.now()`. */
  readonly createdMs: number;
  readonly timeoutMs: number;
}

/** As in `WithoutLoadBalancer`. */
export async function whyUnreachable(
  { connection, namespace, service: name, createdMs, timeoutMs }: Watched,
  signal: AbortSignal,
): Promise<string | null> {
  const startMs = performance.now();
  let addressedMs: number | null = null;
  for (;;) {
    const found = await getObject(connection, namespace, knownResource('Service'), name, signal);
    const service = found as LoadBalancer | null;
    if (service?.spec.type !== 'LoadBalancer') return null;
    const host = addressOf(service)?.host;
    let address: Unanswered['address'] = null;
    if (host !== undefined) {
      addressedMs ??= performance.now();
      const ports = service.spec.ports ?? [];
      const answers = await Promise.all(ports.map(({ port }) => probeTcp(host, port, probe)));
      if (answers.includes('open')) return null;
      // Without a ready pod the silence says nothing about the load balancer.
      if ((await readyNodes(connection, namespace, name, signal)).length === 0) return null;
      const silentMs = performance.now() - addressedMs;
      address = { host, isPrivate: await isPrivate(host), silentMs };
    }
    const ageMs = performance.now() - createdMs;
    const events =
      address === null && ageMs >= controllerMs
        ? await eventsOf(connection, namespace, service, signal)
        : null;
    const why = hopeless({ service, events, ageMs, address });
    if (why !== null) return why;
    if (performance.now() - startMs >= timeoutMs) {
      const state = host === undefined ? 'has no address' : `does not answer at ${host}`;
      return `LoadBalancer Service ${name} ${state} after ${formatMs(timeoutMs)}`;
    }
    await systemClock.sleep(events === null ? everyMs : 5 * everyMs, signal);
  }
}

async function eventsOf(
  connection: KubeConnection,
  namespace: string,
  { metadata }: KubeObject,
  signal: AbortSignal,
): Promise<readonly KubeObject[] | null> {
  const all = await listObjects(connection, namespace, 'Event', null, signal).catch(() => null);
  const time = (event: KubeObject) => asText(event.lastTimestamp) ?? '';
  const own = all?.filter(({ involvedObject }) => asMap(involvedObject).uid === metadata.uid);
  return own?.sort((a, b) => time(a).localeCompare(time(b))) ?? null;
}

const privateRanges = new BlockList();
privateRanges.addSubnet('10.0.0.0', 8);
privateRanges.addSubnet('100.64.0.0', 10);
privateRanges.addSubnet('172.16.0.0', 12);
privateRanges.addSubnet('192.168.0.0', 16);
privateRanges.addSubnet('fc00::', 7, 'ipv6');

async function isPrivate(host: string): Promise<boolean> {
  const found = await lookup(host).catch(() => null);
  return found !== null && privateRanges.check(found.address, found.family === 6 ? 'ipv6' : 'ipv4');
}
