import type { EventLine } from '../../../model/application/event-lines/protocol.ts';

/** Numbers that a source skipped, and the times of the lines around them. */
export interface SequenceGap {
  readonly first: number;
  readonly last: number;
  /** Null when the source's first lines are missing. */
  readonly fromMs: number | null;
  readonly toMs: number;
}

/**
 * - `new`: the number had not been seen.
 * - `copy`: the same line again, as from a logger with two handlers.
 * - `reused`: another line has this number.
 */
export type Novelty = 'new' | 'copy' | 'reused';

/** How many of a source's latest lines are compared by content. */
const remembered = 64;

/** Follows the numbers of one source. Its threads may print them out of order. */
export class Numbering {
  readonly gaps: SequenceGap[] = [];
  #highest = 0;
  #highestMs: number | null = null;
  readonly #hashes: number[] = [];

  add(line: EventLine): Novelty {
    const { n, timeMs } = line;
    const isRemembered = n > this.#highest - remembered;
    const slot = (n - 1) % remembered;
    if (n > this.#highest) {
      if (n > this.#highest + 1) {
        const first = this.#highest + 1;
        this.gaps.push({ first, last: n - 1, fromMs: this.#highestMs, toMs: timeMs });
      }
      this.#highest = n;
      this.#highestMs = timeMs;
    } else if (!this.#fill(n)) {
      const isCopy = isRemembered
        ? this.#hashes[slot] === hashOf(line)
        : timeMs < (this.#highestMs ?? 0);
      return isCopy ? 'copy' : 'reused';
    }
    if (isRemembered) this.#hashes[slot] = hashOf(line);
    return 'new';
  }

  #fill(n: number): boolean {
    const at = this.gaps.findLastIndex(({ first }) => first <= n);
    const gap = this.gaps[at];
    if (gap === undefined || gap.last < n) return false;
    const halves = [
      { ...gap, last: n - 1 },
      { ...gap, first: n + 1 },
    ];
    this.gaps.splice(at, 1, ...halves.filter(({ first, last }) => first <= last));
    return true;
  }
}

/** FNV-1a. */
function hashOf({ timeMs, event, id }: EventLine): number {
  const text = `${timeMs} ${event} ${id}`;
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}
