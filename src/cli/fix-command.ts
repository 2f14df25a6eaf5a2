import { fix } from '../fix/fix.ts';
import type { FixRequest } from '../fix/input.ts';
import { fixResultLines } from '../fix/text.ts';
import { printableJson } from '../model/text/printable.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import { systemClock } from '../platform/clock.ts';
import { stateDir } from '../platform/state-dir.ts';
import { userFolder } from './find-plan.ts';
import { printLines } from './print-summary.ts';
import { openProgress } from './progress.ts';
import type { RunOutput } from './run-command.ts';

export async function fixCommand(
  invocation: FixRequest & Pick<RunOutput, 'json' | 'quiet' | 'verbose'>,
  signal: AbortSignal,
): Promise<number> {
  const startUs = systemClock.nowUs();
  const progress = openProgress({
    stream: process.stderr,
    quiet: invocation.quiet,
    verbose: invocation.verbose,
    elapsedMs: () => (systemClock.nowUs() - startUs) / 1000,
  });
  const result = await fix(invocation, { stateDir: stateDir(), progress, signal });
  if (invocation.json) process.stdout.write(printableJson(result));
  else printLines(fixResultLines(result, userFolder));
  return exitCodes[result.verdict];
}
