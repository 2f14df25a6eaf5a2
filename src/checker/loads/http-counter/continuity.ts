import { quantity } from '../../../model/text/quantity.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import type { Anomaly } from '../../counter/anomaly.ts';
import { continuityResult, dropsOf, inconsistent } from '../../counter/continuity.ts';
import type { Losses } from '../../counter/losses.ts';
import { asAllowedLoss } from '../../data/allowed-loss.ts';
import type { RunIndex } from '../../run-index.ts';
import { boundsProblems } from './bounds.ts';
import { isRolledBack, isUncounted } from './rollback.ts';
import { sinceReset } from './since-reset.ts';

/** Compares the totals, and the order of the numbers on the page. */
export function continuityFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const { anomalies, suspicious } = anomaliesOf(run, accounts, losses);
  const finding = continuityResult(run, accounts, losses, {
    anomalies: [...anomaliesSinceReset(run, accounts, losses), ...anomalies],
    suspicious,
    caveat: '; only the totals could be compared, because the app keeps no ledger',
  });
  const needsLedger =
    finding.verdict === 'inconclusive' && suspicious.length > 0 && losses.windows.length > 0;
  if (!needsLedger) return finding;
  const remedy =
    'to tell whether the fault may lose these writes, let your app keep a ledger (docs/your-app.md#a-ledger-for-exact-figures)';
  return { ...finding, observed: `${finding.observed}; ${remedy}` };
}

function anomaliesOf(run: RunIndex, accounts: readonly KeyAccount[], losses: Losses) {
  const totals = boundsProblems(run, accounts).continuity.map(
    ({ key, text }): Anomaly => ({
      text,
      symptom: inconsistent,
      severity: losses.storage.ofKey(key),
    }),
  );
  const { certain, suspicious } = dropsOf(run, accounts, losses, (account, drop) => {
    if (!isRolledBack(run, account, drop)) return inconsistent;
    const seenUs = run.history.endUs[drop.operation] ?? 0;
    return {
      kind: 'rolled-back',
      seenUs,
      ...(isUncounted(run, account, drop) ? { uncounted: true } : {}),
    };
  });
  if (losses.windows.length > 0) {
    return { anomalies: certain, suspicious: [...suspicious, ...totals] };
  }
  // A page that reads from a lagging replica gives a number twice and loses nothing. If the total
  // holds, the order of the numbers is for `linearizable`.
  const isRepeat = ({ symptom }: Anomaly) =>
    symptom.kind === 'duplicate-value' && totals.length === 0;
  return {
    anomalies: [...certain.filter((drop) => !isRepeat(drop)), ...totals],
    suspicious: certain.filter(isRepeat),
  };
}

/** What a fault that took the storage does not explain, because it came later. */
function anomaliesSinceReset(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): readonly Anomaly[] {
  if (losses.windows.length > 0) return [];
  // An empty counter began at 0, and what is missing then is missing whatever it began with.
  const reset = accounts.flatMap((account) => {
    const since = sinceReset(run, account, losses.storage);
    return since === null ? [] : [{ ...since, initial: 0 }];
  });
  return anomaliesOf(run, reset, losses).anomalies.map((one) => ({ ...one, severity: 'sure' }));
}

/**
 * An app that queues requests during an outage applies them when it reconnects. If the server came
 * back empty, they make up for what is gone: the total is right and proves nothing.
 */
export function behindTotals(
  finding: Finding,
  accounts: readonly KeyAccount[],
  dataKept: Finding | null,
  anyLoss: Losses['anyLoss'] = null,
): Finding {
  const isEmptied =
    dataKept?.verdict === 'fail' && dataKept.symptoms?.some(({ kind }) => kind === 'key-missing');
  const unknown = accounts.reduce((sum, { counts }) => sum + counts.indeterminate, 0);
  if (finding.verdict !== 'pass' || !isEmptied || unknown === 0) return finding;
  const observed = `a server came back empty, and ${quantity(unknown, 'request')} without an answer may have filled up the total since: the number of acknowledged increments lost is unknown`;
  if (anyLoss) return asAllowedLoss({ ...finding, observed }, finding.expected, anyLoss);
  return { ...finding, verdict: 'inconclusive', observed };
}
