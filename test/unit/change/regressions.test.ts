import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { regressionsOf, steadyFacts } from '../../../src/change/compare/steady-facts.ts';
import { factsOf, failoverStep } from '../../../src/change/steps/failover-step.ts';
import { failoverFacts } from '../../../src/checker/failover-facts.ts';
import { indexEvidence } from '../../../src/checker/index-evidence.ts';
import { warningCatalogue } from '../../../src/checker/warnings/catalogue.ts';
import { runRuleIds } from '../../../src/model/setting-rules.ts';
import { evidenceOf, knownBadRun } from '../checker/stored/stored-run.ts';
import { objectsWith } from '../lint/build.ts';

/** Goal: only facts that noise cannot explain are sure, and each has a case that is not. */

const [good, noHandover, slow] = [
  { isHandover: true, overGrace: [], hasFailedHook: false },
  { isHandover: false, overGrace: [] },
  { isHandover: true, overGrace: ['redis-0/redis'] },
];
const timers = (timeoutMs) => ({ timers: { timeoutMs, predictedMs: timeoutMs + 2000 } });
const hook = (command) => ({
  container: { lifecycle: { preStop: { exec: { command: ['sh', '-c', command] } } } },
});

const [server] = objectsWith({}).filter(({ kind }) => kind === 'StatefulSet');
const service = {
  kind: 'Service',
  metadata: { name: 'clients' },
  spec: { selector: server.spec.template.metadata.labels, ports: [{ port: 6379 }] },
};

function side({ parts = hook('true'), assert = {}, ...facts } = {}) {
  return {
    source: { objects: [...objectsWith(parts), service] },
    assert: { loss: 'window', outageBudgetMs: null, ...assert },
    facts: {
      stops: [good],
      outageMs: 1000,
      ...timers(5000),
      brokenRules: [],
      idleRules: [],
      keepsData: true,
      elects: true,
      masters: [],
      hasReplicas: false,
      replicaWorkloads: new Set(),
      symptoms: new Map(),
      hasMissedReturn: false,
      ...facts,
    },
  };
}

const found = (base, head, differences = []) =>
  regressionsOf(side(base), side(head), differences).map(
    ({ kind, rule = kind, isSure }) => `${rule}${isSure ? '' : '?'}`,
  );

test('each fact, warning and rule of a run is compared or excused, once', () => {
  const stored = knownBadRun('control-sentinels');
  const facts = failoverFacts(indexEvidence(evidenceOf(stored)), stored.report);
  const all = new Set([...Object.keys(facts), ...Object.keys(warningCatalogue), ...runRuleIds]);
  expect(steadyFacts.flatMap((row) => row.facts).toSorted()).toEqual([...all].toSorted());
});

describe('of a server that nothing replaces', () => {
  const lone = (readinessProbe, more = {}) => ({
    elects: false,
    timers: null,
    parts: {
      container: {
        ...(readinessProbe && { readinessProbe: { tcpSocket: { port: 6379 }, ...readinessProbe } }),
        ...more,
      },
    },
  });
  const quick = { initialDelaySeconds: 1, periodSeconds: 1 };
  const late = lone({ ...quick, initialDelaySeconds: 30 });
  const startupProbe = { tcpSocket: { port: 6379 }, initialDelaySeconds: 30 };

  // biome-ignore format: one case in each line
  test.each([
    ['a longer delay', lone(quick), late, ['outage-longer']],
    ['a much longer period', lone(quick), lone({ ...quick, periodSeconds: 30 }), ['outage-longer']],
    ['a longer period without a delay', lone({ periodSeconds: 10 }), lone({ periodSeconds: 30 }), ['outage-longer?']],
    ["a longer delay of the replicas' workload", lone(quick), { ...late, replicaWorkloads: new Set([server.metadata.name]) }, []],
    ['a longer startup probe', lone(quick, { startupProbe: { ...startupProbe, ...quick } }), lone(quick, { startupProbe }), ['outage-longer']],
    ['small tuning', lone(quick), lone({ initialDelaySeconds: 3, periodSeconds: 5 }), []],
    ['a new readiness probe', lone(null), late, []],
    ['a new startup probe', lone(quick), lone(quick, { startupProbe }), []],
    ['a delay that takes the place of a longer startup probe', lone(quick, { startupProbe }), lone({ ...quick, initialDelaySeconds: 9 }), []],
    ["a delay within the base's budget", { ...lone(quick), assert: { outageBudgetMs: 40_000 } }, late, []],
    ['a delay where a replica takes over', { ...lone(quick), elects: true }, { ...late, elects: true }, []],
  ])('%s', (_, base, head, kinds) => {
    expect(found(base, head)).toEqual(kinds);
  });

  const saving = (save, more = {}) => ({ masters: [{ appendonly: 'no', save }], ...more });
  const stock = '3600 1 300 100 60 10000';
  const [ofArgs, ofImage] = ['args', 'image'].map((name) => [
    { field: `containers.redis.${name}` },
  ]);

  const withoutConfig = (...conf) => saving(undefined, { keepsData: false, parts: { conf } });

  // biome-ignore format: one case in each line
  test.each([
    ['longer rules in the file, without CONFIG', withoutConfig('save 60 1', 'save 900 1'), withoutConfig('save 60 1', 'save ""', 'save 900 1'), ofArgs, ['loss-larger']],
    ['one more rule in the file, without CONFIG', withoutConfig('save 60 1'), withoutConfig('save 60 1', 'save 900 1'), ofArgs, []],
    ['a snapshot each day', saving('1 1'), saving('86400 1'), ofArgs, ['loss-larger']],
    ['the loss of the rule for many writes', saving(stock), saving('3600 1'), ofArgs, ['loss-larger']],
    ['a rule that needs many more writes', saving('60 1'), saving('60 10000'), ofArgs, ['loss-larger']],
    ['the defaults of a new image', saving('900 1 300 10 60 10000'), saving(stock), ofImage, ['loss-larger?']],
    ['small tuning of the rules', saving('60 1'), saving('90 1'), ofArgs, []],
    ['stricter rules', saving(stock), saving('60 1'), ofArgs, []],
    ['rules beside an append-only file', saving('1 1'), { masters: [{ appendonly: 'yes', save: '86400 1' }] }, ofArgs, []],
    ['rules beside replicas', saving('1 1'), saving('86400 1', { hasReplicas: true }), ofArgs, []],
    ['rules of a cache', saving('1 1', { assert: { loss: 'any' } }), saving('86400 1'), ofArgs, []],
  ])('%s', (_, base, head, differences, kinds) => {
    expect(found(base, head, differences)).toEqual(kinds);
  });
});

// biome-ignore format: one case in each line
test.each([
  [[{ appendonly: 'yes' }], [{ appendonly: 'no' }], {}, ['safeguard-removed']],
  [[{ 'min-replicas-to-write': '1' }], [{ 'min-replicas-to-write': '0' }], {}, ['safeguard-removed']],
  [[{ appendonly: 'yes' }], [{ appendonly: 'no' }], { loss: 'any' }, []],
  [[{ appendonly: 'yes' }], [{}], {}, []],
  [[{ appendonly: 'yes' }, { appendonly: 'no' }], [{ appendonly: 'no' }], {}, []],
  [[], [{ appendonly: 'no' }], {}, []],
])('masters that go from %j to %j, with %j, give %j', (old, now, assert, kinds) => {
  expect(found({ masters: old, assert }, { masters: now }, [{ field: 'data.aof' }])).toEqual(kinds);
});

test('measured seconds decide nothing', () => {
  expect(found({}, { outageMs: 60_000, parts: hook('false') })).toEqual([]);
});

describe.each([
  ['handover-gone', noHandover],
  ['grace-used-up', slow],
  ['hook-fails', { ...good, isHandover: null, hasFailedHook: true }],
])('%s', (kind, bad) => {
  const edited = { parts: hook('false') };

  test.each([
    ['a hook', edited.parts],
    ['the image', { container: { ...hook('true').container, image: 'redis:8.2' } }],
    ['the grace period', { ...hook('true'), pod: { terminationGracePeriodSeconds: 9 } }],
  ])('is sure if every deletion is bad, and the change edits %s', (_, parts) => {
    expect(found({}, { stops: [bad, bad, bad], parts })).toEqual([kind]);
  });

  test('is only a warning if one deletion is good, or only a setting changes', () => {
    expect(found({}, { stops: [bad, good, bad], ...edited })).toEqual([`${kind}?`]);
    const parts = { ...hook('true'), conf: ['hz 20'] };
    expect(found({}, { stops: [bad, bad, bad], parts })).toEqual([`${kind}?`]);
  });

  test.each([[[]], [[bad]], [[good, bad]]])('needs good deletions in the base, not %j', (stops) => {
    expect(found({ stops }, { stops: [bad], ...edited })).toEqual([]);
  });
});

test('a hook that fails after its master has handed over only warns', () => {
  const stops = [{ ...good, hasFailedHook: true }];
  expect(found({}, { stops, parts: hook('false') })).toEqual(['hook-fails?']);
});

test.each([
  [5000, 15_000, null, ['outage-longer']],
  [5000, 10_000, null, ['outage-longer']],
  [1000, 5000, null, []],
  [30_000, 46_000, null, []],
  [5000, 15_000, 17_000, []],
  [5000, 15_000, 16_000, ['outage-longer']],
])('a timeout from %d to %d ms, with the base budget %s, gives %j', (from, to, budget, kinds) => {
  expect(found({ ...timers(from), assert: { outageBudgetMs: budget } }, timers(to))).toEqual(kinds);
});

test("the change's own budget accepts nothing, and an unknown timeout shows nothing", () => {
  const longer = { ...timers(15_000), assert: { outageBudgetMs: 60_000 } };
  expect(found({}, longer)).toEqual(['outage-longer']);
  expect(found({ timers: null }, longer)).toEqual([]);
});

test('a rule counts if only the change breaks it, and the plan wants the data kept', () => {
  const broken = (...ids) => ({ brokenRules: ids.map((id) => ({ id, message: '', fix: {} })) });
  const both = broken('masterauth-missing', 'no-write-fence');
  expect(found({}, both)).toEqual(['masterauth-missing', 'no-write-fence']);
  expect(found(broken('no-write-fence'), both)).toEqual(['masterauth-missing']);
  expect(found({ assert: { loss: 'any' } }, both)).toEqual(['masterauth-missing']);
  expect(found({}, { ...both, assert: { loss: 'any' } })).toHaveLength(2);
  expect(found({ idleRules: ['no-write-fence'] }, both)).toEqual(['masterauth-missing']);
  expect(found({}, broken('data-not-persistent'))).toEqual(['data-not-persistent']);
  expect(found({ keepsData: false }, broken('data-not-persistent'))).toEqual([]);
  expect(found({ brokenRules: null }, both)).toEqual([]);
});

test('a further symptom counts after a fault that both sides fail', () => {
  const after = (id, ...kinds) => ({
    symptoms: new Map([[id, new Map(kinds.map((kind) => [kind, kind]))]]),
  });
  const [old, now] = [after('f1', 'twice'), after('f1', 'twice', 'dead')];
  expect(found(old, now)).toEqual(['further-symptom']);
  expect(found({ ...old, hasMissedReturn: true }, now)).toEqual(['further-symptom?']);
  expect(found(now, old)).toEqual([]);
  expect(found(old, after('f2', 'dead'))).toEqual([]);
});

test('the facts of a recorded run have its stops, its timers and what lasted', () => {
  const recorded = (name) => {
    const stored = knownBadRun(name);
    return failoverFacts(indexEvidence(evidenceOf(stored)), stored.report);
  };
  const kindsOf = ({ symptoms }) => [...symptoms.get('f1').keys()];
  const healthy = recorded('control-sentinels');
  expect(healthy.stops).toEqual([{ isHandover: false, overGrace: [], hasFailedHook: false }]);
  expect(healthy.timers.predictedMs).toBe(healthy.timers.timeoutMs + 2000);
  expect(healthy.outageMs).toBeGreaterThan(0);
  expect([healthy.keepsData, recorded('control-power-loss').keepsData]).toEqual([false, true]);
  expect(kindsOf(healthy)).toEqual([]);
  expect(kindsOf(recorded('sentinel-ghosts'))).not.toEqual([]);
});

test.each([
  [['exited with 1: refused'], true],
  [['exited with 137:'], false],
  [[], null],
])('a hook that ends with %j has failed: %s', (lines, hasFailedHook) => {
  const stored = knownBadRun('control-sentinels');
  const evidence = evidenceOf(stored);
  const [{ id: faultId, target }] = stored.report.faults;
  const { atUs } = evidence.events.at(-1);
  const failed = { kind: 'hook-failed', atUs, faultId, pod: target.pod, container: null, lines };
  const run = indexEvidence({ ...evidence, events: [...evidence.events, failed] });
  expect(failoverFacts(run, stored.report).stops).toMatchObject([{ hasFailedHook }]);
});

test("only a workload without a master is the replicas'", () => {
  const stored = knownBadRun('control-sentinels');
  const evidence = evidenceOf(stored);
  const servers = ['kv master', 'kv replica', 'copies replica'].map((text) => {
    const [workload, role] = text.split(' ');
    return { workload, role };
  });
  const events = [{ kind: 'server-settings', atUs: 0, servers }, ...evidence.events];
  const facts = failoverFacts(indexEvidence({ ...evidence, events }), stored.report);
  expect([...facts.replicaWorkloads]).toEqual(['copies']);
});

test('an inconclusive deletion shows neither a handover nor its lack', () => {
  const stored = knownBadRun('control-sentinels');
  const faults = stored.report.faults.map((one) => ({ ...one, verdict: 'inconclusive' }));
  const facts = failoverFacts(indexEvidence(evidenceOf(stored)), { ...stored.report, faults });
  expect(facts).toMatchObject({ stops: [], outageMs: null });
});

test('an append-only file without a claim keeps no data', () => {
  const stored = knownBadRun('control-power-loss');
  for (const event of stored.events)
    if (event.container?.dataClaim) delete event.container.dataClaim;
  expect(failoverFacts(indexEvidence(evidenceOf(stored)), stored.report).keepsData).toBe(false);
});

test.each([
  ['failure', null],
  ['warning', expect.objectContaining({ isBlamed: false })],
])(
  'with fail-on %s, a handover that is gone without an edit gives the block %j',
  async (failOn, block) => {
    const { files, report } = knownBadRun('control-sentinels');
    const reportDir = mkdtempSync(join(tmpdir(), 'rkc-unsure-'));
    onTestFinished(() => rmSync(reportDir, { recursive: true }));
    for (const file of ['events.ndjson', 'history.ndjson'])
      writeFileSync(join(reportDir, file), files[file]);
    const fresh = { report, reportDir, failure: null };
    const factsOfBase = { ...factsOf(fresh), stops: [good] };
    const state = { fresh, factsOfBase, notes: [], curedFacts: new Set(), judged: () => {} };
    const both = { source: side().source, plan: report.plan };
    const context = { state, change: { base: both, head: both }, failOn };
    const linted = { result: { findings: [], suppressed: [], servers: [] } };
    expect(await failoverStep(context, linted, [])).toEqual(block);
    expect(state.failover.regressions).toMatchObject([{ kind: 'handover-gone', isSure: false }]);
  },
);

test.each([
  ['control-single', 0, []],
  ['control-single', 30, [expect.stringMatching(/^pod /)]],
  ['control-sentinels', 0, []],
  ['control-sentinels', 30, [expect.stringMatching(/^pod /)]],
])(
  'in %s, a pod that stops %d s later than its server is over its grace period: %j',
  (name, s, over) => {
    const stored = knownBadRun(name);
    const [{ target }] = stored.report.faults;
    const deleted = stored.events.find(({ pod }) => pod?.uid === target.uid && pod.terminating);
    const stopped = stored.events.find(
      ({ pod }) =>
        pod?.uid === target.uid && pod.containers.every(({ state }) => state === 'terminated'),
    );
    const run = indexEvidence(evidenceOf(stored));
    // A quick server has stopped by the first poll, so the two moments may be one event.
    const containers = deleted.pod.containers.map((one) => ({ ...one, state: 'running' }));
    const events = run.events.flatMap((one) => {
      if (one.pod?.uid !== target.uid || one.atUs < deleted.atUs) return one;
      if (one.atUs > deleted.atUs) return [];
      return [
        { ...one, pod: { ...one.pod, containers, graceSeconds: 30 } },
        { ...stopped, atUs: stopped.atUs + s * 1e6 },
      ];
    });
    const faults = run.faults.map((one) => ({ ...one, endUs: Infinity }));
    expect(failoverFacts({ ...run, events, faults }, stored.report).stops[0].overGrace).toEqual(
      over,
    );
  },
);

test('a pod that is gone within one poll has stopped in time', () => {
  const stored = knownBadRun('control-single');
  const events = stored.events.filter(({ pod }) => !pod?.terminating);
  const run = indexEvidence(evidenceOf({ ...stored, events }));
  expect(failoverFacts(run, stored.report).stops[0].overGrace).toEqual([]);
});
