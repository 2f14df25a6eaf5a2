import type { KeyAccount } from '../../counter/accounting.ts';
import { isAcknowledged, outcomeCodes } from '../../history.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { externalRequestBound } from './external-requests.ts';

/** The load is cut into this many parts, of which most must show the surplus. */
const parts = 10;
const neededParts = 8;
/** Others' traffic varies, so a part must have this many times what they can explain. */
const margin = 2;

/**
 * The increments that a counter without a ledger got from our own requests, beyond one each; 0
 * unless that is proven. It is when the surplus comes all through the load, and others' traffic,
 * measured without our load before and after it, is far too low to explain it. A crawler's burst
 * falls into a few parts only.
 */
export function surplusOfLoad(run: RunIndex, account: KeyAccount): number {
  const { key, counts, initial, final } = account;
  const others = externalRequestBound(run, key);
  const idle = ofKind(run.events, 'idle-growth').findLast((event) => event.key === key);
  if (!idle || others === null || initial === null || final === null) return 0;
  if (run.historyIncomplete !== null) return 0;
  const startUs = ofKind(run.events, 'initial').find((event) => event.key === key)?.atUs ?? 0;
  const afterwards = (idle.grown * (idle.atUs - startUs)) / 1000 / Math.max(1, idle.overMs);
  const byOthers = Math.max(others.max, Math.ceil(afterwards));
  const surplus = final - initial - counts.ok - counts.indeterminate - byOthers;
  const beyond = surplusByPart(run, account, initial).filter(
    (count) => count > (margin * byOthers) / parts + 1,
  );
  return beyond.length >= neededParts ? Math.max(0, surplus) : 0;
}

/** How much more the counter grew than requests may have been applied, in each part of the load. */
function surplusByPart(
  { history }: RunIndex,
  { members, counts }: KeyAccount,
  initial: number,
): readonly number[] {
  const found: number[] = [];
  let [from, highest, requests, acknowledged] = [initial, initial, 0, 0];
  for (const index of members) {
    if (history.outcome[index] !== outcomeCodes.rejected) requests++;
    if (!isAcknowledged(history, index)) continue;
    highest = Math.max(highest, history.value[index] ?? 0);
    acknowledged++;
    if (acknowledged * parts < (found.length + 1) * counts.ok) continue;
    found.push(highest - from - requests);
    [from, requests] = [highest, 0];
  }
  return found;
}
