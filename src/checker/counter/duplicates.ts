import type { Finding } from '../../model/finding.ts';
import { shortened } from '../evidence.ts';
import { describe } from '../history.ts';
import type { RunStory } from '../run-story.ts';
import { storageOf } from '../structure/storage.ts';
import type { KeyAccount } from './accounting.ts';
import { begunAnew } from './begun-anew.ts';
import { boundsProblems, usesLedger } from './bounds.ts';
import { unanswered, unreadLedgers } from './unread.ts';

/** `no-duplicates`: no request was applied twice. */
export function duplicatesFinding(story: RunStory, accounts: readonly KeyAccount[]): Finding {
  const twice = accounts.flatMap(({ key, duplicate }) =>
    duplicate
      .slice(0, 12)
      .map((index) => `${describe(story.history, index)} and is in the ledger of ${key} twice`),
  );
  const bounds = usesLedger(story) ? null : boundsProblems(story, lastCounters(story, accounts));
  const red = [...twice, ...(bounds?.duplicates ?? []).map(({ text }) => text)];
  const unread = [...unreadLedgers(story, accounts), ...(bounds?.unknown ?? [])];
  const [stranger] = bounds?.strangers ?? [];
  const none = story.history.size === 0;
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
      ? { signs: (bounds?.duplicates ?? []).map(({ sign }) => sign), contradiction: 'sure' }
      : unanswered(story, unread)),
    ...(stranger !== undefined && red.length === 0 ? { note: stranger } : {}),
  };
}

/** The duplicates that the totals of a counter without a ledger prove. */
export function provenSurplus(story: RunStory, account: KeyAccount): number {
  if (usesLedger(story)) return 0;
  const { duplicates } = boundsProblems(story, lastCounters(story, [account]));
  const surplus = duplicates.reduce((sum, { atLeast }) => sum + atLeast, 0);
  // A request that was applied three times is still one request.
  return Math.min(surplus, account.counts.ok + account.counts.indeterminate);
}

/** Where a counter began anew, only what came since can show a surplus. */
function lastCounters(story: RunStory, accounts: readonly KeyAccount[]): readonly KeyAccount[] {
  const storage = storageOf(story);
  return accounts.map((account) => begunAnew(story, account, storage) ?? account);
}

function entriesLine({ key, ledger, distinct, members, initial, final }: KeyAccount): string {
  return ledger
    ? `${key}: ${ledger.entries.length} ledger entries, ${distinct} different op ids`
    : `${key}: grew from ${initial} to ${final} by ${members.length} requests`;
}
