import { free } from '../../../model/columns.ts';
import { describe, outcomeCodes } from '../../history.ts';
import type { CounterHistory } from './counter-history.ts';
import { type CounterGap, checkBranch, checkFillers } from './dead-branch.ts';
import { illegal, type Legality, legal } from './legality.ts';

/**
 * Decides the counter model in O(n log n). The ledger gives the order of the surviving writes, so
 * nothing has to be searched. (a) The entry at place p must have been acknowledged with base + p +
 * 1, and a later entry must not have ended before an earlier one started. (c) Each dead branch
 * starts from a prefix of the ledger; its acknowledged values give its places, and operations with
 * an unknown outcome fill the places between. An operation without an acknowledgement may be
 * applied at any time after its start, so its interval has no end.
 */
export function checkCounter(counter: CounterHistory): Legality {
  const present = new Uint8Array(counter.history.size);
  const legality = checkParts(counter, present);
  free(present);
  return legality;
}

function checkParts(counter: CounterHistory, present: Uint8Array): Legality {
  const line = checkLine(counter, present);
  if (!line.legal) return line;
  const gaps: CounterGap[] = [];
  for (const dead of counter.deadBranches) {
    const branch = checkBranch(counter, dead);
    if (!branch.legality.legal) return branch.legality;
    gaps.push(...branch.gaps);
  }
  return gaps.length === 0 || counter.hasHoles ? legal : checkFillers(counter, present, gaps);
}

/**
 * Part (a): values by place, and the order in real time along the ledger. Marks the operations that
 * are in the ledger.
 */
function checkLine(counter: CounterHistory, present: Uint8Array): Legality {
  const { history, ledger, base, externalIncrements = 0 } = counter;
  const { outcome, value, startUs, endUs } = history;
  const foreign = new Set<number>();
  // Increments by others that are in no ledger raise all later numbers.
  let ahead = 0;
  for (let place = 0; place < ledger.length; place++) {
    const entry = ledger[place] ?? 0;
    if (entry < 0 ? foreign.has(entry) : present[entry] === 1) {
      return illegal([`${counter.idOf(entry)} is in the ledger of ${counter.key} more than once`]);
    }
    if (entry < 0) {
      foreign.add(entry);
      continue;
    }
    present[entry] = 1;
    if (outcome[entry] === outcomeCodes.rejected) {
      return illegal([
        `${describe(history, entry)}, and yet it is in the ledger at place ${place + 1}`,
      ]);
    }
    const right = base + place + 1;
    if (outcome[entry] !== outcomeCodes.ok) continue;
    const more = (value[entry] ?? Number.NaN) - right;
    if (more >= ahead && more <= externalIncrements) ahead = more;
    else {
      return illegal([
        `${describe(history, entry)}, but its place in the ledger makes it ${right}`,
        `the counter was ${base} before, and ${place} increments came before it`,
      ]);
    }
  }
  // From the end: compares the earliest end of all later places with each start.
  let earliest = -1;
  let earliestUs = Number.POSITIVE_INFINITY;
  for (let place = ledger.length - 1; place >= 0; place--) {
    const entry = ledger[place] ?? 0;
    if (entry < 0) continue;
    if (earliestUs < (startUs[entry] ?? 0)) {
      return illegal([
        `${describe(history, entry)} comes before ${describe(history, earliest)} in the ledger`,
        `but the second had ended before the first started`,
      ]);
    }
    const us = endUs[entry] ?? 0;
    if (outcome[entry] === outcomeCodes.ok && us < earliestUs) {
      earliest = entry;
      earliestUs = us;
    }
  }
  return legal;
}
