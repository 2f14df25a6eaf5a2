import { withClaims } from '../../checker/expectations.ts';
import { wantsFailure } from '../../checker/expected-failure.ts';
import { applyEvidenceSteps } from '../../checker/guards/evidence-steps.ts';
import { indexEvidence } from '../../checker/index-evidence.ts';
import type { RunIndex } from '../../checker/run-index.ts';
import { convergenceFindings, recoveryOf } from '../../checker/structure/convergence.ts';
import { leftOutText } from '../../checker/verdict/left-out.ts';
import { hasDefaultCount } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import type { WorldState } from '../../topology/state.ts';
import type { RunContext } from '../context.ts';
import { topologyNow } from '../setup/start/detect-topology.ts';

export interface LeaveOutContext extends Pick<RunContext, 'plan' | 'recorder' | 'progress'> {
  readonly setup: Pick<RunContext['setup'], 'topology'>;
}

/**
 * Leaves out the default failovers that remain when the last one has failed a check and the set-up
 * has not recovered: each would wait out its deadlines, and could not change the verdict.
 * @returns whether it did
 */
export function leaveOutRemaining(
  { plan, setup, recorder, progress }: LeaveOutContext,
  done: number,
  planned: number,
): boolean {
  if (done === 0 || done >= planned || !hasDefaultFailovers(plan)) return false;
  const { events, world } = recorder;
  const topology = topologyNow(setup.topology, events);
  if (!hasFailedForGood(indexEvidence({ plan, topology, events, operations: [] }), world))
    return false;
  recorder.record({ kind: 'left-out', done, planned });
  progress.say(leftOutText(done, planned), 'detail');
  return true;
}

/** Whether the number of faults is the topology's own, and nothing asks for all of them. */
function hasDefaultFailovers(plan: Plan): boolean {
  return hasDefaultCount(plan.faults) && !plan.faults.keepGoing && !wantsFailure(plan);
}

/** Asks the checker, so that a failure which it would doubt or excuse leaves nothing out. */
function hasFailedForGood(run: RunIndex, world: WorldState): boolean {
  const fault = run.faults.at(-1);
  // The load is running, so a set-up that is healthy is spared the replay of its fault.
  if (!fault || run.topology.violations(world, fault.expectation).length === 0) return false;
  return convergenceFindings(run, fault, recoveryOf(run, fault))
    .map((finding) => withClaims(applyEvidenceSteps(run, finding), fault, run.plan.faults.claims))
    .some(isFailure);
}
