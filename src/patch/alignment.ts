import { diffArrays } from 'diff';

/** A run of items that two lists do not share. Indexes are from 0. */
export interface DifferingRange {
  readonly start: number;
  readonly removed: number;
  readonly newStart: number;
  readonly added: number;
}

/** The search takes the square of this, and a file with other line endings differs in every line. */
const maxEditLength = 2000;

/** The fewest removals and insertions that turn one list into another. */
export function alignment(
  before: readonly string[],
  after: readonly string[],
): readonly DifferingRange[] {
  const parts = diffArrays([...before], [...after], { maxEditLength });
  if (!parts) return [{ start: 0, removed: before.length, newStart: 0, added: after.length }];
  const gaps: DifferingRange[] = [];
  let gap = { start: 0, removed: 0, newStart: 0, added: 0 };
  for (const { added, removed, count } of parts) {
    if (added || removed) gap[added ? 'added' : 'removed'] += count;
    else {
      gaps.push(gap);
      gap = {
        start: gap.start + gap.removed + count,
        removed: 0,
        newStart: gap.newStart + gap.added + count,
        added: 0,
      };
    }
  }
  return [...gaps, gap].filter(({ removed, added }) => removed + added > 0);
}

/** The one splice that turns the first list of lines into the second. */
export function changedRange(before: readonly string[], after: readonly string[]) {
  const shorter = Math.min(before.length, after.length);
  let [start, tail] = [0, 0];
  while (start < shorter && before[start] === after[start]) start++;
  while (start + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const added = after.slice(start, after.length - tail);
  return { start, removed: before.length - tail - start, added };
}
