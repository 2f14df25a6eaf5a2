import { createContext, Script } from 'node:vm';
import { formatMs } from '../../../model/duration.ts';
import { UsageError } from '../../../model/errors.ts';

/** CPU time for searching one page. A usual search takes microseconds. */
const limitMs = 1000;
const search = new Script('search()');

/**
 * The user's `--pattern`. A regular expression can backtrack for hours, during which no timer and no
 * signal handler runs, and only the timeout of node:vm interrupts it. Once it was too slow it finds
 * nothing any more, and `throwIfTooSlow` ends the run.
 */
export class UserPattern extends RegExp {
  readonly #context = createContext({});
  #isTooSlow = false;

  get isTooSlow(): boolean {
    return this.#isTooSlow;
  }

  override exec(page: string): RegExpExecArray | null {
    this.#context.search = () => super.exec(page);
    const start = process.cpuUsage();
    while (!this.#isTooSlow) {
      try {
        return search.runInContext(this.#context, { timeout: limitMs });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
        // The timeout counts wall time, and a stalled host is not the pattern's fault.
        const { user, system } = process.cpuUsage(start);
        this.#isTooSlow = (user + system) / 1000 >= limitMs;
      }
    }
    return null;
  }
}

/** Whether a search with this pattern was given up. */
export function isTooSlow(pattern: RegExp): boolean {
  return pattern instanceof UserPattern && pattern.isTooSlow;
}

/** @throws UsageError when a search with this pattern was given up */
export function throwIfTooSlow(pattern: RegExp): void {
  if (!isTooSlow(pattern)) return;
  throw new UsageError(
    `--pattern ${pattern.source} takes too long: more than ${formatMs(limitMs)} of CPU for one page. Remove nested repetition such as (.*)* and a leading .*; the words next to the number are enough, as in '(\\d+) visits'`,
  );
}
