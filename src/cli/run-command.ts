import { join } from 'node:path';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import { InterruptedError, WriteError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { exitCodeFor, exitCodes } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { systemClock } from '../platform/clock.ts';
import { printError, verbatim } from '../platform/outlet.ts';
import { stateDir } from '../platform/state-dir.ts';
import { interruptedLines } from '../report/result-text.ts';
import { launch, newRunId } from '../run/launch.ts';
import type { Progress } from '../run/watch/progress.ts';
import { verifyingFix } from '../trials/verify-fix.ts';
import { errorJson } from './error-json.ts';
import { printResult, runLines } from './print-summary.ts';
import { openProgress } from './progress.ts';

export interface RunOutput {
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  readonly failOn: FailOn;
  readonly verifyFix?: boolean;
}

export function progressOf({ quiet, verbose }: Pick<RunOutput, 'quiet' | 'verbose'>): Progress {
  const startUs = systemClock.nowUs();
  const elapsedMs = (): number => (systemClock.nowUs() - startUs) / 1000;
  return openProgress({ stream: verbatim.stderr, quiet, verbose, elapsedMs });
}

/** `run`: the exit codes are those of docs/reference/cli.md. */
export async function runCommand(
  plan: Plan,
  output: RunOutput & { readonly planPath: string | null; readonly flags: PlanSource },
  signal: AbortSignal,
): Promise<number> {
  const progress = progressOf(output);
  const result = await (output.verifyFix ? verifyingFix(launch) : launch)(plan, {
    runId: newRunId(),
    stateDir: stateDir(),
    progress,
    signal,
    lintSettings,
    patchLint,
    invocation: { planPath: output.planPath, flags: output.flags.values },
  });
  const { report, failure } = result;
  const log = join(result.reportDir, 'events.ndjson');
  const error = failure === null ? {} : { error: errorJson(failure, log) };
  printResult({ ...report, ...error }, output.json, (safe) =>
    failure instanceof InterruptedError && !output.verbose
      ? interruptedLines(safe, plan.reportDir)
      : runLines(output.verbose, safe, plan.reportDir, result.lastTime),
  );
  if (failure instanceof WriteError) printError(failure.message);
  if (failure instanceof InterruptedError) return exitCodes.interrupted;
  return exitCodeFor(report, output.failOn);
}
