import { noLease } from '../../../model/application/event-lines/event-lines.ts';
import { ascendingOrder } from '../../../model/ascending.ts';
import { inOrder } from '../../../model/columns.ts';
import { errorBetween, eventCodes, type LineIndex } from './line-index.ts';

/**
 * Each time that a source held a lock, from its grant through its renewals, in the order of the grants.
 * Times are µs since run start.
 */
export interface Holds {
  readonly size: number;
  /** The `acquired` line of the grant. */
  readonly line: Uint32Array;
  readonly fromUs: Float64Array;
  /** Its release or the end of its lease, whichever came first; Infinity without either. */
  readonly toUs: Float64Array;
  /** The end of its last lease; Infinity when it stated none. */
  readonly leaseEndUs: Float64Array;
}

export function holdsOf({ lines }: LineIndex): Holds {
  let grants = 0;
  for (let at = 0; at < lines.size; at++) if (lines.event[at] === eventCodes.acquired) grants++;
  const line = new Uint32Array(grants);
  const fromUs = new Float64Array(grants);
  const toUs = new Float64Array(grants);
  const leaseEndUs = new Float64Array(grants);
  /** The hold that each source has not released, by lock and source. */
  const open = new Map<number, number>();
  let size = 0;
  for (let at = 0; at < lines.size; at++) {
    const event = lines.event[at];
    if (event !== eventCodes.acquired && event !== eventCodes.released) continue;
    const key = (lines.id[at] ?? 0) * lines.sources.length + (lines.source[at] ?? 0);
    const us = lines.atUs[at] ?? 0;
    let hold = open.get(key);
    if (event === eventCodes.released) {
      if (hold !== undefined) toUs[hold] = Math.min(toUs[hold] ?? 0, us);
      open.delete(key);
      continue;
    }
    if (hold === undefined || us >= (toUs[hold] ?? 0)) {
      hold = size++;
      open.set(key, hold);
      line[hold] = at;
      fromUs[hold] = us;
    }
    const leaseMs = lines.leaseMs[at] ?? noLease;
    const endUs = leaseMs === noLease ? Infinity : us + leaseMs * 1000;
    leaseEndUs[hold] = endUs;
    toUs[hold] = endUs;
  }
  const order = ascendingOrder(fromUs.subarray(0, size));
  return {
    size,
    line: inOrder(line, order, size),
    fromUs: inOrder(fromUs, order, size),
    toUs: inOrder(toUs, order, size),
    leaseEndUs: inOrder(leaseEndUs, order, size),
  };
}

/**
 * Calls `visit` for each grant with the earlier holds of its lock that it overlaps by more than the
 * clock error, the newest first, until `visit` returns true. Where that error is not known, any
 * overlap counts.
 */
export function eachOverlap(
  { lines }: LineIndex,
  holds: Holds,
  visit: (earlier: number, later: number) => boolean,
): void {
  // For each lock, a linked list of the holds that had not ended at its last grant.
  const newest = new Int32Array(lines.idCount).fill(-1);
  const older = new Int32Array(holds.size);
  for (let hold = 0; hold < holds.size; hold++) {
    const [fromUs = 0, toUs = 0] = [holds.fromUs[hold], holds.toUs[hold]];
    // A grant that arrived after its lease had ended gives nothing to hold.
    if (holds.leaseEndUs[hold] === fromUs) continue;
    const line = holds.line[hold] ?? 0;
    const [lock = 0, source = 0] = [lines.id[line], lines.source[line]];
    older[hold] = newest[lock] ?? -1;
    newest[lock] = hold;
    for (let kept = hold, other = older[hold] ?? -1; other !== -1; other = older[other] ?? -1) {
      if ((holds.toUs[other] ?? 0) <= fromUs) {
        older[kept] = older[other] ?? -1;
        continue;
      }
      kept = other;
      const otherSource = lines.source[holds.line[other] ?? 0] ?? 0;
      if (otherSource === source) continue;
      // The least shift of a clock that would put one hold after the other. A hold that is shorter
      // than the error can still lie well inside another.
      const shiftUs = Math.min(
        (holds.toUs[other] ?? 0) - fromUs,
        toUs - (holds.fromUs[other] ?? 0),
      );
      if (shiftUs > (errorBetween(lines, source, otherSource) ?? 0) && visit(other, hold)) break;
    }
  }
}
