import { quantity } from '../../../model/text/quantity.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { accountsOf, type KeyAccount } from '../../counter/accounting.ts';
import { analyseCounters, type CounterRules } from '../../counter/analysis.ts';
import { duplicatesResult } from '../../counter/anomaly.ts';
import { openLedgers } from '../../counter/ledgers.ts';
import { allowsAnyLoss } from '../../data/allowed-loss.ts';
import type { LoadChecker } from '../../load-analysis.ts';
import type { RunIndex } from '../../run-index.ts';
import { storageOf } from '../../structure/storage.ts';
import { boundsProblems } from './bounds.ts';
import { behindTotals, continuityFinding } from './continuity.ts';
import { externalRequestBound } from './external-requests.ts';
import { linearizableFinding } from './linearizable.ts';
import { sinceReset, sinceRestart } from './since-reset.ts';

export const boundsRules: CounterRules = {
  findings: (run, accounts, losses, dataKept) => [
    behindTotals(continuityFinding(run, accounts, losses), accounts, dataKept, losses.anyLoss),
    duplicatesFinding(run, accounts),
    linearizableFinding(run, accounts, losses),
  ],
  duplicates(run, account) {
    const { duplicates } = boundsSinceReset(run, [account]);
    const surplus = duplicates.reduce((sum, { atLeast }) => sum + atLeast, 0);
    // A request that was applied three times is still one request.
    return Math.min(surplus, account.counts.ok + account.counts.indeterminate);
  },
  isExclusive: (run, key) => externalRequestBound(run, key)?.seen === 0,
};

/** The best-effort counter: a user's page shows a number, and the checks can only use bounds. */
export const httpCounter: LoadChecker = {
  name: 'http-counter',
  keepsLedger: false,
  mayBeShared: (run, key) => (externalRequestBound(run, key)?.max ?? 0) > 0,
  analyse: (run) => analyseCounters(run, boundsRules),
};

/** The same for an app whose ledger cannot be trusted, for this reason. */
export function ignoringLedger(doubt: string): LoadChecker {
  const line = `judged by bounds, without the app's ledger: ${doubt}`;
  const rules: CounterRules = {
    ...boundsRules,
    findings: (...given) =>
      boundsRules.findings(...given).map((one) => ({ ...one, evidence: [...one.evidence, line] })),
  };
  return {
    ...httpCounter,
    analyse: (run) =>
      analyseCounters(run, rules, accountsOf({ ...run, ledgers: openLedgers(run.history) })),
  };
}

function duplicatesFinding(run: RunIndex, accounts: readonly KeyAccount[]): Finding {
  const { duplicates, unknown, external } = boundsSinceReset(run, accounts);
  const finding = duplicatesResult(run, {
    duplicates: duplicates.map(({ text }) => text),
    symptoms: duplicates.map(({ symptom }) => symptom),
    unknown,
    summary: accounts.map(
      ({ key, initial, final, members }) =>
        `${key}: grew from ${initial} to ${final} by ${quantity(members.length, 'request')}`,
    ),
  });
  const [note] = external;
  return note === undefined || duplicates.length > 0 ? finding : { ...finding, note };
}

/** After a reset, only the requests since then can show a surplus. */
function boundsSinceReset(run: RunIndex, accounts: readonly KeyAccount[]) {
  const storage = storageOf(run);
  const since = (account: KeyAccount) =>
    allowsAnyLoss(run) ? sinceRestart(run, account) : sinceReset(run, account, storage);
  return boundsProblems(
    run,
    accounts.map((account) => since(account) ?? account),
  );
}
