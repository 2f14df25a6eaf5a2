import { describe, expect, test } from 'vitest';
import type { FaultAccount } from '../../../../../src/checker/availability/fault-account.ts';
import { finalPageStates } from '../../../../../src/checker/availability/outage/final-page.ts';
import { failingBaseline } from '../../../../../src/checker/guards/failing-baseline.ts';
import { loadFinding } from '../../../../../src/checker/guards/load.ts';
import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import type { Recovery } from '../../../../../src/checker/structure/convergence.ts';
import { formedFinding } from '../../../../../src/checker/structure/start/formed.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { at, indexedFault } from '../../small-index.ts';
import { withOpenEnd, withPersistentErrors } from '../../verdict/weighed-checks.ts';
import { loadOf, passed, refused, served, still } from './requests.ts';

/**
 * Goal: a page that keeps failing is no pass, and Redis's error counts decide only what they explain.
 * Method: 40 requests a second for 60 s, with a fault at 10 s and a recovery at 20 s.
 */
const fault = indexedFault({ beginUs: 10e6, injectedUs: 10e6, endUs: 60e6 });
const recovery = { recoveredUs: 20e6, baseUs: 15e6, parts: [] } as unknown as Recovery;

const counts = (second: number, errorCounts: Record<string, number>) =>
  at(second * 1000, { kind: 'error-counts', pod: 'kv-1', runId: 'a', errorCounts });

function failing(
  { from = 0, to = 60, every = 1, error = 'http-500' },
  ...events: RunEvent[]
): RunIndex {
  const requests = Array.from({ length: 2400 }, (_, index) => {
    const second = index / 40;
    const fails = second >= from && second < to && index % every === 0;
    return fails ? refused('hits', error, [second]) : served('hits', [second]);
  });
  return { ...loadOf(requests.flat(), events), faults: [fault] };
}

describe('before the fault', () => {
  const half = { to: 10, every: 2 };

  test('failures that Redis counted as refusals fail the set-up, also on a stalled host', () => {
    const run = { ...failing(half, counts(9.9, { READONLY: 198 })), stalls: [still(0, 9)] };
    expect(formedFinding(run)).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('198 READONLY errors on kv-1'),
    });
    expect(failingBaseline(run)?.doubt).toBe('ambiguous');
  });

  test.each([
    ['no error', []],
    ['normal errors', [counts(9.9, { MOVED: 200, NOSCRIPT: 200 })]],
    ['older errors', [counts(0, { OOM: 200 }), counts(9.9, { OOM: 200 })]],
    ["another client's errors", [counts(9.9, { WRONGPASS: 5000 })]],
  ])('failures beside %s are inconclusive', (_, events) => {
    const run = failing(half, ...events);
    expect(failingBaseline(run)?.refusal).toBeNull();
    expect(loadFinding(run, fault, recovery)).toMatchObject({
      verdict: 'inconclusive',
      doubt: 'ambiguous',
      observed: expect.stringContaining('100 of 200 requests failed'),
    });
  });

  test('only a long stall explains them', () => {
    const doubt = (to: number) =>
      failingBaseline({ ...failing(half), stalls: [still(6, to)] })?.doubt;
    expect([doubt(6.6), doubt(9)]).toEqual(['ambiguous', 'stall']);
  });

  test.each([
    ['a warm-up', { to: 7 }],
    ['a rate limit', { ...half, error: 'http-429' }],
    ['an occasional error', { every: 50 }],
  ])('%s is nothing, whatever Redis counted', (_, failures) => {
    expect(failingBaseline(failing(failures, counts(9.9, { READONLY: 200 })))).toBeNull();
  });
});

describe('after the fault', () => {
  const stalls = [still(45, 59)];

  test.each([
    ['fail', [counts(59, { OOM: 1500 })]],
    ['inconclusive', []],
    ['inconclusive', [counts(9, { NOAUTH: 200 }), counts(59, { NOAUTH: 1500 })]],
  ])('a stall explains lasting errors unless Redis answered them: %s', (verdict, events) => {
    const run = { ...failing({ from: 15 }, ...events), stalls };
    expect(withPersistentErrors(run, fault, recovery, passed)?.verdict).toBe(verdict);
  });

  test('an outage at the end fails if Redis refuses, and is in doubt otherwise', () => {
    const judged = (run: RunIndex) => withOpenEnd(run, fault, passed);
    const run = failing({ from: 56 });
    expect(judged(failing({ from: 56 }, counts(60, { OOM: 160 })))?.verdict).toBe('fail');
    expect(judged({ ...run, stalls })?.doubt).toBe('stall');
    expect(judged({ ...run, stalls: [still(20, 30)] })?.doubt).toBe('ambiguous');
  });

  test.each([
    ['works', { from: 10, to: 20 }],
    ['works', { from: 59.9 }],
    ['unknown', { from: 59 }],
    ['unknown', { from: 55 }],
    ['fails', { from: 40 }],
    ['fails', { from: 10, every: 3 }],
    [undefined, { from: 0 }],
  ])('the final state is %s after the failures %j', (state, failures) => {
    const account: FaultAccount = { fault, recovery, victims: [], findings: [] };
    expect(finalPageStates(failing(failures), [account])[0]?.state).toBe(state);
  });
});
