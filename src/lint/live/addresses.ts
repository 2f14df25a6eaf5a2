/** Compares announced addresses with the pods' own. No announced address is dialled. Pure. */

import { podSpecOf } from '../../kube/resolved/objects.ts';
import { containerPortsOf } from '../../kube/service-ports.ts';
import { listeningPorts } from '../../live/broken-services.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import type { ClusterNode } from '../../model/view.ts';
import { isName } from '../../topology/host.ts';
import { answersIn } from '../../topology/state.ts';
import { addressOf, ownNode, sentinelEntries } from './state.ts';

/** The pod and the Service in a name that the cluster's DNS would look up in this namespace. */
function localName(redis: LiveRedis, host: string): Record<'pod' | 'service', string> | null {
  const [pod = '', service, namespace = redis.namespace, zone = 'svc'] = host.split('.');
  return service && namespace === redis.namespace && zone === 'svc' ? { pod, service } : null;
}

/** The pod's IP address, or its name under one of its Services. */
export function isOwnHost(redis: LiveRedis, { pod }: LiveServer, host: string): boolean {
  const local = localName(redis, host);
  const isOwnName =
    local?.pod === pod.name && redis.services.some(({ name }) => name === local.service);
  return isOwnName || pod.ips.includes(host);
}

/** Where a node of a Redis Cluster sends the clients of its slots. */
function clientAddress(live: LiveServer): Pick<ClusterNode, 'ip' | 'port'> | null {
  const { server } = live.view;
  if (!server?.clusterEnabled) return null;
  const own = server.slots.flatMap(({ nodes }) => nodes).find(({ id }) => id === server.myId);
  const address = own ?? ownNode(live);
  return address?.ip ? address : null;
}

/** Why the address that a node of a Redis Cluster gives to clients does not lead to the node. */
export function wrongAddress(redis: LiveRedis, server: LiveServer): string | null {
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

/** The addresses for the clients of a Redis Cluster that are no pod's own, and that no replica has proven. */
export function unjudgedAddresses(redis: LiveRedis): readonly string[] {
  const proven = answersIn(redis.world).servers.flatMap(({ replication: one }) =>
    one.masterLink === 'up' ? `${one.masterHost}:${one.masterPort}` : [],
  );
  return redis.servers.flatMap((server) => {
    const own = clientAddress(server);
    const isJudged = !own || isOwnHost(redis, server, own.ip) || wrongAddress(redis, server);
    return isJudged || proven.includes(`${own.ip}:${own.port}`) ? [] : addressOf(own);
  });
}

/** Kubernetes has the name POD.SERVICE only while that Service selects the pod. */
export function unresolvableNames(redis: LiveRedis): readonly string[] {
  const announced = [
    ...sentinelEntries(redis).flatMap((one) => [one, ...one.replicas]),
    ...answersIn(redis.world).servers.flatMap(({ slots }) => slots.flatMap(({ nodes }) => nodes)),
  ];
  return announced.flatMap(({ ip: host }) => {
    const local = localName(redis, host);
    if (!local) return [];
    const { pod, service } = local;
    const isOwn = redis.servers.some((one) => one.pod.name === pod);
    const isSelected = redis.services.some(
      ({ name, pods }) => name === service && pods.includes(pod),
    );
    return isOwn && !isSelected
      ? `clients are sent to ${host}, but no Service ${service} selects ${pod}`
      : [];
  });
}
