/** The commands that check a change against its base. */
import { checkAgainstRef, partAgainstRef } from '../change/against-ref.ts';
import { judgeEdits } from '../change/cure/judge-edits.ts';
import { cureLines } from '../change/cure/text.ts';
import { changeLines, partLines, shownVerdict } from '../change/result-text.ts';
import { writeSarif } from '../lint/sarif.ts';
import { allowingPrograms } from '../model/release-file.ts';
import type { Spread } from '../model/suite-part.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { stateDir } from '../platform/state-dir.ts';
import { launch } from '../run/launch.ts';
import type { RunHead } from '../trials/trial.ts';
import { verifyingFix } from '../trials/verify-fix.ts';
import { printResult } from './print-summary.ts';
import { progressOf, type RunOutput } from './run-command.ts';

interface ChangeInvocation extends RunOutput {
  readonly command: string;
  readonly planPath: string | null;
  readonly flags: PlanSource;
  readonly jobs?: number | null;
  readonly spread?: Spread | null;
  readonly sarif?: string | null;
  readonly annotations?: boolean;
}

/** `run --base` and `lint --base`. */
export async function changeCommand(
  base: string,
  invocation: ChangeInvocation,
  signal: AbortSignal,
): Promise<number> {
  const { command, planPath, flags: source, failOn, verifyFix, sarif, jobs = null } = invocation;
  const progress = command === 'run' ? progressOf(invocation) : null;
  const launchOf = ({ isMain }: RunHead) => (verifyFix && isMain ? verifyingFix(launch) : launch);
  const { spread = null } = invocation;
  const permit = progress && { permit: allowingPrograms };
  const request = { base, planPath, source, failOn, jobs, spread, ...permit };
  const running = progress && { stateDir: stateDir(), progress, signal, launchOf };
  if (running && spread?.part) {
    const part = await partAgainstRef(request, running).finally(() => running.progress.end());
    printResult(part, invocation.json, partLines);
    return 0;
  }
  const result = await checkAgainstRef(request, running, signal).finally(() => progress?.end());
  if (sarif && result.lint) await writeSarif(sarif, result.lint);
  if (invocation.annotations)
    (await import('../action/lint-step.ts')).annotateFindings(result.lint?.findings ?? []);
  printResult(result, invocation.json, (safe) => changeLines(safe, invocation.verbose));
  return exitCodes[shownVerdict(result)];
}

/** `fix --base`. */
export async function cureCommand(
  base: string,
  invocation: Omit<ChangeInvocation, 'failOn'> & { readonly accepted: readonly string[] },
  signal: AbortSignal,
): Promise<number> {
  const { planPath, flags: source, accepted } = invocation;
  const progress = progressOf(invocation);
  const options = { stateDir: stateDir(), progress, signal };
  const result = await judgeEdits({ base, planPath, source, accepted }, options).finally(() =>
    progress.end(),
  );
  printResult(result, invocation.json, cureLines);
  return exitCodes[result.verdict];
}
