/** Starts a repository's own programs: a render command, a step's command and helmfile. */

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { redactByPattern } from '../model/text/secret-patterns.ts';
import { requireOwnCheckout } from './own-checkout.ts';
import { type ProcessOptions, runProcess } from './process.ts';
import { withoutInputs } from './program-error.ts';

interface ProgramOptions extends Omit<ProcessOptions, 'onStderr'> {
  /** The file that the program evaluates; left out for a command. */
  readonly file?: string;
  /** Hides the secrets that the caller knows. */
  readonly redact?: (text: string) => string;
  /** Standard output is no data, so it stands in for an empty standard error. */
  readonly showsStdout?: boolean;
}

interface ProgramResult {
  /** Null if the program did not start or exceeded a limit. */
  readonly exitCode: number | null;
  /** Not redacted, and so only for a parser. */
  readonly stdout: Buffer;
  /** The last lines of a failed program, redacted. */
  readonly said: string;
}

const maxSaidLength = 64_000;
/** A shorter value is in a message by chance too often. */
const minValueLength = 8;

/**
 * The caller checks the consent and chooses the variables.
 * @throws UsageError where a fork could have chosen the program; the signal's reason
 */
export async function runRepositoryProgram(
  program: string,
  args: readonly string[],
  { redact = redactByPattern, showsStdout, file, ...options }: ProgramOptions,
): Promise<ProgramResult> {
  await requireOwnCheckout(options.cwd ?? '.', options.signal);
  if (file) await requireOwnCheckout(file, options.signal);
  let stderr = '';
  const onStderr = (text: string): void => {
    stderr += text;
  };
  const done = await runProcess(program, args, { ...options, onStderr }).catch(() => null);
  options.signal.throwIfAborted();
  const { exitCode = null, stdout = Buffer.alloc(0) } = done ?? {};
  if (exitCode === 0) return { exitCode, stdout, said: '' };
  const all = stderr === '' && showsStdout ? stdout.toString() : stderr;
  // The rest of a line that was cut could be the rest of a secret.
  const end = all.length > maxSaidLength ? all.slice(-maxSaidLength).replace(/.*/, '') : all;
  return {
    exitCode,
    stdout,
    said: withoutInputs(end, { values: variablesOf(end, options), redact }).trim(),
  };
}

/** Any variable may be a secret, whatever its name, also one that `set -x` shows being assigned. */
function variablesOf(text: string, { env = process.env }: ProgramOptions): string[] {
  const assigned = [...text.matchAll(/^\++ \w+='?(.*?)'?$/gm)].map(([, value]) => value);
  return [...Object.values(env), ...assigned]
    .flatMap((value = '') => value.split(/\r?\n/))
    .filter((value) => value.length >= minValueLength && !(isAbsolute(value) && existsSync(value)));
}
