/** The deletions of a rollout, as the run saw them. The controller chooses their order and pace. */
import { findFault } from '../../fault/catalogue.ts';
import type { RunEvent } from '../../model/event.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import { advance, isLasting, type WorldState } from '../../topology/state.ts';
import { during, type IndexedFault } from '../run-index.ts';

export interface Deletion {
  /** The old pod, as it was last seen before its deletion. */
  readonly pod: PodState;
  readonly before: WorldState;
  /** How many fewer ready pods its workload had then, without this one, than before the rollout. */
  readonly podsDown: number;
}

/** In the order of the deletions; empty for a fault that is no rollout. */
export function deletionsInRollout(
  fault: IndexedFault,
  events: readonly RunEvent[],
): readonly Deletion[] {
  if (!findFault(fault.name).rollsTo) return [];
  const deletions: Deletion[] = [];
  let world = fault.before;
  for (const event of during(events, fault)) {
    const before = world;
    world = advance(world, event);
    const uid = deletedBy(event);
    const pod = before.pods.get(uid ?? '')?.pod;
    if (!pod || pod.terminating || !fault.before.pods.has(pod.uid)) continue;
    deletions.push({ pod, before, podsDown: readyPods(fault.before, pod) - readyPods(world, pod) });
  }
  return deletions;
}

function deletedBy(event: RunEvent): string | null {
  if (event.kind === 'pod-gone') return event.uid;
  return event.kind === 'pod' && event.pod.terminating ? event.pod.uid : null;
}

function readyPods({ pods }: WorldState, like: PodState): number {
  return [...pods.values()].filter(
    ({ pod }) => pod.ready && isLasting(pod) && workloadOf(pod) === workloadOf(like),
  ).length;
}
