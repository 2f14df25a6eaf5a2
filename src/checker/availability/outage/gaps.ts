import { firstFrom, type Times } from '../../../model/ascending.ts';

/**
 * Visits the times between one acknowledged write and the next over several keys together; each
 * key's end times are ascending. `visit` gets every gap that ends in (fromUs, toUs]; the first one
 * begins at `startUs`. It walks all keys side by side, so that nothing has to be merged in memory.
 * If `visit` returns a length, later gaps that are not longer may be left out.
 * @returns the end of the last gap; null when there is none
 */
export function eachGap(
  ends: readonly Times[],
  { fromUs, toUs, startUs }: { fromUs: number; toUs: number; startUs: number },
  visit: (previousUs: number, endUs: number) => number | undefined,
): number | null {
  const heads = ends.map((times) => firstFrom(times, fromUs, true));
  let previousUs = startUs;
  for (const [key, head] of heads.entries()) {
    previousUs = Math.max(previousUs, ends[key]?.[head - 1] ?? startUs);
  }
  for (let lastUs: number | null = null; ; lastUs = previousUs) {
    let nextUs = Number.POSITIVE_INFINITY;
    let next = -1;
    for (let key = 0; key < heads.length; key++) {
      const us = ends[key]?.[heads[key] ?? 0] ?? Number.POSITIVE_INFINITY;
      if (us < nextUs) {
        nextUs = us;
        next = key;
      }
    }
    if (next < 0 || nextUs > toUs) return lastUs;
    heads[next] = (heads[next] ?? 0) + 1;
    const shortUs = visit(previousUs, nextUs);
    previousUs = shortUs === undefined ? nextUs : skipShort(ends, heads, nextUs, shortUs, toUs);
  }
}

/** Moves the heads on while no gap is longer than `shortUs`, and returns the last end before them. */
function skipShort(
  ends: readonly Times[],
  heads: number[],
  fromUs: number,
  shortUs: number,
  toUs: number,
): number {
  let reachedUs = fromUs;
  for (let baseUs = Number.NEGATIVE_INFINITY; reachedUs > baseUs;) {
    baseUs = reachedUs;
    for (let key = 0; key < ends.length; key++) {
      const times = ends[key] as Times;
      let head = heads[key] ?? 0;
      for (; head < times.length; head++) {
        const us = times[head] ?? 0;
        if (us - baseUs > shortUs || us > toUs) break;
        if (us > reachedUs) reachedUs = us;
      }
      heads[key] = head;
    }
  }
  return reachedUs;
}
