import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../../src/checker/history.ts';
import { withFirstStep } from '../../../../src/checker/structure/first-step.ts';
import {
  clientOutages,
  clientsInStep,
} from '../../../../src/checker/structure/first-step-clients.ts';
import { warningCatalogue } from '../../../../src/checker/warnings/catalogue.ts';
import { causeOf } from '../causes/build-context.ts';

/** The upgrade begins at 10 s, its first step is watched from 15 to 30 s, and it ends at 45 s. */
const fault = { id: 'f1', beginUs: 10e6, endUs: 45e6 };
const passed = { id: 'upgrade-accepted', verdict: 'pass', evidence: [] };
const quiet = {
  lateFiles: [],
  workloads: [],
  violations: [],
  silent: [],
  errors: [],
  rejections: [],
};
const rejections = [{ pod: 'store-0', password: 'new', answer: 'WRONGPASS invalid' }];
const errors = [{ pod: 'store-0', name: 'WRONGPASS', count: 9 }];
const between = (from: number, to: number) => (second: number) => second >= from && second < to;
const never = between(0, 0);

function judge({
  appFails = never,
  probeFails = never,
  probeFailure = 'failed',
  step = {},
  inTwoSteps = true,
  finding = passed,
  stalled = false,
  more = [],
}) {
  const attempts = (fails, failure: string) =>
    Array.from({ length: 180 }, (_, index) => {
      const startUs = index * 250_000;
      return { startUs, endUs: startUs + 1000, outcome: fails(index / 4) ? failure : 'ok' };
    });
  const request = { key: 'k', intendedUs: 0, value: null, node: null, error: null };
  const history = historyOf(
    attempts(appFails, 'rejected').map((one, index) => ({ ...request, ...one, id: `a${index}` })),
  );
  const events = [
    ...more,
    { kind: 'rollout', inTwoSteps, changes: [], restarted: ['StatefulSet store'] },
    { kind: 'probe-tries', probe: 'cart', tries: attempts(probeFails, probeFailure) },
    ...(step ? [{ kind: 'first-step', fromUs: 15e6, toUs: 30e6, ...quiet, ...step }] : []),
    { kind: 'rollout-progress', stalled },
  ].map((event) => ({ faultId: 'f1', atUs: 30e6, ...event }));
  return withFirstStep({ events, history }, fault, finding);
}

test("an app that works only after the second step fails with Redis's error", () => {
  const finding = judge({ appFails: between(12, 32), step: { rejections } });
  expect(finding.verdict).toBe('fail');
  expect(finding.observed).toMatch(/the app failed 60 of 60 .*new password: WRONGPASS/);
  expect(causeOf(finding)).toBe('restart-missing');
});

test('a failure that the restart does not end is not blamed on it', () => {
  expect(judge({ appFails: between(12, 45) })).toMatchObject({ verdict: 'fail', symptoms: [] });
});

const pods = [{ name: 'web-1', phase: 'Running', ready: false, containers: [] }];

test.each([
  ['pass', 'the server only keeps its password', { step: { rejections } }],
  ['pass', 'a reload ends the failures', { appFails: between(12, 24) }],
  ['pass', 'the probe never worked', { probeFails: between(0, 45) }],
  ['pass', 'the report has one step', { inTwoSteps: false, step: null, appFails: between(12, 32) }],
  ['fail', 'a probe fails', { probeFails: between(12, 32) }],
  ['fail', 'every fourth request fails', { appFails: (at) => at > 12 && at % 1 === 0 }],
  [
    'fail',
    'a pod stays unready',
    { step: { workloads: [{ workload: 'web', pods, ready: false }] } },
  ],
  ['fail', 'the servers are unhealthy', { step: { violations: [{ text: 'x', isCertain: true }] } }],
  ['fail', 'a worker is silent and refused', { step: { silent: ['worker'], rejections, errors } }],
  ['fail', 'the second step failed', { finding: { ...passed, verdict: 'fail' }, step: null }],
  ['inconclusive', 'a worker is silent', { step: { silent: ['worker'] } }],
  [
    'inconclusive',
    'a server is not seen',
    { step: { violations: [{ text: 'x', isCertain: false }] } },
  ],
  [
    'inconclusive',
    'a probe is not tried',
    { probeFails: between(12, 32), probeFailure: 'untried' },
  ],
  ['inconclusive', 'a file does not arrive', { step: { lateFiles: ['/auth in store-0'] } }],
  ['inconclusive', 'the step is not recorded', { step: null }],
])('the verdict is %s when %s', (verdict, _, options) => {
  expect(judge(options).verdict).toBe(verdict);
});

test('only a server with old values gets a warning', () => {
  const { detect } = warningCatalogue['server-keeps-old-values'];
  const certificate = { kind: 'old-values', pod: 'store-0', names: ['certificate'] };
  const [warning] = detect({ events: [{ kind: 'first-step', rejections }, certificate] });
  expect(warning.message).toContain('(password, certificate)');
  const reloaded = { kind: 'first-step', rejections: [{ pod: 'store-0', password: 'old' }] };
  expect(detect({ events: [reloaded] })).toEqual([]);
});

const stalledFor = (seconds: number) =>
  Array.from({ length: seconds }, (_, index) => ({
    kind: 'generator',
    atUs: (16 + index) * 1e6,
    maxLagUs: 9e6,
  }));
const [cured, lasting] = [between(12, 32), between(12, 45)];
const refused = { rejections, errors };
const unready = { workloads: [{ workload: 'web', pods, ready: false }] };
const unhealthy = { violations: [{ text: 'x', isCertain: true }] };
const worker = (change) => ({ step: { silent: ['worker'], ...refused, ...change } });
const [[rejection], [error]] = [rejections, errors];
const [old, unrelated] = [
  { ...rejection, password: 'old' },
  { ...error, name: 'OOM' },
];

test.each([
  ['fail', 'the host stalls briefly', { appFails: cured, more: stalledFor(5) }],
  ['inconclusive', 'the host mostly stalls', { appFails: cured, more: stalledFor(10) }],
  [
    'fail',
    'a stalled server rejects the password',
    { appFails: cured, more: stalledFor(10), step: { rejections } },
  ],
  [
    'inconclusive',
    'nothing ties the failures in a stall to that password',
    { appFails: lasting, more: stalledFor(10), step: { rejections } },
  ],
  ['pass', 'other checks report the servers', { step: unhealthy, stalled: true }],
  ['inconclusive', 'only the old password is rejected', worker({ rejections: [old] })],
  ['inconclusive', 'the errors are not of a login', worker({ errors: [unrelated] })],
  ['inconclusive', 'another server has the errors', worker({ errors: [{ ...error, pod: 'x' }] })],
  [
    'fail',
    'one of several errors is a refused login',
    worker({ rejections: [old, rejection], errors: [unrelated, error] }),
  ],
  ['inconclusive', 'a probe succeeds without a login', { step: { silent: ['probe cart'] } }],
  ['fail', 'a silent probe fails', { probeFails: cured, step: { silent: ['probe cart'] } }],
  ['inconclusive', 'the last two requests fail', { appFails: between(29.5, 30) }],
  ['fail', 'the last three requests fail', { appFails: between(29.25, 30) }],
  [
    'inconclusive',
    'two of twenty requests fail',
    { appFails: between(29.5, 30), step: { fromUs: 25e6 } },
  ],
  [
    'inconclusive',
    'three of eighty requests fail',
    { appFails: between(29.25, 30), step: { fromUs: 10e6 } },
  ],
  ['fail', 'the app works only for the last second', { appFails: between(12, 29) }],
  ['pass', 'the app fails as often as before', { appFails: (at) => at % 1 === 0 }],
  ['fail', 'an app with one earlier failure breaks', { appFails: (at) => at === 5 || at > 12 }],
  ['inconclusive', 'only one request was made', { step: { fromUs: 29.7e6 } }],
  ['pass', 'a probe fails only in the second step', { probeFails: between(30, 45) }],
  [
    'pass',
    'a probe that never worked is not tried',
    { probeFails: between(0, 45), probeFailure: 'untried' },
  ],
  ['inconclusive', 'only another upgrade has a step', { step: { faultId: 'f2' } }],
  [
    'fail',
    'another upgrade had one step',
    { appFails: cured, more: [{ kind: 'rollout', faultId: 'f0' }] },
  ],
])('the first step is %s when %s', (verdict, _, options) => {
  expect(judge(options).verdict).toBe(verdict);
});

const rolled = (...changes) => ({
  step: unready,
  more: changes.map((change) => ({
    kind: 'workload-rollout',
    workload: 'web',
    stage: 'after',
    ready: true,
    ...change,
  })),
});

test.each([
  ['the workload is ready after it', rolled({ stage: 'before' }, {}), true],
  ['the workload was ready only before', rolled({ stage: 'before' }, { ready: false }), false],
  ['another workload is ready after it', rolled({ workload: 'api' }), false],
  ['the workload is ready after another upgrade', rolled({ faultId: 'f2' }), false],
  ['it cures one of two clients', { appFails: lasting, probeFails: cured }, true],
  ['Redis refuses the new password to a client', { appFails: lasting, step: refused }, true],
])('whether a missing restart is to blame when %s', (_, options, isBlamed) => {
  expect(judge(options).symptoms).toEqual(isBlamed ? [{ kind: 'restart-missing' }] : []);
});

test.each([
  ['follows from a refused login', 'rollout-stuck', {}, 'restart-missing'],
  ['stands without a refused login', 'rollout-stuck', { errors: [] }, 'rollout-stuck'],
  ['stands if a file was late', 'rollout-stuck', { lateFiles: ['/auth'] }, 'rollout-stuck'],
  [
    'stands if nothing broke before',
    'rollout-stuck',
    { workloads: [], violations: [{ text: 'x' }] },
    'rollout-stuck',
  ],
  ['stands if it is of a Service', 'service-broken', {}, 'service-broken'],
])('a failure in the second step %s', (_, kind, change, blamed) => {
  const finding = { ...passed, verdict: 'fail', symptoms: [{ kind }] };
  expect(judge({ finding, step: { ...refused, ...unready, ...change } })).toMatchObject({
    verdict: 'fail',
    symptoms: [{ kind: blamed }],
  });
});

test('the evidence names each subject once', () => {
  const step = { ...unready, silent: ['probe cart', 'worker'] };
  expect(judge({ probeFails: cured, step }).evidence).toEqual([
    'probe cart failed 60 of 60 times',
    expect.stringMatching(/^web was not ready/),
    'worker was not seen to work',
  ]);
  expect(judge({ step: { workloads: [{ workload: 'web', ready: true }] } }).evidence).toEqual(
    ['the app worked', 'probe cart worked', 'web was ready'].map(
      (text) => `after the first step, ${text}`,
    ),
  );
});

describe('probes that are tried every 10 s', () => {
  /** A dot is a success and an x a failure. The first try precedes the upgrade. */
  const probes = (patterns) => ({
    history: historyOf([]),
    events: Object.entries(patterns).map(([probe, pattern]) => ({
      kind: 'probe-tries',
      probe,
      tries: [...pattern].map((sign, index) => ({
        startUs: index * 10e6,
        endUs: index * 10e6 + 1,
        ...(sign === '.' ? { outcome: 'ok' } : { outcome: 'failed', detail: 'NOAUTH' }),
      })),
    })),
  });
  const step = { fromUs: 5e6, toUs: 100e6 };

  test('work again after three successes each', () => {
    expect(clientsInStep(probes({ cart: '.xxx...', shop: '.xxxx..' }), 5e6, step)).toMatchObject([
      { outcome: 'working' },
      { outcome: 'broken', text: 'failed 4 of 6 times (NOAUTH)' },
    ]);
  });
  test('have one outage for each series of failures', () => {
    expect(clientOutages(probes({ cart: '..xx.x.' }), 5e6, step)).toMatchObject([
      { fromUs: 20e6, toUs: 30e6 },
      { fromUs: 50e6, toUs: 50e6 },
    ]);
  });
});
