import type { FaultTarget } from '../model/fault.ts';
import { type PodState, workloadOf } from '../model/kube/pod.ts';
import { livePods, type WorldState } from './state.ts';
import type { Topology } from './topology.ts';

/** What is known of the pods before a fault, to find out which of them a later pod replaces. */
interface PodsBefore {
  /** Server identities by pod name. */
  readonly ids: ReadonlyMap<string, string>;
  /** Controllers as `KIND/NAME`, by pod name. */
  readonly owners?: ReadonlyMap<string, string>;
}

/**
 * Which earlier pod each live pod replaces, by name. A StatefulSet reuses the pod's name. A
 * ReplicaSet does not: there the match is by node id, which is stored on the claim, or else by
 * controller.
 */
export function predecessors(
  live: readonly PodState[],
  idOf: (pod: PodState) => string | null,
  { ids, owners }: PodsBefore,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const missing = new Set(ids.keys());
  const assign = (pod: PodState, name: string | undefined) => {
    if (name === undefined) return;
    found.set(pod.name, name);
    missing.delete(name);
  };
  const unmatched = () => live.filter((pod) => !found.has(pod.name));
  for (const pod of live) if (missing.has(pod.name)) assign(pod, pod.name);
  for (const pod of unmatched()) {
    const id = idOf(pod);
    assign(
      pod,
      [...missing].find((name) => id !== null && ids.get(name) === id),
    );
  }
  for (const pod of unmatched()) {
    const owner = ownerText(pod);
    assign(
      pod,
      [...missing].find((name) => owner !== null && owners?.get(name) === owner),
    );
  }
  return found;
}

/**
 * `StatefulSet/web`; null for a pod without a controller. The ReplicaSets of a Deployment count as
 * one, because a rollout replaces the pods of one by those of the next.
 */
export function ownerText(pod: PodState): string | null {
  return pod.owner === null ? null : `${pod.owner.kind}/${workloadOf(pod)}`;
}

/**
 * The live pod that now replaces a fault's target: the one with its name, with its identity, or
 * made by the same controller as a replacement; null when there is none.
 */
export function successorOf(
  topology: Pick<Topology, 'isTarget' | 'identityOf'>,
  world: WorldState,
  target: FaultTarget,
  before: PodsBefore,
): PodState | null {
  const live = livePods(world);
  const isTargetPod = ({ uid }: PodState) => {
    const view = world.views.get(uid);
    return view !== undefined && topology.isTarget(view, target);
  };
  const idOf = ({ uid }: PodState) => {
    const view = world.views.get(uid);
    return view === undefined ? null : topology.identityOf(view);
  };
  const replaces = predecessors(live, idOf, before);
  return (
    live.find(({ name }) => name === target.pod) ??
    live.find(isTargetPod) ??
    live.find(({ name }) => replaces.get(name) === target.pod) ??
    null
  );
}
