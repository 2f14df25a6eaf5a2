/** The deletions of a rollout, as the run saw them. The controller chooses their order and pace. */
import { findFault } from '../../fault/catalogue.ts';
import type { RunEvent } from '../../model/event.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import { advance, isLasting, type WorldState } from '../../topology/state.ts';
import { during, type IndexedFault } from '../run-index.ts';

export interface Deletion {
  /** The old pod, as it was before the rollout. */
  readonly pod: PodState;
  /** How many fewer ready pods its workload had then, without this one, than before the rollout. */
  readonly podsDown: number;
  /** Its server was a replica that had lost its link since an earlier deletion. */
  readonly hadLostLink: boolean;
}

/** In the order of the deletions; empty for a fault that is no rollout. */
export function deletionsInRollout(
  fault: IndexedFault,
  events: readonly RunEvent[],
): readonly Deletion[] {
  if (!findFault(fault.name).rollsTo) return [];
  const deletions: Deletion[] = [];
  const withoutLink = new Set<string>();
  const own = during(events, fault);
  let left = [...fault.before.pods.values()].map(({ pod }) => pod).filter(isLasting);
  let world = fault.before;
  for (const [at, event] of own.entries()) {
    world = advance(world, event);
    if (event.kind === 'view' && event.view.server && deletions.length > 0) {
      const isDown = event.view.server.replication.masterLink === 'down';
      withoutLink[isDown ? 'add' : 'delete'](event.view.uid);
    }
    // The changes in one list of pods have no order.
    if (!isOfPod(event) || isOfPod(own[at + 1])) continue;
    const gone = left.filter(({ uid }) => world.pods.get(uid)?.pod.terminating !== false);
    left = left.filter((pod) => !gone.includes(pod));
    for (const pod of gone) {
      const podsDown = Math.max(0, readyPods(fault.before, pod) - readyPods(world, pod));
      deletions.push({ pod, podsDown, hadLostLink: withoutLink.has(pod.uid) });
    }
  }
  return deletions;
}

function isOfPod(event: RunEvent | undefined): boolean {
  return event?.kind === 'pod' || event?.kind === 'pod-gone';
}

function readyPods({ pods }: WorldState, like: PodState): number {
  return [...pods.values()].filter(
    ({ pod }) => pod.ready && isLasting(pod) && workloadOf(pod) === workloadOf(like),
  ).length;
}
