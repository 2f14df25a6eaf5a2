/** Finds the servers among a namespace's objects, and groups their answers. Pure. */

import { operatorOwner } from '../kube/owned-workloads.ts';
import { podState } from '../kube/pod-state.ts';
import { containersOf } from '../kube/resolved/pod.ts';
import { memoryLimitBytes } from '../kube/validation/quantity.ts';
import { sum } from '../model/collections.ts';
import type { AnnouncedEvent } from '../model/event/servers.ts';
import { asList, asMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceSelects } from '../model/kube/label-selector.ts';
import { domainOf, layoutOf } from '../model/kube/placement.ts';
import { isPodOf, type PodState, workloadOf } from '../model/kube/pod.ts';
import { quantity } from '../model/text/quantity.ts';
import { podOf } from '../source/parts/redis-service.ts';
import { linkedServers, type ServerGroup, selectorOf } from '../source/parts/server-groups.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { recognise } from '../topology/catalogue.ts';
import { isName } from '../topology/host.ts';
import { advance, answersIn, emptyWorld, isLasting, type WorldState } from '../topology/state.ts';
import { brokenServicesOf } from './broken-services.ts';
import type { Asked, LiveClient, LiveRedis, LiveServer, Workload } from './reading.ts';
import { masterServicesOf, servicesOf, shortNamesIn } from './services.ts';

/** A server to ask. */
export type Found = Omit<LiveServer, keyof Asked> & {
  readonly object: KubeObject;
  readonly port: number;
};

export function serversIn(
  objects: readonly KubeObject[],
  pods: readonly KubeObject[],
  selector: string | null,
): readonly Found[] {
  const { redis, sentinels, redisPorts, sentinelPorts } = serverWorkloads(objects, selector);
  const states = pods.map((object) => ({ object, pod: podState(object) }));
  const find =
    (kind: Found['kind'], ports: ReadonlyMap<string, number>) => (workload: KubeObject) =>
      wantedPods(workload, states).flatMap(({ object, pod }) =>
        containersOf(objects, object).flatMap((one) => {
          const port = ports.get(`${workload.metadata.name}/${one.name}`);
          if (port === undefined) return [];
          const limit = { memoryLimitBytes: memoryLimitBytes(one.spec) || null };
          return { kind, object, pod, workload, container: one.name, port, ...limit };
        }),
      );
  return [
    ...redis.flatMap(find('data', redisPorts)),
    ...sentinels.flatMap(find('sentinel', sentinelPorts)),
  ];
}

type ListedPod = Pick<Found, 'object' | 'pod'>;

/**
 * One entry for each pod that a workload has or wants. A terminating pod serves until its
 * replacement exists, and a pod that nobody could create is a server that does not run.
 */
function wantedPods(workload: KubeObject, all: readonly ListedPod[]): readonly ListedPod[] {
  const {
    kind,
    metadata: { name, uid },
  } = workload;
  const own = all.filter(
    ({ pod }) =>
      isPodOf(workload, pod) ||
      uid === pod.uid ||
      (pod.owner?.kind === kind && pod.owner.name === name),
  );
  const lasting = own.filter(({ pod }) => isLasting(pod));
  const wanted = Number(asMap(workload.spec).replicas ?? 0);
  const leaving = own
    .filter(({ pod }) => pod.terminating && pod.phase === 'Running')
    .map(({ object, pod }) => ({ object, pod: { ...pod, terminating: false } }));
  const template = podOf(workload);
  const missing = Array.from({ length: wanted }, (_, at) => `${name}-${at}`)
    .filter((one) => ![...lasting, ...leaving].some(({ pod }) => pod.name === one))
    .map((one) => {
      const metadata = { ...template.metadata, name: one, uid: `${kind} ${one}` };
      const object = { ...template, apiVersion: 'v1', kind: 'Pod', metadata };
      const reason = `${kind} ${name} has ${lasting.length} of ${quantity(wanted, 'pod')}`;
      return { object, pod: { ...podState(object), owner: { kind, name }, reason } };
    });
  return [...lasting, ...leaving, ...missing].slice(0, Math.max(wanted, lasting.length));
}

/** What the whole cluster adds to a namespace. */
export interface Surroundings {
  readonly nodes: readonly KubeObject[];
  /** By the IP addresses of their pods. */
  readonly workloads: ReadonlyMap<string, Workload>;
}

/** A pod on the host's network shares its address, so the address names no workload. */
export function workloadsByAddress(pods: readonly KubeObject[]): Surroundings['workloads'] {
  return new Map(
    pods.flatMap((object) => {
      const pod = podState(object);
      if (asMap(object.spec).hostNetwork || /^(Succeeded|Failed)$/.test(pod.phase)) return [];
      const { kind, name: owner } = pod.owner ?? { kind: 'Pod', name: pod.name };
      const [namespace = '', name] = [object.metadata.namespace, workloadOf(pod)];
      const workload = { namespace, kind: name === owner ? kind : 'Deployment', name };
      return pod.ips.map((ip) => [ip, workload] as const);
    }),
  );
}

export function redisesOf(
  namespace: string,
  objects: readonly KubeObject[],
  pods: readonly KubeObject[],
  all: readonly LiveServer[],
  { nodes, workloads: byAddress }: Surroundings,
): readonly LiveRedis[] {
  const labelled = (ones: readonly KubeObject[]) =>
    ones.map(({ metadata }) => ({ labels: metadata?.labels ?? {} }));
  return groupsOf(objects, all).map((group) => {
    const uids = new Set(group.map(({ uid }) => uid));
    const servers = all.filter(({ pod }) => uids.has(pod.uid));
    const data = servers.filter(({ kind }) => kind === 'data');
    const workloads = [...new Set(servers.map(({ workload }) => workload))];
    const otherPods = labelled(pods.filter(({ metadata }) => !uids.has(metadata.uid ?? '')));
    const otherServers = all.flatMap(({ pod }) => (uids.has(pod.uid) ? [] : pod));
    const ofData = labelled(data.map(({ workload }) => podOf(workload)));
    const layout = layoutOf(nodes, new Set(group.flatMap(({ nodeName }) => nodeName ?? [])));
    const masters = data.filter(({ view }) => view.server?.replication.role === 'master');
    const isKnown = masters.length > 0 && data.every(({ unread }) => unread === undefined);
    const world = worldOf(servers);
    const masterServices = masterServicesOf(objects, data, otherServers);
    return {
      namespace,
      workloads,
      selector:
        selectorOf(labelled(workloads.map(podOf)), otherPods) ??
        selectorOf(ofData, otherPods) ??
        selectorOf(ofData, otherServers),
      owner: workloads.flatMap((one) => operatorOwner(one) ?? [])[0] ?? null,
      servers,
      world: {
        ...announcements(objects, group, world).reduce(
          (state, event) => advance(state, { ...event, atUs: 0 }),
          world,
        ),
        placement: { ...layout, pairedBy: 'set-up' },
      },
      services: servicesOf(objects, data, pods),
      shortNames: shortNamesIn([...objects, ...pods]),
      masterServices,
      brokenServices: brokenServicesOf(
        objects,
        servers,
        [...otherPods, ...otherServers],
        masterServices,
      ),
      dataBytes: isKnown
        ? sum(masters.map(({ state }) => state?.profile.memory.dataBytes ?? 0))
        : null,
      zones: [
        ...new Set(group.flatMap((pod) => domainOf(layout, 'zone', pod.nodeName) ?? [])),
      ].sort(),
      clients: clientsOf(servers, byAddress),
    };
  });
}

/** Sets that are each complete as declared stay apart, even after their Sentinels have met. */
function groupsOf(
  objects: readonly KubeObject[],
  all: readonly LiveServer[],
): readonly ServerGroup[] {
  const world = worldOf(all);
  const declared = linkedServers(objects, { ...emptyWorld, pods: world.pods });
  const isComplete = (part: ServerGroup) =>
    new Set(all.flatMap(({ pod, kind }) => (part.some(({ uid }) => uid === pod.uid) ? kind : [])))
      .size > 1;
  return linkedServers(objects, world).flatMap((group) => {
    const parts = declared.filter((part) => part.every((pod) => group.includes(pod)));
    return parts.flat().length === group.length && parts.every(isComplete) ? parts : [group];
  });
}

function worldOf(servers: readonly LiveServer[]): WorldState {
  // A pod with a server and a Sentinel must count as a server's pod, so the servers come last.
  return servers.toReversed().reduce((world, { kind, pod, view }) => {
    const part = kind === 'data' ? 'redis' : 'sentinel';
    const withPod = advance(world, { kind: 'pod', atUs: 0, pod, part });
    return advance(withPod, { kind: 'view', atUs: 0, view });
  }, emptyWorld);
}

/** Resolves announced addresses without connecting, by a pod's name, a Service of one pod or a peer's link. */
function announcements(
  objects: readonly KubeObject[],
  pods: readonly PodState[],
  world: WorldState,
): readonly AnnouncedEvent[] {
  const [topology] = recognise(world);
  const services = objects.filter(({ kind }) => kind === 'Service');
  const data = pods.filter(({ uid }) => world.views.has(uid));
  return data.flatMap(({ name, uid, labels }) => {
    const server = world.views.get(uid)?.server;
    if (!server || !topology) return [];
    const hosts = services
      .filter((service) => serviceSelects(service, labels))
      .filter((service) => data.filter((pod) => serviceSelects(service, pod.labels)).length === 1)
      .flatMap((one) => [one.metadata.name, ...asList(valueAt(one, ['spec', 'clusterIPs']))]);
    const reached = answersIn(world)
      .servers.flatMap((peer) => (peer === server ? [] : peer.nodes))
      .filter(({ id, linkState }) => id === server.myId && linkState === 'connected')
      .map(({ ip, port }) => `${ip}:${port}`);
    return topology.announced.addresses(world, uid).flatMap((announced): AnnouncedEvent[] => {
      const host = announced.slice(0, announced.lastIndexOf(':'));
      const isOwn = [name, ...hosts].some((one) => one === host || one === host.split('.')[0]);
      // Only the clients can resolve the host name that a cluster gives them.
      if (!isOwn && !reached.includes(announced) && !(server.clusterEnabled && isName(host)))
        return [];
      const answeredId = server.myId ?? server.runId;
      return [{ kind: 'announced', pod: name, uid, announced, answeredId, error: null }];
    });
  });
}

/** The set-up's own pods are no clients, and neither are sidecars and this reader on loopback. */
function clientsOf(
  servers: readonly LiveServer[],
  workloads: Surroundings['workloads'],
): readonly LiveClient[] {
  const own = new Set(servers.flatMap(({ pod }) => pod.ips));
  const all = servers.flatMap(({ pod, connections }) =>
    Object.entries(typeof connections === 'object' ? connections : {})
      .filter(([ip]) => !own.has(ip) && !/^(127\.0\.0\.1|::1)$/.test(ip))
      .map(([ip, count]) => ({ workload: workloads.get(ip) ?? null, count, pod: pod.name })),
  );
  return [...Map.groupBy(all, ({ workload }) => JSON.stringify(workload))]
    .sort(([a], [b]) => (a > b ? 1 : -1))
    .map(([, ones]) => ({
      workload: ones[0]?.workload ?? null,
      connections: sum(ones.map(({ count }) => count)),
      connectedTo: [...new Set(ones.map(({ pod }) => pod))],
    }));
}
