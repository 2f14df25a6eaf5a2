import type { OperationTotals } from '../../model/report.ts';
import { latenciesOf } from '../availability/latencies.ts';
import { longestOutageMs } from '../availability/outage/longest-gaps.ts';
import { isAcknowledged } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { provenSurplus } from './duplicates.ts';
import { externalRequestBound } from './external-requests.ts';

/** The numbers in the report about all requests. */
export function totalsOf(run: RunIndex, accounts: readonly KeyAccount[]): OperationTotals {
  const sum = (of: (account: KeyAccount) => number) =>
    accounts.reduce((total, account) => total + of(account), 0);
  const main = accounts.find(({ key }) => key === 'hits') ?? accounts[0];
  const exact =
    run.historyIncomplete === null &&
    run.history.ids.repeated === 0 &&
    accounts.every((account) => isExact(run, account));
  return {
    attempted: run.history.size,
    ok: sum(({ counts }) => counts.ok),
    rejected: sum(({ counts }) => counts.rejected),
    indeterminate: sum(({ counts }) => counts.indeterminate),
    lost: sum((account) => (account.ledger ? account.lost.length : provenLosses(run, account))),
    lostExact: exact,
    phantom: sum(({ phantom }) => phantom.length),
    duplicate: sum((account) => account.duplicate.length + provenSurplus(run, account)),
    duplicateExact: exact,
    stale: sum(({ stale }) => stale.count),
    finalCounter: main?.final ?? null,
    latencyUs: latenciesOf(run.history),
    longestOutageMs: longestOutageMs(run),
  };
}

/**
 * Without a ledger, requests of unknown outcome and others' traffic can hide a loss or a duplicate.
 * The totals are exact only where there were none and every number fits.
 */
function isExact(run: RunIndex, account: KeyAccount): boolean {
  const { key, ledger, counts, initial, final, stale } = account;
  if (ledger !== null || counts.ok + counts.indeterminate === 0) return true;
  if (initial === null || final === null || externalRequestBound(run, key)?.seen !== 0)
    return false;
  const fits = final - initial === counts.ok && provenLosses(run, account) === 0;
  return fits && counts.indeterminate === 0 && stale.count === 0;
}

/**
 * The acknowledged increments for which the final value has no room, or else those with a number
 * above it. Both are lower bounds.
 */
function provenLosses({ history }: RunIndex, account: KeyAccount): number {
  const { members, counts, initial, final } = account;
  if (initial === null || final === null) return 0;
  // A counter that started again also lost its initial value, which was none of our writes.
  let base = Math.min(initial, final);
  let above = 0;
  for (const index of members) {
    if (!isAcknowledged(history, index)) continue;
    const value = history.value[index] ?? 0;
    base = Math.min(base, Math.max(0, value - 1));
    if (value > final) above++;
  }
  return Math.max(above, counts.ok - (final - base));
}
