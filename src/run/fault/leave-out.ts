import { type FaultList, wantsFailure } from '../../model/fault-step.ts';
import { leftOutText } from '../../model/text/flag-advice.ts';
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
  list: FaultList,
): Promise<boolean> {
  const { plan, recorder, progress } = context;
  // A crash that is left out has its own note.
  const [first] = list.steps;
  const planned = list.steps.filter((one) => one.byDefault && one.fault === first?.fault).length;
  if (done === 0 || done >= planned || plan.faults.keepGoing || wantsFailure(plan)) return false;
  if (!(await askChecker(context, 'hasFailedForGood'))) return false;
  recorder.record({ kind: 'left-out', done, planned });
  progress.say(leftOutText(done, planned), 'detail');
  return true;
}
