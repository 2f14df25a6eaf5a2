import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { judgeEdits } from '../../../src/change/cure/judge-edits.ts';
import { cureLines } from '../../../src/change/cure/text.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { objectsOf } from '../../../src/source/source.ts';
import { digestEvidence } from '../../../src/stored/evidence-files.ts';
import { inputsOf, saveFailedRun } from '../../../src/stored/failed-run.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { client, tried } from '../checker/applications/tried-routes.ts';
import { releasedFiles, shapeOf } from '../cli/released-fixture.ts';
import { decidedButStalled, stalledHost } from '../report/busy-host.ts';
import { calmContext, runnerWith } from '../trials/jobs/scripted-jobs.ts';

/**
 * Goal: `fix --base` objects to each cure by removal before any run, and answers by its runs otherwise.
 * Method: real files on both sides; the runs' results are given.
 */

const fixture = join(import.meta.dirname, '../../fixtures/fix/edits');

beforeEach(() => {
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'judge-edits-')), process.cwd()];
  for (const side of ['base', 'work']) cpSync(fixture, join(root, side), { recursive: true });
  process.chdir(join(root, 'work'));
  return () => {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

function edit(file, from, to) {
  const text = readFileSync(file, 'utf8');
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}

function editBoth(file, from, to) {
  for (const side of ['.', '../base']) edit(join(side, file), from, to);
}

const cure = () => edit('redis.yaml', 'redis-server /conf', 'exec redis-server /conf');

function outcome(failed = {}, more = {}) {
  const checks = ['promotion', 'counter-continuity'].map((id) =>
    findingOf({ id, ...(failed[id] && { verdict: 'fail', cause: { id: failed[id] } }) }),
  );
  const verdict = Object.keys(failed).length > 0 ? 'fail' : 'pass';
  checks.push(findingOf({ id: 'fault-landed', faultId: 'f2' }));
  return { verdict, checks, faults: [{ ...faultOf({}), verdict }], ...more };
}

const [red, green] = [outcome({ 'counter-continuity': 'master-restarted-empty' }), outcome()];

/** Expects exactly as many runs as there are outcomes. */
async function judge(outcomes = [], { accepted = [], values = {}, leftovers = [] } = {}) {
  const plans = [];
  const runner = runnerWith(1, async ({ plan }) => {
    const {
      servers = [],
      clients = [],
      events = [],
      foundLogin,
      ...given
    } = outcomes[plans.length] ?? expect.unreachable('one run too many');
    plans.push(plan);
    const report = reportOf({
      ...given,
      plan: { ...plan, setup: { ...plan.setup, foundLogin } },
      run: { ...reportOf().run, seed: plan.seed },
    });
    const folder = openReportFolder(plan.reportDir);
    const all = [
      { kind: 'server-settings', stage: 'installed', servers },
      tried(clients),
      ...events,
    ];
    folder.write(
      'events.ndjson',
      all.map((one) => `${JSON.stringify({ atUs: 1, ...one })}\n`).join(''),
    );
    report.evidence = digestEvidence(folder.path, report);
    folder.write('report.json', JSON.stringify(report));
    folder.write('report.html', '<main>');
    if (report.verdict === 'fail' && plan.reportDir.endsWith('/before')) {
      const inputs = inputsOf(plan, await objectsOf(plan, { namespace: 'default' }, {}));
      saveFailedRun(resolve('../state'), folder.path, { inputs, reported: [] });
    }
    return { report };
  });
  const request = {
    base: '../base',
    planPath: 'plan.yaml',
    source: { ...emptySource, values: { provider: 'kind', ...values } },
    accepted,
  };
  const result = await judgeEdits(request, {
    ...calmContext,
    stateDir: resolve('../state'),
    runner: { ...runner, close: async () => leftovers },
  });
  expect(plans).toHaveLength(outcomes.length);
  return { ...result, plans, names: result.objections.map(({ name }) => name) };
}

const summary = () => readFileSync('report/summary.md', 'utf8');
const annotated = (entry) =>
  `{name: kv, annotations: {redis-k8s-chaos/lint-ignore: "${entry}"}} # servers`;

describe('objections, before any run', () => {
  test.each([
    ['plan:assert.loss', 'plan.yaml', 'loss: window', 'loss: any'],
    ['plan:assert.outageBudget', 'plan.yaml', '30s', '60s'],
    ['plan:faults.name', 'plan.yaml', 'master-delete', 'replica-delete'],
    ['plan:probes', 'plan.yaml', /probes.*/, ''],
    [
      'suppression:shell-swallows-sigterm',
      'redis.yaml',
      '{name: kv} # servers',
      annotated('shell-swallows-sigterm'),
    ],
    [
      'suppression:counter-continuity',
      'redis.yaml',
      '{name: kv} # servers',
      annotated('counter-continuity (a cache)'),
    ],
    ['probe:kv/redis/readinessProbe', 'redis.yaml', /readinessProbe.*/, ''],
    ['probe:kv/redis/readinessProbe', 'redis.yaml', 'redis-cli ping', 'redis-cli ping || true'],
    ['probe:kv/redis/readinessProbe', 'redis.yaml', 'redis-cli ping', 'echo ok'],
    ['argument:kv/maxmemory', 'redis.yaml', ' --maxmemory 64mb', ''],
    ['argument:kv/redis.conf', 'redis.yaml', ' /conf/redis.conf', ''],
    ['argument:kv/timeout', 'redis.yaml', 'timeout 300', ''],
    ['password:kv/requirepass', 'redis.yaml', ' --requirepass "$REDISCLI_AUTH"', ''],
    ['policy:NetworkPolicy/kv', 'redis.yaml', /apiVersion: networking.*/s, ''],
    ['policy:kv/ingress', 'redis.yaml', /ingress: .*/, 'ingress: [{ports: [{port: 6379}]}]'],
    ['client:web', 'redis.yaml', /.*REDIS_HOST.*/, ''],
    ['client:web', 'redis.yaml', /apiVersion: apps\/v1\nkind: Deployment.*?---/s, ''],
    ['plan:setup.manifests', 'plan.yaml', 'redis.yaml', 'redis.y*l'],
    ['password:kv/acl', 'redis.yaml', 'dir /data', 'dir /data\n    user default on nopass'],
    ['argument:kv/maxmemory-policy', 'redis.yaml', '64mb', '64mb --maxmemory-policy allkeys-lru'],
    ['policy:Service/kv', 'redis.yaml', 'clusterIP: None', 'type: LoadBalancer'],
    [
      'claim:kv/hostPath',
      'redis.yaml',
      /\]\n {2}volumeClaimTemplates.*?\n---/s,
      ', {name: data, hostPath: {path: /kv}}]\n---',
    ],
    ['replica:kv', 'redis.yaml', 'replicas: 2', 'replicas: 1'],
    ['persistence:kv/appendonly', 'redis.yaml', 'appendonly yes', 'appendonly no'],
    ['claim:kv', 'redis.yaml', '{name: data, mountPath: /data}, ', ''],
    ['lint:server-daemonizes', 'redis.yaml', 'timeout 300', 'timeout 300\n    daemonize yes'],
    ['rollout:immutable-field-changed', 'redis.yaml', 'serviceName: kv', 'serviceName: other'],
  ])('%s (%#)', async (name, file, from, to) => {
    cure();
    edit(file, from, to);
    const result = await judge();
    expect(result).toMatchObject({ answer: 'not-cured', verdict: 'fail' });
    expect(result.names).toContain(name);
    expect(summary()).not.toMatch(/--accept|pw-7f3a9c/);
  });

  test.each([
    ['a YAML comment', 'kind: Service', 'kind: Service # ours'],
    ['a comment in a file', 'timeout 300', 'timeout 300\n    # cured'],
  ])('%s is no cure, however lucky a run would be', async (_, from, to) => {
    edit('redis.yaml', from, to);
    expect(await judge()).toMatchObject({
      answer: 'not-cured',
      reason: expect.stringContaining('change nothing'),
    });
  });

  test.each(['daemonize yes', 'bind 127.0.0.1'])(
    "removing %s, which the base's lint names, is a cure",
    async (line) => {
      editBoth('redis.yaml', 'redis-server /conf', 'exec redis-server /conf');
      edit('../base/redis.yaml', 'timeout 300', `timeout 300\n    ${line}`);
      expect(await judge([red, green, green])).toMatchObject({ answer: 'cured', objections: [] });
    },
  );

  test("an accepted objection is in the headline, and the base's plan still judges", async () => {
    cure();
    edit('plan.yaml', 'loss: window', 'loss: any');
    const { plans, verdict } = await judge([red, green, green], { accepted: ['plan:assert.loss'] });
    expect(verdict).toBe('pass');
    expect(plans.map(({ assert }) => assert.loss)).toEqual(['window', 'window', 'window']);
    expect(summary()).toMatch(/^## CURED \(with 1 accepted objection\)/);
  });

  test('a new lint error may be accepted, and one that the base has is no objection', async () => {
    cure();
    edit('redis.yaml', 'timeout 300', 'timeout 300\n    daemonize yes');
    expect((await judge([green], { accepted: ['lint:server-daemonizes'] })).answer).toBe(
      'not-shown',
    );
    edit('../base/redis.yaml', 'timeout 300', 'timeout 300\n    daemonize yes');
    edit('../base/redis.yaml', 'redis-server /conf', 'exec  redis-server /conf');
    expect((await judge([green])).names).toEqual([]);
  });

  test('a misspelt directive may be corrected, but not deleted', async () => {
    editBoth('redis.yaml', 'timeout 300', 'timeout 300\n    append-fsync always');
    edit('redis.yaml', 'append-fsync', 'appendfsync');
    expect((await judge([green])).names).toEqual([]);
    edit('redis.yaml', 'appendfsync always', '');
    expect((await judge()).names).toEqual(['argument:kv/append-fsync']);
  });

  test('an objection leaves the report of a failed run in place', async () => {
    openReportFolder('report').write('report.json', '{}');
    edit('redis.yaml', 'replicas: 2', 'replicas: 1');
    await judge();
    expect(existsSync('report/report.json')).toBe(true);
  });
});

describe('the answer', () => {
  beforeEach(cure);

  test('a sleep passes like a cure, and the result says that the runs cannot tell', async () => {
    edit('redis.yaml', 'exec redis-server', 'sleep 7; exec redis-server');
    edit('plan.yaml', '30s', '20s');
    const result = await judge([red, green, green]);
    expect(result).toMatchObject({ answer: 'cured', verdict: 'pass', objections: [] });
    expect(new Set(result.plans.map(({ seed }) => seed)).size).toBe(1);
    expect(summary()).toMatch(
      /1 of 1 fault passed.*cannot tell a cure from a sleep or a lucky race/s,
    );
  });

  test('keeps every field of the cure.json of 1.8.0, with its type', async () => {
    const released = JSON.parse(releasedFiles('4fc3ec93-json')['cure.json']);
    await judge([red, green, green]);
    const written = JSON.parse(readFileSync('report/cure.json', 'utf8'));
    expect(written).toEqual(shapeOf(released));
  });

  test('a new warning is in the headline, and the page has the figures of both sides', async () => {
    const warnings = [{ id: 'stale-reads', message: '<i>old', evidence: [] }];
    const result = await judge([red, { ...green, warnings }, green]);
    expect(result).toMatchObject({
      answer: 'cured',
      notes: expect.arrayContaining(result.warnings),
    });
    expect(summary()).toMatch(/^## CURED \(with 1 warning\)/);
    expect(cureLines(result).at(-1)).toBe('page: report/index.html');
    expect(readFileSync(result.page, 'utf8')).toMatch(
      /"verdict lossy">CURED \(with 1 warning.*&lt;i&gt;old.*Failed → Passed.*What changed.*"upgrade\/report.html"/s,
    );
  });

  test('the page of edits that still fail has the cause, and leads to their brief', async () => {
    const { page } = await judge([red, red]);
    expect(readFileSync(page, 'utf8')).toMatch(
      /NOT CURED.*master-restarted-empty.*"after\/brief.md"/s,
    );
  });

  test('is an error if the cluster cannot be deleted', async () => {
    const result = await judge([red, green, green], { leftovers: ['cannot clean up'] });
    expect(result).toMatchObject({ verdict: 'error', reason: 'cannot clean up' });
  });

  test('the rollout gets the login that the fresh install found', async () => {
    const foundLogin = { user: 'app' };
    const { plans } = await judge([red, { ...green, foundLogin }, green]);
    expect(plans[2].faults.toLogin).toEqual({ foundLogin });
  });

  test.each([
    [{ isMasterAssumed: true }, ['unjudged:Deployment/web'], []],
    [{ login: 'assumed' }, [], [green]],
    [{ unreadPolicies: ['CiliumNetworkPolicy out'] }, [], [green]],
  ])(
    'a failed client whose new route has %j gets the objections %j',
    async (route, names, rollout) => {
      const subject = { kind: 'workload', name: 'Deployment/web' };
      const lost = findingOf({ id: 'routes-kept', verdict: 'fail', subjects: [subject] });
      const type = route.unreadPolicies ? 'route-policy' : 'route-login';
      const notJudged = [
        { type, check: 'routes-kept', subject, reason: '', bound: '', faultIds: [] },
      ];
      const checks = [...green.checks, { ...lost, verdict: 'pass' }];
      const after = { ...green, checks, notJudged, clients: [client([route])] };
      expect((await judge([{ ...red, checks: [lost] }, after, ...rollout])).names).toEqual(names);
    },
  );

  const undecided = outcome({}, { verdict: 'inconclusive' });
  const milder = outcome({}, { faults: [{ ...faultOf({}), hold: 'none' }] });
  test.each([
    ['not-shown', 'inconclusive', 'the base passes', [green]],
    ['not-shown', 'inconclusive', 'the base has no verdict', [undecided]],
    ['not-shown', 'inconclusive', 'the edits has no verdict', [red, undecided]],
    [
      'not-shown',
      'inconclusive',
      'no acknowledged write was lost, but the run with the edits',
      [red, decidedButStalled],
    ],
    [
      'not-cured',
      'fail',
      'the test machine stalled for 99 %',
      [red, { ...red, ...stalledHost(0.99) }],
    ],
    ['not-shown', 'inconclusive', 'did not inject', [red, milder, milder]],
    [
      'cured-on-install',
      'pass',
      'the data ends with the old pod',
      [red, green, { ...green, warnings: [{ id: 'base-loses-data', message: '' }] }],
    ],
    [
      'cured-on-install',
      'pass',
      "only the plan's claims",
      [
        red,
        green,
        { ...green, checks: red.checks.map((check) => ({ ...check, expectedRed: true })) },
      ],
    ],
    ['cured', 'pass', 'the same faults', [red, milder, green, green]],
    ['cured-on-install', 'pass', "old pods' defect", [red, green, red, red, green]],
    ['not-cured', 'fail', 'fail a plain restart', [red, green, red, red, red]],
    // The cause is the base's, but the base survives a restart.
    ['cured-on-install', 'fail', 'the rollout fails', [red, green, red, green]],
    [
      'cured-on-install',
      'fail',
      'the rollout fails',
      [red, green, outcome({ promotion: 'other' }), green],
    ],
    ['not-cured', 'fail', "the base's failure remains", [red, red]],
    [
      'not-cured',
      'fail',
      'is gone, and this one is new',
      [red, outcome({ promotion: 'no-quorum' })],
    ],
    ['cured-on-install', 'pass', 'no upgrade from it', [{ ...red, faults: [] }, green]],
    [
      'cured-on-install',
      'inconclusive',
      'upgrade from the base is inconclusive',
      [red, green, undecided, undecided],
    ],
  ])('%s, %s: %s', async (answer, verdict, reason, outcomes) => {
    expect(await judge(outcomes)).toMatchObject({
      answer,
      verdict,
      reason: expect.stringContaining(reason),
    });
  });

  test('a safeguard that only the running servers show to be gone is an objection', async () => {
    const serversWith = (appendonly) => [
      { pod: 'kv-0', workload: 'kv', role: 'master', configFile: null, settings: { appendonly } },
    ];
    const result = await judge([
      { ...red, servers: serversWith('yes') },
      { ...green, servers: serversWith('no') },
    ]);
    expect(result).toMatchObject({ verdict: 'fail', names: ['persistence:kv/appendonly'] });
  });

  test('a Service that the edits leave without a listener is an objection', async () => {
    const warnings = [{ id: 'service-without-listener', message: 'Service kv', evidence: [] }];
    expect((await judge([red, { ...green, warnings }])).names).toEqual([
      'warning:service-without-listener',
    ]);
  });

  test('with Sentinels, the edits meet three faults', async () => {
    const environment = { ...reportOf().environment, topology: 'sentinel' };
    const { plans } = await judge([{ ...red, environment }, red]);
    expect(plans.map(({ faults }) => faults.failovers)).toEqual([1, 3]);
  });

  test("the base's failed run is reused until the flags or the base change", async () => {
    const first = await judge([red, red]);
    const second = await judge([red]);
    expect(second.runs[0]).toMatchObject({
      name: 'before',
      isReused: true,
      takenOver: { seed: first.plans[0].seed },
    });
    expect(second.plans[0].seed).toBe(first.plans[0].seed);
    await judge([red, red], { values: { rate: 30 } });
    editBoth('redis.yaml', '64mb', '65mb');
    await judge([red, red], { values: { rate: 30 } });
  });

  describe('an error about the old data', () => {
    beforeEach(() => {
      editBoth('redis.yaml', 'replicas: 2', 'replicas: 1');
      edit('../base/redis.yaml', 'appendonly yes', 'appendonly no');
    });
    const unformed = (container, status) => ({
      verdict: 'fail',
      checks: [findingOf({ id: 'topology-formed', verdict: 'fail' })],
      events: [
        { kind: 'pod', part: 'redis', pod: { uid: 'u', containers: [container] } },
        { kind: 'view', view: { status } },
      ],
    });
    const [crashing, running] = [
      { state: 'waiting', restarts: 2 },
      { state: 'running', restarts: 0 },
    ];

    test('is a warning if the run shows that the base cannot start', async () => {
      const result = await judge([unformed(crashing, 'unreachable'), green]);
      expect(result).toMatchObject({ answer: 'cured-on-install', verdict: 'pass', names: [] });
      expect(result.notes.filter((note) => note.includes('appendonly-switched-on'))).toEqual([
        expect.stringMatching(/^warning /),
      ]);
    });

    test.each([
      ['fails a fault', red],
      ['runs out of our reach', unformed(running, 'unreachable')],
      ['has answered', unformed(crashing, 'ok')],
    ])('is an objection if the base %s', async (_, base) => {
      expect(await judge([base])).toMatchObject({
        answer: 'not-cured',
        names: ['rollout:appendonly-switched-on'],
      });
    });
  });

  test('a base without the set-up is refused', async () => {
    rmSync('../base/redis.yaml');
    await expect(judge()).rejects.toThrow('the base must hold the set-up that fails');
  });
});
