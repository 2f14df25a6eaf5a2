import { quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Contradiction, Finding } from '../../model/verdict/finding.ts';
import { impossibleTimes } from '../guards/whole-history.ts';
import type { RunIndex } from '../run-index.ts';
import type { KeyAccount } from './accounting.ts';
import { type Anomaly, findingsOf } from './anomaly.ts';
import type { Losses } from './losses.ts';
import type { Legality } from './model/legality.ts';
import { repeatedIds, unanswered } from './unread.ts';

/** `linearizable`: the history of each key fits the counter model in docs/verdict.md. */
export const linearizable = findingsOf(
  'linearizable',
  'every key behaves like one counter, except within the window of a fault that may lose writes',
);

/**
 * The finding for a history without a counterexample: a pass, unless evidence is missing.
 * @param missing evidence that only this workload needs and lacks
 */
export function withoutCounterexample(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
  { missing = [], caveat = '' }: { readonly missing?: readonly string[]; readonly caveat?: string },
): Finding {
  if (run.history.size === 0) return linearizable.inconclusive(['there was no load'], []);
  const unknown = [
    ...missing,
    ...repeatedIds(run),
    ...impossibleTimes(run),
    ...(run.historyIncomplete !== null && losses.allowed.size > 0 ? [run.historyIncomplete] : []),
    ...losses.unverified,
    ...(losses.clockError === null ? [] : [losses.clockError]),
  ];
  if (unknown.length > 0) {
    return { ...linearizable.inconclusive(unknown), ...unanswered(run, unknown) };
  }
  const observed = `${quantity(accounts.length, 'key')}, ${accounts.length === 1 ? '' : 'each '}a single counter${caveat}`;
  return linearizable.pass(observed, shortened(accounts.map(orderLine)));
}

function orderLine({ key, members, counts, ledger, lost, applied }: KeyAccount): string {
  const unknown = counts.indeterminate;
  const order = ledger
    ? `${ledger.entries.length} in the ledger's order, of ${quantity(unknown, 'unknown one')} ${applied} applied`
    : quantity(unknown, 'unknown one');
  const branch = lost.length > 0 ? `, ${lost.length} on a dead branch` : '';
  return `${key}: ${quantity(members.length, 'operation')}, ${order}${branch}`;
}

export function counterexample(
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
