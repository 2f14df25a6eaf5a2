import {
  ChaosError,
  DeadlineError,
  InterruptedError,
  type Position,
  UsageError,
  WriteError,
} from '../model/errors.ts';
import { shownError } from '../platform/outlet.ts';

/** An error as `--json` prints it for programs, instead of a result or next to one. */
interface ErrorJson {
  readonly code: 'usage' | 'interrupted' | 'disk' | 'timeout' | 'infrastructure' | 'unexpected';
  /** What was tried, on what, and what happened. */
  readonly detail: string;
  /**
   * The next step that helps with every error of this code; `detail` may name a more specific one.
   */
  readonly fix: string;
  /** The file in which the run recorded what it did; null when it had not started. */
  readonly log: string | null;
  /** The place in the user's own file; null when the error is not about one. */
  readonly position: Position | null;
}

const fixes: Readonly<Record<ErrorJson['code'], string>> = {
  usage: '`redis-k8s-chaos help COMMAND` lists what there is; nothing was changed',
  interrupted: '`redis-k8s-chaos clean` removes what may be left',
  disk: 'free some space, or choose another folder with --report-dir',
  timeout: 'the log says what it waited for; a busy machine may need more CPU',
  infrastructure: '`redis-k8s-chaos doctor` says what this machine lacks',
  unexpected: 'this is a bug in redis-k8s-chaos: please report it with the log',
};

/** `log` is the file in which the run recorded what it did; null when there is none yet. */
export function errorJson(error: unknown, log: string | null): ErrorJson {
  const code = codeOf(error);
  const position = error instanceof UsageError ? error.position : null;
  return { code, detail: shownError(error), fix: fixes[code], log, position };
}

function codeOf(error: unknown): ErrorJson['code'] {
  if (error instanceof UsageError) return 'usage';
  if (error instanceof InterruptedError) return 'interrupted';
  if (error instanceof WriteError) return 'disk';
  if (error instanceof DeadlineError) return 'timeout';
  return error instanceof ChaosError ? 'infrastructure' : 'unexpected';
}
