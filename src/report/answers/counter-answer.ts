/** The counter on both sides of a fault. */
import type { FaultRecord } from '../../model/fault.ts';
import { amount } from './tally.ts';

type Counter = NonNullable<FaultRecord['counter']>;

/** @param isWhole no write was lost, which two values alone cannot show */
export function counterText(
  { key, before, after }: Counter,
  isWhole = false,
): { answer: string; more: string } {
  const [old, next] = [before.pod, after.pod];
  const where =
    old && next && old !== next
      ? `from ${old} to the new master ${next}`
      : `across the fault${old && next ? `, on ${old}` : ''}`;
  // The name of a key that the run made up tells a reader nothing.
  const name = key.startsWith('rkc:') ? "the load's counter" : key;
  const turn = after.value <= before.value ? 'went back' : isWhole ? 'went on' : 'rose';
  return {
    answer: `${amount(before.value)} → ${amount(after.value)}`,
    more: `${name} ${turn} ${where}`,
  };
}

/** Of several faults, the first in which the counter went back, or else the first of all. */
export function counterAnswer(
  faults: readonly FaultRecord[],
  hasLoss: boolean,
): ReturnType<typeof counterText> | null {
  const all = faults.flatMap(({ counter }) => counter ?? []);
  const shown = all.find(({ before, after }) => after.value <= before.value) ?? all[0];
  if (!shown) return null;
  const { answer, more: turn } = counterText(shown, !hasLoss);
  const hidesLoss = hasLoss && shown.after.value > shown.before.value;
  return { answer, more: hidesLoss ? `${turn}, which does not show the loss` : turn };
}
