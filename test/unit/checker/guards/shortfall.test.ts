import { describe, expect, test } from 'vitest';
import { loadFinding, loadWithoutFault } from '../../../../src/checker/guards/load.ts';
import {
  baselineShortfall,
  observationShortfall,
} from '../../../../src/checker/guards/shortfall.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import {
  bareIndex,
  containerOf,
  endedWith,
  podAt,
  span,
  stallFrom,
  unlistedFrom,
  violationsFrom,
} from '../structure/bare-index.ts';

const saying = (text) => text && expect.stringContaining(text);

// biome-ignore format: one case in each line
test.each([
  ['waits for a pod that has only just become ready', [podAt(99.5, 0, containerOf())], {}, saying('ready for only')],
  ['does not wait for a crash to pass', [podAt(1, 0, { ...endedWith(1, 5), state: 'waiting', reason: 'CrashLoopBackOff' })], {}, null],
  ['needs only recent polls after the first', [podAt(9.5, 0, containerOf())], { faults: [indexedFault()] }, null],
  ['waits for those polls', [], { faults: [indexedFault()], ...unlistedFrom(90, 101) }, 'no recent poll of the pods'],
])('before a fault, the run %s', (_, events, change, expected) => {
  expect(baselineShortfall(bareIndex(events, change))).toEqual(expected);
});

describe('after a fault at 10 s, the run', () => {
  const usersApp = [at(0, { kind: 'app', own: false })];
  const served = (count, lastS) => ({
    keyCount: 4,
    acknowledgedSince: (us) => (us <= lastS * 1e6 ? count : 0),
  });

  // biome-ignore format: one case in each line
  test.each([
    ['waits for nothing after a healthy window with load', [], {}, served(40, 100), null],
    ['waits for nothing without load', [], {}, null, null],
    ['waits for the rest of the window', [violationsFrom(11, 'link'), violationsFrom(20)], { endUs: 24e6 }, null, 'healthy for only 4.0s'],
    ['waits for a whole window after a gap in its polls', [], unlistedFrom(90, 97), null, 'healthy for only 3.0s'],
    ['does not wait for an old gap in its polls', [], unlistedFrom(60, 70), null, null],
    ['does not wait for a failure to pass', [violationsFrom(11, 'link')], {}, null, null],
    ['waits for a slow load', [], {}, served(39, 100), '39 of 40'],
    ['does not wait for an outage to pass', usersApp, {}, served(39, 90), null],
    ["waits when the user's app has just stopped answering", usersApp, {}, served(40, 98), 'latest requests'],
    ['does not wait when that app answers', usersApp, {}, served(40, 100), null],
    ['does not wait for the built-in app', [], {}, served(40, 98), null],
    ["does not wait for generator pods' late reports", usersApp, { generators: {} }, served(40, 98), null],
  ])('%s', (_, events, change, load, text) => {
    const run = bareIndex(events, change);
    const fault = indexedFault({ targets: [], endUs: run.endUs, expectation: run.topology.expect() });
    const faults = [{ ...fault, id: 'f0', beginUs: 0, injectedUs: 0, endUs: 1e6 }, fault];
    expect(observationShortfall({ ...run, faults }, load)).toEqual(saying(text));
  });
});

describe('too little load', () => {
  /** Five requests a second for a minute, of which 20 must be acknowledged. A null error drops one. */
  function runWith(fromS, toS, error, change) {
    const operations = Array.from({ length: 300 }, (_, n) => {
      const one = request({ id: `o${n}`, startUs: n * 200_000 });
      if (n < 5 * fromS || n >= 5 * toS) return one;
      return error === null ? [] : { ...one, outcome: 'rejected', value: null, error };
    }).flat();
    const events = [
      at(0, initial('hits', 100)),
      at(0, { kind: 'generator', started: 0, maxLagUs: 0, inFlight: 0 }),
    ];
    const run = runIndexOf(events, operations, (plan) => ({
      ...plan,
      load: { ...plan.load, rate: 5 },
    }));
    return { ...run, load: span(0, 60), endUs: 60e6, ...change };
  }

  // biome-ignore format: one case in each line
  test.each([
    ['few requests on a calm host', null, {}, 'unobserved'],
    ['few requests and a stall', null, stallFrom(1, 2), 'stall'],
    ['timeouts and a long stall', 'timeout', stallFrom(1, 13), 'stall'],
    ['timeouts and a short stall', 'timeout', stallFrom(1, 2), 'ambiguous'],
    ['errors and a long stall', 'http-500', stallFrom(1, 13), 'ambiguous'],
  ])('for any fault, with %s', (_, error, host, doubt) => {
    const result = loadWithoutFault(runWith(1, 60, error, host));
    expect(result).toMatchObject({ verdict: 'inconclusive', doubt, symptoms: [{ acknowledged: 5 }] });
    expect(result.starved === true).toBe(doubt === 'stall');
    expect(result.observed.includes('stalled')).toBe(doubt === 'stall');
  });

  test('is not reported for the whole run if it sufficed, or if a fault has its own finding', () => {
    expect(loadWithoutFault(runWith(4, 60, null))).toBeNull();
    expect(loadWithoutFault(runWith(1, 60, null, { faults: [indexedFault()] }))).toBeNull();
  });

  const fault = indexedFault({ beginUs: 20e6, injectedUs: 20e6, endUs: 60e6 });
  const clockError = (clockErrorUs) => ({ generators: { pods: [], stalls: [], clockErrorUs } });

  // biome-ignore format: one case in each line
  test.each([
    ['errors until the fault', [10, 20, 'http-500'], {}, 'ambiguous', "app's log"],
    ['errors in a stall until the fault', [10, 20, 'http-500'], stallFrom(10, 20), 'stall', '50 of 50'],
    ['refusals in a stall until the fault', [10, 20, 'OOM'], stallFrom(10, 20), 'ambiguous', 'Redis answered OOM'],
    ['errors that end before the fault', [10, 15, 'http-500'], {}, undefined, 'in all'],
    ['errors until an earlier fault', [5, 10, 'http-500'], { faults: [indexedFault({ id: 'f0' }), fault] }, undefined, 'in all'],
    ['no requests after the recovery', [30, 60, null], {}, 'unobserved', /are needed$/],
    ['no requests in a stall after it', [30, 60, null], stallFrom(30, 60), 'stall', 'stalled'],
    ['that stall and missing lines', [30, 60, null], { ...stallFrom(30, 60), historyIncomplete: 'a gap' }, 'unobserved', 'stalled'],
    ['errors and a short stall after it', [30, 60, 'http-500'], stallFrom(30, 31), 'ambiguous', 'http-500'],
    ['refusals in a stall after it', [30, 60, 'OOM'], stallFrom(30, 60), 'ambiguous', 'Redis answered OOM'],
    ["a generator's clock error of 2 s", [0, 0, null], clockError(2e6), undefined, 'in all'],
    ['a larger clock error', [0, 0, null], clockError(2.1e6), 'unobserved', 'may differ'],
  ])('around a fault, with %s', (_, requests, change, doubt, text) => {
    const run = runWith(...requests, { faults: [fault], ...change });
    const result = loadFinding(run, fault, { parts: [], baseUs: 20e6, recoveredUs: 30e6 });
    expect([result.verdict, result.doubt]).toEqual([doubt ? 'inconclusive' : 'pass', doubt]);
    expect(result.observed).toMatch(text);
  });
});
