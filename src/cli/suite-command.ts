import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import type { Plan } from '../model/plan.ts';
import type { SuiteSelection } from '../model/suite.ts';
import type { Part } from '../model/suite-part.ts';
import { printableJson } from '../model/text/printable.ts';
import { exitCodeFor, exitCodes } from '../model/verdict/verdict.ts';
import { systemClock } from '../platform/clock.ts';
import { stateDir } from '../platform/state-dir.ts';
import { suiteLines } from '../report/suite/suite-table.ts';
import { newRunId } from '../run/launch.ts';
import { runSuite } from '../run/suite/suite.ts';
import { printLines } from './print-summary.ts';
import { openProgress } from './progress.ts';
import type { RunOutput } from './run-command.ts';

/** `suite`: the exit codes are those of `run`. */
export async function suiteCommand(
  plan: Plan,
  invocation: Pick<RunOutput, 'json' | 'quiet' | 'verbose' | 'failOn'> &
    SuiteSelection & { readonly part?: Part },
  signal: AbortSignal,
): Promise<number> {
  const { json, quiet, verbose, failOn, only, budgetMs, jobs, part } = invocation;
  const startUs = systemClock.nowUs();
  const elapsedMs = () => (systemClock.nowUs() - startUs) / 1000;
  const progress = openProgress({ stream: process.stderr, quiet, verbose, elapsedMs });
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
  if (json) process.stdout.write(printableJson(report));
  else printLines(suiteLines(report, plan.reportDir, verbose));
  return report.suite.interrupted ? exitCodes.interrupted : exitCodeFor(report, failOn);
}
