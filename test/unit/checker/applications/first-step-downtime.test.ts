import { expect, test } from 'vitest';
import { withFirstStepDowntime } from '../../../../src/checker/applications/first-step-downtime.ts';
import { historyOf } from '../../../../src/checker/history.ts';

/** The upgrade begins at 10 s, its first step is watched from 20 to 100 s, and it has 20 s. */
function judge({
  unready = [],
  app = [],
  probe = [],
  servers = [0, 0],
  code = 'replication',
  stalled = 0,
  unlisted = [],
  outageBudgetMs = null,
  greenWithinMs = 20_000,
  syncS = 0,
  replicas = 1,
  finding = {},
  faultId = 'f1',
}) {
  const attempts = ([from, to], failure: string) =>
    Array.from({ length: 120 }, (_, at) => ({
      startUs: at * 1e6,
      endUs: at * 1e6 + 1000,
      outcome: at >= from && at <= to ? failure : 'ok',
    }));
  const request = { key: 'k', intendedUs: 0, value: null, node: null, error: null };
  const owner = { kind: 'StatefulSet', name: 'web' };
  const pod = { name: 'web-0', uid: 'u', labels: {}, owner, containers: [] };
  const workloads = [{ workload: 'StatefulSet web', pods: Array(replicas).fill(pod) }];
  const run = {
    plan: { assert: { greenWithinMs }, probes: [{ name: 'cart', outageBudgetMs }] },
    stalls: [{ fromUs: 0, toUs: 120e6, share: stalled }],
    timing: { recoveryMs: 20_000 },
    allowance: { podMs: 0 },
    gaps: { pods: unlisted },
    history: historyOf(
      attempts(app, 'rejected').map((one, index) => ({ ...request, ...one, id: `a${index}` })),
    ),
    events: [
      ...[0, ...unready].map((at, index) => ({
        kind: 'pod',
        part: 'other',
        atUs: at * 1e6,
        pod: { ...pod, ready: index % 2 === 0 },
      })),
      { kind: 'transfer', atUs: 80e6, fromUs: (80 - syncS) * 1e6 },
      { kind: 'probe-tries', atUs: 120e6, probe: 'cart', tries: attempts(probe, 'failed') },
      { kind: 'first-step', atUs: 120e6, faultId, fromUs: 20e6, toUs: 100e6, workloads },
    ],
  };
  const spans = [{ fromUs: servers[0] * 1e6, toUs: servers[1] * 1e6, violations: [{ code }] }];
  const passed = { id: 'upgrade-accepted', verdict: 'pass', evidence: [], ...finding };
  return withFirstStepDowntime(run, { id: 'f1', beginUs: 10e6, targets: [] }, spans, passed);
}

test.each([
  ['unready', 'StatefulSet web was not ready'],
  ['app', 'the app failed'],
  ['probe', 'probe cart failed'],
  ['servers', 'the servers were unhealthy'],
])('downtime (%s) fails beyond the deadline, and is noted within it', (subject, text) => {
  expect(judge({ [subject]: [30, 80] })).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining(`${text} for 50.0s; --green-within allows 20.0s`),
  });
  expect(judge({ [subject]: [60, 80] })).toMatchObject({
    verdict: 'pass',
    note: expect.stringContaining(`${text} for 20.0s`),
  });
});

test.each([
  ['fail', 'stalls are too short to explain it', { unready: [30, 80], stalled: 0.3 }],
  ['inconclusive', 'the host stalled for most of it', { unready: [25, 95], stalled: 0.6 }],
  ['pass', 'stalls explain the excess', { unready: [30, 80], stalled: 0.6 }],
  ['pass', 'pods were not listed', { unready: [30, 80], unlisted: [{ fromUs: 40e6, toUs: 80e6 }] }],
  ['pass', 'the excess lies in the rollout', { unready: [11, 40] }],
  ['pass', 'the checks of the topology report it', { servers: [30, 150] }],
  ['pass', 'the release scales the workload down', { unready: [11], replicas: 0 }],
  ['pass', "the probe's own budget allows it", { probe: [30, 80], outageBudgetMs: 60_000 }],
  ['pass', 'the probe did not work before', { probe: [0, 80] }],
  ['pass', 'a server was only not polled', { servers: [30, 80], code: 'unobserved' }],
  ['pass', 'a server only did not answer', { servers: [30, 80], code: 'no-answer' }],
  ['pass', 'the step belongs to another fault', { unready: [30, 80], faultId: 'f2' }],
  ['pass', 'another check is meant', { unready: [30, 80], finding: { id: 'promotion' } }],
  [
    'inconclusive',
    'the check is undecided',
    { unready: [30, 80], finding: { verdict: 'inconclusive' } },
  ],
  [
    'fail',
    'only a longer one has a budget',
    { unready: [30, 80], probe: [25, 95], outageBudgetMs: 90_000 },
  ],
  [
    'inconclusive',
    'the same comes in a stall',
    { unready: [25, 95], probe: [22, 98], outageBudgetMs: 90_000, stalled: 0.6 },
  ],
  ['fail', "the app is out for the probe's budget", { app: [30, 80], outageBudgetMs: 60_000 }],
  ['fail', 'the deadline is the default', { unready: [30, 80], greenWithinMs: null }],
  ['pass', 'a sync extends the default', { unready: [30, 80], greenWithinMs: null, syncS: 40 }],
  ['fail', 'a sync exceeds --green-within', { unready: [30, 80], syncS: 40 }],
])('a long downtime gives %s when %s', (verdict, _, options) => {
  expect(judge(options).verdict).toBe(verdict);
});

test('a step without downtime gets no note', () => {
  expect(judge({}).note).toBeUndefined();
});
