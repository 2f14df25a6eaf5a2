import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { at, initial, request, runIndexOf } from '../../small-index.ts';

/** Visits that saw these numbers, at 1 s, 2 s and so on, for 1 µs each. */
export const visits = (...numbers: number[]) =>
  numbers.map((value, n) => request({ id: `${n + 1}`, value, startUs: (n + 1) * 1e6 }));

/** The read of a counter after the drain, at 20 s; null when it got no answer. */
export const finalRead = (value: number | null, key = 'hits') =>
  at(20_000, {
    kind: 'counter-read',
    key,
    stage: 'after',
    value,
    owner: 'n@here',
    error: value === null ? 'timeout' : null,
  });

/** A user's page without a ledger, whose counter went from 0 to `final`. The history is complete. */
export const pageIndex = (
  operations: readonly Operation[],
  final: number | null,
  ...events: RunEvent[]
): RunIndex => ({
  ...runIndexOf(
    [
      at(0, initial('hits', 100)),
      at(0, { kind: 'app', own: false, service: 'shop' }),
      finalRead(final),
      ...events,
    ],
    operations,
  ),
  historyIncomplete: null,
});
