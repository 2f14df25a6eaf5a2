import type { Finding } from '../../../model/verdict/finding.ts';
import { aheadOfLedger, type KeyAccount } from '../../counter/accounting.ts';
import { analyseCounters, type CounterRules } from '../../counter/analysis.ts';
import { type Anomaly, duplicatesResult } from '../../counter/anomaly.ts';
import {
  counterexample,
  linearizable,
  withoutCounterexample,
} from '../../counter/linearizability.ts';
import type { Losses } from '../../counter/losses.ts';
import { checkCounter } from '../../counter/model/linearizable.ts';
import { describe } from '../../history.ts';
import type { LoadChecker } from '../../load-analysis.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { leavesLossToClaims, mostSevere } from '../../structure/storage.ts';
import { continuityFinding, ledgerGaps, lostSymptom, unreadLedgers } from './continuity.ts';

export const ledgerRules: CounterRules = {
  findings: (run, accounts, losses) => [
    continuityFinding(run, accounts, losses),
    duplicatesFinding(run, accounts),
    linearizableFinding(run, accounts, losses),
  ],
  duplicates: (_, { duplicate }) => duplicate.length,
  isExclusive: (run) => ofKind(run.events, 'app').length > 0,
};

/** The exact counter: the app appends each operation's id to a ledger with the increment. */
export const ledgerCounter: LoadChecker = {
  name: 'ledger-counter',
  keepsLedger: true,
  mayBeShared: () => false,
  analyse: (run) => analyseCounters(run, ledgerRules),
};

function duplicatesFinding(run: RunIndex, accounts: readonly KeyAccount[]): Finding {
  return duplicatesResult(run, {
    duplicates: accounts.flatMap(({ key, duplicate }) =>
      duplicate
        .slice(0, 12)
        .map((index) => `${describe(run.history, index)} and is in the ledger of ${key} twice`),
    ),
    unknown: unreadLedgers(accounts),
    summary: accounts.map(
      ({ key, ledger, distinct }) =>
        `${key}: ${ledger?.entries.length} ledger entries, ${distinct} different op ids`,
    ),
  });
}

function linearizableFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const anomalies = accounts.flatMap((account) => anomaliesOf(run, account, losses));
  if (anomalies[0] && run.history.size > 0) return linearizable.fail(anomalies[0].text, anomalies);
  const foreign = accounts
    .filter((account) => account.foreign > 0)
    .map(
      ({ key, foreign: count }) =>
        `${count} ${count === 1 ? 'entry' : 'entries'} in the ledger of ${key} ${count === 1 ? 'belongs' : 'belong'} to no request in the history`,
    );
  const missing = [...ledgerGaps(accounts), ...foreign];
  return withoutCounterexample(run, accounts, losses, { missing });
}

function anomaliesOf(run: RunIndex, account: KeyAccount, losses: Losses): readonly Anomaly[] {
  const { key, ledger, members, lost } = account;
  if (ledger === null) return [];
  const { history, ledgers } = run;
  const deadBranches = losses.branchesOf(account);
  // After such faults a dead branch may go on from other lost writes, which explain its gap.
  const mayChain =
    run.faults.some(leavesLossToClaims) &&
    deadBranches.some((branch) => branch.lost.length < lost.length);
  const legality = checkCounter({
    key,
    base: ledger.base,
    history,
    members,
    ledger: ledger.entries,
    idOf: ledgers.idOf,
    deadBranches,
    externalIncrements: aheadOfLedger(account),
    hasHoles: run.historyIncomplete !== null || mayChain,
  });
  const illegal = counterexample(key, legality, 'sure');
  const forbidden = lost.filter((index) => !losses.allowed.has(index));
  const [first] = forbidden;
  if (first === undefined) return illegal;
  const copied = losses.copiedBy(first);
  const severities = forbidden.map((index) => losses.storage.ofWrite(account, index));
  const loss: Anomaly = {
    text: `${key}: ${describe(history, first)}${copied === null ? '' : `, though ${copied}`}, and the counter's final history does not have it (${forbidden.length} such)`,
    symptom: lostSymptom(history, first, copied),
    severity: mostSevere(severities).contradiction ?? null,
  };
  return [loss, ...illegal];
}
