import type { Finding } from '../../model/finding.ts';
import { acknowledgedBy } from '../data/loss-window.ts';
import { shortened } from '../evidence.ts';
import { impossibleTimes } from '../guards/whole-history.ts';
import { describe, type History, isAcknowledged, type OpIndex, outcomeCodes } from '../history.ts';
import type { RunIndex, Takeover } from '../run-index.ts';
import { externallyIncremented, type KeyAccount } from './accounting.ts';
import { type Anomaly, findingsOf } from './anomaly.ts';
import { boundsProblems, usesLedger } from './bounds.ts';
import type { Losses } from './losses.ts';
import { isRolledBack, isUncounted } from './rollback.ts';
import { sinceReset } from './since-reset.ts';
import { type Stale, staleReads } from './stale.ts';
import { uninterruptedMaster } from './uninterrupted-master.ts';
import { finalUnread, repeatedIds, unanswered, unreadLedgers } from './unread.ts';

/**
 * `counter-continuity`: every acknowledged increment is there, except for those that a fault may
 * cost, and no acknowledged number is followed by a smaller one.
 */
export function continuityFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const windows = [...new Set(losses.windows.map(({ text }) => text))].join('; ');
  const result = findingsOf(
    'counter-continuity',
    windows === ''
      ? 'no acknowledged increment is missing'
      : `none is missing except those acknowledged ${windows}`,
  );
  if (run.history.size === 0) return result.undecided('there was no load');
  const { resets, drops, missing, mismatches, bounds, graves, unsure } = redsOf(
    run,
    accounts,
    losses,
  );
  const red = [
    ...sinceBegunAnew(run, accounts, losses),
    ...resets,
    ...drops.slice(0, 1),
    ...missing,
    ...drops.slice(1),
    ...mismatches,
    ...bounds,
  ];
  if (red.length > 0) {
    const count = losses.forbidden.length;
    const first = red[0]?.text ?? '';
    const observed = count > 0 ? `${count} acknowledged increments lost: ${first}` : first;
    return result.red(observed, red, graves);
  }
  if (unsure.length > 0) return result.undecided(unsure[0] ?? '', unsure);
  const unknown = unknowns(run, accounts, losses);
  if (unknown.length > 0) {
    return { ...result.undecided(unknown[0] ?? '', unknown), ...unanswered(run, unknown) };
  }
  const total = accounts.reduce((sum, { counts }) => sum + counts.ok, 0);
  const kept = `all ${total} acknowledged increments are there`;
  const lines = shortened(accounts.map(sumLine));
  return losses.allowed.size === 0
    ? result.pass(
        usesLedger(run)
          ? kept
          : `${kept}; only the totals could be compared, because the app keeps no ledger`,
        lines,
      )
    : result.pass(`${losses.allowed.size} of ${total} were lost, all within the fault's window`, [
        ...lines,
        ...losses.windows.map(({ faultId, text }) => `${faultId}: allowed ${text}`),
      ]);
}

/** What a fault that took the storage does not explain, because it came later. */
function sinceBegunAnew(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): readonly Anomaly[] {
  if (usesLedger(run) || losses.windows.length > 0) return [];
  // An empty counter began at 0, and what is missing then is missing whatever it began with.
  const anew = accounts.flatMap((account) => {
    const since = sinceReset(run, account, losses.storage);
    return since === null ? [] : [{ ...since, initial: 0 }];
  });
  const { drops, bounds } = redsOf(run, anew, losses);
  return [...drops, ...bounds].map((red) => ({ ...red, severity: 'sure' }));
}

const miscounted = { kind: 'inconsistent-values' } as const;

/** Everything that a counter which kept all acknowledged increments could not show, by kind. */
function redsOf(run: RunIndex, accounts: readonly KeyAccount[], losses: Losses) {
  const { history } = run;
  const { storage } = losses;
  const replaced = run.takeovers;
  // Without its ledger nobody can tell which of a key's writes a fault lost within its window. What
  // was acknowledged outside of every window must not be followed by a smaller number all the same.
  const mayFork = losses.windows.length > 0;
  const forked = mayFork ? accounts.filter(({ ledger }) => ledger === null) : [];
  const outside = (account: KeyAccount): KeyAccount => ({
    ...account,
    stale: staleReads(
      history,
      account.members.filter((index) => !losses.mayCost(index)),
    ),
  });
  const totals = (usesLedger(run) ? [] : boundsProblems(run, accounts).continuity).map(
    ({ key, text }): Anomaly => ({ text, symptom: miscounted, severity: storage.ofKey(key) }),
  );
  const forbidden = accounts.flatMap((account) =>
    account.lost
      .filter((index) => !losses.allowed.has(index))
      .map((index) => ({ index, account, severity: storage.ofWrite(account, index) })),
  );
  const graveOf = new Map(forbidden.map(({ index, severity }) => [index, severity]));
  // A counter that lost a write gives its number again, which is as serious as the loss itself. So
  // is any other drop.
  const explained = ({ earlier, operation }: Stale) =>
    [earlier, operation].some((index) => losses.allowed.has(index) || graveOf.has(index));
  const drops = dropLines(
    run,
    accounts.map((account) => (forked.includes(account) ? outside(account) : account)),
    losses,
  );
  // A page that reads from a late replica gives a number twice and loses nothing. Without a ledger
  // the total alone can tell: if it holds, the order of the numbers is for `linearizable`.
  const onlyRepeated = ({ symptom }: Anomaly) =>
    symptom.kind === 'duplicate-value' && !mayFork && !usesLedger(run) && totals.length === 0;
  const wentBack = accounts.some(
    ({ ledger, stale }) => ledger !== null && stale.deepest(1, explained).length > 0,
  );
  return {
    resets: accounts
      .filter(({ ledger }) => ledger?.reset)
      .map(
        (account): Anomaly => ({
          text: resetLine(account),
          symptom: miscounted,
          severity: storage.ofKey(account.key),
        }),
      ),
    drops: drops.filter((drop) => !onlyRepeated(drop)),
    graves: [...new Set(graveOf.values()), wentBack ? ('sure' as const) : null],
    missing: forbidden.slice(0, 12).map(({ index, account, severity }): Anomaly => {
      const copied = losses.copiedBy(index);
      const by = replacedAfter(history, index, replaced);
      const text = `${describe(history, index)} and is missing${copied ? `, though ${copied}` : ''}${by ? `; ${by.text}` : ''}`;
      const symptom = {
        kind: 'lost',
        copied: copied !== null,
        atUs: history.endUs[index] ?? 0,
      } as const;
      if (by) return { text, symptom: { ...symptom, replaced: true }, severity: severity };
      return {
        text,
        symptom: isFollowed(run, account, index) ? { ...symptom, followed: true } : symptom,
        severity: severity,
      };
    }),
    mismatches: accounts
      .flatMap((account) => finalMismatch(history, account))
      .map((text): Anomaly => ({ text, symptom: miscounted, severity: 'sure' })),
    bounds: mayFork ? [] : totals,
    unsure: [
      ...drops.filter(onlyRepeated),
      ...dropLines(run, forked, losses),
      ...(mayFork ? totals : []),
    ].map(({ text }) => text),
  };
}

/** `hits: 0 before + 540 in the ledger = 540; acknowledged 538, unknown 2, rejected 20`. */
function sumLine({ key, ledger, initial, final, counts }: KeyAccount): string {
  const sum = ledger
    ? `${ledger.base} before + ${ledger.entries.length} in the ledger = ${final}`
    : `${initial} before, ${final} after`;
  return `${key}: ${sum}; acknowledged ${counts.ok}, unknown ${counts.indeterminate}, rejected ${counts.rejected}`;
}

function unknowns(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): readonly string[] {
  return [
    ...externallyIncremented(accounts),
    ...unreadLedgers(run, accounts),
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...accounts.filter(({ final }) => final === null).map(({ key }) => finalUnread(key)),
    ...accounts
      .filter(({ initial }) => initial === null)
      .map(({ key }) => `the value of ${key} before the load was not read`),
    ...losses.unlooked,
    ...(losses.clockTrouble === null ? [] : [losses.clockTrouble]),
  ];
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

/** The unexplained failover after which an acknowledged write was missing. */
function replacedAfter(
  history: History,
  index: OpIndex,
  replaced: readonly Takeover[],
): Takeover | undefined {
  const node = acknowledgedBy(history, index);
  return replaced.find((one) => one.node === node && (history.startUs[index] ?? 0) <= one.toUs);
}

/** Drops whose higher number was not lost within a window, the deepest first. */
function dropLines(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  { allowed, storage }: Losses,
): readonly Anomaly[] {
  const { history } = run;
  const depth = ({ earlier, operation }: Stale) =>
    (history.value[earlier] ?? 0) - (history.value[operation] ?? 0);
  const excused = ({ earlier, operation }: Stale) => allowed.has(earlier) || allowed.has(operation);
  return accounts
    .flatMap((account) => account.stale.deepest(12, excused).map((drop) => ({ account, drop })))
    .sort((a, b) => depth(b.drop) - depth(a.drop))
    .map(({ account, drop }, place) => {
      const now = describe(history, drop.operation);
      const text = `${account.key} went back: ${now}, after ${describe(history, drop.earlier)}`;
      // With a ledger, a drop that a loss explains can be told apart. Without one, the counter may
      // have been started again.
      const severity = account.ledger === null ? storage.ofKey(account.key) : null;
      // The number of a lost write is free again, and nobody was answered without being counted.
      const isFree = account.lost.includes(drop.earlier);
      const atUs = history.endUs[drop.earlier] ?? 0;
      if (depth(drop) === 0) {
        return {
          text,
          symptom: { kind: isFree ? 'inconsistent-values' : 'duplicate-value', atUs },
          severity,
        };
      }
      // A page may come from a cache, so the counter itself must have gone back.
      const isOld =
        account.ledger === null && (account.final ?? 0) >= (history.value[drop.earlier] ?? 0);
      const pod = place === 0 && !isOld ? uninterruptedMaster(run, account.key, drop) : null;
      const symptom = isRolledBack(run, account, drop)
        ? setBackSign(run, account, drop)
        : miscounted;
      return pod === null
        ? { text, symptom: { ...symptom, atUs }, severity }
        : {
            text: `${text}; ${pod} had kept running`,
            symptom: { kind: 'decreased-without-restart' },
            severity,
          };
    });
}

function setBackSign(run: RunIndex, account: KeyAccount, drop: Stale): Anomaly['symptom'] {
  return isUncounted(run, account, drop)
    ? { kind: 'rolled-back', uncounted: true }
    : { kind: 'rolled-back' };
}

function resetLine({ key, initial, ledger }: KeyAccount): string {
  return `${key} was started again: its ledger has only ${ledger?.entries.length ?? 0} entries, and the counter was ${initial} before the load`;
}

/** INCR and RPUSH are one transaction, so the counter and its ledger must agree. */
function finalMismatch(history: History, { key, ledger, final }: KeyAccount): readonly string[] {
  if (ledger === null || final === null) return [];
  const implied = ledger.base + ledger.entries.length;
  // The counter is read first, so a request that its client gave up on may arrive before the ledger
  // is read. (Where the counter is ahead, the surplus is somebody else's: externallyIncremented.)
  const late = ledger.entries.subarray(Math.max(0, final - ledger.base));
  const unknown = (entry: number) =>
    entry >= 0 && history.outcome[entry] === outcomeCodes.indeterminate;
  if (late.every(unknown)) return [];
  return [`${key} is ${final}, but its ledger makes it ${implied}`];
}
