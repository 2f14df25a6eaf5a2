import type { KeyAccount } from '../../../../src/checker/counter/accounting.ts';
import { analyseCounters } from '../../../../src/checker/counter/analysis.ts';
import { type Losses, lossesOf } from '../../../../src/checker/counter/losses.ts';
import { loadCheckerOf } from '../../../../src/checker/loads/catalogue.ts';
import { boundsRules } from '../../../../src/checker/loads/http-counter/workload.ts';
import { ledgerRules } from '../../../../src/checker/loads/ledger-counter/workload.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';

/** The checks of the counter workload that a run's evidence selects, on accounts that a test made. */
const rulesOf = (run: RunIndex) => (loadCheckerOf(run).keepsLedger ? ledgerRules : boundsRules);

const checkOf =
  (id: CheckId) =>
  (
    run: RunIndex,
    accounts: readonly KeyAccount[],
    losses: Losses = lossesOf(run, accounts, []),
  ) => {
    const finding = rulesOf(run)
      .findings(run, accounts, losses, null)
      .find((one) => one.id === id);
    if (!finding) throw new Error(`the workload has no check ${id}`);
    return finding;
  };

export const continuityFinding = checkOf('counter-continuity');
export const duplicatesFinding = checkOf('no-duplicates');
export const linearizableFinding = checkOf('linearizable');
export const totalsOf = (run: RunIndex, accounts: readonly KeyAccount[]) =>
  analyseCounters(run, rulesOf(run), accounts).totals();
