import { expect, test } from 'vitest';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { at, request } from '../../small-index.ts';
import { duplicatesFinding } from '../checks.ts';
import { pageIndex } from './page-index.ts';

/**
 * 1000 requests in 10 s, before each of which the counter grows by `extra` more than 1. Nobody else
 * came before the load; `idleGrown` is the growth in 5 s after it.
 */
function judged(extra: (index: number) => number, idleGrown: number | null) {
  let value = 0;
  const operations = Array.from({ length: 1000 }, (_, index) => {
    value += 1 + extra(index);
    return request({ id: `${index}`, startUs: (index + 1) * 10_000, value });
  });
  const rest = { grown: 0, overMs: 5000 };
  const run = pageIndex(
    operations,
    value,
    at(1, { kind: 'app', own: false, service: 'shop', visitors: [], rest }),
    ...(idleGrown === null
      ? []
      : [at(25_000, { kind: 'idle-growth', key: 'hits', grown: idleGrown, overMs: 5000 })]),
  );
  return duplicatesFinding(run, accountsOf(run));
}

test('fails an app that increments twice for every request', () => {
  expect(judged(() => 1, 0)).toMatchObject({
    verdict: 'fail',
    observed: expect.stringMatching(/^hits grew by 2000, .* explains at most 12$/),
    symptoms: [{ kind: 'counted-repeatedly' }],
  });
});

test('fails an app that does so for every tenth request', () => {
  expect(judged((index) => (index % 10 === 0 ? 1 : 0), 0).verdict).toBe('fail');
});

test('passes an app that increments once', () => {
  expect(judged(() => 0, 0).verdict).toBe('pass');
});

test('does not blame the app for traffic that goes on without our load', () => {
  expect(judged(() => 1, 500).verdict).toBe('inconclusive');
});

test('does not blame the app for a burst of others', () => {
  expect(judged((index) => (index > 300 && index < 600 ? 3 : 0), 0).verdict).toBe('inconclusive');
});

test('stays inconclusive on evidence without a measurement after the load', () => {
  expect(judged(() => 1, null).verdict).toBe('inconclusive');
});
