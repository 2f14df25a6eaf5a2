import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import type { NodeView, SentinelView, ServerView } from '../../model/view.ts';
import { isName } from '../host.ts';
import type { Presence } from '../presence.ts';
import { livePods, liveServerPods, podUidOf, serverName, type WorldState } from '../state.ts';
import { predecessors } from '../successor.ts';
import type { Expectation } from '../topology.ts';

/** A data server that answers, with its live pod. */
export interface ObservedServer {
  readonly pod: PodState;
  readonly view: NodeView;
  readonly server: ServerView;
}

/** A Sentinel that answers, with its live pod. */
interface SeenSentinel {
  /** `POD/CONTAINER`, or only the pod when it runs no other server. */
  readonly label: string;
  readonly pod: PodState;
  readonly view: NodeView;
  readonly reply: SentinelView;
}

/** The address of a server as others give it: an IP address or host name, and a port. */
interface Address {
  readonly ip: string;
  readonly port: number;
}

/** All live servers by role, what each of them says, and which addresses lead to which pod. */
export interface ReplicationSnapshot extends Presence {
  readonly seen: readonly ObservedServer[];
  /** The live data pod that an address leads to. */
  readonly podAt: (address: Address) => PodState | null;
  readonly masters: readonly ObservedServer[];
  readonly replicas: readonly ObservedServer[];
  readonly sentinels: readonly SeenSentinel[];
  /** Sentinels in live pods that do not answer, or have not been polled yet. */
  readonly unresponsive: readonly {
    readonly label: string;
    readonly pod: PodState;
    readonly view: NodeView;
  }[];
  /** Sentinels in live pods of which no view was ever recorded, by their containers' names. */
  readonly unpolled: readonly { readonly label: string; readonly pod: PodState }[];
}

/** Combines pods and views at one instant. */
export function replicationSnapshot(
  world: WorldState,
  expectation: Pick<Expectation, 'ids' | 'owners'> | null,
): ReplicationSnapshot {
  const live = livePods(world);
  const seen: ObservedServer[] = [];
  const unseen: { pod: PodState; view: NodeView | null }[] = [];
  for (const pod of live) {
    const view = world.views.get(pod.uid) ?? null;
    if (view?.status === 'ok' && view.server) seen.push({ pod, view, server: view.server });
    else unseen.push({ pod, view });
  }
  const replaces =
    expectation === null ? new Map<string, string>() : predecessors(live, () => null, expectation);
  return {
    live,
    seen,
    unseen,
    replaces,
    podAt: resolver(world, live, seen),
    masters: seen.filter(({ server }) => server.replication.role === 'master'),
    replicas: seen.filter(({ server }) => server.replication.role === 'slave'),
    ...sentinelsOf(world),
  };
}

function sentinelsOf(
  world: WorldState,
): Pick<ReplicationSnapshot, 'sentinels' | 'unresponsive' | 'unpolled'> {
  const pods = new Map(liveServerPods(world).map((pod) => [pod.uid, pod]));
  const sentinels: SeenSentinel[] = [];
  const unresponsive: { label: string; pod: PodState; view: NodeView }[] = [];
  for (const view of world.sentinels.values()) {
    const pod = pods.get(podUidOf(view.uid));
    if (!pod) continue;
    const label = serverName(pod, view.uid);
    if (view.status === 'ok' && view.sentinel) {
      sentinels.push({ label, pod, view, reply: view.sentinel });
    } else unresponsive.push({ label, pod, view });
  }
  const byName = (a: { label: string }, b: { label: string }) => (a.label < b.label ? -1 : 1);
  const unpolled = unaskedSentinels(world, [...pods.values()]);
  return { sentinels: sentinels.sort(byName), unresponsive: unresponsive.sort(byName), unpolled };
}

/** Workloads may share a container's name, so a Sentinel speaks only for the pods of its own. */
function unaskedSentinels(
  world: WorldState,
  pods: readonly PodState[],
): ReplicationSnapshot['unpolled'] {
  const partOf = ({ uid }: PodState) => world.pods.get(uid)?.part;
  const workloads = Map.groupBy(pods, (pod) => `${partOf(pod)}/${workloadOf(pod)}`);
  return [...workloads.values()].flatMap((siblings) =>
    siblings.flatMap((pod) => {
      const ids = pod.containers
        .filter(({ name }) => siblings.some(({ uid }) => world.sentinels.has(`${uid}/${name}`)))
        .map(({ name }) => `${pod.uid}/${name}`);
      const isUnseenWorkload =
        partOf(pod) === 'sentinel' &&
        world.sentinels.size > 0 &&
        pod.containers.length > 0 &&
        ids.length === 0;
      if (isUnseenWorkload) return { label: pod.name, pod };
      return ids
        .filter((id) => !world.sentinels.has(id))
        .map((id) => ({ label: serverName(pod, id), pod }));
    }),
  );
}

/**
 * Finds the live data pod that an address leads to: by its IP address; by the first label of its
 * host name, which is the pod's name behind a headless Service (Kubernetes: DNS for Services and
 * Pods); or because the run connected there and that server answered, as with one Service for each
 * pod. Null when the address leads to none of them, as far as is known.
 */
function resolver(
  { announced, endpoints }: WorldState,
  live: readonly PodState[],
  seen: readonly ObservedServer[],
) {
  // A Service over several servers leads each connection to any of them.
  const isShared = (address: string): boolean => {
    const listed = endpoints.get(/^[^.:]*/.exec(address)?.[0] ?? '') ?? [];
    return live.filter(({ ips }) => ips.some((ip) => listed.includes(ip))).length > 1;
  };
  const verified = new Map<string, PodState>();
  for (const { pod, server } of seen) {
    for (const dial of announced.get(pod.uid) ?? []) {
      if (dial.answeredId === server.runId && !isShared(dial.announced))
        verified.set(dial.announced, pod);
    }
  }
  return (address: Address): PodState | null =>
    podByIpOrName(live, address) ?? verified.get(hostText(address)) ?? null;
}

function podByIpOrName(live: readonly PodState[], { ip }: Address): PodState | null {
  const label = ip.split('.')[0];
  return live.find(({ name, ips }) => (isName(ip) ? name === label : ips.includes(ip))) ?? null;
}

/**
 * The pod that a replica copies from according to its settings; null when the address leads to
 * none.
 */
export function masterOf(snapshot: ReplicationSnapshot, replica: ObservedServer): PodState | null {
  const address = masterAddress(replica);
  return address && snapshot.podAt(address);
}

/** Null for a server that is no replica. */
function masterAddress({ server }: ObservedServer): Address | null {
  const { masterHost: ip, masterPort: port } = server.replication;
  return ip === null || port === null ? null : { ip, port };
}

/**
 * The master at the other end of a chain of replicas. A replica may copy from another replica
 * (redis.conf, "cascading"), whose own link must then be up. Sentinels know no chains and list
 * every replica under the master.
 */
export function sourceOf(snapshot: ReplicationSnapshot, replica: ObservedServer): PodState | null {
  const direct = masterOf(snapshot, replica);
  if (snapshot.sentinels.length + snapshot.unresponsive.length > 0) return direct;
  let source = direct;
  for (const _ of snapshot.replicas) {
    const intermediate = snapshot.replicas.find(({ pod }) => pod.uid === source?.uid);
    if (intermediate?.server.replication.masterLink !== 'up') return source;
    source = masterOf(snapshot, intermediate);
  }
  return direct;
}

/** The address at which a replica looks for its master, as `HOST:PORT`. */
export function configuredMaster({ server: { replication } }: ObservedServer): string {
  return `${replication.masterHost}:${replication.masterPort}`;
}

/** `IP:PORT`, or `NAME:PORT`. */
export function hostText({ ip, port }: Address): string {
  return `${ip}:${port}`;
}

/** Addresses reported for a server that match no live pod by IP or name. */
export function foreignAddresses(world: WorldState): readonly string[] {
  const snapshot = replicationSnapshot(world, null);
  const given = [
    ...snapshot.replicas.flatMap((replica) => masterAddress(replica) ?? []),
    ...snapshot.sentinels.flatMap(({ reply }) =>
      reply.masters.flatMap((master) => [master, ...master.replicas]),
    ),
  ];
  const foreign = given.filter((address) => podByIpOrName(snapshot.live, address) === null);
  return [...new Set(foreign.map(hostText))];
}
