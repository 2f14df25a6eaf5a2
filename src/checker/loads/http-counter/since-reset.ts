import type { KeyAccount } from '../../counter/accounting.ts';
import { forksOf, isRestart } from '../../counter/forks.ts';
import { faultsCausingRollback } from '../../counter/rollback-faults.ts';
import { staleReads } from '../../counter/stale.ts';
import { clockSlackUs } from '../../generators.ts';
import { isAcknowledged, isUnreported, outcomeCodes } from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';
import type { Storage } from '../../structure/storage.ts';

/**
 * The account of a counter without a ledger since its last reset, after a fault had taken its
 * storage. That explains what is missing from before, and nothing that came after it. Null for a
 * counter that did not.
 */
export function sinceReset(
  run: RunIndex,
  account: KeyAccount,
  storage: Storage,
): KeyAccount | null {
  const { history } = run;
  const { endUs, startUs, value, outcome } = history;
  if (account.ledger !== null || storage.ofKey(account.key) !== null) return null;
  const fault = [...faultsCausingRollback(run, [account])].at(-1);
  if (!fault) return null;
  const acked = account.members.filter((index) => isAcknowledged(history, index));
  const highest = acked
    .filter((index) => (endUs[index] ?? 0) < fault.beginUs)
    .reduce((most, index) => Math.max(most, value[index] ?? 0), 0);
  const bornUs = acked
    .filter((i) => (startUs[i] ?? 0) >= fault.beginUs && (value[i] ?? 0) <= highest)
    .reduce((first, index) => Math.min(first, endUs[index] ?? 0), Number.POSITIVE_INFINITY);
  // The generators' clocks may not tell on which side of the reset a request was.
  const isUnplaced = (index: number) =>
    Math.abs((endUs[index] ?? 0) - bornUs) < clockSlackUs(run) &&
    ((value[index] ?? 0) > highest || (startUs[index] ?? 0) < fault.beginUs);
  if (acked.some(isUnplaced)) return null;
  // A request without an answer may have waited for the new server since the fault.
  const members = account.members.filter(
    (index) =>
      isUnreported(history, index) ||
      (endUs[index] ?? 0) >= (isAcknowledged(history, index) ? bornUs : fault.beginUs),
  );
  const count = (code: number) => members.filter((index) => outcome[index] === code).length;
  const lowest = acked
    .filter((index) => (endUs[index] ?? 0) >= bornUs)
    .reduce((least, index) => Math.min(least, value[index] ?? 0), Number.POSITIVE_INFINITY);
  return {
    ...account,
    members,
    initial: lowest - 1,
    counts: {
      ok: count(outcomeCodes.ok),
      rejected: count(outcomeCodes.rejected),
      indeterminate: count(outcomeCodes.indeterminate),
    },
    stale: staleReads(history, members),
  };
}

/**
 * The account of a counter since it last started again, for whatever reason; null if it never did.
 * It has every request that may have been applied since, so it can prove only a surplus.
 */
export function sinceRestart({ history }: RunIndex, account: KeyAccount): KeyAccount | null {
  const { endUs, startUs, value, outcome } = history;
  const fork = forksOf(history, account.members).findLast((one) => isRestart(history, one));
  if (!fork) return null;
  const members = account.members.filter(
    (index) =>
      !isAcknowledged(history, index) || (endUs[index] ?? 0) >= (startUs[fork.earlier] ?? 0),
  );
  const ok = members.filter((index) => outcome[index] === outcomeCodes.ok).length;
  const initial = (value[fork.operation] ?? 1) - 1;
  return { ...account, members, initial, counts: { ...account.counts, ok } };
}
