import { type History, type OpIndex, outcomeCodes } from '../history.ts';

/**
 * An acknowledged value that an operation had already reached which ended before this one started.
 */
export interface Stale {
  readonly operation: OpIndex;
  readonly earlier: OpIndex;
}

/** Counts all of them; `deepest` finds the worst ones again. */
export interface StaleReads {
  readonly count: number;
  /** Up to `most` of them, the deepest first, without those that `excused` accepts. */
  deepest(most: number, excused: (stale: Stale) => boolean): readonly Stale[];
}

/**
 * Compares each acknowledged value with the highest one that was acknowledged before it started.
 * The members are sorted by start, and those that have not ended yet wait in a heap, so this takes
 * O(n log k) for k requests at a time.
 */
export function staleReads(history: History, members: Uint32Array): StaleReads {
  const count = countStaleReads(history, members);
  return {
    count,
    deepest(most, excused) {
      if (count === 0) return [];
      const kept: Stale[] = [];
      const depth = ({ operation, earlier }: Stale) =>
        (history.value[earlier] ?? 0) - (history.value[operation] ?? 0);
      forEachStaleRead(history, members, (stale) => {
        if (excused(stale)) return;
        const least = kept.at(-1);
        if (kept.length === most && least && depth(stale) <= depth(least)) return;
        // After its equals, so that the order is stable.
        const place = kept.findIndex((other) => depth(other) < depth(stale));
        kept.splice(place < 0 ? kept.length : place, 0, stale);
        if (kept.length > most) kept.pop();
      });
      return kept;
    },
  };
}

/**
 * How many `forEachStaleRead` visits. A value above all earlier ones cannot be stale, so the heap is
 * brought up to date only for the others.
 */
function countStaleReads(history: History, members: Uint32Array): number {
  const { startUs, endUs, value, outcome } = history;
  const pending = endHeap(history);
  let highestStarted = Number.NEGATIVE_INFINITY;
  let highestEnded = Number.NEGATIVE_INFINITY;
  let count = 0;
  for (let at = 0, sorted = 0; at < members.length; at++) {
    const operation = members[at] ?? 0;
    const got = value[operation] ?? Number.NaN;
    if (outcome[operation] !== outcomeCodes.ok || Number.isNaN(got)) continue;
    if (got > highestStarted) {
      highestStarted = got;
      continue;
    }
    const fromUs = startUs[operation] ?? 0;
    for (; sorted < at; sorted++) {
      const earlier = members[sorted] ?? 0;
      if (outcome[earlier] !== outcomeCodes.ok || Number.isNaN(value[earlier])) continue;
      if ((endUs[earlier] ?? 0) >= fromUs) pending.push(earlier);
      else highestEnded = Math.max(highestEnded, value[earlier] ?? 0);
    }
    for (
      let next = pending.endedBefore(fromUs);
      next !== null;
      next = pending.endedBefore(fromUs)
    ) {
      highestEnded = Math.max(highestEnded, value[next] ?? 0);
    }
    if (got <= highestEnded) count++;
  }
  return count;
}

/** Visits each acknowledged value that is not above one acknowledged before its request began. */
function forEachStaleRead(
  history: History,
  members: Uint32Array,
  found: (stale: Stale) => void,
): void {
  const { startUs, value, outcome } = history;
  const pending = endHeap(history);
  let highest: OpIndex | null = null;
  for (const operation of members) {
    if (outcome[operation] !== outcomeCodes.ok || Number.isNaN(value[operation])) continue;
    for (let next = pending.endedBefore(startUs[operation] ?? 0); next !== null;) {
      if (highest === null || (value[next] ?? 0) > (value[highest] ?? 0)) highest = next;
      next = pending.endedBefore(startUs[operation] ?? 0);
    }
    if (highest !== null && (value[operation] ?? 0) <= (value[highest] ?? 0)) {
      found({ operation, earlier: highest });
    }
    pending.push(operation);
  }
}

/** A binary heap of operations with the earliest end on top. */
function endHeap({ endUs }: History) {
  const heap: OpIndex[] = [];
  const endOf = (place: number) => endUs[heap[place] ?? 0] ?? 0;
  const swap = (a: number, b: number) => {
    const kept = heap[a] ?? 0;
    heap[a] = heap[b] ?? 0;
    heap[b] = kept;
  };
  return {
    push(operation: OpIndex): void {
      let place = heap.push(operation) - 1;
      for (
        let up = (place - 1) >> 1;
        place > 0 && endOf(place) < endOf(up);
        up = (place - 1) >> 1
      ) {
        swap(place, up);
        place = up;
      }
    },
    /**
     * Removes and returns an operation that had ended before this moment; null when there is none.
     */
    endedBefore(us: number): OpIndex | null {
      const top = heap[0];
      if (top === undefined || endOf(0) >= us) return null;
      const last = heap.pop() ?? 0;
      if (heap.length === 0) return top;
      heap[0] = last;
      for (let place = 0; ;) {
        const left = 2 * place + 1;
        let least = place;
        if (left < heap.length && endOf(left) < endOf(least)) least = left;
        if (left + 1 < heap.length && endOf(left + 1) < endOf(least)) least = left + 1;
        if (least === place) return top;
        swap(place, least);
        place = least;
      }
    },
  };
}
