import { expect, test } from 'vitest';
import { announceRepeat, watchRepeatedValues } from '../../../src/workload/repeated-values.ts';
import { request } from '../checker/small-index.ts';

test('a number returned to two requests is reported once', () => {
  const watch = watchRepeatedValues();
  const add = (
    value: number | null,
    id: string,
    key = 'hits',
    outcome: 'ok' | 'indeterminate' = 'ok',
  ) => watch.add(request({ id, key, value, outcome, endUs: 12_000_000 }));
  for (let value = 1000; value < 400_000; value++) add(value, `a${value}`);
  add(999, 'late'); // answers come out of order
  add(1001, 'b', 'k2'); // another counter
  add(1001, 'c', 'hits', 'indeterminate');
  add(null, 'd');
  expect(watch.first).toBeNull();
  add(399_999, 'again');
  expect(watch.first).toBe('the counter hits returned 399999 twice');
  add(1000, 'more');
  expect(watch.first).toContain('399999');
});

test('announces the first repeated value once, and nothing for distinct values', () => {
  const repeated = watchRepeatedValues();
  const lines = [1, 2, 3, 2, 3].map((value) => announceRepeat(repeated, request({ value })));
  const alert = expect.stringMatching(
    /^counter-continuity is at risk: the counter hits returned 2 twice/,
  );
  expect(lines).toEqual([null, null, null, alert, null]);
});
