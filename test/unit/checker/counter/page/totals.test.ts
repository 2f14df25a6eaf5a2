import { expect, test } from 'vitest';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { at, initial, request, runIndexOf } from '../../small-index.ts';
import { totalsOf } from '../checks.ts';
import { finalRead, visits } from './page-index.ts';

/** The totals of a counter without a ledger that went from 100 to `final`; nobody else came. */
function totals(operations: readonly Operation[], final: number | null) {
  const rest = { grown: 0, overMs: 50_000 };
  const events = [
    at(0, initial('hits', 0, 100)),
    at(0, { kind: 'app', own: false, service: 'shop', visitors: [], rest }),
    finalRead(final),
    at(70_000, { kind: 'idle-growth', key: 'hits', grown: 0, overMs: 50_000 }),
  ];
  const run = { ...runIndexOf(events, operations), missing: null };
  return totalsOf(run, accountsOf(run));
}
const unknown = (id: string) => request({ id, outcome: 'indeterminate', value: null });

test('are exact when every request has its answer and every number fits', () => {
  expect(totals(visits(101, 102, 103), 103)).toMatchObject({
    lost: 0,
    lostExact: true,
    duplicate: 0,
    duplicateExact: true,
  });
});

test('are lower bounds when a request of unknown outcome may hide a loss', () => {
  expect(totals([...visits(101, 102), unknown('x')], 102)).toMatchObject({
    lost: 0,
    lostExact: false,
    duplicateExact: false,
  });
});

test('are lower bounds when the counter could not be read', () => {
  expect(totals(visits(101), null)).toMatchObject({ lost: 0, lostExact: false });
});

test('give the writes that are missing by subtraction', () => {
  expect(totals(visits(101, 102, 103, 102, 103), 103)).toMatchObject({ lost: 2, lostExact: false });
});

test('do not count the initial value of a counter that started again', () => {
  expect(totals(visits(101, 102, 103, 1, 2), 2).lost).toBe(3);
  expect(totals(visits(101, 102, 103), 0).lost).toBe(3);
});

test('count a number above the final value although unknown requests fill the total', () => {
  expect(totals([...visits(101, 104), unknown('x'), unknown('y')], 103).lost).toBe(1);
});

test('give the surplus that others do not explain as duplicates', () => {
  const doubled = Array.from({ length: 100 }, (_, index) => 102 + 2 * index);
  expect(totals(visits(...doubled), 300)).toMatchObject({ duplicate: 98, duplicateExact: false });
});
