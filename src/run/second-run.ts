/** The second run of a plan. There is never a third. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  attemptsLeft,
  isUndecidedByStall,
  isWorthSecondRun,
  laterRunSettles,
} from '../checker/verdict/second-run.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { RanAgain } from '../model/suite.ts';
import { moveOwnFiles, removeOwnFiles } from '../platform/own-files.ts';
import { movableFiles } from '../stored/report-folder.ts';

interface Ended {
  readonly report: Report;
  readonly failure: unknown;
}

export function needsSecondRun(result: Ended & { readonly wasBesideOthers?: boolean }): boolean {
  const { report, failure, wasBesideOthers } = result;
  if (failure !== null || report.environment.secondRun) return false;
  return (wasBesideOthers && isUndecidedByStall(report)) || isWorthSecondRun(report);
}

/** The plan of a run that follows a stall, with the attempts that the first run has left over. */
export function withAttemptsLeft(plan: Plan, first: Report): Plan {
  return { ...plan, faults: { ...plan.faults, attempts: attemptsLeft(first) } };
}

/** The run that decides keeps the report folder, and the other one moves into it. */
export async function settleByRun<Result extends Ended>(
  folder: string,
  first: Result,
  runAgain: () => Promise<Result>,
): Promise<Result & { readonly ranAgain?: RanAgain }> {
  moveInto(folder, 'first-run');
  const second = await runAgain().catch(() => null);
  if (second === null || second.failure !== null) {
    removeOwnFiles(folder, movableFiles(folder, 'first-run'));
    restoreFirst(folder);
    return first;
  }
  if (laterRunSettles(first.report, second.report)) {
    discount(folder, 'first-run');
    return { ...second, ranAgain: { decidedBy: 'second-run' } };
  }
  moveInto(folder, 'second-run');
  discount(folder, 'second-run');
  restoreFirst(folder);
  return { ...first, ranAgain: { decidedBy: 'first-run' } };
}

type Subfolder = RanAgain['decidedBy'];

/** The folder itself stays, because it may be a mount point and other commands must see its claim. */
function moveInto(folder: string, subfolder: Subfolder): void {
  moveOwnFiles(folder, join(folder, subfolder), movableFiles(folder, 'first-run'));
}

function restoreFirst(folder: string): void {
  moveOwnFiles(join(folder, 'first-run'), folder);
}

/** A CI server would count its checks too. */
function discount(folder: string, subfolder: Subfolder): void {
  rmSync(join(folder, subfolder, 'junit.xml'), { force: true });
}
