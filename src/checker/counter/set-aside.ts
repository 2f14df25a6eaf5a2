import { howToAllow } from '../../model/text/flag-advice.ts';
import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { allowsAnyLoss } from '../data/allowed-loss.ts';
import { cacheOf } from '../data/evictions.ts';
import { isAcknowledged } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { uninterruptedMaster } from './continuity.ts';
import { forksOf, isFarBelow, isRestart } from './forks.ts';
import type { Losses } from './losses.ts';

/** Each lookup of a master replays the run's events, so only the first forks are examined. */
const maxForks = 50;

/**
 * Judges the counters, except for the numbers of those that no longer show what Redis did: a counter
 * that a cache may have evicted, and under `--loss any` one that lost writes which no ledger names.
 * That is inconclusive unless the plan allows the loss. Duplicates are looked for in all of them.
 */
export function withoutLostCounters(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
  findingsOf: (accounts: readonly KeyAccount[]) => readonly Finding[],
): readonly Finding[] {
  const all = findingsOf(accounts);
  const reasons = accounts.map((account) => reasonToSetAside(run, account, losses));
  const lines = reasons.filter((reason) => reason !== null);
  const [first] = lines;
  if (first === undefined) return all;
  const rest = accounts.filter((_, index) => reasons[index] === null);
  const text =
    lines.length > 1 ? `${first} (and ${quantity(lines.length - 1, 'more key')})` : first;
  return findingsOf(rest).map((finding, index): Finding => {
    if (finding.id === 'no-duplicates') return all[index] ?? finding;
    const evidence = shortened([...lines, ...finding.evidence]);
    if (finding.verdict !== 'pass') return finding;
    const isOfLoss = finding.id === 'counter-continuity';
    if (losses.anyLoss === null) {
      const observed = `${text}, so what the fault lost is unknown; ${howToAllow}`;
      const undecided = { ...finding, verdict: 'inconclusive', observed, evidence } as const;
      return isOfLoss ? { ...undecided, dataLoss: 'unexplained' } : undecided;
    }
    if (isOfLoss) {
      const count = losses.allowed.size;
      const observed =
        count > 0
          ? `${quantity(count, 'acknowledged increment')} ${wasOrWere(count)} lost: ${text}`
          : text;
      const note = `${observed}; ${losses.anyLoss.exemption.reason}`;
      return {
        ...finding,
        observed,
        evidence,
        note,
        dataLoss: 'allowed',
        exemptions: [losses.anyLoss.exemption],
      };
    }
    const skipped = `the order of ${lines.length} of ${quantity(accounts.length, 'key')} was not judged, because they lost their values`;
    const observed = rest.length > 0 ? `${finding.observed}; ${skipped}` : skipped;
    return { ...finding, observed, evidence };
  });
}

function reasonToSetAside(run: RunIndex, account: KeyAccount, losses: Losses): string | null {
  // No loss makes a rejected request appear in a ledger.
  if (account.phantom.length > 0) return null;
  const cache = cacheOf(run, account.key);
  const isAllowed = allowsAnyLoss(run);
  if (cache && (isAllowed || !cache.wasEmptied) && hasVanished(run, account)) {
    const what = account.ledger ? `${account.key} or its ledger` : account.key;
    return `${what} vanished from a full cache that may evict any key (${cache.master.maxmemoryPolicy} on ${cache.master.pod})`;
  }
  return isAllowed && account.ledger === null ? lossByNumbers(run, account, losses) : null;
}

/** Whether the counter or its ledger went as a whole. A failover takes only the last writes. */
function hasVanished({ history }: RunIndex, account: KeyAccount): boolean {
  const { members, ledger, lost, initial, final, stale } = account;
  const acknowledged = (index: number) => isAcknowledged(history, index);
  const [first, last] = [members.find(acknowledged), members.findLast(acknowledged)];
  if (first === undefined || last === undefined) return false;
  const fell = (now: number, had: number) => now < had && isFarBelow(now, had);
  return (
    ledger?.reset === true ||
    lost[0] === first ||
    fell((history.value[first] ?? 0) - 1, initial ?? 0) ||
    (final !== null && fell(final, history.value[last] ?? 0)) ||
    (stale.count > 0 && forksOf(history, members).some((fork) => isRestart(history, fork)))
  );
}

/** The loss that the numbers of a counter without a ledger show, if a loss explains all of them. */
function lossByNumbers(run: RunIndex, account: KeyAccount, losses: Losses): string | null {
  const { history } = run;
  const { key, members, counts, initial, final } = account;
  if (initial === null || final === null) return null;
  const forks = forksOf(history, members);
  // A master that keeps running can lose a whole key, but not its last increments.
  const isContradicted = forks
    .filter((fork) => !isRestart(history, fork))
    .slice(0, maxForks)
    .some((fork) => !losses.mayCost(fork.earlier) && uninterruptedMaster(run, key, fork) !== null);
  if (isContradicted) return null;
  if (final - initial < counts.ok) {
    return `${key} went from ${initial} to ${final}, and ${counts.ok} increments were acknowledged`;
  }
  // Requests without an answer and other clients can make up for a loss in the total.
  const [fork] = forks;
  return fork
    ? `${key} went back from ${history.value[fork.earlier]} to ${history.value[fork.operation]}`
    : null;
}
