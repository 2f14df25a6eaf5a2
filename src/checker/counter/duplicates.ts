import type { Finding } from '../../model/finding.ts';
import { shortened } from '../evidence.ts';
import { describe } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import { storageOf } from '../structure/storage.ts';
import type { KeyAccount } from './accounting.ts';
import { boundsProblems, usesLedger } from './bounds.ts';
import { sinceReset } from './since-reset.ts';
import { unanswered, unreadLedgers } from './unread.ts';

/** `no-duplicates`: no request was applied twice. */
export function duplicatesFinding(run: RunIndex, accounts: readonly KeyAccount[]): Finding {
  const twice = accounts.flatMap(({ key, duplicate }) =>
    duplicate
      .slice(0, 12)
      .map((index) => `${describe(run.history, index)} and is in the ledger of ${key} twice`),
  );
  const bounds = usesLedger(run) ? null : boundsProblems(run, lastCounters(run, accounts));
  const red = [...twice, ...(bounds?.duplicates ?? []).map(({ text }) => text)];
  const unread = [...unreadLedgers(run, accounts), ...(bounds?.unknown ?? [])];
  const [stranger] = bounds?.strangers ?? [];
  const none = run.history.size === 0;
  return {
    id: 'no-duplicates',
    verdict: red.length > 0 ? 'fail' : none || unread.length > 0 ? 'inconclusive' : 'pass',
    expected: 'every request is applied at most once',
    observed:
      red[0] ?? (none ? 'there was no load' : (unread[0] ?? 'nothing was applied more than once')),
    evidence: shortened(
      red.length > 0 ? red : unread.length > 0 ? unread : accounts.map(entriesLine),
    ),
    ...(red.length > 0
      ? {
          symptoms: (bounds?.duplicates ?? []).map(({ symptom }) => symptom),
          contradiction: 'sure',
        }
      : unanswered(run, unread)),
    ...(stranger !== undefined && red.length === 0 ? { note: stranger } : {}),
  };
}

/** The duplicates that the totals of a counter without a ledger prove. */
export function provenSurplus(run: RunIndex, account: KeyAccount): number {
  if (usesLedger(run)) return 0;
  const { duplicates } = boundsProblems(run, lastCounters(run, [account]));
  const surplus = duplicates.reduce((sum, { atLeast }) => sum + atLeast, 0);
  // A request that was applied three times is still one request.
  return Math.min(surplus, account.counts.ok + account.counts.indeterminate);
}

/** Where a counter began anew, only what came since can show a surplus. */
function lastCounters(run: RunIndex, accounts: readonly KeyAccount[]): readonly KeyAccount[] {
  const storage = storageOf(run);
  return accounts.map((account) => sinceReset(run, account, storage) ?? account);
}

function entriesLine({ key, ledger, distinct, members, initial, final }: KeyAccount): string {
  return ledger
    ? `${key}: ${ledger.entries.length} ledger entries, ${distinct} different op ids`
    : `${key}: grew from ${initial} to ${final} by ${members.length} requests`;
}
