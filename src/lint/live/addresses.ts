/** Compares announced addresses with the pods' own. No announced address is dialled. Pure. */

import { podSpecOf } from '../../kube/resolved/objects.ts';
import { containerPortsOf } from '../../kube/service-ports.ts';
import { listeningPorts } from '../../live/broken-services.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import type { ClusterNode } from '../../model/view.ts';
import { isName } from '../../topology/host.ts';
import { answersIn } from '../../topology/state.ts';
import { addressOf, ownNode, sentinelEntries } from './state.ts';

/** What a name may stand for in this namespace by a pod's search list: `SERVICE` or `POD.SERVICE`. */
function localNames({ namespace }: LiveRedis, host: string): readonly string[] {
  const [relative = '', domain] = host.split(/\.svc(?:\.|$)/);
  const suffix = `.${namespace}`;
  return [
    ...(domain === undefined ? [host] : []),
    ...(relative.endsWith(suffix) ? [relative.slice(0, -suffix.length)] : []),
  ];
}

/** The pod's IP address, or its name under one of its Services. */
export function isOwnHost(redis: LiveRedis, { pod }: LiveServer, host: string): boolean {
  const names = localNames(redis, host);
  const isOwnName = redis.services.some(({ name }) => names.includes(`${pod.name}.${name}`));
  return isOwnName || pod.ips.includes(host);
}

/** Where a node of a Redis Cluster sends the clients of its slots. */
export function clientAddress(live: LiveServer): Pick<ClusterNode, 'ip' | 'port'> | null {
  const { server } = live.view;
  if (!server?.clusterEnabled) return null;
  const own = server.slots.flatMap(({ nodes }) => nodes).find(({ id }) => id === server.myId);
  const address = own ?? ownNode(live);
  return address?.ip ? address : null;
}

/** Why the address that a node of a Redis Cluster gives to clients does not lead to the node. */
export function wrongAddress(redis: LiveRedis, server: LiveServer): string | null {
  const listed = server.view.server?.slots.flatMap(({ nodes }) => nodes) ?? [];
  if (listed.some(({ id, lacksHostname }) => lacksHostname && id === server.view.server?.myId))
    return 'it sends clients to the host ?, because it prefers host names and has no cluster-announce-hostname';
  const announced = clientAddress(server);
  if (!announced) return null;
  const { view, workload } = server;
  const { servers } = answersIn(redis.world);
  const text = `it sends clients to ${addressOf(announced)}, but listens at ${view.address}`;
  if (isOwnHost(redis, server, announced.ip)) {
    // A sidecar or, on the host's network, a node port may pass connections on.
    const ports = [
      ...listeningPorts(server),
      ...containerPortsOf(workload).map(({ containerPort }) => containerPort),
      ...servers.flatMap(({ replication: one }) => (one.masterLink === 'up' ? one.masterPort : [])),
    ];
    return ports.includes(announced.port) || podSpecOf(workload).hostNetwork ? null : text;
  }
  const links = servers
    .flatMap((peer) => (peer === view.server ? [] : peer.nodes))
    .filter(({ id, linkState }) => id === view.server?.myId && linkState === 'connected');
  const isStale = links.length > 0 && links.every(({ ip }) => server.pod.ips.includes(ip));
  return isStale && !isName(announced.ip) ? text : null;
}

/** The addresses that clients are sent to, and that neither the objects nor a replica's link have proven. */
export function unjudgedAddresses(redis: LiveRedis): readonly string[] {
  const proven = answersIn(redis.world).servers.flatMap(({ replication: one }) =>
    one.masterLink === 'up' ? `${one.masterHost}:${one.masterPort}` : [],
  );
  const ofCluster = redis.servers.flatMap((server) => {
    const own = clientAddress(server);
    if (!own || isOwnHost(redis, server, own.ip) || wrongAddress(redis, server)) return [];
    const isOwnService = redis.services.some(
      ({ name, pods, ports }) =>
        localNames(redis, own.ip).includes(name) &&
        pods.join() === server.pod.name &&
        ports.includes(own.port),
    );
    return isOwnService || proven.includes(`${own.ip}:${own.port}`) ? [] : own;
  });
  // A Sentinel's link does not prove a pod's bare name, because a client has another search list.
  const ofSentinels = sentinelAddresses(redis).filter(
    ({ ip }) => isPodName(redis, ip) && !redis.services.some(({ name }) => name === ip),
  );
  const open = [...ofCluster, ...ofSentinels].filter(({ ip }) => whyMissing(redis, ip) === null);
  return [...new Set(open.map(addressOf))];
}

function sentinelAddresses(redis: LiveRedis): readonly Pick<ClusterNode, 'ip' | 'port'>[] {
  return sentinelEntries(redis).flatMap((one) => [one, ...one.replicas]);
}

function isPodName({ servers }: LiveRedis, name: string): boolean {
  return servers.some(({ pod }) => pod.name === name);
}

/** Why the cluster's DNS lacks a name that begins with the name of a server's pod. */
function whyMissing(redis: LiveRedis, host: string): string | null {
  const { services, shortNames } = redis;
  const names = localNames(redis, host);
  const [pod = '', service, more] = names.at(-1)?.split('.') ?? [];
  if (!isPodName(redis, pod) || more !== undefined) return null;
  const isListed = (name: string) =>
    shortNames?.includes(name) ||
    services.some((one) => one.namedPods.includes(pod) && name === `${pod}.${one.name}`);
  if ([host, ...names].some(isListed)) return null;
  if (service === undefined) {
    return (
      shortNames && `a pod's name resolves only under its Service, and no Service is named ${pod}`
    );
  }
  return services.some(({ name, pods }) => name === service && pods.includes(pod))
    ? `${service} is not the serviceName or subdomain of ${pod}`
    : `no Service ${service} selects ${pod}`;
}

export function unresolvableNames(redis: LiveRedis): readonly string[] {
  const announced = [
    ...sentinelAddresses(redis),
    ...answersIn(redis.world).servers.flatMap(({ slots }) => slots.flatMap(({ nodes }) => nodes)),
  ];
  return announced.flatMap(({ ip: host }) => {
    const reason = whyMissing(redis, host);
    return reason ? `clients are sent to ${host}, but ${reason}` : [];
  });
}
