/** The counter on both sides of a fault. */
import type { FaultRecord } from '../../model/fault.ts';
import { amount } from './tally.ts';

type Counter = NonNullable<FaultRecord['counter']>;

export function counterText({ key, before, after }: Counter): { answer: string; more: string } {
  const [old, next] = [before.pod, after.pod];
  const where =
    old && next && old !== next
      ? `from ${old} to the new master ${next}`
      : `across the fault${old && next ? `, on ${old}` : ''}`;
  // The name of a key that the run made up tells a reader nothing.
  const name = key.startsWith('rkc:') ? "the load's counter" : key;
  const turn = after.value > before.value ? 'went on' : 'went back';
  return {
    answer: `${amount(before.value)} → ${amount(after.value)}`,
    more: `${name} ${turn} ${where}`,
  };
}

/** Of several faults, the first in which the counter went back, or else the first of all. */
export function counterAnswer(
  faults: readonly FaultRecord[],
): ReturnType<typeof counterText> | null {
  const all = faults.flatMap(({ id, counter }) => (counter ? { id, ...counter } : []));
  const shown = all.find(({ before, after }) => after.value <= before.value) ?? all[0];
  if (!shown) return null;
  const { answer, more } = counterText(shown);
  return {
    answer,
    more: faults.some(({ id }) => id !== shown.id) ? `${more} (${shown.id})` : more,
  };
}
