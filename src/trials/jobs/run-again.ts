/** Makes a task's second run, with the machine to itself. */
import type { RanAgain } from '../../model/suite.ts';
import { settleByRun, withAttemptsLeft } from '../../run/second-run.ts';
import type { Runner, Task, TaskResult } from './runner.ts';

export interface Repeated extends TaskResult {
  /** Left out when there was no second run, or it ended without a result. */
  readonly ranAgain?: RanAgain;
}

/** @param announce returns false if the command is ending */
export function runAgainAlone(
  runner: Pick<Runner, 'inTurn'>,
  task: Task,
  first: TaskResult,
  announce: () => boolean,
): Promise<Repeated> {
  const plan = first.wasBesideOthers ? task.plan : withAttemptsLeft(task.plan, first.report);
  return runner.inTurn(
    () => true,
    async (run) => {
      if (!announce()) return first;
      return settleByRun(plan.reportDir, first, () =>
        run({ ...task, plan, secondRun: 'host-stall' }),
      );
    },
  );
}
