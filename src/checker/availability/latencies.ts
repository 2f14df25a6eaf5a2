/** The latency percentiles of a history. */
import type { OperationTotals } from '../../model/report.ts';
import { type History, type OpIndex, outcomeCodes } from '../history.ts';

const half = 65_536;

/**
 * The latencies of acknowledged requests, counted from their scheduled start, because a late start
 * is waiting time too (no coordinated omission). The percentiles are exact nearest-rank values.
 * Counting first the upper and then the lower 16 bits avoids a sorted copy of the column.
 */
export function latenciesOf(
  history: History,
  part: Part = { from: 0, to: history.size },
): OperationTotals['latencyUs'] {
  const byUpper = countHalves(history, part, null);
  // Several times faster than `reduce` on 65,536 counts.
  let total = 0;
  for (let at = 0; at < half; at++) total += byUpper[at] ?? 0;
  const byLower = new Map<number, Uint32Array>();
  const at = (share: number) => {
    const rank = Math.ceil(share * total);
    if (rank === 0) return null;
    const upper = placeOf(byUpper, rank);
    const counts = byLower.get(upper.at) ?? countHalves(history, part, upper.at);
    byLower.set(upper.at, counts);
    return upper.at * half + placeOf(counts, rank - upper.before).at;
  };
  return { p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}

/** The requests from one index up to another, without the latter. */
interface Part {
  readonly from: OpIndex;
  readonly to: OpIndex;
}

/** The position where the running sum reaches the rank, and the sum before it. */
function placeOf(counts: Uint32Array, rank: number): { at: number; before: number } {
  let before = 0;
  for (let at = 0; at < counts.length; at++) {
    const count = counts[at] ?? 0;
    if (before + count >= rank) return { at, before };
    before += count;
  }
  throw new RangeError(`there is no rank ${rank} in ${before} values`);
}

/** Counts by the upper 16 bits; with `upper`, those that have them by the lower 16. */
function countHalves(
  { outcome, latencyUs }: History,
  { from, to }: Part,
  upper: number | null,
): Uint32Array {
  const counts = new Uint32Array(half);
  for (let index = from; index < to; index++) {
    if (outcome[index] !== outcomeCodes.ok) continue;
    const us = latencyUs[index] ?? 0;
    if (upper !== null && us >>> 16 !== upper) continue;
    const place = upper === null ? us >>> 16 : us & (half - 1);
    counts[place] = (counts[place] ?? 0) + 1;
  }
  return counts;
}
