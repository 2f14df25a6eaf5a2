import { type Concurrency, concurrencies } from './admission.ts';

/** A run that waits for a slot. */
export interface Waiting {
  readonly concurrency: Concurrency;
  /** Who asks: a worker's process. */
  readonly owner: string;
}

/**
 * Who is next. Files take turns, so that one with many runs does not keep those waiting whose runs follow
 * one another. Those that bear few others or none come when nobody else waits: the machine gets empty for
 * them once, at the end.
 *
 * @param turns when each owner had its last turn; absent: never
 */
export function nextOf<T extends Waiting>(
  waiting: readonly T[],
  turns: ReadonlyMap<string, number>,
): T | null {
  const kind = ({ concurrency }: T) => concurrencies.indexOf(concurrency);
  const turn = ({ owner }: T) => turns.get(owner) ?? 0;
  const order = waiting.toSorted((a, b) => kind(a) - kind(b) || turn(a) - turn(b));
  return order[0] ?? null;
}
