import { free, inOrder } from './columns.ts';

/** Moments in µs, in four bytes each where all of them fit. */
export type Times = Float64Array | Uint32Array;

/** The mean number of values in a bucket. */
const bucketSize = 4;
/** A fuller bucket is not sorted by insertion. */
const maxInserted = 64;

/**
 * The order that sorts the values, stable for equal ones; null when they are already sorted. A bucket
 * sort: O(n) for evenly spread values such as the times of a load, otherwise O(n log n).
 */
export function ascendingOrder(values: Times): Uint32Array<ArrayBuffer> | null {
  const size = values.length;
  let least = values[0] ?? 0;
  let most = least;
  let ascends = true;
  for (let index = 1; index < size; index++) {
    const value = values[index] ?? 0;
    if (value < most) ascends = false;
    else most = value;
    if (value < least) least = value;
  }
  if (ascends) return null;
  const last = Math.floor(size / bucketSize);
  const scale = last / (most - least);
  const bucketOf = (index: number) =>
    Number.isFinite(scale) ? (((values[index] ?? 0) - least) * scale) | 0 : 0;
  const ends = new Uint32Array(last + 2);
  for (let index = 0; index < size; index++) {
    const next = bucketOf(index) + 1;
    ends[next] = (ends[next] ?? 0) + 1;
  }
  for (let bucket = 1; bucket <= last; bucket++) {
    ends[bucket] = (ends[bucket] ?? 0) + (ends[bucket - 1] ?? 0);
  }
  const order = new Uint32Array(size);
  for (let index = 0; index < size; index++) {
    const bucket = bucketOf(index);
    const place = ends[bucket] ?? 0;
    order[place] = index;
    ends[bucket] = place + 1;
  }
  for (let bucket = 0, from = 0; bucket <= last; bucket++) {
    const to = ends[bucket] ?? 0;
    if (to - from > maxInserted) sortByComparison(values, order.subarray(from, to));
    else sortByInsertion(values, order, from, to);
    from = to;
  }
  free(ends);
  return order;
}

/** `sortNearlySorted` sorts so many new values at a time. */
const blockSize = 1 << 17;

/**
 * Sorts in place, block by block, which is fast where every value is near its place. It needs no
 * memory that grows with the values.
 */
export function sortNearlySorted(values: Times): Times {
  for (let from = 0; from < values.length; from += blockSize) {
    const to = Math.min(values.length, from + blockSize);
    let least = Number.POSITIVE_INFINITY;
    for (let index = from; index < to; index++) least = Math.min(least, values[index] ?? 0);
    const begin = firstFrom(values.subarray(0, from), least, true);
    if (from - begin > blockSize) return values.sort();
    const part = values.slice(begin, to);
    const order = ascendingOrder(part);
    const sorted = inOrder(part, order, part.length);
    values.set(sorted, begin);
    free(sorted);
    if (order) free(order);
  }
  return values;
}

function sortByComparison(values: Times, order: Uint32Array): void {
  order.sort((a, b) => (values[a] ?? 0) - (values[b] ?? 0));
}

function sortByInsertion(values: Times, order: Uint32Array, from: number, to: number): void {
  for (let next = from + 1; next < to; next++) {
    const index = order[next] ?? 0;
    const value = values[index] ?? 0;
    let place = next;
    for (; place > from && (values[order[place - 1] ?? 0] ?? 0) > value; place--) {
      order[place] = order[place - 1] ?? 0;
    }
    order[place] = index;
  }
}

/**
 * The index of the first of the sorted values that is at or above a bound; with `above`, only above
 * it.
 */
export function firstFrom(values: Times, bound: number, above = false): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const value = values[middle] ?? Number.POSITIVE_INFINITY;
    if (value < bound || (above && value === bound)) low = middle + 1;
    else high = middle;
  }
  return low;
}
