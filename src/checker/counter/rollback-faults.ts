import { isAcknowledged } from '../history.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';

/**
 * The faults after which a counter gave a number that it had given before. What is missing at the
 * end of the run went with them, and not with those that came later.
 */
export function faultsCausingRollback(
  { faults, history }: Pick<RunIndex, 'faults' | 'history'>,
  accounts: readonly KeyAccount[],
): ReadonlySet<IndexedFault> {
  const found = new Set<IndexedFault>();
  for (const { members } of accounts) {
    let next = 0;
    // The highest numbers that were acknowledged before the present fault, and since it.
    let [before, since] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (const index of members) {
      if (!isAcknowledged(history, index)) continue;
      const value = history.value[index] ?? Number.NaN;
      for (; (faults[next]?.beginUs ?? Infinity) <= (history.startUs[index] ?? 0); next++) {
        if (since > Number.NEGATIVE_INFINITY) [before, since] = [since, Number.NEGATIVE_INFINITY];
      }
      const fault = faults[next - 1];
      if (fault && value <= before) found.add(fault);
      const hasEnded = (history.endUs[index] ?? 0) < (faults[next]?.beginUs ?? Infinity);
      if (hasEnded && value > since) since = value;
    }
  }
  return found;
}
