import { expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import { at, indexedFault, request, runIndexOf } from '../small-index.ts';
import { withPersistentErrors } from '../verdict/weighed-checks.ts';

/**
 * Goal: requests that are refused permanently beside others that are served fail, although no key is ever silent.
 * Method: a request each 100 ms from 10 s on, the set-up whole from 20 s to 40 s; some are answered with an error.
 */
const fault = indexedFault({ endUs: 40e6 });
const judged = (
  isRefused: (index: number) => boolean,
  error = 'http-500',
  of = fault,
  host: readonly RunEvent[] = [],
  everyMs = 100,
) => {
  const requests = Array.from({ length: 30_000 / everyMs }, (_, index) => {
    const startUs = 10e6 + index * everyMs * 1000;
    const no = { outcome: 'indeterminate', value: null, error } as const;
    const answer = isRefused(index) ? no : {};
    return request({ id: `${index}`, value: index, startUs, ...answer });
  });
  const drain = at(40_000, { kind: 'phase', name: 'drain', edge: 'begin' });
  return withPersistentErrors(
    runIndexOf([...host, drain], requests),
    of,
    { recoveredUs: 20e6 },
    null,
  );
};

test('fails when every second request is refused until the end', () => {
  expect(judged((index) => index % 2 === 0)).toMatchObject({
    id: 'outage-within-budget',
    verdict: 'fail',
    observed: '100 of 200 requests were refused (http-500) in the 20.0s after recovery',
  });
});
test.each<[string, (index: number) => boolean, string?]>([
  ['while the servers fail over', (index) => index < 100],
  ['until the app has connected anew', (index) => index < 150],
  ['because nobody is served any more: that is an outage', (index) => index >= 160],
  ['now and then', (index) => index % 25 === 0],
  ['by a limit of the app’s own', (index) => index % 2 === 0, 'http-429'],
  ['until shortly before the end', (index) => index < 240 && index % 2 === 0],
  ['because the load could not send them', (index) => index % 2 === 0, 'generator-late'],
])('%s gives no finding', (_, isRefused, error) => {
  expect(judged(isRefused, error)).toBeNull();
});
test('recognises a rate limit that answers 503 from the time before the first fault', () => {
  const always = (index: number) => index % 2 === 0;
  const since = (index: number) => always(index) && index >= 100;
  const late = { ...fault, beginUs: 20e6 };
  const of = (isRefused: (index: number) => boolean, error: string) =>
    judged(isRefused, error, late)?.verdict;
  expect(of(always, 'http-503-retry-after')).toBeUndefined();
  expect(of(always, 'http-503')).toBe('inconclusive');
  expect(of(always, 'http-500')).toBe('fail');
  expect(of(since, 'http-503-retry-after')).toBe('fail');
  expect(of(since, 'http-503')).toBe('fail');
});
test('also fails on timeouts, and on an error page that looks like a normal one', () => {
  const symptoms = (error: string) => judged((index) => index % 2 === 0, error)?.symptoms;
  expect(symptoms('timeout')).toEqual([{ kind: 'persistent-errors', by: 'silence' }]);
  expect(symptoms('READONLY')).toEqual([
    { kind: 'persistent-errors', by: 'replica' },
    { kind: 'requests-refused', error: 'READONLY' },
  ]);
  expect(symptoms('no-number')).toEqual([{ kind: 'persistent-errors' }]);
});
test('one connection of twelve is enough where there was no refusal before, but no silence', () => {
  const since = (index: number) => index >= 100 && index % 8 === 0;
  const late = { ...fault, beginUs: 20e6 };
  expect(judged((index) => index >= 100 && index % 10 === 0, 'READONLY', late)?.verdict).toBe(
    'fail',
  );
  expect(judged(since, 'timeout', late)?.verdict).toBe('fail');
  expect(judged((index) => index >= 100 && index % 11 === 0, 'timeout', late)).toBeNull();
});
test('a constantly busy host explains timeouts, and a stalled host any failure but a refusal', () => {
  const half = (index: number) => index % 2 === 0;
  const seconds = Array.from({ length: 30 }, (_, second) => second + 11);
  const host = (loopLagMs: number) =>
    seconds.map((second) =>
      at(second * 1000, { kind: 'host', cpuPressure: 0.98, steal: 0, loopLagMs, runDelay: 0 }),
    );
  expect(judged(half, 'timeout', fault, host(0))?.verdict).toBe('inconclusive');
  expect(judged(half, 'READONLY', fault, host(0))?.verdict).toBe('fail');
  expect(judged(half, 'http-500', fault, host(0))?.verdict).toBe('fail');
  const few = (error: string, on: readonly RunEvent[]) =>
    judged((index) => index > 200 && index % 19 === 0, error, { ...fault, beginUs: 20e6 }, on, 50);
  expect(few('http-500', host(0))?.verdict).toBe('inconclusive');
  expect(few('http-500', [])?.verdict).toBe('fail');
  expect(few('READONLY', host(0))?.verdict).toBe('fail');
  expect(judged(half, 'READONLY', fault, host(400))?.verdict).toBe('fail');
  expect(judged(half, 'http-500', fault, host(400))).toMatchObject({
    verdict: 'inconclusive',
    starved: true,
  });
});
test('timeouts before the fault count as a rate limit only when the host was not busy', () => {
  const still = Array.from({ length: 30 }, (_, second) =>
    at((second + 11) * 1000, { kind: 'host', cpuPressure: 1, steal: 0, loopLagMs: 400 }),
  );
  const on = (host: readonly RunEvent[]) =>
    judged((index) => index % 2 === 0, 'timeout', { ...fault, beginUs: 20e6 }, host);
  expect(on([])?.observed).toContain('as under a rate limit');
  expect(on(still)).toMatchObject({ verdict: 'inconclusive', starved: true });
  expect(on(still)?.observed).toContain('stalled for 20.0s of it; give the machine more CPU');
});
test('leaves an existing failure unchanged', () => {
  const failing = { id: 'outage-within-budget', verdict: 'fail', expected: '' } as const;
  const finding = { ...failing, observed: 'longest', evidence: [] };
  expect(withPersistentErrors(runIndexOf([]), fault, { recoveredUs: 20e6 }, finding)).toBe(finding);
});
