import { describe, expect, test } from 'vitest';
import { InterruptedError, UnfitTargetError, UsageError } from '../../../../src/model/errors.ts';
import { faultsText, leastFaults } from '../../../../src/model/fault-step.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Report } from '../../../../src/model/report.ts';
import { batteryIds, parseSelection } from '../../../../src/model/suite.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { buildSuite, isDeciding, rowOf } from '../../../../src/report/suite/suite.ts';
import {
  chooseRows,
  type PlannedRow,
  refuseUnrunnableRows,
  type SetupFacts,
} from '../../../../src/trials/suite/choice.ts';
import { runRows } from '../../../../src/trials/suite/rows.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { calmContext, installed, runnerWith } from '../jobs/scripted-jobs.ts';

const workload = (kind: string, spec: object = {}): KubeObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'redis' },
  spec: { volumeClaimTemplates: [{}], replicas: 6, podManagementPolicy: 'Parallel', ...spec },
});

const withPods = (name: string, labels: object, container: object): KubeObject => ({
  ...workload('Deployment', {
    template: { metadata: { labels }, spec: { containers: [{ name, image: name, ...container }] } },
  }),
  metadata: { name },
});
const selector = { 'redis-k8s-chaos/part': 'sentinel' };
/** Sentinels in their own pods, and a client that names them. */
const objects: KubeObject[] = [
  withPods('watch', selector, { command: ['redis-sentinel', '/conf'] }),
  { apiVersion: 'v1', kind: 'Service', metadata: { name: 'watch' }, spec: { selector } },
  withPods('web', {}, { env: [{ name: 'SENTINEL', value: 'watch:26379' }] }),
];

function rowsOf(values: PlanValues = {}, facts: Partial<SetupFacts> = {}, only?: string[]) {
  const defaults = { seed: 7, provider: 'embedded', traits: {} } as const;
  const plan = resolvePlan(null, { values, origins: {} }, defaults);
  const servers = [workload('StatefulSet')];
  return chooseRows(
    plan,
    { provider: 'embedded', servers, objects, failovers: 1, ...facts },
    only ?? null,
  );
}

const obstacles = (rows: readonly PlannedRow[]) =>
  Object.fromEntries(rows.flatMap(({ id, obstacle }) => (obstacle ? [[id, obstacle]] : [])));
const existing = { provider: 'kubeconfig', allowContext: 'c', existing: true } as const;

const groups = ['pair-delete', 'successor-delete', 'resync-delete'];

describe('the choice of rows', () => {
  test('a group counts if majority is claimed, and has a step for each pod', () => {
    const facts = { servers: [workload('StatefulSet', { replicas: 3 })], canFailOver: true };
    const rows = rowsOf({ claims: ['majority'] }, facts, groups);
    expect(
      rows.map(({ claimed, obstacle, plan }) => [claimed, obstacle, faultsText(listOf(plan))]),
    ).toEqual([
      [true, null, 'master-delete, replica-delete, master-delete'],
      [true, null, 'master-delete, master-delete'],
      [true, null, 'replica-delete, replica-delete, master-delete'],
    ]);
  });

  test.each([
    [existing, workload('StatefulSet'), 'an existing set-up'],
    [{}, workload('StatefulSet', { replicas: 2 }), 'two or more replicas'],
    [{}, workload('Deployment'), 'only a StatefulSet'],
  ])('skips the groups where they do not apply (%#)', (values, server, why) => {
    expect(Object.values(obstacles(rowsOf(values, { servers: [server] }, groups)))).toEqual(
      groups.map(() => expect.stringContaining(why)),
    );
  });

  test('with workers in zones every row applies', () => {
    const rows = rowsOf({ nodes: 7, zones: 3 });
    expect(rows.map(({ id }) => id)).toEqual(batteryIds);
    expect(obstacles(rows)).toEqual({});
    expect(rows.filter(({ claimed }) => !claimed).map(({ id }) => id)).toEqual([
      'all-delete',
      'late-master',
      'reused-address',
      ...groups,
      'start-without-dns',
      'all-sentinels-delete',
      'all-reboot',
    ]);
  });

  test('one node skips the node and zone faults, and names the flag', () => {
    expect(obstacles(rowsOf())).toEqual({
      'node-drain': expect.stringContaining('--nodes 7'),
      'node-stop': expect.stringContaining('--nodes 7'),
      'zone-outage': expect.stringContaining('--zones 3'),
      'power-loss': expect.stringContaining('--nodes 7'),
    });
  });

  test('skips the rows for clients and for Sentinel pods where there are none', () => {
    expect(obstacles(rowsOf({ zones: 3 }, { objects: [] }))).toEqual({
      ...Object.fromEntries(groups.map((id) => [id, expect.stringContaining('needs Sentinels')])),
      'sentinel-delete': expect.stringContaining('a pod of its own'),
      'all-sentinels-delete': expect.stringContaining('a pod of its own'),
      'long-outage': expect.stringContaining('include your app'),
    });
    expect(obstacles(rowsOf({}, { objects: [] }, ['long-outage']))).toEqual({});
  });

  test('an existing set-up gets a late master only by name, and never a reboot', () => {
    const skipped = (only) =>
      Object.keys(
        obstacles(rowsOf({ ...existing, claims: ['all'] }, { provider: 'kubeconfig' }, only)),
      );
    expect(skipped()).toEqual(expect.arrayContaining(['late-master', 'all-reboot']));
    expect(skipped(['late-master', 'all-reboot'])).toEqual(['all-reboot']);
  });

  test.each([
    [{ nodes: 7, zones: 3 }, [1, undefined]],
    [{ zones: 3 }, [4, 3]],
    [{ nodes: 7, provider: 'kind', reuseCluster: 'rkc-dev' }, [7, undefined]],
  ])('with %j, a reused address gets the nodes and zones %j', (values, expected) => {
    const [{ plan }] = rowsOf(values, {}, ['reused-address']);
    expect([plan.provider.nodes, plan.provider.zones]).toEqual(expected);
  });

  test("a reused address needs a Redis Cluster, and nodes that are not the user's", () => {
    const why = (values, facts) => obstacles(rowsOf(values, facts))['reused-address'];
    expect(why({ topology: 'sentinel' })).toContain('needs a Redis Cluster');
    expect(why({ topology: 'standalone' })).toContain('needs a Redis Cluster');
    expect(why(existing, { provider: 'kubeconfig' })).toContain('needs address-reuse');
  });

  test('a provider skips what it cannot inject', () => {
    const rows = rowsOf({ provider: 'kubeconfig', allowContext: 'c' }, { provider: 'kubeconfig' });
    expect(rows.filter(({ obstacle }) => obstacle === null).map(({ id }) => id)).toEqual([
      ...[
        'held-delete',
        'plain-delete',
        'rolling-restart',
        'sentinel-delete',
        'failover',
        'busy-script',
        'all-delete',
        'late-master',
        ...groups,
        'all-sentinels-delete',
      ],
    ]);
    expect(obstacles(rows).partition).toContain('kubeconfig provider does not have');
  });

  test('workloads skip what does not suit them', () => {
    const of = (servers: KubeObject[]) => obstacles(rowsOf({ zones: 3 }, { servers }));
    expect(of([workload('Deployment')])['held-delete']).toContain('only a StatefulSet waits');
    const onDelete = workload('StatefulSet', { updateStrategy: { type: 'OnDelete' } });
    expect(of([onDelete])).toEqual({ 'rolling-restart': expect.stringContaining('OnDelete') });
    expect(of([workload('StatefulSet', { volumeClaimTemplates: [] })])).toEqual({
      'power-loss': expect.stringContaining('to a claim'),
      'disk-full': expect.stringContaining('to a claim'),
    });
  });

  test('an existing set-up gets a fault that risks its data only by name', () => {
    const facts = { provider: 'kubeconfig' } as const;
    const rows = rowsOf({ ...existing, claims: ['one-pod', 'all'] }, facts);
    expect(rows.filter(({ obstacle }) => !obstacle).map(({ id }) => id)).toEqual(['held-delete']);
    expect(obstacles(rowsOf(existing, facts, ['all-delete']))).toEqual({});
  });

  test('an existing set-up gets a commanded failover only by name', () => {
    const facts = { provider: 'kubeconfig', canFailOver: true } as const;
    expect(obstacles(rowsOf(existing, facts)).failover).toContain('name it in --only');
    expect(obstacles(rowsOf(existing, facts, ['failover']))).toEqual({});
  });

  test('skips the rows that need a takeover only where there is known to be none', () => {
    const of = (canFailOver: boolean | null) => obstacles(rowsOf({ zones: 3 }, { canFailOver }));
    expect(of(false)).toEqual({
      'process-pause': expect.stringContaining('no replica can take over'),
      failover: expect.stringContaining('no replica can take over'),
      'late-master': expect.stringContaining('no replica can take over'),
      'reused-address': expect.stringContaining('no replica can take over'),
      'start-without-dns': expect.stringContaining('no replica can take over'),
    });
    expect(of(null)).toEqual({});
    expect(obstacles(rowsOf({}, { canFailOver: null }, ['process-pause']))).toEqual({});
  });

  describe('a failover before the fault', () => {
    const lived = ['rolling-restart', 'all-delete'];
    const faultsOf = (rows: readonly PlannedRow[]) =>
      rows.map(({ plan }) => faultsText(listOf(plan)));

    test('precedes rolling-restart and all-delete, once, and counts for their cost', () => {
      const rows = rowsOf({}, { canFailOver: true, failovers: 3 }, [...lived, 'stall']);
      expect(faultsOf(rows)).toEqual([
        'master-delete, rolling-restart',
        'stall',
        'master-delete, all-delete',
      ]);
      expect(rows.map(({ plan }) => leastFaults(listOf(plan)))).toEqual([2, 1, 2]);
      expect(rows[0]?.plan.faults.steps?.[0]?.hold).toBe('auto');
      expect(rows[0]?.cost).toBeGreaterThan(rowsOf({}, {}, lived)[0]?.cost ?? Infinity);
    });

    test.each<[string, Partial<SetupFacts>]>([
      ['no replica can take over', { canFailOver: false }],
      ['that is not known', { canFailOver: null }],
      ['the master cannot be held', { canFailOver: true, servers: [workload('Deployment')] }],
    ])('is left out where %s', (_, facts) => {
      const rows = rowsOf({}, facts, lived);
      expect(faultsOf(rows)).toEqual(lived);
      expect(rows[0]?.obstacle).toBeNull();
    });

    test('is left out on an existing set-up', () => {
      const rows = rowsOf(existing, { provider: 'kubeconfig', canFailOver: true }, ['all-delete']);
      expect(faultsOf(rows)).toEqual(['all-delete']);
    });
  });

  test('only --only names a fault for an existing set-up', () => {
    const named = (values: PlanValues, only?: string[]) =>
      rowsOf({ ...existing, ...values }, { provider: 'kubeconfig' }, only)[0]?.plan.faults.named;
    expect(named({}, ['held-delete'])).toBe(true);
    expect(named({ fault: 'master-delete' })).toBeUndefined();
  });

  test('refuses a row that is named and cannot run, and skips one that is not named', () => {
    const refuse = (only?: string[]) => () => refuseUnrunnableRows(rowsOf({}, {}, only));
    expect(refuse(['stall', 'node-stop'])).toThrow(UsageError);
    expect(refuse(['stall', 'node-stop'])).toThrow(/^row node-stop .*--nodes 7/);
    expect(refuse(['stall'])).not.toThrow();
    expect(refuse()).not.toThrow();
  });

  test('claimed rows come first', () => {
    expect(rowsOf({ claims: ['all'] })[0]?.id).toBe('all-delete');
  });

  test("a row's plan has its fault alone, and the user's other settings", () => {
    const values: PlanValues = { steps: [{ fault: 'dns' }], mustFail: ['promotion'], rate: 60 };
    const [held, plain] = rowsOf({ ...values, keep: 'always' }, { failovers: 3 });
    expect(held?.plan).toMatchObject({
      faults: { name: 'master-delete', hold: 'auto', failovers: 3, steps: [] },
      assert: { mustFail: [] },
      load: { rate: 60 },
      keep: 'never',
      reportDir: 'report/held-delete',
    });
    expect(plain?.plan.faults).toMatchObject({ hold: 'none', failovers: 1 });
    expect(rowsOf()[0]?.plan.load.clients).toBeUndefined();
  });

  test('parses a selection, and refuses an unknown row or a budget without a unit', () => {
    expect(parseSelection('--', { only: 'stall, partition', budget: '10m', jobs: '3' })).toEqual({
      jobs: 3,
      only: ['stall', 'partition'],
      budgetMs: 600_000,
    });
    expect(() => parseSelection('--', { only: 'stal', budget: null, jobs: null })).toThrow(
      /did you mean stall/,
    );
    expect(() => parseSelection('--', { only: null, budget: '10', jobs: null })).toThrow(
      /--budget: expected/,
    );
  });

  test.each(['0', '-1', '1.5', 'many', '', '1e3'])('refuses %j jobs', (jobs) => {
    expect(() => parseSelection('--', { only: null, budget: null, jobs })).toThrow(
      /--jobs: expected a whole number/,
    );
  });
});

describe('running the rows', () => {
  const passed = reportOf({ faults: [faultOf({})] });
  const failed: Report = { ...passed, verdict: 'fail', reasons: ['promotion: none'] };
  const three = ['held-delete', 'plain-delete', 'stall'];

  /** A row takes a minute for each unit of its cost; the first also creates the cluster. */
  async function resultsOf(
    rows: readonly PlannedRow[],
    ends: Record<string, Report | Error> = {},
    { budgetMs = null as number | null, creationMs = 0 } = {},
  ) {
    const abort = new AbortController();
    let nowMs = 0;
    const runner = runnerWith(1, async ({ plan }) => {
      const { id, cost } = rows.find((row) => row.plan === plan) as PlannedRow;
      const oneOffMs = nowMs === 0 ? creationMs : 0;
      nowMs += oneOffMs + cost * 60_000;
      const end = ends[id] ?? passed;
      if (end instanceof InterruptedError) abort.abort(end);
      if (end instanceof UsageError) throw end;
      return end instanceof Error
        ? { report: reportOf({ verdict: 'error' }), failure: end, oneOffMs }
        : { report: end, oneOffMs };
    });
    const { signal } = abort;
    return await runRows(rows, {
      ...calmContext,
      runner,
      budgetMs,
      elapsedMs: () => nowMs,
      signal,
    });
  }
  const outcomes = async (...args: Parameters<typeof resultsOf>) =>
    (await resultsOf(...args)).map(({ row }) => `${row.outcome}: ${row.detail}`);
  async function suiteOf(...args: Parameters<typeof resultsOf>) {
    const suite = {
      id: 's',
      seed: 7,
      startedAt: '',
      wallMs: 0,
      budgetMs: null,
      interrupted: false,
    };
    const results = await resultsOf(...args);
    return buildSuite({ tool: { version: '0' }, suite, results, errors: [] });
  }
  const verdictOf = async (...args: Parameters<typeof resultsOf>) =>
    (await suiteOf(...args)).verdict;
  const pass = 'pass: replica took over';

  test('warns of no automatic failover only if no row saw a promotion', async () => {
    const warning = { id: 'no-automatic-failover', message: '', evidence: [] };
    const warned = { ...passed, warnings: [warning] } as unknown as Report;
    const rows = rowsOf({}, {}, ['held-delete', 'stall']);
    const warningsAfter = async (held: Report | Error) =>
      (await suiteOf(rows, { 'held-delete': held, stall: warned })).warnings;
    expect(await warningsAfter({ ...passed, warnings: [] })).toEqual([]);
    expect(await warningsAfter(warned)).toEqual([warning]);
    expect(await warningsAfter(new UnfitTargetError('no target'))).toEqual([warning]);
  });

  test('a part passes if the running set-up has no target for its only row', async () => {
    const all = rowsOf();
    const rows = all.filter(({ id }) => id === 'failover');
    const ends = { failover: new UnfitTargetError('no Sentinel') };
    const { tool, suite, verdict } = await suiteOf(rows, ends);
    expect(verdict).toBe('inconclusive');
    const assigned = all.map((row) => ({ ...row, part: rows.includes(row) ? 1 : 2 }));
    const part = { index: 1, count: 2, rows: assigned, settingsSha256: '', setupSha256: '' };
    const results = await resultsOf(rows, ends);
    expect(buildSuite({ tool, suite: { ...suite, part }, results, errors: [] }).verdict).toBe(
      'pass',
    );
  });

  test('goes on after a failed row', async () => {
    expect(await outcomes(rowsOf({}, {}, three), { 'held-delete': failed })).toEqual([
      ...['fail: promotion: none', pass, pass],
    ]);
  });

  test('stops after a failed row where the set-up cannot be deployed anew', async () => {
    const rows = rowsOf(existing, {}, three.slice(0, 2));
    const [, second] = await outcomes(rows, { 'held-delete': failed });
    expect(second).toMatch(/^not-run: held-delete did not pass/);
    expect(await outcomes(rows)).toEqual([pass, pass]);
  });

  test('stops when the set-up does not start', async () => {
    const all = await outcomes(rowsOf({}, {}, three), { 'held-delete': { ...failed, faults: [] } });
    expect(all.slice(1)).toEqual(
      Array(2).fill(expect.stringMatching(/^not-run: .* before its fault/)),
    );
  });

  test('skips a fault that the running set-up has no target for', async () => {
    const ends = { 'held-delete': new UnfitTargetError('no peer') };
    expect(await outcomes(rowsOf({}, {}, three), ends)).toEqual(['skipped: no peer', pass, pass]);
  });

  test('does not pass without a row that is named', async () => {
    const [ends, budget] = [{ partition: new UnfitTargetError('no peer') }, { budgetMs: 1 }];
    const named = rowsOf({}, {}, ['held-delete', 'partition', 'all-delete']);
    expect(await verdictOf(named)).toBe('pass');
    expect(await verdictOf(named, ends)).toBe('inconclusive');
    expect(await verdictOf(named, {}, budget)).toBe('inconclusive');
    expect(await verdictOf(named, { 'all-delete': new Error('no image') })).toBe('error');
    expect(await verdictOf(rowsOf(), ends)).toBe('pass');
    expect(await verdictOf(rowsOf(), {}, budget)).toBe('pass');
  });

  test('does not pass on a placement that cannot survive a claimed fault', async () => {
    const rows = rowsOf({ nodes: 7, zones: 3 });
    const unfit = new UnfitTargetError('carries two masters');
    expect(await verdictOf(rows)).toBe('pass');
    expect(await verdictOf(rows, { 'node-stop': unfit })).toBe('inconclusive');
    expect(await verdictOf(rows, { 'zone-outage': unfit })).toBe('inconclusive');
  });

  test('keeps the rows before an interruption', async () => {
    const ends = { 'plain-delete': new InterruptedError('stopped by SIGINT') };
    expect(await outcomes(rowsOf({}, {}, three), ends)).toEqual([
      ...[pass, 'not-run: stopped by SIGINT', 'not-run: stopped by SIGINT'],
    ]);
  });

  test('throws a usage error of the first run, and keeps the rows before a later one', async () => {
    const [rows, error] = [rowsOf({}, {}, three), new UsageError('bad')];
    await expect(outcomes(rows, { 'held-delete': error })).rejects.toBe(error);
    expect(await outcomes(rows, { stall: error })).toEqual([pass, pass, 'error: bad']);
  });

  test('a budget leaves out a long row, takes a shorter one, and counts the cluster once', async () => {
    const rows = rowsOf({}, {}, ['held-delete', 'rolling-restart', 'stall']);
    expect(await outcomes(rows, {}, { budgetMs: 420_000, creationMs: 300_000 })).toEqual([
      pass,
      'over-budget: it needs about 1m12s, and 1m0s of the budget was left',
      pass,
    ]);
  });

  test('the first row runs whatever the budget', async () => {
    const all = await outcomes(rowsOf({}, {}, three), {}, { budgetMs: 1 });
    expect(all.map((text) => text.split(':')[0])).toEqual(['pass', 'over-budget', 'over-budget']);
  });
});

test.for([
  [true, ['auto', 'tool', 'tool']],
  [false, ['auto', 'auto', 'auto']],
] as const)(
  'later rows skip the wait for a cluster to form itself (formed by the tool: %s)',
  async ([formedByTool, expected]) => {
    const forms: string[] = [];
    const rows = rowsOf()
      .filter(({ obstacle }) => obstacle === null)
      .slice(0, 3)
      .map((row) => ({
        ...row,
        plan: {
          ...row.plan,
          setup: { ...row.plan.setup, manifests: 'redis.yaml', form: 'auto' as const },
        },
      }));
    const runner = runnerWith(1, async ({ plan }, { onFirstFault }) => {
      forms.push(plan.setup.form);
      onFirstFault?.({ ...installed, formedByTool });
      return {};
    });
    await runRows(rows, { ...calmContext, runner });
    expect(forms).toEqual(expected);
  },
);

test('a row is reported before the next one starts', async () => {
  const steps: string[] = [];
  const runner = runnerWith(1, async () => ({}));
  const progress = { say: (text: string) => steps.push(text.replace(/;.*;/, ';')) };
  await runRows(rowsOf().slice(0, 2), { ...calmContext, runner, progress });
  expect(steps).toEqual([
    'suite: expecting 2 runs',
    ...['suite: held-delete (1 of 2)', 'suite: held-delete: passed; 1 of 2 done'],
    ...['suite: plain-delete (2 of 2)', 'suite: plain-delete: passed; 2 of 2 done'],
  ]);
});

test.each([
  [['one-pod', 'all'], undefined, false],
  [['one-pod', 'majority', 'shard', 'all'], undefined, true],
  [['one-pod'], ['start-without-dns'], true],
])('with the claims %j and --only %j, a failed hard start decides: %j', (claims, only, decides) => {
  const row = rowsOf({ claims }, { canFailOver: true }, only).find(
    ({ id }) => id === 'start-without-dns',
  );
  const checks = [findingOf({ id: 'counter-continuity', verdict: 'fail' })];
  const report = reportOf({ verdict: 'fail', checks, plan: row.plan });
  expect(isDeciding(rowOf(row, report))).toBe(decides);
});
