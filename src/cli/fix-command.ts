import { fix } from '../fix/fix.ts';
import type { FixRequest } from '../fix/input.ts';
import { fixResultLines } from '../fix/text.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import { stateDir } from '../platform/state-dir.ts';
import { userFolder } from './find-plan.ts';
import { printResult } from './print-summary.ts';
import { progressOf, type RunOutput } from './run-command.ts';

export async function fixCommand(
  invocation: FixRequest & Pick<RunOutput, 'json' | 'quiet' | 'verbose'>,
  signal: AbortSignal,
): Promise<number> {
  const progress = progressOf(invocation);
  const result = await fix(invocation, { stateDir: stateDir(), progress, signal });
  printResult(result, invocation.json, (safe) => fixResultLines(safe, userFolder));
  return exitCodes[result.verdict];
}
