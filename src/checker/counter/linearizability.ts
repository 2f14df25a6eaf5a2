import type { Contradiction, Finding } from '../../model/finding.ts';
import { shortened } from '../evidence.ts';
import { impossibleTimes } from '../guards/whole-history.ts';
import { describe, isAcknowledged, type OpIndex } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import { mostSevere, type Storage } from '../structure/storage.ts';
import { aheadOfLedger, externallyIncremented, type KeyAccount } from './accounting.ts';
import { type Anomaly, findingsOf } from './anomaly.ts';
import { usesLedger } from './bounds.ts';
import type { Losses } from './losses.ts';
import type { Legality } from './model/legality.ts';
import { checkCounter } from './model/linearizable.ts';
import { readsAfter } from './reads-after.ts';
import { sinceReset } from './since-reset.ts';
import { repeatedIds, unanswered, unreadLedgers } from './unread.ts';

/** `linearizable`: the history of each key fits the counter model in docs/design/contract.md. */
export function linearizableFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const result = findingsOf(
    'linearizable',
    'every key behaves like one counter, except within the window of a fault that may lose writes',
  );
  if (run.history.size === 0) return result.undecided('there was no load');
  const ledgers = usesLedger(run);
  const red = accounts.flatMap((account) =>
    ledgers ? withLedger(run, account, losses) : withoutLedger(run, account, losses.storage),
  );
  if (red.length > 0) {
    // If a fault may rightly make the counter repeat numbers, the numbers alone cannot tell it from
    // a broken one.
    const missing = ledgers ? null : run.historyIncomplete;
    const mayFork = !ledgers && losses.windows.length > 0;
    const texts = red.map(({ text }) => text);
    const [first = ''] = texts;
    if (missing !== null) return result.undecided(`${first}; but ${missing}`, texts);
    return mayFork ? result.undecided(first, texts) : result.red(first, red);
  }
  const unknown = [
    ...externallyIncremented(accounts),
    ...unreadLedgers(run, accounts),
    ...accounts.flatMap(({ key, foreign }) =>
      foreign > 0
        ? [`${foreign} entries in the ledger of ${key} belong to no request in the history`]
        : [],
    ),
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...(run.historyIncomplete !== null && losses.allowed.size > 0 ? [run.historyIncomplete] : []),
    ...losses.unlooked,
    ...(losses.clockTrouble === null ? [] : [losses.clockTrouble]),
  ];
  if (unknown.length > 0) {
    return { ...result.undecided(unknown[0] ?? '', unknown), ...unanswered(run, unknown) };
  }
  const kept = `${accounts.length} keys, each a single counter`;
  const observed = ledgers ? kept : `${kept}, as far as the numbers alone tell (no ledger)`;
  return result.pass(observed, shortened(accounts.map(orderLine)));
}

function orderLine({ key, members, counts, ledger, lost, applied }: KeyAccount): string {
  const unknown = counts.indeterminate;
  const order = ledger
    ? `${ledger.entries.length} in the ledger's order, of ${unknown} unknown ones ${applied} applied`
    : `${unknown} unknown ones`;
  const branch = lost.length > 0 ? `, ${lost.length} on a dead branch` : '';
  return `${key}: ${members.length} operations, ${order}${branch}`;
}

function withLedger(run: RunIndex, account: KeyAccount, losses: Losses): readonly Anomaly[] {
  const { key, ledger, members, lost } = account;
  if (ledger === null) return [];
  const { history, ledgers } = run;
  const legality = checkCounter({
    key,
    base: ledger.base,
    history,
    members,
    ledger: ledger.entries,
    idOf: ledgers.idOf,
    deadBranches: losses.branchesOf(account),
    strangers: aheadOfLedger(account),
    hasHoles: run.historyIncomplete !== null,
  });
  const outside = lost.filter((index) => !losses.allowed.has(index));
  return [
    ...(outside[0] === undefined
      ? []
      : [
          {
            text: `${key}: ${describe(history, outside[0])}${copiedText(losses, outside[0])}, and the counter's final history does not have it (${outside.length} such)`,
            symptom: {
              kind: 'lost',
              copied: losses.copiedBy(outside[0]) !== null,
              atUs: history.endUs[outside[0]] ?? 0,
            } as const,
            severity:
              mostSevere(outside.map((index) => losses.storage.ofWrite(account, index)))
                .contradiction ?? null,
          },
        ]),
    ...counterexample(key, legality, 'sure'),
  ];
}

function copiedText({ copiedBy }: Losses, index: OpIndex): string {
  const by = copiedBy(index);
  return by === null ? '' : `, though ${by}`;
}

function counterexample(
  key: string,
  legality: Legality,
  severity: Contradiction | null,
): readonly Anomaly[] {
  if (legality.legal) return [];
  return legality.counterexample.map((line) => ({
    text: `${key}: ${line}`,
    symptom: legality.symptom,
    severity,
  }));
}

/**
 * Without a ledger, the acknowledged numbers must fit a single counter that starts at the initial
 * value.
 */
function withoutLedger(run: RunIndex, account: KeyAccount, storage: Storage): readonly Anomaly[] {
  const since = sinceReset(run, account, storage);
  return [
    ...(since ? ofNumbers(run, since, 'sure') : []),
    ...ofNumbers(run, account, storage.ofKey(account.key)),
  ];
}

function ofNumbers(
  run: RunIndex,
  account: KeyAccount,
  severity: Contradiction | null,
): readonly Anomaly[] {
  const { key, members, initial, final, counts } = account;
  if (initial === null) return [];
  const { history, ledgers } = run;
  const acked = [...members].filter((index) => isAcknowledged(history, index));
  const legality = checkCounter({
    key,
    base: initial,
    history,
    members,
    ledger: new Int32Array(0),
    idOf: ledgers.idOf,
    deadBranches: acked.length > 0 ? [{ lost: acked, kept: 0 }] : [],
    // Whose the surplus is, `no-duplicates` decides. No more numbers than that went to others.
    strangers: final === null ? Infinity : Math.max(0, final - initial - counts.ok),
  });
  if (!legality.legal && readsAfter(run, account)) return [];
  return counterexample(key, legality, severity);
}
