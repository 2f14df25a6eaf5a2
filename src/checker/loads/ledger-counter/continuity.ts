import type { Finding } from '../../../model/verdict/finding.ts';
import { aheadOfLedger, type KeyAccount } from '../../counter/accounting.ts';
import type { Anomaly } from '../../counter/anomaly.ts';
import { continuityResult, dropsOf, inconsistent } from '../../counter/continuity.ts';
import type { Losses } from '../../counter/losses.ts';
import type { Stale } from '../../counter/stale.ts';
import { ledgerUnread } from '../../counter/unread.ts';
import { acknowledgedBy } from '../../data/loss-window.ts';
import {
  describe,
  type History,
  isAcknowledged,
  type OpIndex,
  outcomeCodes,
} from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';

/** Finds each acknowledged operation in its key's ledger. */
export function continuityFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const { storage, allowed } = losses;
  const forbidden = accounts.flatMap((account) =>
    account.lost
      .filter((index) => !allowed.has(index))
      .map((index) => ({ index, account, severity: storage.ofWrite(account, index) })),
  );
  const severityOf = new Map(forbidden.map(({ index, severity }) => [index, severity]));
  // A counter that lost a write gives its number again, which is as serious as the loss itself. Any
  // other drop is a contradiction.
  const followsLoss = ({ earlier, operation }: Stale) =>
    [earlier, operation].some((index) => allowed.has(index) || severityOf.has(index));
  const wentBack = accounts.some(
    ({ ledger, stale }) => ledger !== null && stale.deepest(1, followsLoss).length > 0,
  );
  const resets = accounts
    .filter(({ ledger }) => ledger?.reset && !losses.anyLoss)
    .map(({ key, initial, ledger }) => ({
      text: `${key} was started again: its ledger has only ${ledger?.entries.length ?? 0} entries, and the counter was ${initial} before the load`,
      symptom: inconsistent,
      severity: storage.ofKey(key),
    }));
  const lost = forbidden.slice(0, 12).map(({ index, account, severity }) => ({
    ...lostWrite(run, account, index, losses.copiedBy(index)),
    severity,
  }));
  const mismatches = accounts.flatMap((account) => finalMismatch(run.history, account));
  const { certain, suspicious } = dropsOf(run, accounts, losses);
  return continuityResult(run, accounts, losses, {
    anomalies: [...resets, ...certain.slice(0, 1), ...lost, ...certain.slice(1), ...mismatches],
    severities: [...new Set(severityOf.values()), wentBack ? 'sure' : null],
    suspicious,
    missing: ledgerGaps(accounts),
  });
}

export function unreadLedgers(accounts: readonly KeyAccount[]): readonly string[] {
  return accounts.filter(({ ledger }) => ledger === null).map(({ key }) => ledgerUnread(key));
}

/** Why the ledgers do not tell everything that was done to the counters, one line each. */
export function ledgerGaps(accounts: readonly KeyAccount[]): readonly string[] {
  const external = accounts
    .filter((account) => aheadOfLedger(account) > 0)
    .map(
      (account) =>
        `something else incremented ${account.key} during the run: it is ${account.final}, but the app's own ledger explains only ${(account.final ?? 0) - aheadOfLedger(account)}`,
    );
  return [...external, ...unreadLedgers(accounts)];
}

export function lostSymptom(history: History, index: OpIndex, copiedBy: string | null) {
  return { kind: 'lost', copied: copiedBy !== null, atUs: history.endUs[index] ?? 0 } as const;
}

function lostWrite(
  run: RunIndex,
  account: KeyAccount,
  index: OpIndex,
  copiedBy: string | null,
): Omit<Anomaly, 'severity'> {
  const { history, takeovers } = run;
  const node = acknowledgedBy(history, index);
  const takeover = takeovers.find(
    (one) => one.node === node && (history.startUs[index] ?? 0) <= one.toUs,
  );
  const text = `${describe(history, index)} and is missing${copiedBy ? `, though ${copiedBy}` : ''}`;
  const symptom = lostSymptom(history, index, copiedBy);
  if (takeover)
    return { text: `${text}; ${takeover.text}`, symptom: { ...symptom, replaced: true } };
  return {
    text,
    symptom: isFollowed(run, account, index) ? { ...symptom, followed: true } : symptom,
  };
}

/**
 * Whether a later write of the same server survived, with no fault between the two. That
 * contradicts a failover or a restart, which lose only the last writes.
 */
function isFollowed(
  { history, faults }: RunIndex,
  { ledger }: KeyAccount,
  index: OpIndex,
): boolean {
  const lostUs = history.endUs[index] ?? 0;
  const node = acknowledgedBy(history, index);
  const untilUs = faults.find(({ beginUs }) => beginUs > lostUs)?.beginUs ?? Infinity;
  const isLater = (entry: number) =>
    entry >= 0 &&
    (history.startUs[entry] ?? 0) > lostUs &&
    (history.endUs[entry] ?? 0) < untilUs &&
    isAcknowledged(history, entry) &&
    acknowledgedBy(history, entry) === node;
  return ledger?.entries.some(isLater) ?? false;
}

/** INCR and RPUSH are one transaction, so the counter and its ledger must agree. */
function finalMismatch(history: History, { key, ledger, final }: KeyAccount): readonly Anomaly[] {
  if (ledger === null || final === null) return [];
  const implied = ledger.base + ledger.entries.length;
  // The counter is read first, so a request that its client gave up on may arrive before the ledger
  // is read. (A counter that is ahead has external increments: ledgerGaps.)
  const late = ledger.entries.subarray(Math.max(0, final - ledger.base));
  const unknown = (entry: number) =>
    entry >= 0 && history.outcome[entry] === outcomeCodes.indeterminate;
  if (late.every(unknown)) return [];
  return [
    {
      text: `${key} is ${final}, but its ledger makes it ${implied}`,
      symptom: inconsistent,
      severity: 'sure',
    },
  ];
}
