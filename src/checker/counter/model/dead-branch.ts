import { quantity } from '../../../model/text/quantity.ts';
import type { CounterSymptom } from '../../../model/verdict/symptom.ts';
import { describe, type History, type OpIndex, outcomeCodes } from '../../history.ts';
import type { CounterHistory, DeadBranch } from './counter-history.ts';
import { illegal, type Legality, legal } from './legality.ts';

/**
 * Places in a dead branch whose numbers were never acknowledged. Requests that started by `boundUs`
 * must fill them.
 */
export interface CounterGap {
  readonly boundUs: number;
  readonly count: number;
  /** The acknowledged operation that follows the gap. */
  readonly next: OpIndex;
}

interface Placed {
  readonly index: OpIndex;
  /** The position in the branch, from 0, as given by the operation's value. */
  readonly place: number;
}

/**
 * Part (c) of the counter model. A dead branch starts with a prefix of the ledger, which contains
 * at least every surviving write of the same server. Then come the lost writes at the places that
 * their values give. The places between are gaps, which `checkFillers` must be able to fill.
 */
export function checkBranch(
  { history, base, ledger }: CounterHistory,
  { lost, kept }: DeadBranch,
): { readonly legality: Legality; readonly gaps: readonly CounterGap[] } {
  const placed = lost
    .map((index) => ({ index, place: (history.value[index] ?? Number.NaN) - base - 1 }))
    .sort((a, b) => a.place - b.place);
  const result = (words: readonly string[], symptom?: CounterSymptom) => ({
    legality: illegal(words, symptom),
    gaps: [],
  });
  const impossible = placed.find(({ place }) => !(place >= 0));
  if (impossible) {
    // Such a number went to a request before the load began.
    const symptom = Number.isNaN(impossible.place)
      ? undefined
      : ({ kind: 'duplicate-value' } as const);
    return result(
      [`${describe(history, impossible.index)}, but the counter was ${base} before`],
      symptom,
    );
  }
  for (const [at, { index, place }] of placed.entries()) {
    const next = placed[at + 1];
    if (next?.place !== place) continue;
    return result(
      [
        `${describe(history, index)} and ${describe(history, next.index)} got the same number`,
        'both are missing from the final counter, and one fork of it gives a number once',
      ],
      { kind: 'duplicate-value' },
    );
  }
  const contradiction = outOfOrder(history, placed);
  if (contradiction) return result(contradiction);
  const bounds = earliestFromTheBack(history, placed);
  const longest = longestPrefix(history, ledger, bounds[0] ?? Number.POSITIVE_INFINITY);
  const first = placed[0];
  if (first && (first.place < kept || longest < kept)) {
    const last = ledger[kept - 1] ?? 0;
    return result(
      [
        `${describe(history, first.index)} and is missing, and ${describe(history, last)} from the same server and is kept`,
        'what one server acknowledged is one counter, and a fork of it loses its end only',
      ],
      { kind: 'lost', copied: false },
    );
  }
  return { legality: legal, gaps: gapsOf(placed, bounds, longest) };
}

/**
 * How many entries at the beginning of the ledger had started before the earliest end in the dead
 * branch.
 */
function longestPrefix(history: History, ledger: Int32Array, earliestEndUs: number): number {
  const tooLate = ledger.findIndex(
    (entry) => entry >= 0 && (history.startUs[entry] ?? 0) > earliestEndUs,
  );
  return tooLate < 0 ? ledger.length : tooLate;
}

/**
 * The longest prefix that real time allows needs the fewest requests to fill gaps, so no shorter
 * one has to be tried.
 */
function gapsOf(
  placed: readonly Placed[],
  bounds: readonly number[],
  longest: number,
): readonly CounterGap[] {
  let next = Math.min(placed[0]?.place ?? 0, longest);
  const gaps: CounterGap[] = [];
  for (const [at, { index, place }] of placed.entries()) {
    const boundUs = bounds[at] ?? 0;
    gaps.push({ boundUs, count: place - next, next: index });
    next = place + 1;
  }
  return gaps;
}

/**
 * Every gap needs its own operations with an unknown outcome, which started before the earliest end
 * of all later acknowledged places in its branch. Each place has one bound and the operations have
 * no end, so giving the earliest starts to the tightest bounds is optimal. This is done for all
 * branches together, because a request is applied at most once.
 */
export function checkFillers(
  { history, members, externalIncrements = 0 }: CounterHistory,
  present: Uint8Array,
  gaps: readonly CounterGap[],
): Legality {
  // Sorted by start, because the members are.
  const spare = members.filter(
    (index) => history.outcome[index] === outcomeCodes.indeterminate && present[index] === 0,
  );
  let used = 0;
  let left = externalIncrements;
  for (const { boundUs, count, next } of [...gaps].sort((a, b) => a.boundUs - b.boundUs)) {
    let open = count;
    while (
      open > 0 &&
      (history.startUs[spare[used] ?? -1] ?? Number.POSITIVE_INFINITY) <= boundUs
    ) {
      used++;
      open--;
    }
    // Places that no request of ours can have filled were filled by others, as far as there were
    // any.
    left -= open;
    if (left >= 0) continue;
    return illegal([
      `${describe(history, next)}, but ${count} of the numbers right before it went to no request`,
      `of the ${quantity(spare.length, 'request')} with an unknown outcome, too few had started early enough to explain them`,
    ]);
  }
  return legal;
}

/** For each operation, the earliest end among itself and all later ones. */
function earliestFromTheBack(history: History, line: readonly Placed[]): readonly number[] {
  const bounds = line.map(({ index }) => history.endUs[index] ?? 0);
  for (let at = bounds.length - 2; at >= 0; at--) {
    bounds[at] = Math.min(bounds[at] ?? 0, bounds[at + 1] ?? 0);
  }
  return bounds;
}

/**
 * Two operations of which the later one in the branch had ended before the earlier one started;
 * null when there are none.
 */
function outOfOrder(history: History, line: readonly Placed[]): readonly string[] | null {
  let earliest = -1;
  let earliestUs = Number.POSITIVE_INFINITY;
  for (const { index } of [...line].reverse()) {
    if (earliestUs < (history.startUs[index] ?? 0)) {
      return [
        `${describe(history, index)}, and ${describe(history, earliest)}`,
        'the greater number was acknowledged before the smaller one was asked for',
      ];
    }
    const endUs = history.endUs[index] ?? 0;
    if (endUs < earliestUs) {
      earliest = index;
      earliestUs = endUs;
    }
  }
  return null;
}
