import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { recordedEvidence } from '../../../../scripts/known-bad/recordings.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { environmentText } from '../../../../src/report/text/environment-text.ts';
import { evidenceOf, runOfFiles } from '../stored/stored-run.ts';

/** A recorded run with readings, each of which may have a refusal of its last server or of another pod. */
function judged(name, ...readings) {
  return judgedWith(recordedEvidence(name), readings);
}

function judgedWith(evidence, readings) {
  const { pod } = evidence.events.findLast((one) => one.kind === 'pod' && one.part === 'redis');
  const server = { name: pod.name, uid: pod.uid, workload: 'redis', runs: false };
  const events = readings.map(({ gaps = [], of, byPolicy }) => ({
    atUs: 0,
    kind: 'confinement',
    gaps,
    byPolicy,
    refused:
      of === undefined ? [] : [{ host: '192.0.2.1', port: 443, pod: of && { ...server, ...of } }],
  }));
  return evaluate({ ...evidence, events: [...events, ...evidence.events] });
}

const other = { name: 'web', uid: 'web', workload: 'web' };

test.each([
  ['a server that does not start', 'not-executable', [{ of: {} }], 'inconclusive'],
  [
    'a start script that goes on trying',
    'not-executable',
    [{ of: { runs: true } }],
    'inconclusive',
  ],
  ['an app that does not start without Redis', 'not-executable', [{ of: other }], 'fail'],
  ['no refusal', 'not-executable', [{}], 'fail'],
  ['a pod that runs', 'not-executable', [{ of: { ...other, runs: true } }], 'fail'],
  ['a pod that is gone', 'not-executable', [{ of: null }], 'fail'],
  ['a directive that Redis refuses', 'unknown-directive', [{ of: {} }], 'fail'],
  ['another cause at the start', 'no-replicas', [{ of: {} }], 'fail'],
  ['another cause after a fault', 'no-rewrite', [{ of: {} }], 'fail'],
  ['a healthy set-up', 'control-single', [{ of: {} }], 'pass'],
])('with %s, %s is judged rightly', (_, name, readings, verdict) => {
  const result = judged(name, ...readings);
  expect(result.verdict).toBe(verdict);
  expect(/provider\.confine .* 192\.0\.2\.1:443/.test(result.reasons.join())).toBe(
    verdict === 'inconclusive',
  );
});

test.each([
  ['not-executable', 'inconclusive'],
  ['no-replicas', 'inconclusive'],
  ['unknown-directive', 'fail'],
  ['no-rewrite', 'fail'],
  ['control-single', 'pass'],
])('under a policy, which shows no refusal, %s is judged as %s', (name, verdict) => {
  const result = judged(name, { byPolicy: true }, {});
  expect(result.verdict).toBe(verdict);
  expect(result.reasons.join().includes('confine: false')).toBe(verdict === 'inconclusive');
});

test('the result keeps what a stopped node forgot, and a gap is never confined', () => {
  const refused = [{ address: '192.0.2.1:443', pods: ['web'] }];
  const closed = judged('control-single', { of: other }, {});
  expect(closed.confinement).toEqual({ confined: true, gaps: [], refused });
  expect(closed.warnings.map(({ id }) => id)).not.toContain('not-confined');
  const open = judged('control-single', {}, { gaps: ['a gap'] });
  expect(open.confinement).toEqual({ confined: false, gaps: ['a gap'], refused: [] });
  expect(open.warnings.map(({ id }) => id)).toContain('not-confined');
  expect(judged('control-single').confinement).toBeUndefined();
});

test.each([
  ['of that server', [{ of: {} }], 'inconclusive'],
  ['of another pod', [{ of: other }], 'fail'],
  ['in spite of which the server ran before', [{ of: { runs: true } }, { of: {} }], 'fail'],
])('a container that crashes after a fault, with a refusal %s', (_, readings, verdict) => {
  // Without its log, nothing shows why the container crashes.
  const evidence = recordedEvidence('sentinel-appends-config');
  const events = evidence.events.map((one) =>
    one.kind === 'log-excerpt' ? { ...one, lines: [] } : one,
  );
  const { findings } = judgedWith({ ...evidence, events }, readings);
  expect(findings.find(({ id }) => id === 'topology-converged').verdict).toBe(verdict);
});

test('a server that does not start and names a refused pod is inconclusive', () => {
  const evidence = recordedEvidence('not-executable');
  const events = evidence.events.map((one) =>
    one.kind === 'broken' ? { ...one, message: `${one.message}: no answer from web` } : one,
  );
  expect(judgedWith({ ...evidence, events }, [{ of: other }]).verdict).toBe('inconclusive');
});

/** The verdict of a recorded start, with a refusal on this port of the named pod. */
function startWithRefusal(evidence, name, port) {
  const { uid } = evidence.events.findLast((one) => one.pod?.name === name).pod;
  const refused = [{ host: '192.0.2.1', port, pod: { name, uid, workload: 'redis', runs: true } }];
  const reading = { atUs: 0, kind: 'confinement', gaps: [], refused };
  return evaluate({ ...evidence, events: [reading, ...evidence.events] }).verdict;
}

test.each([
  ['redis.production.test:6379', 6379, 'inconclusive'],
  ['redis.production.test:6379', 443, 'fail'],
  ['redis-cluster-2', 6379, 'fail'],
])('a replica without its master %s, with a refusal on port %i: %s', (master, port, verdict) => {
  const evidence = recordedEvidence('masterauth-missing');
  const events = evidence.events.map((one) =>
    one.kind === 'broken' ? { ...one, wrong: [{ ...one.wrong[0], master }] } : one,
  );
  expect(startWithRefusal({ ...evidence, events }, 'redis-cluster-3', port)).toBe(verdict);
});

test.each([
  [6379, 'inconclusive'],
  [443, 'fail'],
])('a Sentinel without its master, with a refusal on port %i: %s', (port, verdict) => {
  const evidence = recordedEvidence('sentinel-without-password');
  expect(startWithRefusal(evidence, 'redis-1', port)).toBe(verdict);
});

const database = 'connect ECONNREFUSED 192.0.2.1:5432';

/** A recorded run whose app fails after a fault, with a refusal of that app and what it logged. */
function appFailure({ logged, loggedBefore = [], refusedBefore = false }) {
  const file = new URL(
    '../../../fixtures/applications/readiness-fails-slowly.json.br',
    import.meta.url,
  );
  const evidence = evidenceOf(runOfFiles(JSON.parse(brotliDecompressSync(readFileSync(file)))));
  const { name, uid } = evidence.events.findLast((one) => one.pod?.name?.startsWith('worker')).pod;
  const endUs = evidence.events.at(-1).atUs;
  const refused = [
    { host: '192.0.2.1', port: 5432, pod: { name, uid, workload: 'worker', runs: true } },
  ];
  const log = (atUs, texts) => ({
    ...{ atUs, kind: 'repeated-errors', pod: name, uid, container: 'worker' },
    errors: texts.map((text, index) => ({ text, count: 20 - index, isOngoing: true })),
  });
  const events = [
    { atUs: 0, kind: 'confinement', gaps: [], refused: refusedBefore ? refused : [] },
    log(0, loggedBefore),
    ...evidence.events,
    log(endUs, logged),
    { atUs: endUs, kind: 'confinement', gaps: [], refused },
  ];
  return evaluate({ ...evidence, events: events.map((one, at) => ({ ...one, seq: at + 1 })) });
}

test('a running app whose error is the refused connection is inconclusive, with the way out', () => {
  const { verdict, reasons } = appFailure({ logged: [database] });
  expect(verdict).toBe('inconclusive');
  expect(reasons.join()).toMatch(
    /refused the connection of worker\S+ to 192\.0\.2\.1:5432.*confine: false/,
  );
});

test.each([
  ['logs nothing about it', { logged: [] }],
  ['logs another error more often', { logged: ['Redis command timed out', database] }],
  ['logs a longer address', { logged: ['connect ECONNREFUSED 192.0.2.10:5432'] }],
  ['worked in spite of it', { logged: [database], refusedBefore: true }],
  ['logged it while it worked', { logged: [database], loggedBefore: [database] }],
])('a running app with a refused connection still fails if it %s', (_, scenario) => {
  expect(appFailure(scenario).verdict).toBe('fail');
});

test.each([
  ['not-executable', 'inconclusive'],
  ['unknown-directive', 'fail'],
  ['no-replicas', 'fail'],
  ['no-rewrite', 'fail'],
  ['control-single', 'pass'],
])('with a Service that the run made internal, %s is judged as %s', (name, verdict) => {
  const evidence = recordedEvidence(name);
  const closed = { atUs: 0, kind: 'closed-services', names: ['redis-0-external'] };
  const result = evaluate({ ...evidence, events: [closed, ...evidence.events] });
  expect(result.verdict).toBe(verdict);
  expect(result.reasons.join().includes('--expose redis')).toBe(verdict === 'inconclusive');
});

test.each([
  [{ name: 'kubeconfig' }, false],
  [{ name: 'kind', reuseCluster: 'kept' }, false],
  [{ name: 'kubeconfig', confine: true }, true],
  [{ name: 'kind' }, true],
])('with %j a gap is a warning (%s), or else the result names it', (provider, warns) => {
  const evidence = recordedEvidence('control-single');
  const plan = { ...evidence.plan, provider: { ...evidence.plan.provider, ...provider } };
  const result = judgedWith({ ...evidence, plan }, [{ gaps: ['a gap; some advice'] }]);
  expect(result.warnings.some(({ id }) => id === 'not-confined')).toBe(warns);
  const environment = { kubernetes: 'unknown', topology: 'single', provider: 'kind', redis: '8' };
  const text = environmentText({ ...result, plan, environment });
  expect(text.includes('not confined (a gap)')).toBe(!warns);
});
