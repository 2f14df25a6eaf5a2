import type { FaultRecord } from '../model/fault.ts';
import { silentFromMs } from '../model/fault.ts';

const ranks = { fail: 0, inconclusive: 1, pass: 2 } as const;

/**
 * The `most` faults that interest readers first: those that failed, then those that took longest.
 */
export function mostRelevant(faults: readonly FaultRecord[], most: number): readonly FaultRecord[] {
  const rank = ({ verdict = 'pass' }: FaultRecord) => ranks[verdict];
  return faults
    .toSorted((a, b) => rank(a) - rank(b) || (outageMs(b) ?? 0) - (outageMs(a) ?? 0))
    .slice(0, most);
}

/**
 * From the last write to the target's slots to the next one, or else from its exit to the first
 * write; ms.
 */
function outageMs({ timeline }: FaultRecord): number | null {
  const { lastAckMs, firstAckMs, firstOkMs } = timeline;
  if (lastAckMs !== null && firstAckMs !== null) return Math.max(0, firstAckMs - lastAckMs);
  const fromMs = silentFromMs(timeline);
  return fromMs === null || firstOkMs === null ? null : Math.max(0, firstOkMs - fromMs);
}
