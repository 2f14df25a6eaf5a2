import { expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { isRolledBack } from '../../../../src/checker/loads/http-counter/rollback.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { at, initial, request, runIndexOf } from '../small-index.ts';
import { visits } from './page/page-index.ts';

/** Goal: a lost end of a counter is told from pages with old numbers. Method: numbers, one a second. */
const judged = (...numbers: number[]) => {
  const operations = numbers.map((value, second) =>
    request({ id: `${second}`, value, startUs: second * 1e6 }),
  );
  const run = runIndexOf([at(0, initial('hits', 100))], operations);
  const [account] = accountsOf(run);
  const [drop] = account?.stale.deepest(1, () => false) ?? [];
  return account !== undefined && drop !== undefined && isRolledBack(run, account, drop);
};

test.each<[string, boolean, readonly number[]]>([
  ['the last three are gone, and it goes on', true, [1, 2, 3, 4, 5, 6, 7, 8, 6, 7, 8, 9, 10]],
  ['a page shows an old number once', false, [1, 2, 3, 4, 5, 6, 7, 8, 6, 10, 11]],
  ['a page shows one number again and again', false, [1, 2, 3, 4, 5, 6, 7, 8, 6, 6, 6, 6]],
  ['it begins anew', false, [1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4]],
])('%s: %s', (_, isIt, numbers) => {
  expect(judged(...numbers)).toBe(isIt);
});

/** Whether the drop from the first of these visits to the second is a set-back. */
const isFirstDrop = (began: number | null, operations: readonly Operation[]) =>
  isRolledBack(
    runIndexOf([], operations),
    { ledger: null, initial: began, members: Uint32Array.from(operations.keys()) },
    { earlier: 0, operation: 1 },
  );

test.each<[string, boolean, number | null, number[]]>([
  ['half of its growth is left', true, 100, [110, 105, 106]],
  ['less than half of its growth is left', false, 100, [110, 104, 105]],
  ['half is left of one that was not read before', true, null, [10, 5, 6]],
  ['it goes on with the number that it had', true, 0, [10, 9, 10]],
  ['the lower number comes twice', false, 0, [10, 8, 8, 9]],
])('%s: %s', (_, isIt, began, numbers) => {
  expect(isFirstDrop(began, visits(...numbers))).toBe(isIt);
});

test('a visit that starts just as the drop ends does not show that the counter goes on', () => {
  const next = (startUs: number) => [...visits(10, 8), request({ value: 9, startUs })];
  expect(isFirstDrop(0, next(2e6 + 1))).toBe(false);
  expect(isFirstDrop(0, next(2e6 + 2))).toBe(true);
});
