import { findFault } from '../../fault/catalogue.ts';
import { aimedRole, type FaultStep, stepsOf, wavesOf } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import { quantity } from '../../model/text/quantity.ts';

/** The shards of a set-up, and the servers in each. */
export interface Layout {
  readonly shards: number;
  readonly members: number;
}

/** Why the run would refuse one of the plan's overlapping steps; null unless the manifests show it. */
export function groupObstacle(plan: Plan, layout: Layout): string | null {
  const steps = stepsOf(plan.faults);
  for (const wave of wavesOf(steps, (step) => step)) {
    // Whether a dose takes a server away depends on the running servers' timeouts.
    const hits = wave.filter(({ fault, target }) => {
      const { dosing, aims, takeover } = findFault(fault);
      return !dosing && aims !== 'itself' && takeover !== 'none' && target?.kind !== 'sentinel';
    });
    for (const [at, step] of hits.entries()) {
      const why = at === 0 ? null : stepObstacle(step, hits.slice(0, at + 1), layout);
      if (why !== null)
        return `step ${steps.indexOf(step) + 1} (${step.fault}) cannot overlap those before it: ${why}`;
    }
  }
  return null;
}

/** `hits` are the steps in force, with this one. */
function stepObstacle(
  step: FaultStep,
  hits: readonly FaultStep[],
  { shards, members }: Layout,
): string | null {
  const ofShard = hits.filter(({ target }) => shards === 1 || target === null);
  if (ofShard.length >= members) {
    return `none of the shard's ${quantity(members, 'server')} would be left; that is another fault (shard-delete)`;
  }
  // A promotion may come during a pause too.
  const since = hits.findLastIndex(({ when, pauseMs }) => when === 'promoted' || pauseMs > 0);
  const masters = hits
    .slice(Math.max(0, since))
    .filter((one) => aimedRole(one, findFault(one.fault).aims) === 'master');
  if (!masters.includes(step) || masters.length < 2 || masters.length * 2 < shards) return null;
  return shards === 1
    ? 'the master is hit already; add when: promoted to hit its successor'
    : `only ${shards - masters.length} of ${shards} masters would be left, no majority; add when: promoted, or use two-masters`;
}
