import { firstFrom } from '../../model/ascending.ts';
import type { OperationTotals } from '../../model/report.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import { latenciesOf } from '../availability/latencies.ts';
import { longestOutageMs } from '../availability/outage/longest-gaps.ts';
import { cacheOf } from '../data/evictions.ts';
import { isAcknowledged, type OpIndex } from '../history.ts';
import type { Analysis, DataEffects, LoadResult } from '../load-analysis.ts';
import { faultOfOperation, type IndexedFault, type RunIndex } from '../run-index.ts';
import { accountsOf, type KeyAccount } from './accounting.ts';
import { type Losses, lossesOf } from './losses.ts';
import { faultsCausingRollback } from './rollback-faults.ts';
import { withoutLostCounters } from './set-aside.ts';

/** What differs between the counter workloads. */
export interface CounterRules {
  findings(
    run: RunIndex,
    accounts: readonly KeyAccount[],
    losses: Losses,
    dataKept: Finding | null,
  ): readonly Finding[];
  /** How many requests of a key were applied more than once, at least. */
  duplicates(run: RunIndex, account: KeyAccount): number;
  /** Whether no external client is known to increment the key. */
  isExclusive(run: RunIndex, key: string): boolean;
}

/** The analysis of any load that increments counters. */
export function analyseCounters(
  run: RunIndex,
  rules: CounterRules,
  accounts: readonly KeyAccount[] = accountsOf(run),
): Analysis {
  return {
    accounts,
    ...effectsOf(run, accounts),
    totals: () => totalsOf(run, accounts, rules),
    check(windows, dataKept) {
      const losses = lossesOf(run, accounts, windows);
      const findings = dataKept
        ? withoutLostCounters(run, accounts, losses, (some) =>
            rules.findings(run, some, losses, dataKept),
          )
        : [];
      return { findings, ...attributionOf(run, accounts, losses) };
    },
  };
}

export function effectsOf(run: RunIndex, accounts: readonly KeyAccount[]): DataEffects {
  const rollbacks = faultsCausingRollback(run, accounts);
  // The counters went on through this fault, so what is missing at the end went with a later one.
  const wentLater = (fault: IndexedFault): boolean =>
    !rollbacks.has(fault) && [...rollbacks].some(({ beginUs }) => beginUs >= fault.endUs);
  return {
    rollbacks,
    wasWiped: (fault, shard) =>
      !wentLater(fault) &&
      accounts.some(({ key, ledger, lost }) => {
        const { beginUs } = fault;
        if (!run.covers(shard, key)) return false;
        // A cache that kept its keys through every fault evicted this one.
        const cache = cacheOf(run, key);
        if (cache?.survived && !cache.wasEmptied) return false;
        const acked = firstFrom(run.acknowledgedUs(key), beginUs, true);
        const lostBefore = lost.filter((index) => (run.history.endUs[index] ?? 0) <= beginUs);
        return ledger?.reset || (acked > 0 && lostBefore.length === acked);
      }),
  };
}

export function attributionOf(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  { allowed, forbidden }: Losses,
): Omit<LoadResult, 'findings'> {
  const witnesses = (check: CheckId): readonly OpIndex[] => {
    if (check === 'no-duplicates') return accounts.flatMap(({ duplicate }) => duplicate);
    if (check !== 'counter-continuity' && check !== 'linearizable') return [];
    // One drop for each fault, or the many deep drops of one would hide those of another.
    const shown = new Set<IndexedFault | undefined>();
    const drops = accounts.flatMap(({ stale }) =>
      stale.deepest(run.faults.length, ({ earlier, operation }) => {
        const fault = faultOfOperation(run, operation);
        const isLeftOut = allowed.has(earlier) || allowed.has(operation) || shown.has(fault);
        if (!isLeftOut) shown.add(fault);
        return isLeftOut;
      }),
    );
    const phantoms = accounts.flatMap(({ phantom }) => phantom);
    return [...forbidden, ...drops.map(({ operation }) => operation), ...phantoms];
  };
  // Without a ledger a failed check shows a loss, but not which operation was lost.
  const hasLedgers = accounts.every(({ ledger }) => ledger !== null);
  return {
    lost: accounts.flatMap(({ lost }) => lost),
    knowsAllLosses: (findings) =>
      findings
        .filter(({ id }) => id === 'counter-continuity')
        .every(
          ({ verdict, dataLoss }) =>
            verdict !== 'inconclusive' && (hasLedgers || (verdict === 'pass' && !dataLoss)),
        ),
    witnesses,
  };
}

function totalsOf(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  rules: CounterRules,
): OperationTotals {
  const sum = (of: (account: KeyAccount) => number) =>
    accounts.reduce((total, account) => total + of(account), 0);
  const main = accounts.find(({ key }) => key === 'hits') ?? accounts[0];
  const exact =
    run.historyIncomplete === null &&
    run.history.ids.repeated === 0 &&
    accounts.every((account) => isExact(run, account, rules));
  return {
    attempted: run.history.size,
    ok: sum(({ counts }) => counts.ok),
    rejected: sum(({ counts }) => counts.rejected),
    indeterminate: sum(({ counts }) => counts.indeterminate),
    lost: sum((account) => (account.ledger ? account.lost.length : provenLosses(run, account))),
    lostExact: exact,
    phantom: sum(({ phantom }) => phantom.length),
    duplicate: sum((account) => rules.duplicates(run, account)),
    duplicateExact: exact,
    stale: sum(({ stale }) => stale.count),
    finalCounter: main?.final ?? null,
    latencyUs: latenciesOf(run.history),
    longestOutageMs: longestOutageMs(run),
  };
}

/**
 * Without a ledger, indeterminate requests and external traffic can hide a loss or a duplicate.
 * The totals are exact only where there were none and every number fits.
 */
function isExact(run: RunIndex, account: KeyAccount, rules: CounterRules): boolean {
  const { key, ledger, counts, initial, final, stale } = account;
  if (ledger !== null || counts.ok + counts.indeterminate === 0) return true;
  if (initial === null || final === null || !rules.isExclusive(run, key)) return false;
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
