import { firstFrom } from '../ascending.ts';
import type { RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { boundsProblems } from './bounds.ts';
import { externalRequestBound } from './external-requests.ts';

/**
 * Whether a page's numbers come from an app that increments and then reads in a second command
 * (`INCR`, `GET`, as in many tutorials). Two visitors at the same time may then see the same number
 * although both are counted. In such an app, nobody sees a number that an earlier visitor had
 * already seen, or one that is still to come, and the counter grew by the number of hits. An app
 * that reads from a lagging replica, or shows a cached value, breaks one of these rules.
 */
export function readsAfter(run: RunIndex, account: KeyAccount): boolean {
  const { key, members, initial, stale } = account;
  if (initial === null || account.final === null || stale.count > 0) return false;
  const { continuity, duplicates } = boundsProblems(run, [account]);
  if (continuity.length + duplicates.length > 0) return false;
  const { startUs, endUs, value } = run.history;
  const starts = Float64Array.from(members, (index) => startUs[index] ?? 0);
  const others = externalRequestBound(run, key)?.most ?? 0;
  return members.every((index) => {
    const shown = value[index] ?? Number.NaN;
    if (Number.isNaN(shown)) return true;
    const most = initial + firstFrom(starts, endUs[index] ?? 0, true) + others;
    return shown > initial && shown <= most;
  });
}
