import { expect, test } from 'vitest';
import { watchRepeatedValues } from '../../../src/workload/repeated-values.ts';
import { request } from '../checker/small-story.ts';

test('a number that two requests were given is told once, with who got it', () => {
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
  expect(watch.first).toBe(
    'hits gave 399999 to two requests, the second of them again, answered at 12.000 s',
  );
  add(1000, 'more');
  expect(watch.first).toContain('399999');
});
