import type { Clock } from '../../platform/clock.ts';
import { isServerWord } from '../../redis/outcome.ts';

const pauseMs = 250;
/** Errors that mean that the server has no answer yet. */
const retryableErrors: ReadonlySet<string> = new Set(['LOADING', 'TRYAGAIN']);

interface AnswerOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** No further attempt begins after this time of the clock, µs. */
  readonly untilUs: number;
}

export interface ReadResult {
  readonly error: { readonly class: string; readonly message: string } | null;
}

/**
 * Retries a read until the server answers: a timeout says nothing about the data, and reads are
 * idempotent. Any reply counts, even an error, except LOADING and TRYAGAIN.
 */
export async function untilAnswered<T extends ReadResult>(
  { clock, signal, untilUs }: AnswerOptions,
  ask: () => Promise<T>,
): Promise<T> {
  for (;;) {
    const last = clock.nowUs() + pauseMs * 1000 > untilUs;
    const answer = await ask();
    if (last || isAnswered(answer)) return answer;
    await clock.sleep(pauseMs, signal);
  }
}

export function isAnswered({ error }: ReadResult): boolean {
  return error === null || (isServerWord(error.class) && !retryableErrors.has(error.class));
}
