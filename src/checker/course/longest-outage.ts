import type { FaultRecord } from '../../model/fault.ts';
import { longestGaps, outageSpan, type WriteGap } from '../availability/outage/longest-gaps.ts';
import type { RunIndex } from '../run-index.ts';

export type ShownOutage = WriteGap & { readonly hasLostWrites?: true };

/** An outage that is shorter than this is not worth a mark in a chart, µs. */
const minOutageUs = 500_000;

/**
 * The longest time without a surviving write that belongs to a fault: the one that the first
 * screen shows. Null when clients noticed next to nothing.
 */
export function longestOutage(run: RunIndex, record: FaultRecord): ShownOutage | null {
  if (record.survivingGap && record.survivingGap.ms * 1000 >= minOutageUs) {
    const { key, fromMs, ms } = record.survivingGap;
    return { key, fromUs: fromMs * 1000, toUs: (fromMs + ms) * 1000, hasLostWrites: true };
  }
  const fault = run.faults.find(({ id }) => id === record.id);
  const span = fault === undefined ? null : outageSpan(run, fault);
  if (span === null) return null;
  const lengthUs = ({ fromUs, toUs }: WriteGap) => toUs - fromUs;
  const [longest] = longestGaps(run, span.fromUs, span.toUs).toSorted(
    (a, b) => lengthUs(b) - lengthUs(a),
  );
  return longest && lengthUs(longest) >= minOutageUs ? longest : null;
}
