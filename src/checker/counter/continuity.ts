/** The check `counter-continuity`: whether an acknowledged write was lost. */
import { allOf, isOrAre, quantity, wasOrWere } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Contradiction, Finding } from '../../model/verdict/finding.ts';
import { acknowledgedBy } from '../data/loss-window.ts';
import { spansWithin } from '../guards/gaps.ts';
import { impossibleTimes } from '../guards/whole-history.ts';
import { describe } from '../history.ts';
import { type RunIndex, worldAt } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { type Anomaly, findingsOf } from './anomaly.ts';
import { type Losses, lossHeadline, whyAllowed } from './losses.ts';
import { type Stale, staleReads } from './stale.ts';
import { finalUnread, repeatedIds, unanswered } from './unread.ts';

/** What a counter workload saw for `counter-continuity`. */
interface Continuity {
  readonly anomalies: readonly Anomaly[];
  /** The severities of anomalies that are not listed. */
  readonly severities?: readonly (Contradiction | null)[];
  /** Observations that may be a loss or not. */
  readonly suspicious: readonly Anomaly[];
  /** Evidence that only this workload needs and lacks. */
  readonly missing?: readonly string[];
  /** Appended to the sentence of a pass. */
  readonly caveat?: string;
}

/**
 * `counter-continuity`: every acknowledged increment is there, except within a loss window, and no
 * acknowledged number is followed by a smaller one.
 */
export function continuityResult(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
  { anomalies, severities, suspicious, missing = [], caveat = '' }: Continuity,
): Finding {
  const windows = [...new Set(losses.windows.map(({ text }) => text))].join('; ');
  const kept =
    windows === ''
      ? 'no acknowledged increment is missing'
      : `none is missing except those acknowledged ${windows}`;
  const result = findingsOf(
    'counter-continuity',
    losses.anyLoss
      ? `increments may be lost (${losses.anyLoss.name}); only a loss makes a counter go back`
      : kept,
  );
  if (run.history.size === 0) return result.inconclusive(['there was no load'], []);
  const [first] = anomalies;
  if (first) {
    const count = losses.forbidden.length;
    const more =
      losses.allowed.size > 0 ? `, besides ${losses.allowed.size} that the fault may lose` : '';
    const prefix = count > 0 ? `${quantity(count, 'acknowledged increment')} lost${more}: ` : '';
    const headline = lossHeadline('write', count, losses.allowed.size);
    return {
      ...result.fail(`${prefix}${first.text}`, anomalies, severities),
      ...(count > 0 && { headline }),
    };
  }
  if (suspicious.length > 0) return result.inconclusive(suspicious.map(({ text }) => text));
  const unknown = [
    ...missing,
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...accounts.filter(({ final }) => final === null).map(({ key }) => finalUnread(key)),
    ...accounts
      .filter(({ initial }) => initial === null)
      .map(({ key }) => `the value of ${key} before the load was not read`),
    ...losses.unverified,
    ...(losses.clockError === null ? [] : [losses.clockError]),
  ];
  if (unknown.length > 0) return { ...result.inconclusive(unknown), ...unanswered(run, unknown) };
  const total = accounts.reduce((sum, { counts }) => sum + counts.ok, 0);
  const lines = shortened(accounts.map(sumLine));
  if (losses.allowed.size === 0) {
    return result.pass(
      `${allOf(total, 'acknowledged increment')} ${isOrAre(total)} there${caveat}`,
      lines,
    );
  }
  const observed = `${losses.allowed.size} of ${total} were lost${whyAllowed(losses)}`;
  if (losses.anyLoss) {
    const note = `${losses.allowed.size} of ${quantity(total, 'acknowledged increment')} ${wasOrWere(losses.allowed.size)} lost${whyAllowed(losses)}`;
    return {
      ...result.pass(observed, lines),
      note,
      dataLoss: 'allowed',
      exemptions: [losses.anyLoss.exemption],
    };
  }
  const allowed = losses.windows.map(({ faultId, text }) => `${faultId}: allowed ${text}`);
  return result.pass(observed, [...lines, ...allowed]);
}

/** `hits: 0 before + 540 in the ledger = 540; acknowledged 538, unknown 2, rejected 20`. */
function sumLine({ key, ledger, initial, final, counts }: KeyAccount): string {
  const sum = ledger
    ? `${ledger.base} before + ${ledger.entries.length} in the ledger = ${final}`
    : `${initial} before, ${final} after`;
  return `${key}: ${sum}; acknowledged ${counts.ok}, unknown ${counts.indeterminate}, rejected ${counts.rejected}`;
}

export const inconsistent = { kind: 'inconsistent-values' } as const;

type DropSymptom = (account: KeyAccount, drop: Stale) => Anomaly['symptom'];

/**
 * The places where a counter went back. Without a ledger it is unknown which writes a loss window
 * took, so a drop that touches a window is only suspicious.
 * @param symptomOf names a drop that neither repeats a number nor happened on a running master
 */
export function dropsOf(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
  symptomOf: DropSymptom = () => inconsistent,
): { readonly certain: readonly Anomaly[]; readonly suspicious: readonly Anomaly[] } {
  const mayFork = ({ ledger }: KeyAccount) => ledger === null && losses.windows.length > 0;
  const outsideWindows = accounts.map((account) => {
    if (!mayFork(account)) return account;
    const members = account.members.filter((index) => !losses.mayCost(index));
    return { ...account, stale: staleReads(run.history, members) };
  });
  return {
    certain: deepestDrops(run, outsideWindows, losses, symptomOf),
    suspicious: deepestDrops(run, accounts.filter(mayFork), losses, symptomOf),
  };
}

/** Drops whose higher number was not lost within a window, the deepest first. */
function deepestDrops(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  { allowed, storage }: Losses,
  symptomOf: DropSymptom,
): readonly Anomaly[] {
  const { history } = run;
  const depth = ({ earlier, operation }: Stale) =>
    (history.value[earlier] ?? 0) - (history.value[operation] ?? 0);
  const excused = ({ earlier, operation }: Stale) => allowed.has(earlier) || allowed.has(operation);
  return accounts
    .flatMap((account) => account.stale.deepest(12, excused).map((drop) => ({ account, drop })))
    .sort((a, b) => depth(b.drop) - depth(a.drop))
    .map(({ account, drop }, place) => {
      const [from, to] = [history.value[drop.earlier], history.value[drop.operation]];
      const change = from === to ? `gave ${to} twice` : `went back from ${from} to ${to}`;
      const text = `the counter ${account.key} ${change}: request ${describe(history, drop.earlier)}, and then ${describe(history, drop.operation)}`;
      // With a ledger, the loss behind a drop has its own severity. Without one, the counter may
      // have been reset.
      const severity = account.ledger === null ? storage.ofKey(account.key) : null;
      const anomaly = (symptom: Anomaly['symptom'], more = ''): Anomaly => ({
        text: `${text}${more}`,
        symptom: { ...symptom, atUs: history.endUs[drop.earlier] ?? 0 },
        severity,
      });
      if (depth(drop) === 0) {
        // The number of a lost write is free again, so its reuse is no uncounted request.
        const isFree = account.lost.includes(drop.earlier);
        return anomaly(isFree ? inconsistent : { kind: 'duplicate-value' });
      }
      // A page may come from a cache, so the counter itself must have gone back.
      const mayBeCached =
        account.ledger === null && (account.final ?? 0) >= (history.value[drop.earlier] ?? 0);
      const pod = place === 0 && !mayBeCached ? uninterruptedMaster(run, account.key, drop) : null;
      return pod === null
        ? anomaly(symptomOf(account, drop))
        : anomaly({ kind: 'decreased-without-restart' }, `; ${pod} had kept running`);
    });
}

/** By then the observer has seen which server answers, because one poll may take 2 s, µs. */
const seenUs = 2_500_000;

/**
 * The pod whose server took a key's writes before and after its number went back, without a restart
 * between. A running Redis forgets nothing, so a client removed or overwrote the key. Null when
 * another process answered, or when the server was not observed all that time.
 */
export function uninterruptedMaster(
  run: RunIndex,
  key: string,
  { earlier, operation }: Stale,
): string | null {
  const { history, topology, events, gaps } = run;
  // A server that is still ending takes writes while its successor owns the key already.
  const was = acknowledgedBy(history, earlier);
  const is = acknowledgedBy(history, operation);
  if (was && is && was !== is) return null;
  const fromUs = history.startUs[earlier] ?? 0;
  const toUs = (history.endUs[operation] ?? 0) + seenUs;
  const before = topology.ownerOf(worldAt(events, fromUs), key);
  const after = topology.ownerOf(worldAt(events, toUs), key);
  const runId = before?.view.server?.runId;
  if (!before || runId === undefined || after?.view.server?.runId !== runId) return null;
  const unseen = spansWithin(gaps?.servers.get(before.view.uid) ?? [], fromUs, toUs);
  return unseen.length > 0 ? null : before.pod.name;
}
