import { wantsFailure } from '../../checker/expected-failure.ts';
import { leftOutText } from '../../checker/verdict/left-out.ts';
import { hasDefaultCount } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import type { RunContext } from '../context.ts';
import { askChecker, type JudgingContext } from './judge/judge.ts';

export type LeaveOutContext = JudgingContext & Pick<RunContext, 'progress'>;

/**
 * Leaves out the default failovers that remain when the last one has failed a check and the set-up
 * has not recovered: each would wait out its deadlines, and could not change the verdict.
 * @returns whether it did
 */
export async function leaveOutRemaining(
  context: LeaveOutContext,
  done: number,
  planned: number,
): Promise<boolean> {
  const { plan, recorder, progress } = context;
  if (done === 0 || done >= planned || !hasDefaultFailovers(plan)) return false;
  if (!(await askChecker(context, 'hasFailedForGood'))) return false;
  recorder.record({ kind: 'left-out', done, planned });
  progress.say(leftOutText(done, planned), 'detail');
  return true;
}

/** Whether the number of faults is the topology's own, and nothing asks for all of them. */
function hasDefaultFailovers(plan: Plan): boolean {
  return hasDefaultCount(plan.faults) && !plan.faults.keepGoing && !wantsFailure(plan);
}
