import { type History, isAcknowledged, type OpIndex } from '../history.ts';
import type { Stale } from './stale.ts';

/**
 * The places where a counter went back, in order. Unlike a stale read, each is measured against the
 * numbers since the one before, so a counter that lost its value once has one fork.
 */
export function forksOf(history: History, members: Uint32Array): readonly Stale[] {
  const { startUs, endUs, value } = history;
  const forks: Stale[] = [];
  let highest: OpIndex | null = null;
  let pending: OpIndex[] = [];
  for (const operation of members) {
    if (!isAcknowledged(history, operation) || Number.isNaN(value[operation])) continue;
    const hasEnded = (index: OpIndex) => (endUs[index] ?? 0) < (startUs[operation] ?? 0);
    for (const ended of pending.filter(hasEnded)) {
      if (highest === null || (value[ended] ?? 0) > (value[highest] ?? 0)) highest = ended;
    }
    pending = pending.filter((index) => !hasEnded(index));
    if (highest !== null && (value[operation] ?? 0) <= (value[highest] ?? 0)) {
      forks.push({ operation, earlier: highest });
      // Requests in flight may have got their numbers on either side of the fork.
      [highest, pending] = [null, []];
    }
    pending.push(operation);
  }
  return forks;
}

/** Whether a counter started again, rather than lost its last increments or showed an old number. */
export function isRestart({ value }: History, { earlier, operation }: Stale): boolean {
  return isFarBelow(value[operation] ?? 0, value[earlier] ?? 0);
}

export function isFarBelow(now: number, had: number): boolean {
  return now <= 1 || 2 * now <= had;
}
