import { describe, expect, test } from 'vitest';
import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import { indexedFault } from '../../small-index.ts';
import { withPersistentErrors } from '../../verdict/weighed-checks.ts';
import { loadOf, passed, refused, served, still } from './requests.ts';

/**
 * Goal: how many requests must be refused, and when, for a failure. Method: all is healthy from 20 s to 40 s; the
 * answers are counted out for the time before the fault, the first half, the third quarter and the last.
 */
type Answers = Readonly<Record<string, number>>;
type Parts = Partial<Record<'before' | 'first' | 'third' | 'last', Answers>>;

const fault = indexedFault({ endUs: 40e6 });
const passing = { recoveredUs: 20e6 };
const all = (answers: Answers): Parts => ({ first: answers, third: answers, last: answers });
const half = all({ ok: 10, 'http-500': 10 });

function visited({ before, first, third, last }: Parts): RunIndex {
  const requests = (second: number, answers: Answers = {}) =>
    Object.entries(answers).flatMap(([answer, length]) => {
      const seconds = Array.from({ length }, () => second);
      return answer === 'ok' ? served('hits', seconds) : refused('hits', answer, seconds);
    });
  return loadOf(
    [requests(5, before), requests(25, first), requests(32, third), requests(37, last)].flat(),
  );
}
const judged = (parts: Parts, change: Partial<RunIndex> = {}) =>
  withPersistentErrors({ ...visited(parts), ...change }, fault, passing, passed);

test('leaves a finding unchanged when it already failed, nothing recovered, or there was no load', () => {
  const failing = { ...passed, verdict: 'fail' } as const;
  expect(withPersistentErrors(visited(half), fault, passing, failing)).toBe(failing);
  expect(withPersistentErrors(visited(half), fault, { recoveredUs: null }, passed)).toBe(passed);
  expect(judged({})).toBe(passed);
});

test('refusals are counted up to the next fault, without the timeouts beside them', () => {
  expect(judged(all({ ok: 9, timeout: 1, 'http-500': 10 }))?.observed).toBe(
    '30 of 60 requests were refused (http-500) in the 20.0s after recovery',
  );
});

test.each<[string, string, Parts]>([
  ['ten and a tenth of a half', 'fail', { first: { timeout: 10, ok: 90 } }],
  ['less than a tenth of a half', 'pass', { first: { timeout: 10, ok: 91 } }],
  ['nine in a half', 'pass', { first: { timeout: 9, ok: 1 } }],
  ['five and a tenth of the last quarter', 'fail', { last: { timeout: 5, ok: 45 } }],
  ['less than a tenth of the last quarter', 'pass', { last: { timeout: 5, ok: 46 } }],
  ['four in the last quarter', 'pass', { last: { timeout: 4, ok: 1 } }],
])('many timeouts, but only %s: %s', (_, verdict, parts) => {
  expect(judged({ ...all({ ok: 10, timeout: 10 }), ...parts })?.verdict).toBe(verdict);
});

test.each<[string, string, Answers]>([
  ['nobody came', 'fail', {}],
  ['less than a quarter of that share was', 'fail', { 'http-500': 1, ok: 80 }],
  ['a quarter of that share was', 'pass', { 'http-500': 1, ok: 79 }],
])(
  'one in twenty is refused in the better half, and before the fault %s: %s',
  (_, verdict, before) => {
    expect(judged({ ...half, before, first: { 'http-500': 10, ok: 190 } })?.verdict).toBe(verdict);
  },
);

test('fails when no request is served; after one served request it is an outage with a length', () => {
  const nobody = all({ 'http-500': 10 });
  expect(judged(nobody)?.verdict).toBe('fail');
  expect(judged({ ...nobody, third: { ok: 1, 'http-500': 10 } })).toBe(passed);
});

describe('503 may be a rate limit', () => {
  const unavailable = { ok: 10, 'http-503': 10 };
  const always = { ...all(unavailable), before: unavailable };

  test.each([
    [10, 90, 'inconclusive'],
    [10, 91, 'fail'],
    [9, 1, 'fail'],
  ])('%i of them beside %i served before the fault: %s', (count, ok, verdict) => {
    expect(judged({ ...always, before: { 'http-503': count, ok } })?.verdict).toBe(verdict);
  });

  test('but not when it began after an earlier fault', () => {
    const faults = [indexedFault({ id: 'f0', beginUs: 2e6 }), fault];
    expect(judged(always, { faults })?.verdict).toBe('fail');
  });

  test('also beside one stray error', () => {
    expect(judged({ ...always, last: { ...unavailable, ECONNRESET: 1 } })?.verdict).toBe(
      'inconclusive',
    );
  });

  test('which does not explain other refusals', () => {
    expect(judged({ ...always, ...all({ ...unavailable, READONLY: 10 }) })?.verdict).toBe('fail');
  });
});

test('a host stall explains refusals when it took more than a tenth of the time', () => {
  expect(judged(half, { stalls: [still(30, 32)] })?.verdict).toBe('fail');
  expect(judged(half, { stalls: [still(30, 32.001)] })?.verdict).toBe('inconclusive');
});

test('a stall does not explain refusals that last through the calm time after it', () => {
  expect(judged(half, { stalls: [still(20, 25)] })?.verdict).toBe('fail');
});

test('a replica’s refusal among timeouts points to the replica', () => {
  expect(judged(all({ ok: 10, timeout: 10, READONLY: 1 }))?.symptoms).toEqual([
    { kind: 'persistent-errors', by: 'replica' },
  ]);
});

test.each([
  [12, 'fail'],
  [2, 'pass'],
  [500, 'pass'],
])('12 rare errors during a stall, and %i READONLY on the old master: %s', (READONLY, verdict) => {
  const run = visited(all({ ok: 400, 'http-500': 4 }));
  const counts = {
    kind: 'error-counts',
    atUs: 39e6,
    pod: 'redis-0',
    runId: 'a',
    errorCounts: { READONLY },
  } as const;
  const seen = {
    ...run,
    events: [...run.events, counts],
    faults: [fault],
    stalls: [still(25, 35)],
  };
  expect(withPersistentErrors(seen, fault, passing, passed)?.verdict).toBe(verdict);
});
