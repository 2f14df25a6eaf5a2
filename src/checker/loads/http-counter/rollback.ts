import { masteredShard } from '../../../model/fault.ts';
import { momentsOf, withoutMaster } from '../../availability/timeline.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import { type Stale, staleReads } from '../../counter/stale.ts';
import { isAcknowledged } from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';

/**
 * Whether a counter without a ledger lost its last visits and went on from there, as after the
 * promotion of a replica that was behind. A page that shows old numbers (a cache, a late replica)
 * gives higher ones right after, and a counter that was reset starts far below.
 */
export function isRolledBack(
  { history }: Pick<RunIndex, 'history'>,
  { ledger, members, initial }: Pick<KeyAccount, 'ledger' | 'members' | 'initial'>,
  { earlier, operation }: Stale,
): boolean {
  if (ledger !== null) return false;
  const { startUs, endUs, value } = history;
  const began = initial ?? 0;
  const had = value[earlier] ?? 0;
  const now = value[operation] ?? 0;
  if (2 * (now - began) < had - began) return false;
  const since = members.filter((index) => (startUs[index] ?? 0) >= (startUs[operation] ?? 0));
  const next = since.find(
    (index) => isAcknowledged(history, index) && (startUs[index] ?? 0) > (endUs[operation] ?? 0),
  );
  const goesOn = next !== undefined && (value[next] ?? Infinity) <= had;
  return goesOn && staleReads(history, since).count === 0;
}

/**
 * Whether the app gave some of the numbers that a drop takes back while the key had no master, so
 * that no server can have counted them. An old number, as of a cache, is not one of them.
 */
export function isUncounted(
  run: RunIndex,
  { key, members }: Pick<KeyAccount, 'key' | 'members'>,
  { operation }: Stale,
): boolean {
  const { history } = run;
  const { startUs, endUs, value } = history;
  const fault = run.faults.findLast(({ beginUs }) => beginUs < (endUs[operation] ?? 0));
  const target = fault?.targets.find((one) => {
    const shard = masteredShard(one);
    return shard !== null && run.covers(shard, key);
  });
  const away = fault && target ? withoutMaster(momentsOf(run, fault, [], target)) : null;
  if (away === null) return false;
  const given = members.filter((index) => isAcknowledged(history, index));
  const counted = given
    .filter((index) => (startUs[index] ?? 0) <= away.fromUs)
    .reduce((highest, index) => Math.max(highest, value[index] ?? 0), 0);
  const least = Math.max(counted + 1, value[operation] ?? 0);
  return given.some((index) => (endUs[index] ?? 0) < away.toUs && (value[index] ?? 0) >= least);
}
