import { openSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { ReadStream } from 'node:tty';
import { init } from '../init/init.ts';
import { initText } from '../init/init-text.ts';
import { standardInput } from '../platform/input-text.ts';
import { print } from '../platform/outlet.ts';
import { checkPlan } from '../run/check-plan.ts';
import type { Invocation } from './arguments.ts';
import { printResult } from './print-summary.ts';

const answerTimeoutMs = 120_000;

export async function initCommand(
  invocation: Extract<Invocation, { command: 'init' }>,
  signal: AbortSignal,
): Promise<number> {
  const { json, snapshot } = invocation;
  const isOnTerminal =
    !json && process.stdout.isTTY && (process.stdin.isTTY || snapshot === standardInput);
  const ask = isOnTerminal ? (question: string) => askTerminal(question, signal) : undefined;
  const result = await init('.', { ...invocation, checkPlan, ask }, signal);
  printResult(result, json, initText);
  return 0;
}

/** Null without an answer: for an empty line, at the end of the input, or after the deadline. */
async function askTerminal(question: string, signal: AbortSignal): Promise<boolean | null> {
  const input = openTerminal();
  if (input === null) return null;
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(answerTimeoutMs)]);
  // The terminal itself edits the line and sends SIGINT.
  const lines = createInterface({ input, terminal: false, signal: deadline });
  try {
    print(`${question} [y/n, or Enter to decide later] `);
    for await (const line of lines) {
      if (line.trim() === '') return null;
      if (/^(y|yes|n|no)$/i.test(line.trim())) return /y/i.test(line);
      print('Answer y or n: ');
    }
    print('\n');
    return null;
  } finally {
    lines.close();
    input.destroy();
  }
}

/** Standard input may be the pipe that brought a snapshot. Null without a controlling terminal. */
function openTerminal(): ReadStream | null {
  try {
    return new ReadStream(openSync('/dev/tty', 'r'));
  } catch {
    return null;
  }
}
