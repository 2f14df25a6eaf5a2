/** A run of items that two lists do not share. Indexes are from 0. */
export interface Gap {
  readonly start: number;
  readonly removed: number;
  readonly newStart: number;
  readonly added: number;
}

/** The search takes the square of this, and a file with other line endings differs in every line. */
const maxEdits = 500;

interface Route {
  readonly x: number;
  readonly gaps: readonly Gap[];
}

/** The fewest removals and insertions that turn one list into another, by Myers's algorithm. */
export function alignment(before: readonly string[], after: readonly string[]): readonly Gap[] {
  const furthest = new Map<number, Route>();
  for (let edits = 0; edits <= maxEdits; edits++) {
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      const [left, above] = [furthest.get(diagonal - 1), furthest.get(diagonal + 1)];
      const removes = left !== undefined && left.x >= (above?.x ?? 0);
      const route = removes ? left : above;
      let x = (route?.x ?? 0) + Number(removes);
      const gaps = route ? extended(route, x - diagonal - Number(!removes), removes) : [];
      while (x < before.length && before[x] === after[x - diagonal]) x++;
      if (x === before.length && x - diagonal === after.length) return gaps;
      furthest.set(diagonal, { x, gaps });
    }
  }
  const { start, removed, added } = changedRange(before, after);
  return [{ start, removed, newStart: start, added: added.length }];
}

function extended({ x, gaps }: Route, y: number, removes: boolean): readonly Gap[] {
  const last = gaps.at(-1);
  const goesOn = last !== undefined && last.start + last.removed === x;
  const gap = goesOn ? last : { start: x, removed: 0, newStart: y, added: 0 };
  const grown = removes ? { ...gap, removed: gap.removed + 1 } : { ...gap, added: gap.added + 1 };
  return [...(goesOn ? gaps.slice(0, -1) : gaps), grown];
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
