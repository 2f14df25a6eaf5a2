import { describe, expect, test } from 'vitest';
import {
  loadedUntilUs,
  unloadedKeys,
  withGeneratorTotals,
} from '../../../../src/checker/generators.ts';
import { generatorClockSteps } from '../../../../src/checker/guards/clock-steps.ts';
import { loadEntryText, notReported } from '../../../../src/model/operation.ts';
import { at, request, runIndexOf } from '../small-index.ts';

/** Two pods send one request a second each, from 10 s to 19 s. `change` returns null to drop one. */
function twoPods(change = () => ({}), ...events) {
  const operations = Array.from({ length: 20 }, (_, n) => {
    const [generator, s] = [n % 2, 10 + Math.floor(n / 2)];
    const own = change(generator, s);
    return own === null
      ? []
      : request({
          id: `o${n}`,
          key: `k${generator}`,
          generator,
          intendedUs: s * 1e6,
          startUs: s * 1e6,
          ...own,
        });
  }).flat();
  const frame = [
    at(0, { kind: 'generators', count: 2 }),
    at(20_000, { kind: 'phase', name: 'drain', edge: 'begin' }),
  ];
  return runIndexOf([...frame, ...events], operations, (plan) => ({
    ...plan,
    load: { ...plan.load, rate: 2 },
  }));
}
/** Changes the requests of pod 0 in these seconds. */
const during = (fromS, toS, change) => (pod, s) =>
  pod === 0 && s >= fromS && s <= toS ? change : {};
const failed = (error) => ({ outcome: 'indeterminate', value: null, error });
const lostAt15 = during(15, 19, failed(notReported));
const sample = (s, generator, started) =>
  at(s * 1000, { kind: 'generator', generator, started, maxLagUs: 0 });
const echo = (s, offsetUs, errorUs = 0) =>
  at(s * 1000, { kind: 'generator-clock', generator: 0, offsetUs, errorUs });

// biome-ignore format: one case in each line
test.each([
  ['is 250 ms late', during(12, 12, { startUs: 12.25e6 }), []],
  ['is later', during(12, 12, { startUs: 12.3e6 }), ['late 12-12.3']],
  ['sends two requests late at once', during(12, 13, { startUs: 13.5e6 }), ['late 12-13.5']],
  ['is late twice', (pod, s) => during(12, 13, { startUs: (s + 0.5) * 1e6 })(pod, s), ['late 12-12.5', 'late 13-13.5']],
  ['alone cannot reach the app', during(12, 15, failed('EHOSTUNREACH')), ['cut-off 12-15']],
  ['cannot reach it once', during(12, 12, failed('EHOSTUNREACH')), []],
  ['is refused', during(12, 15, failed('ECONNREFUSED')), []],
  ['cannot reach it, like the other for a while', (pod, s) => (pod === 0 || (s > 12 && s < 17)) && failed('EHOSTUNREACH'), ['cut-off 10-12', 'cut-off 17-19']],
])('the stalls of a pod that %s', (_, change, expected) => {
  const { stalls } = twoPods(change).generators;
  expect(stalls.map(({ cause, fromUs, toUs }) => `${cause} ${fromUs / 1e6}-${toUs / 1e6}`)).toEqual(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['reports to the end', undefined, 20, []],
  ['is lost', lostAt15, 15, ['k0']],
  ['stops early', during(15, 19, null), 15, ['k0']],
  ['is lost, but shared the key', (pod, s) => ({ ...lostAt15(pod, s), key: 'k0' }), 20, []],
])('the load on the key of a pod that %s', (_, change, untilS, unloaded) => {
  const run = twoPods(change);
  expect([loadedUntilUs(run, 'k0'), loadedUntilUs(run, null)]).toEqual([untilS * 1e6, 20e6]);
  expect(unloadedKeys(run).map(({ key }) => key)).toEqual(unloaded);
  expect(unloadedKeys(run, 15e6)).toEqual([]);
});

test.each([0, 1])('a shared key has load until its last pod is lost, which is pod %i', (last) => {
  const run = twoPods((pod, s) => ({
    key: 'k0',
    ...(s >= (pod === last ? 17 : 13) && failed(notReported)),
  }));
  expect(unloadedKeys(run)).toMatchObject([{ key: 'k0', last: { index: last } }]);
  expect(unloadedKeys(run, 15e6)).toEqual([]);
});

test('only the lost pod gets its reason, and the number of lost writes is then not exact', () => {
  const run = twoPods(
    lostAt15,
    at(15_000, { kind: 'generator-lost', generator: 0, reason: 'evicted' }),
  );
  expect(run.generators.pods.map(({ lost }) => lost)).toEqual(['evicted', null]);
  expect(
    [twoPods(), twoPods(lostAt15)].map((one) => withGeneratorTotals(one, { lostExact: true })),
  ).toMatchObject([
    { lostExact: true, generators: { lost: 0, unreported: 0 } },
    { lostExact: false, generators: { lost: 1, unreported: 5 } },
  ]);
});

test('a pod without requests has reported nothing since the load began', () => {
  expect(twoPods(during(10, 19, null)).generators.pods[0].reportedUntilUs).toBe(10e6);
});

test('the load of pods enters at the Service', () => {
  expect([twoPods(), runIndexOf([])].map(loadEntryText)).toEqual([
    'the app’s Service',
    'the LoadBalancer',
  ]);
});

// biome-ignore format: one case in each line
test.each([
  ['agrees with both pods', undefined, [sample(19, 0, 10), sample(19, 1, 10)], null],
  ['has slots that a pod never reported', lostAt15, [sample(19, 0, 5)], null],
  ['has slots that a pod only counted', lostAt15, [sample(19, 0, 10)], null],
  ['is empty', () => null, [], 'no request of generator 0'],
  ['lacks a line', during(12, 12, null), [], '9 of the 10 requests'],
  ["lacks a pod's last lines", during(15, 19, null), [], 'end at 14.000 s'],
  ["is ahead of a pod's count", undefined, [sample(15, 0, 3)], 'counted 3 started requests and the history has 6'],
  ["is behind a pod's count", lostAt15, [sample(15, 0, 9)], 'counted 9 started requests and the history has 6'],
])('a history that %s', (_, change, samples, text) => {
  expect(twoPods(change, ...samples).historyIncomplete).toEqual(text && expect.stringContaining(text));
});

describe("a step of a pod's clock", () => {
  test.each([
    [30, 10],
    [10, 30],
  ])('includes the larger error of its own two echoes, %i and %i µs', (before, after) => {
    const events = [echo(1, 0, 900), echo(2, 0, before), echo(3, 1000, after)];
    expect(generatorClockSteps({ events })).toEqual([{ fromUs: 2e6, toUs: 3e6, errorUs: 1030 }]);
  });

  test.each([
    ['during the load widens each request', echo(15, 1e6), 1e6],
    ['of two hours wraps no time around', echo(15, 7200e6), 7200e6],
    ['before the load widens none', echo(5, 1e6), 0],
    ['by a restart widens none', { ...echo(15, 1e6), boot: 'second' }, 0],
  ])('%s', (_, second, byUs) => {
    const { startUs, endUs } = twoPods(undefined, echo(1, 0), second).history;
    expect([startUs[0], endUs[0]]).toEqual([10e6 - byUs, 10e6 + 1 + byUs]);
  });
});
