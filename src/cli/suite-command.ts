import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import type { Plan } from '../model/plan.ts';
import type { SuiteSelection } from '../model/suite.ts';
import type { Part } from '../model/suite-part.ts';
import { exitCodeFor, exitCodes } from '../model/verdict/verdict.ts';
import { stateDir } from '../platform/state-dir.ts';
import { suiteLines } from '../report/suite/suite-table.ts';
import { newRunId } from '../run/launch.ts';
import { runSuite } from '../trials/suite/suite.ts';
import { printResult } from './print-summary.ts';
import { progressOf, type RunOutput } from './run-command.ts';

/** `suite`: the exit codes are those of `run`. */
export async function suiteCommand(
  plan: Plan,
  invocation: Pick<RunOutput, 'json' | 'quiet' | 'verbose' | 'failOn'> &
    SuiteSelection & { readonly part?: Part },
  signal: AbortSignal,
): Promise<number> {
  const { json, verbose, failOn, only, budgetMs, jobs, part } = invocation;
  const progress = progressOf(invocation);
  const { report } = await runSuite(plan, {
    suiteId: newRunId(),
    stateDir: stateDir(),
    only,
    budgetMs,
    jobs,
    ...(part && { part }),
    progress,
    signal,
    lintSettings,
    patchLint,
  });
  printResult(report, json, (safe) => suiteLines(safe, plan.reportDir, verbose));
  return report.suite.interrupted ? exitCodes.interrupted : exitCodeFor(report, failOn);
}
