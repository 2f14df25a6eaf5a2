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
    let nextUs = faults[0]?.beginUs ?? Infinity;
    // The highest numbers that were acknowledged before the present fault, and since it.
    let [before, since] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (let at = 0; at < members.length; at++) {
      const index = members[at] ?? 0;
      if (!isAcknowledged(history, index)) continue;
      const value = history.value[index] ?? Number.NaN;
      while (nextUs <= (history.startUs[index] ?? 0)) {
        nextUs = faults[++next]?.beginUs ?? Infinity;
        if (since > Number.NEGATIVE_INFINITY) [before, since] = [since, Number.NEGATIVE_INFINITY];
      }
      const fault = value <= before ? faults[next - 1] : undefined;
      if (fault) found.add(fault);
      const hasEnded = (history.endUs[index] ?? 0) < nextUs;
      if (hasEnded && value > since) since = value;
    }
  }
  return found;
}
