/** Starts a repository's own programs: a render command, a step's command and helmfile. */

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { redactByPattern } from '../model/text/secret-patterns.ts';
import { print } from './outlet.ts';
import { type ProcessOptions, runProcess } from './process.ts';
import { withoutInputs } from './program-error.ts';

interface ProgramOptions extends Omit<ProcessOptions, 'onStderr'> {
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
/** A workflow command, which GitHub's runner shows as an annotation. */
const forkWarning =
  "::warning title=redis-k8s-chaos::starting a program of the repository on pull_request_target; if the checkout is a fork's, that fork can reach this job's secrets and token; use pull_request\n";

/** The caller checks the consent and chooses the variables. @throws the signal's reason */
export async function runRepositoryProgram(
  program: string,
  args: readonly string[],
  { redact = redactByPattern, showsStdout, ...options }: ProgramOptions,
): Promise<ProgramResult> {
  if (process.env.GITHUB_EVENT_NAME === 'pull_request_target') print(forkWarning, 'stderr');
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
