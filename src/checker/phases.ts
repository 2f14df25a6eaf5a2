import type { PhaseName } from '../model/event/lifecycle.ts';
import type { RunEvent } from '../model/event.ts';
import { ofKind } from './run-index.ts';

/** When a phase first began or last ended, µs since run start; null when it did not. */
export function phaseUs(
  events: readonly RunEvent[],
  name: PhaseName,
  edge: 'begin' | 'end',
): number | null {
  const found = ofKind(events, 'phase').filter((one) => one.name === name && one.edge === edge);
  return found.at(edge === 'begin' ? 0 : -1)?.atUs ?? null;
}

/** Whether a phase began between these moments. */
export function phaseWithin(
  events: readonly RunEvent[],
  name: PhaseName,
  fromUs: number,
  toUs: number,
): boolean {
  return ofKind(events, 'phase').some(
    (event) =>
      event.name === name && event.edge === 'begin' && event.atUs >= fromUs && event.atUs <= toUs,
  );
}
