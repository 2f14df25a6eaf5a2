/** Runs again, with the machine to itself, what a stall left undecided beside other runs. */
import { renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isUndecidedByStall, laterRunSettles } from '../../checker/verdict/second-run.ts';
import type { RanAgain } from '../../model/suite.ts';
import type { Runner, Task, TaskResult } from './runner.ts';

export function needsSecondRun({ report, failure, wasBesideOthers }: TaskResult): boolean {
  return wasBesideOthers && failure === null && isUndecidedByStall(report);
}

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
  return runner.inTurn(
    () => true,
    async (run) => {
      if (!announce()) return first;
      return settleByRun(task.plan.reportDir, first, () => run(task));
    },
  );
}

/** The run that decides keeps the report folder, and the other one moves into it. */
async function settleByRun(
  folder: string,
  first: TaskResult,
  runAgain: () => Promise<TaskResult>,
): Promise<Repeated> {
  const aside = `${resolve(folder)}.first-run`;
  renameSync(folder, aside);
  const second = await runAgain().catch(() => null);
  if (second === null || second.failure !== null) {
    rmSync(folder, { recursive: true, force: true });
    renameSync(aside, folder);
    return first;
  }
  if (laterRunSettles(first.report, second.report)) {
    moveInto(folder, aside, 'first-run');
    return { ...second, ranAgain: { decidedBy: 'second-run' } };
  }
  moveInto(aside, folder, 'second-run');
  renameSync(aside, folder);
  return { ...first, ranAgain: { decidedBy: 'first-run' } };
}

function moveInto(kept: string, other: string, name: RanAgain['decidedBy']): void {
  // A CI server would count its checks too.
  rmSync(join(other, 'junit.xml'), { force: true });
  renameSync(other, join(kept, name));
}
