import type { PodEvent } from '../model/event/kube.ts';
import type { AnnouncedEvent, ProbeEvent } from '../model/event/servers.ts';
import type { RunEvent } from '../model/event.ts';
import type { Placement } from '../model/kube/placement.ts';
import type { PodState } from '../model/kube/pod.ts';
import type { CheckId } from '../model/verdict/finding.ts';
import type { Violation } from '../model/verdict/violation.ts';
import type { NodeView } from '../model/view.ts';
import { knownFlags } from '../redis/versions.ts';

/**
 * The state of all pods and servers at one instant, computed from the events alone. The run and the
 * offline check use the same pure function, so both see the same.
 */
export interface WorldState {
  /** Pods by uid. A pod stays in here until it is gone, even while it terminates. */
  readonly pods: ReadonlyMap<string, { readonly pod: PodState; readonly part: PodEvent['part'] }>;
  /** The observer's latest view of each Redis server, by pod uid. */
  readonly views: ReadonlyMap<string, NodeView>;
  /** The observer's latest view of each Sentinel, by `PODUID/CONTAINER`. */
  readonly sentinels: ReadonlyMap<string, NodeView>;
  /** The latest answer at each announced address, by pod uid. */
  readonly announced: ReadonlyMap<string, readonly AnnouncedEvent[]>;
  /** Ready addresses by Service name. */
  readonly endpoints: ReadonlyMap<string, readonly string[]>;
  /** The Services that select pods by a role label. */
  readonly roleServices: ReadonlySet<string>;
  /** The latest result of each probe, by key. */
  readonly probes: ReadonlyMap<string, ProbeEvent>;
  /**
   * When one set of Sentinels watches several masters: the name of the master that holds a key of
   * the user's app, by key.
   */
  readonly homes?: ReadonlyMap<string, string>;
  /** The nodes and zones, once the set-up has formed; left out with a single node. */
  readonly placement?: Placement;
}

/**
 * Something that is wrong at one instant, for one check. It is data; violationText formats it. An
 * instant without violations is healthy.
 */
export interface CheckViolation {
  readonly check: CheckId;
  /**
   * The violated invariant. Four of them concern observation:
   * - `pod-down`: Kubernetes has no ready pod of that name.
   * - `not-ready`: the server answers the observer, but the kubelet reports its pod not ready.
   * - `no-answer`: the observer gets no answer, which does not prove the server unhealthy.
   * - `unobserved`: no poll is on record, or the reply was unreadable; never the set-up's fault.
   */
  readonly code:
    | 'own-address'
    | 'peer-address'
    | 'node-id'
    | 'known-nodes'
    | 'failure-flags'
    | 'role-agreement'
    | 'client-address'
    | 'replication'
    | 'slot-coverage'
    | 'pod-down'
    | 'not-ready'
    | 'no-answer'
    | 'unobserved'
    | 'master-count'
    | 'sentinel-agreement'
    | 'stale-entries'
    | 'master-service';
  /** The pod that showed it; null when it is about the whole set-up. */
  readonly pod: string | null;
  readonly violation: Violation;
  /** Split brain: two masters own the same data. If it lasts, it is worse than an outage. */
  readonly contradiction?: true;
}

/**
 * Whether the violation concerns the servers rather than a Service. A Service that does not select
 * the master does not block a fault; it is checked afterwards.
 */
export function isOfServers({ code }: CheckViolation): boolean {
  return code !== 'master-service';
}

export const emptyWorld: WorldState = {
  pods: new Map(),
  views: new Map(),
  sentinels: new Map(),
  announced: new Map(),
  endpoints: new Map(),
  roleServices: new Set(),
  probes: new Map(),
};

/**
 * The state after one more event. It returns the same object when the event changes nothing, so
 * callers may compare by identity.
 */
export function advance(state: WorldState, event: RunEvent): WorldState {
  switch (event.kind) {
    case 'pod':
      return { ...state, pods: withEntry(state.pods, event.pod.uid, event) };
    case 'pod-gone':
      return {
        ...state,
        pods: without(state.pods, event.uid),
        views: without(state.views, event.uid),
        sentinels: withoutPod(state.sentinels, event.uid),
        announced: without(state.announced, event.uid),
      };
    case 'view':
      return event.view.kind === 'sentinel'
        ? { ...state, sentinels: withEntry(state.sentinels, event.view.uid, event.view) }
        : { ...state, views: withEntry(state.views, event.view.uid, event.view) };
    case 'target-gone':
      return {
        ...state,
        views: without(state.views, event.uid),
        sentinels: without(state.sentinels, event.uid),
      };
    case 'announced':
      return {
        ...state,
        announced: withEntry(state.announced, event.uid, withAnnouncement(state, event)),
      };
    case 'endpoint':
      return {
        ...state,
        endpoints: withEntry(state.endpoints, event.service, event.addresses),
        roleServices:
          event.byRole && !state.roleServices.has(event.service)
            ? new Set([...state.roleServices, event.service])
            : state.roleServices,
      };
    case 'app': {
      const { key, master } = event.page ?? {};
      return key === undefined || master === undefined
        ? state
        : { ...state, homes: withEntry(state.homes ?? new Map(), key, master) };
    }
    case 'placement':
      return { ...state, placement: event };
    case 'probe':
      return { ...state, probes: withEntry(state.probes, event.key, event) };
    default:
      return state;
  }
}

/** The Redis pods that are neither terminating nor ended, sorted by name. */
export function livePods(state: WorldState): readonly PodState[] {
  return livePodsOf(state, ['redis']);
}

/** Like livePods, with the pods that run only a Sentinel. */
export function liveServerPods(state: WorldState): readonly PodState[] {
  return livePodsOf(state, ['redis', 'sentinel']);
}

/** The latest answers of the servers and Sentinels that answer. */
export function answersIn({ views, sentinels }: WorldState) {
  return {
    servers: [...views.values()].flatMap(({ server }) => server ?? []),
    sentinels: [...sentinels.values()].flatMap(({ sentinel }) => sentinel ?? []),
  };
}

/** The flags in the latest answers that no known release has. */
export function unknownFlagsIn(world: WorldState): readonly string[] {
  const { servers, sentinels } = answersIn(world);
  const entries = [
    ...servers.flatMap(({ nodes }) => nodes),
    ...sentinels
      .flatMap(({ masters }) => masters)
      .flatMap((one) => [one, ...one.replicas, ...one.sentinels]),
  ];
  return [...new Set(entries.flatMap(({ flags }) => flags))].filter((one) => !knownFlags.has(one));
}

/** Whether a pod is neither terminating nor ended. */
export function isLasting({ terminating, phase }: PodState): boolean {
  return !terminating && phase !== 'Succeeded' && phase !== 'Failed';
}

function livePodsOf(state: WorldState, parts: readonly PodEvent['part'][]): readonly PodState[] {
  return [...state.pods.values()]
    .filter(({ part, pod }) => parts.includes(part) && isLasting(pod))
    .map(({ pod }) => pod)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The uid of a server's pod. The server's id is that uid itself, or `PODUID/CONTAINER`. */
export function podUidOf(serverId: string): string {
  const slash = serverId.indexOf('/');
  return slash < 0 ? serverId : serverId.slice(0, slash);
}

/** Whether the pod's server gives no answer, or the container's Sentinel has ended without it. */
export function isSilentIn(
  { views, sentinels }: WorldState,
  uid: string,
  container: string,
): boolean {
  return (
    views.get(uid)?.status === 'unreachable' ||
    sentinels.get(`${uid}/${container}`)?.error === 'ECONNREFUSED'
  );
}

/** A server's display name: its pod, or `POD/CONTAINER` when the pod runs several. */
export function serverName(
  { name, uid }: Pick<PodState, 'name' | 'uid'>,
  serverId: string,
): string {
  return `${name}${serverId.slice(uid.length)}`;
}

function withoutPod<V>(map: ReadonlyMap<string, V>, uid: string): ReadonlyMap<string, V> {
  const remaining = [...map].filter(([id]) => podUidOf(id) !== uid);
  return remaining.length === map.size ? map : new Map(remaining);
}

function withAnnouncement(
  { announced }: WorldState,
  event: AnnouncedEvent,
): readonly AnnouncedEvent[] {
  const others = (announced.get(event.uid) ?? []).filter(
    (dial) => dial.announced !== event.announced,
  );
  return [...others, event];
}

function withEntry<K, V>(map: ReadonlyMap<K, V>, key: K, value: V): ReadonlyMap<K, V> {
  return new Map(map).set(key, value);
}

function without<K, V>(map: ReadonlyMap<K, V>, key: K): ReadonlyMap<K, V> {
  const copy = new Map(map);
  copy.delete(key);
  return copy;
}
