import { firstFrom } from '../../ascending.ts';

/**
 * Visits the times between one acknowledged write and the next over several keys together; each
 * key's end times are ascending. `visit` gets every gap that ends in (fromUs, toUs]; the first one
 * begins at `startUs`. It walks all keys side by side, so that nothing has to be merged in memory.
 */
export function eachGap(
  ends: readonly Float64Array[],
  { fromUs, toUs, startUs }: { fromUs: number; toUs: number; startUs: number },
  visit: (previousUs: number, endUs: number) => void,
): void {
  const heads = ends.map((times) => firstFrom(times, fromUs, true));
  let previousUs = startUs;
  for (const [key, head] of heads.entries()) {
    previousUs = Math.max(previousUs, ends[key]?.[head - 1] ?? startUs);
  }
  for (;;) {
    let nextUs = Number.POSITIVE_INFINITY;
    let next = -1;
    for (let key = 0; key < heads.length; key++) {
      const us = ends[key]?.[heads[key] ?? 0] ?? Number.POSITIVE_INFINITY;
      if (us < nextUs) {
        nextUs = us;
        next = key;
      }
    }
    if (next < 0 || nextUs > toUs) return;
    heads[next] = (heads[next] ?? 0) + 1;
    visit(previousUs, nextUs);
    previousUs = nextUs;
  }
}
