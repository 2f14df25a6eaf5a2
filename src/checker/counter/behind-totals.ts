import type { Finding } from '../../model/finding.ts';
import type { RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { usesLedger } from './bounds.ts';

/**
 * Without a ledger only totals can be compared. An app that keeps the requests of an outage applies them once it is
 * connected again, and if the server came back empty meanwhile, they fill up what is gone: the total is right, and
 * proves nothing.
 */
export function behindTotals(
  finding: Finding,
  run: RunIndex,
  accounts: readonly KeyAccount[],
  dataKept: Finding | null,
): Finding {
  const isEmptied =
    dataKept?.verdict === 'fail' && dataKept.symptoms?.some(({ kind }) => kind === 'key-missing');
  const unknown = accounts.reduce((sum, { counts }) => sum + counts.indeterminate, 0);
  if (finding.verdict !== 'pass' || usesLedger(run) || !isEmptied || unknown === 0) {
    return finding;
  }
  const observed = `a server came back empty, and ${unknown} requests without an answer may have filled up the total since: nobody can tell how many acknowledged increments are gone`;
  return { ...finding, verdict: 'inconclusive', observed };
}
