import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { checkAgainstRef, partAgainstRef } from '../../../src/change/against-ref.ts';
import { writeChangePage } from '../../../src/change/change-page.ts';
import { changeLines } from '../../../src/change/result-text.ts';
import * as failover from '../../../src/checker/failover-facts.ts';
import { freshInstall } from '../../../src/checker/upgrade-facts.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { withOutlet } from '../../../src/platform/outlet.ts';
import { seededRandom } from '../../../src/platform/random.ts';
import { filterOf } from '../../../src/redact/filter.ts';
import * as comparison from '../../../src/run/stages/add-fresh-install.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { releasedFiles, shapeOf } from '../cli/released-fixture.ts';
import { decidedButStalled, stalledHost } from '../report/busy-host.ts';
import { calmContext, kindOf, runnerWith, writeEvents } from '../trials/jobs/scripted-jobs.ts';

/** Goal: the check blames only the change, whichever run ends first, and leaves one page with its answer. */

beforeEach(() => {
  // The scripted runs have no evidence, so each says itself what the fresh install would add.
  vi.spyOn(comparison, 'addFreshInstall').mockImplementation(async (_, report) => ({
    ...report,
    ...report.whenCompared,
  }));
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'check-runs-')), process.cwd()];
  for (const side of ['base', 'work'])
    cpSync(join(import.meta.dirname, '../../../examples/guide/swap'), join(root, side), {
      recursive: true,
    });
  process.chdir(join(root, 'work'));
  edit('          readinessProbe:', '          workingDir: /hz\n$&');
  return () => {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

const read = (file) => readFileSync(file, 'utf8');
const edit = (from, to) => writeFileSync('redis.yaml', read('redis.yaml').replace(from, to));

function outcome(...failures) {
  const checks = failures.map((one) => findingOf({ verdict: 'fail', faultId: 'f1', ...one }));
  return { verdict: checks[0]?.verdict ?? 'pass', checks, faults: [faultOf({})] };
}

/**
 * @param outcomes by the kind of run, in order; the last one repeats, and without any a run passes
 * @param order chooses which of the running deployments ends next
 */
async function check(
  outcomes,
  {
    jobs = 1,
    values = {},
    order: choose = (_names) => 0,
    installed = {},
    leftovers = [],
    events = {},
    request: more = {},
    signal = new AbortController().signal,
    onRun = (_name, _watchers) => {},
    reachesFault = true,
  } = {},
) {
  const [kinds, places, plans, running, work] = [[], [], [], [], process.cwd()];
  let mostAtOnce = 0;
  const endOne = () => {
    mostAtOnce = Math.max(mostAtOnce, running.length);
    if (running.length > 0) running.splice(choose(running.map(({ name }) => name)), 1)[0]?.end();
  };
  async function run(order, watchers) {
    const { plan } = order;
    const [name, kind] = [basename(plan.reportDir), kindOf(order)];
    places.push([basename(order.cwd ?? process.cwd()), relative(work, plan.reportDir)]);
    onRun(name, watchers);
    kinds.push(kind);
    plans.push(plan);
    const folder = openReportFolder(plan.reportDir);
    const own = outcomes[name.startsWith('base-restart') ? 'restart' : kind] ?? [];
    const attempt = Number(/-(\d)$/.exec(name)?.[1] ?? 1) + Number(order.secondRun !== undefined);
    const report = reportOf({ ...(own[attempt - 1] ?? own.at(-1) ?? outcome()), plan });
    if (order.freshInstall) Object.assign(report, report.whenCompared);
    const { environment, faultList } = report;
    const known = { provider: environment.provider, elects: false, faultList, ...installed };
    if (reachesFault) watchers.onFirstFault?.({ freshInstall: freshInstall([]), ...known });
    else watchers.progress.phase('load', 'load-before');
    if (jobs > 1) await new Promise((end) => running.push({ name, end }));
    folder.write('report.json', JSON.stringify(report));
    folder.write('report.html', '<body>\n<main>\n<h1>');
    folder.write('summary.md', `## ${report.verdict}`);
    writeEvents(folder.path, [
      { kind: 'routes', faultId: null, clients: [] },
      ...(events[kind] ?? []),
    ]);
    return { report };
  }
  const said = [];
  const runner = {
    ...runnerWith(8, run, { ...calmContext, joinsAtOnce: true }),
    close: async () => leftovers,
  };
  const options = { ...calmContext, signal, progress: { say: (text) => said.push(text) }, runner };
  const source = { ...emptySource, values: { manifests: 'redis.yaml', ...values } };
  const request = { base: '../base', planPath: null, source, failOn: 'failure', jobs, ...more };
  const timer = setInterval(endOne, 5);
  const command = more.spread?.part ? partAgainstRef : checkAgainstRef;
  const result = await command(request, options, signal).finally(() => clearInterval(timer));
  return { ...result, kinds, places, plans, said, mostAtOnce };
}

const lostRoute = (name) => ({
  id: 'routes-kept',
  cause: { id: 'route-pinned' },
  subjects: [{ kind: 'workload', name }],
});
const old = lostRoute('web');
const unapplied = { id: 'settings-applied' };

test('a check does not pass without the upgrade because its folder cannot be used', async () => {
  const onRun = (name) => name === 'upgrade' && writeFileSync('report/upgrade', '');
  await expect(check({}, { onRun })).rejects.toThrow(/upgrade is a file/);
});

test("the base runs in its own folder, and reports into the head's", async () => {
  const result = await check({ 'fresh-install': [outcome(old)] });
  expect(result.places).toEqual([
    ['work', 'report'],
    ['base', 'report/base'],
    ['work', 'report/fresh-install-2'],
    ['base', 'report/base-2'],
    ['base', 'report/base-3'],
  ]);
});

test('no repeat begins for a failure that the base has shown too', async () => {
  const failing = [outcome(old)];
  const order = (names) => Math.max(0, names.indexOf('base'), names.indexOf('report'));
  const { places } = await check(
    { 'fresh-install': failing, control: failing },
    { jobs: 3, order },
  );
  expect(places.map(([, folder]) => folder).filter((one) => /(base|install)-\d/.test(one))).toEqual(
    [],
  );
});

describe('a check that stays undecided', () => {
  const job = { id: 'app-survives', verdict: 'inconclusive', doubt: 'ambiguous' };
  const waive = (id) =>
    edit(
      '  name: old\n',
      `$&  annotations: {redis-k8s-chaos/lint-ignore: '${id} (the Job needs S3)'}\n`,
    );

  test('in the base too passes, and is named as not tested', async () => {
    const result = await check({ 'fresh-install': [outcome(job)], control: [outcome(job)] });
    expect(result).toMatchObject({
      blocks: false,
      kinds: ['fresh-install', 'control', 'upgrade', 'only'],
    });
    expect(caveat()).toContain('Not tested: app-survives');
    expect(read('report/comment.md')).toContain('app-survives in master-delete, which the base');
  });

  test('only with the change has a waiver that works', async () => {
    const outcomes = { 'fresh-install': [outcome(job)] };
    const { verdict, waysThrough } = await check(outcomes);
    expect([verdict, waysThrough[0].snippet.text]).toEqual([
      'inconclusive',
      expect.stringContaining('app-survives (REASON)'),
    ]);
    waive('app-survives');
    expect((await check(outcomes)).blocks).toBe(false);
    expect(caveat()).toContain('Not tested: app-survives');
  });

  test.each([
    ['about a loss', { ...job, id: 'counter-continuity' }, outcome()],
    ['after a stall', { ...job, doubt: 'stall' }, outcome()],
  ])('%s has no waiver', async (_, finding, base) => {
    waive(finding.id);
    const result = await check({ 'fresh-install': [outcome(finding)], control: [base] });
    expect(result).toMatchObject({
      blocks: true,
      waysThrough: [{ text: expect.stringContaining('Run the check again') }],
    });
  });

  test('after a stall of the base says to run again', async () => {
    const control = [outcome({ ...job, doubt: 'stall' })];
    const { waysThrough } = await check({ 'fresh-install': [outcome(job)], control });
    expect(waysThrough).toEqual([{ text: expect.stringContaining('Run the check again') }]);
  });
});

test('the reason opens with what an inconclusive run decided, unless a failure was taken out', async () => {
  const open = await check({ 'fresh-install': [decidedButStalled] });
  expect(open.reason).toBe(
    'no acknowledged write was lost, but the test of a fresh install is inconclusive',
  );
  const checks = [...decidedButStalled.checks, ...outcome(old).checks];
  const excused = await check({
    'fresh-install': [{ ...decidedButStalled, verdict: 'fail', checks }],
    control: [outcome(old)],
  });
  expect(excused.reason).toBe('the test of a fresh install is inconclusive');
});

test('the reason of a failure names a stalled host', async () => {
  const { reason } = await check({ upgrade: [{ ...outcome(unapplied), ...stalledHost(0.5) }] });
  expect(reason).toMatch(
    /^the test of the upgrade from the base fails; the test machine stalled for 50 %/,
  );
});

test('a cluster that cannot be deleted turns a pass into an error, and leaves a failure', async () => {
  const options = { leftovers: ['cannot clean up'] };
  expect(await check({}, options)).toMatchObject({
    verdict: 'error',
    blocks: true,
    reason: 'cannot clean up',
  });
  expect((await check({ upgrade: [outcome(unapplied)] }, options)).verdict).toBe('fail');
});

test.each([
  ['delayed', true],
  ['unreported', false],
])('a new liveness probe that is %s is named as not tested: %s', async (state, isNamed) => {
  edit(/( +)volumeMounts:/, '$1livenessProbe: {tcpSocket: {port: 6379}}\n$&');
  const unprobed = { kind: 'unprobed', faultId: 'f1', probes: [{ state }] };
  const { notes } = await check({}, { events: { 'fresh-install': [unprobed] } });
  expect(notes.some(({ isGap, text }) => isGap && text.includes('liveness'))).toBe(isNamed);
});

describe('a worse failover', () => {
  const reported = { kind: 'server-profile', stage: 'before', settings: {} };
  const finding = { id: 'masterauth-missing', message: 'no masterauth', evidence: [], fix: {} };
  const events = {
    'fresh-install': [reported, { kind: 'setting-finding', finding, isLinted: true }],
    upgrade: [reported],
  };
  function compared([base, head], request = {}, given = events) {
    writeFileSync('../base/own.yaml', `assert: {${base}}`);
    writeFileSync('own.yaml', `assert: {${head}}`);
    return check({}, { events: given, request: { planPath: 'own.yaml', ...request } });
  }
  const waive = (file, entry) =>
    writeFileSync(
      file,
      read(file).replace(
        '  name: old\n',
        `$&  annotations: {redis-k8s-chaos/lint-ignore: ${entry}}\n`,
      ),
    );

  test.each(['', 'blockRegressions: false'])('blocks with {%s}, and adds no run', async (plan) => {
    const result = await compared([plan, plan]);
    expect(result).toMatchObject({
      blocks: true,
      verdict: 'fail',
      reason: 'this change makes the failover worse',
      kinds: ['fresh-install', 'upgrade'],
    });
    expect(result.waysThrough[0].snippet.text).toContain('lint-ignore: failover-regressed');
    expect(read('report/comment.md')).toContain('now break masterauth-missing');
  });

  test('needs no repeat of a failed run', async () => {
    const failing = { 'fresh-install': [outcome(old)] };
    const result = await check(failing, { events: { ...events, control: [reported] } });
    expect(result).toMatchObject({ comparison: 'worse', kinds: ['fresh-install', 'control'] });
  });

  test('outranks an upgrade that stays undecided', async () => {
    // A run that is a repeat itself gets no further one.
    const environment = { ...stalledHost(0).environment, secondRun: 'host-stall' };
    const upgrade = [{ ...decidedButStalled, environment }];
    expect(await check({ upgrade }, { events })).toMatchObject({
      verdict: 'fail',
      comparison: 'worse',
      reason: 'this change makes the failover worse',
    });
    const same = { ...events, 'fresh-install': [reported] };
    expect(await check({ upgrade }, { events: same })).toMatchObject({ verdict: 'inconclusive' });
  });

  describe('by a hook that fails', () => {
    const stop = (hasFailedHook) => ({ isHandover: null, overGrace: [], hasFailedHook });
    async function withHook(ofRuns, more = {}) {
      edit(/( +)volumeMounts:/, '$1lifecycle: {preStop: {exec: {command: [/handover]}}}\n$&');
      const facts = {
        timers: null,
        brokenRules: null,
        masters: [],
        symptoms: new Map(),
        replicaWorkloads: new Set(),
      };
      const spy = vi.spyOn(failover, 'failoverFacts').mockImplementation((_, { plan }) => {
        const name = basename(plan.reportDir);
        if (ofRuns[name] === 'undecided') return { ...facts, stops: [] };
        const own = stop(ofRuns[name] ?? ['report', 'hook'].includes(name));
        return { ...facts, stops: [{ ...own, ...more[name] }] };
      });
      onTestFinished(() => spy.mockRestore());
      return check({});
    }

    test('blocks after the repeats of a failure', async () => {
      const { blocks, kinds, ...result } = await withHook({});
      expect(kinds).toEqual(['fresh-install', 'upgrade', 'base-hook', 'base-hook', 'hook']);
      expect([blocks, result.failover.regressions[0].message]).toEqual([
        true,
        'a preStop hook fails in 2 of 2 deletions of the master, against 0 of 3 in the base',
      ]);
    });

    test.each([
      { hook: false },
      { 'base-hook-2': true },
      { 'base-hook': 'undecided', 'base-hook-2': true },
    ])('does not with %j', async (ofRuns) => {
      expect((await withHook(ofRuns)).blocks).toBe(false);
    });

    test.each([
      [false, true],
      [true, false],
    ])(
      "asks a run of the base, whose hook fails (%s), if the old pod had the change's script",
      async (fails, blocks) => {
        const script = (line) =>
          `\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: hook}, data: {stop.sh: "#!/bin/sh\\n${line}"}}\n`;
        edit(/( +)volumeMounts:\n( +)- /, '$&{name: hook, mountPath: /hook}\n$2- ');
        edit(/( +)containers:/, '$1volumes: [{name: hook, configMap: {name: hook}}]\n$&');
        writeFileSync('../base/redis.yaml', read('redis.yaml') + script('true'));
        writeFileSync('redis.yaml', read('redis.yaml') + script('false'));
        const inUpgrade = { upgrade: { isInUpgrade: true } };
        const result = await withHook({ upgrade: true, 'base-stop': fails }, inUpgrade);
        expect(result.kinds).toContain('base-stop');
        expect(result.blocks).toBe(blocks);
      },
    );

    test('gets no repeats once it is waived', async () => {
      waive('redis.yaml', 'failover-regressed');
      expect(await withHook({})).toMatchObject({
        blocks: false,
        kinds: ['fresh-install', 'upgrade'],
      });
    });

    test('gets no repeats beside a fact that needs none', async () => {
      const result = await withHook({}, { report: { overGrace: ['old-0/redis'] } });
      expect(result).toMatchObject({ blocks: true, kinds: ['fresh-install', 'upgrade'] });
    });

    test('is inconclusive if a repeat shows nothing', async () => {
      const result = await withHook({ hook: 'undecided' });
      expect(result).toMatchObject({ blocks: true, verdict: 'inconclusive' });
    });
  });

  test.each([
    [{}, true, ['base-symptom', 'base-symptom-2', 'symptom']],
    [{ symptom: ['ghost'] }, false, ['base-symptom', 'base-symptom-2', 'symptom']],
    [{ 'base-symptom': ['ghost', 'loop'] }, false, ['base-symptom']],
  ])('by a further symptom, with the repeats %j, blocks: %s', async (ofRuns, blocks, names) => {
    const facts = { timers: null, brokenRules: null, masters: [], stops: [], elects: true };
    const spy = vi.spyOn(failover, 'failoverFacts').mockImplementation((_, { plan }) => {
      const name = basename(plan.reportDir);
      const kinds =
        ofRuns[name] ?? (/^(report|symptom)$/.test(name) ? ['ghost', 'loop'] : ['ghost']);
      return { ...facts, symptoms: new Map([['f1', new Map(kinds.map((one) => [one, one]))]]) };
    });
    onTestFinished(() => spy.mockRestore());
    const { plans, ...result } = await check({});
    const made = plans.map(({ reportDir }) => basename(reportDir));
    expect([result.blocks, made.filter((name) => name.includes('symptom'))]).toEqual([
      blocks,
      names,
    ]);
  });

  test('in the base is a cure', async () => {
    const reverse = { 'fresh-install': events.upgrade, upgrade: events['fresh-install'] };
    expect((await compared(['', ''], {}, reverse)).comparison).toBe('better');
    expect(read('report/comment.md')).toContain(
      'it cures a defect of the base: masterauth-missing',
    );
  });

  test('is none if the base breaks the rule too', async () => {
    const same = { ...events, upgrade: events['fresh-install'] };
    expect((await compared(['', ''], {}, same)).failover.regressions).toEqual([]);
  });

  test('passes with a waiver, until the base has that waiver too', async () => {
    waive('redis.yaml', 'failover-regressed');
    const { blocks, notes } = await compared(['', '']);
    expect([blocks, notes.find(({ isWaiver }) => isWaiver).text]).toEqual([
      false,
      expect.stringContaining('now break masterauth-missing'),
    ]);
    waive('../base/redis.yaml', 'failover-regressed');
    const again = await compared(['', '']);
    expect(again.waysThrough[0].snippet.text).toContain('failover-regressed (REASON)');
  });

  test.each([
    ['', 'planned', false],
    ['planned', 'planned', true],
    ['earlier', 'planned', false],
    ['', 'REASON', true],
  ])('with the reason "%s" in the base plan and "%s" in the change, blocks: %s', async (...row) => {
    const planOf = (reason) => (reason ? `acceptRegression: ${reason}` : '');
    expect((await compared([planOf(row[0]), planOf(row[1])])).blocks).toBe(row[2]);
  });

  test('is not compared where the base met no fault, and a note says so', async () => {
    const unformed = { ...outcome({ id: 'topology-formed' }), faults: [] };
    const result = await check({ upgrade: [unformed] }, { events });
    expect(result.failover).toBeUndefined();
    expect(result.notes.map(({ title }) => title)).toContain('not compared with the base');
  });
});

const headline = () => read('report/comment.md').split('\n')[0];
const caveat = () => read('report/comment.md').split('\n')[2];
const inRollout = (...failures) => ({
  ...outcome(...failures),
  faults: [{ ...faultOf({}), name: 'upgrade' }],
});

describe('a fresh install that fails', () => {
  test('for a defect of the base goes on to the upgrade, and is no plain pass', async () => {
    const result = await check({ 'fresh-install': [outcome(old)], control: [outcome(old)] });
    expect(result).toMatchObject({
      blocks: false,
      comparison: null,
      kinds: ['fresh-install', 'control', 'upgrade', 'only'],
    });
    expect(headline()).toMatch(/⚠️ Pass.*nothing fails that does not fail in the base too/);
    expect(caveat()).toContain('Not tested: whether the checks that the base fails got worse');
    expect(read('report/comment.md')).toContain('do not block: routes-kept in master-delete');
    expect(read('report/comment.md')).not.toContain('nothing can block');
  });

  test('for a new defect is worse than the base, with its counts', async () => {
    const outage = { id: 'outage-within-budget', neededBudgetMs: 32_200 };
    const { waysThrough } = await check({ 'fresh-install': [outcome(outage)] });
    expect(headline()).toContain('worse than the base: writes resumed too late (master deleted)');
    expect(read('report/comment.md')).toContain('| passes (3 runs) | ❌ fails (2 runs) |');
    expect(waysThrough.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^Fix the change/),
      expect.stringContaining('assert.outageBudget in the plan to 33s'),
    ]);
  });

  test('gets no budget for an outage beside another failure', async () => {
    const outage = { id: 'outage-within-budget', neededBudgetMs: 32_200 };
    const { waysThrough } = await check({
      'fresh-install': [outcome({ id: 'promotion' }, outage)],
    });
    expect(waysThrough.map(({ text }) => text)).toEqual([expect.stringMatching(/^Fix the change/)]);
  });

  const whole = { ...outcome(), faults: [faultOf({}), faultOf({ id: 'f2' })] };
  test.each([
    ['blackhole', { kind: 'election-due' }, whole],
    ['blackhole', { kind: 'election-due' }, outcome()],
    ['sentinel-delete', { kind: 'sentinel-pods', pods: ['sentinel-0'] }, whole],
  ])('only once still meets the %s that it never added (%#)', async (fault, event, repeat) => {
    const events = { 'fresh-install': [event] };
    const { plans } = await check({ 'fresh-install': [outcome(old), repeat] }, { events });
    expect(plans.at(-1).faults.steps.map((step) => step.fault)).toEqual([fault]);
  });

  test('only once is not shown to be the change', async () => {
    const result = await check({ 'fresh-install': [outcome(old), outcome()] });
    expect(result).toMatchObject({ blocks: false, comparison: 'not-shown' });
    expect(read('report/comment.md')).toContain('| passes | ❌ fails in 1 of 2 runs');
  });

  const unformed = { ...outcome({ id: 'topology-formed' }), faults: [] };

  test('after it has repaired the start is better than the base, and has no upgrade', async () => {
    const result = await check({ 'fresh-install': [outcome(old)], control: [unformed] });
    expect(result).toMatchObject({
      blocks: false,
      comparison: 'better',
      upgradeVerdict: 'skipped',
    });
    expect(result.kinds).toEqual(['fresh-install', 'control', 'control', 'control']);
    expect(headline()).toContain('it cures a defect of the base: the set-up was unhealthy');
  });

  const down = { ...outcome({ id: 'topology-formed', isDown: true }), faults: [] };

  test('without a ready master is worse than a base that serves, but does not form', async () => {
    const result = await check({ 'fresh-install': [down], control: [unformed] });
    expect(result).toMatchObject({ blocks: true, comparison: 'worse' });
    expect(headline()).toContain('before any fault (no ready master; install)');
    expect(read('report/comment.md')).not.toContain('cannot get worse');
  });

  test('to form is no better than the base, whatever else it cures', async () => {
    const result = await check({ 'fresh-install': [unformed], control: [down] });
    expect(result).toMatchObject({ blocks: false, comparison: 'same' });
  });

  test('behind a failure of the base has the base go on to that step', async () => {
    const faults = ['f1', 'f2'].map((id) => ({ ...faultOf({}), id }));
    const result = await check({
      'fresh-install': [{ ...outcome({ id: 'data-kept', faultId: 'f2' }), faults }],
      control: [outcome(old), { ...outcome(old), faults }],
    });
    expect(result.plans.map((one) => one.faults.keepGoing)).toEqual([false, false, true, true]);
    expect(result).toMatchObject({ blocks: true, comparison: 'worse' });
  });

  test.each([
    ['f1', [undefined, 2, 2, 1, 1], 1],
    ['f2', [undefined, 2, 2, 2, 2], undefined],
    [undefined, [undefined, 2, 2, 2, 2], undefined],
  ])('in %s has later runs that end there', async (faultId, lengths, endsAtFailureFrom) => {
    const faults = ['f1', 'f2'].map((id) => ({ ...faultOf({}), id }));
    const failed = { ...outcome({ id: 'no-ghosts', faultId }), faults };
    const { plans, blocks } = await check({ 'fresh-install': [failed] });
    expect(plans.map((one) => one.faults.steps?.length || undefined)).toEqual(lengths);
    expect([blocks, plans[2].faults.endsAtFailureFrom]).toEqual([true, endsAtFailureFrom]);
  });

  test('beside a stall has a whole repeat, which can prove that only an old defect remains', async () => {
    const stalled = outcome(old, { id: 'no-ghosts', verdict: 'inconclusive', doubt: 'stall' });
    const { blocks, plans } = await check({
      'fresh-install': [stalled, outcome(old)],
      control: [outcome(old)],
    });
    expect([blocks, plans.some(({ faults }) => faults.endsAtFailureFrom)]).toEqual([false, false]);
  });

  const unknown = outcome({ id: 'promotion' });
  // biome-ignore format: one case in each line
  test.each([
    ['another cause', outcome({ ...old, cause: { id: 'route-follows-late' } }), outcome(old)],
    ['an unknown cause', unknown, unknown],
    ['a set-up that never forms', unformed, unformed],
  ])('as the base does passes, with %s', async (_, head, base) => {
    const result = await check({ 'fresh-install': [head], control: [base] });
    expect(result).toMatchObject({ blocks: false, failures: [{ state: 'old' }] });
  });

  // biome-ignore format: one case in each line
  test.each([
    ['a further check', outcome(old, { ...old, id: 'app-survives' }), 'worse'],
    ['another subject', outcome(lostRoute('worker')), 'worse'],
    ['an image that both sides share', outcome(old), 'not-shown', { provider: 'kind', loadImages: ['web:pr'] }],
    ['a flag that changes both sides', outcome(old), 'not-shown', { images: [{ from: 'redis:8', to: 'redis:7' }] }],
  ])('blocks with %s', async (_, head, comparison, values = {}) => {
    const result = await check({ 'fresh-install': [head], control: [outcome(old)] }, { values });
    expect(result).toMatchObject({ blocks: true, comparison, reason: 'the test of a fresh install fails' });
    expect(read('report/comment.md').includes('Fix the change')).toBe(comparison === 'worse');
  });

  test('beside an undecided base is inconclusive', async () => {
    const control = [outcome({ ...old, verdict: 'inconclusive' })];
    const result = await check({ 'fresh-install': [outcome(old)], control });
    expect(result).toMatchObject({
      blocks: true,
      verdict: 'inconclusive',
      comparison: 'not-shown',
    });
  });

  test.each([
    ['passes', outcome(), false],
    ['fails as the base does', outcome(old), true],
  ])('or not decides a new error of lint: it %s', async (_, head, blocks) => {
    edit('--dir', '--bind, 127.0.0.1, --dir');
    const result = await check({ 'fresh-install': [head], control: [head] });
    expect(result.lint.findings).toContainEqual(
      expect.objectContaining({ severity: 'error', blocks }),
    );
    expect(result.blocks).toBe(blocks);
  });

  test('has a comment of at most 200 words beside its table and folds, with the cause before the waiver', async () => {
    const message = 'word '.repeat(150);
    const warnings = ['a', 'b', 'c'].map((id) => ({ id, message, evidence: [] }));
    const failure = { ...old, headline: message, why: message, observed: message };
    await check({ 'fresh-install': [{ ...outcome(failure), warnings }] });
    const open = read('report/comment.md').replaceAll(/<\/summary>.*?<\/details>|^\|.*?$/gms, '');
    expect(open.split(/\s+/).length).toBeLessThanOrEqual(200);
    expect(read('report/comment.md').split(/\s+/).length).toBeLessThan(1700);
    expect(open).toMatch(/Cause:.*Changed:.*### How to proceed/s);
    expect(read('report/comment.md')).toContain(message);
  });
});

describe('a step behind an old failure', () => {
  const hidden = { 'fresh-install': [outcome(old)], control: [outcome(old)] };
  const loss = outcome({ id: 'data-kept' });

  test('gets a deployment of its own, and blocks what the base survives', async () => {
    const result = await check({ ...hidden, only: [loss] });
    expect(result).toMatchObject({ blocks: true, comparison: 'worse' });
    expect(result.kinds.slice(3)).toEqual(['only', 'base-only', 'base-only', 'base-only']);
    for (const { faults } of result.plans.slice(3))
      expect(faults.steps.map(({ fault }) => fault)).toEqual(['process-kill']);
    expect(result.failures).toContainEqual(
      expect.objectContaining({ check: 'data-kept', step: 'process-kill', state: 'new' }),
    );
  });

  test('that both sides fail is an old defect', async () => {
    const { blocks, notes } = await check({ ...hidden, only: [loss], 'base-only': [loss] });
    expect([blocks, notes.find(({ isOldDefect }) => isOldDefect).text]).toEqual([
      false,
      expect.stringContaining('data-kept in process-kill'),
    ]);
  });

  test('begins before the base has shown that the failure is old', async () => {
    const started = [];
    // The base's run ends only once both sides of the hidden step have begun.
    const order = (names) => {
      const at = names.findIndex((name) => name !== 'base' || started.includes('base-only-f2'));
      return at < 0 ? names.length : at;
    };
    const result = await check(hidden, { jobs: 8, order, onRun: (name) => started.push(name) });
    expect([result.blocks, started]).toEqual([false, expect.arrayContaining(['only-f2'])]);
  });

  test('is named as not tested where the base does not start', async () => {
    const unformed = { ...outcome({ id: 'topology-formed' }), faults: [] };
    const { kinds } = await check({ ...hidden, control: [unformed] });
    expect(kinds).not.toContain('only');
    expect(read('report/comment.md')).toContain('master-delete; process-kill');
  });
});

describe('a rollout that fails', () => {
  const loss = inRollout({ id: 'counter-continuity' });

  test('as a restart of the base does passes, and its opening names the loss', async () => {
    const result = await check({ upgrade: [loss], restart: [loss] });
    expect(result).toMatchObject({ blocks: false, kinds: ['fresh-install', 'upgrade', 'control'] });
    expect(caveat()).toContain("Deploying it can lose writes, as any restart of the base's pods");
  });

  test('blocks if three restarts of the base do not, whatever its fresh install fails', async () => {
    const fresh = outcome({ id: 'counter-continuity' });
    const result = await check({ 'fresh-install': [fresh], control: [fresh], upgrade: [loss] });
    expect(result).toMatchObject({ blocks: true, comparison: 'worse', upgradeVerdict: 'fail' });
    expect(result.places.slice(2).map(([, folder]) => basename(folder))).toEqual([
      'upgrade',
      'base-restart',
      'base-restart-2',
      'base-restart-3',
    ]);
  });

  test('because the base does not start gives the change credit', async () => {
    const unformed = { ...outcome({ id: 'topology-formed' }), faults: [] };
    expect(await check({ upgrade: [unformed] })).toMatchObject({
      blocks: false,
      comparison: 'better',
    });
  });
});

/** What may depend neither on the room nor on the jobs. A run that nothing needed may add a cure. */
const answerOf = ({ verdict, blocks, reason, failures, notes, runs }) => ({
  ...{ verdict, blocks, reason },
  failures: failures.filter(({ state }) => state !== 'cured'),
  notes: notes.filter(({ title }) => title !== 'cured'),
  runs: runs.map(({ reportDir }) => reportDir),
});

describe('several jobs', () => {
  const folders = () => readdirSync('report').filter((name) => !name.includes('.'));
  const last = (names) => names.length - 1;

  test("start the upgrade and each stage's base beside the fresh install, and compare them", async () => {
    const result = await check({}, { jobs: 4, order: last });
    expect(result.places.map(([, folder]) => folder)).toEqual([
      'report',
      'report/upgrade',
      'report/base',
      'report/base-restart',
    ]);
    expect([result.comparison, folders()]).toEqual(['same', ['base', 'base-restart', 'upgrade']]);
    expect(result.said.join()).toMatch(
      /because the set-up changes: .*hz.*stages: a fresh install, the upgrade from the base; up to 4 runs at once.*running: fresh-install, upgrade, base, base-restart/,
    );
  });

  test('make the repeats of a failure side by side, and discard the upgrade after a block', async () => {
    const result = await check({ 'fresh-install': [outcome(old)] }, { jobs: 8 });
    expect(result).toMatchObject({ blocks: true, upgradeVerdict: 'skipped' });
    expect(result.mostAtOnce).toBeGreaterThanOrEqual(4);
    expect(folders()).toEqual(['base', 'base-2', 'base-3', 'fresh-install-2']);
  });

  test('make an early upgrade again if the fresh install does not confirm its login', async () => {
    const installed = { foundLogin: { user: 'app' } };
    const { plans } = await check({}, { jobs: 2, order: last, installed });
    const upgrades = plans.filter(({ reportDir }) => basename(reportDir) === 'upgrade');
    expect(upgrades.map(({ faults }) => faults.toLogin?.foundLogin?.user)).toEqual([
      undefined,
      'app',
      undefined,
    ]);
  });

  test.each([
    [{}, 4],
    [{ confine: false }, 1],
  ])('with %j start %d runs before any has reached a fault', async (values, count) => {
    let beside = 0;
    const order = (names) => {
      if (names.includes('report')) beside = Math.max(beside, names.length);
      return 0;
    };
    await check({}, { jobs: 4, reachesFault: false, values, order });
    expect(beside).toBe(count);
  });

  test.each([1, 4])(
    '(%d) compare an upgrade with the fresh install, also afterwards',
    async (jobs) => {
      const upgrade = [{ ...inRollout(), whenCompared: inRollout(unapplied) }];
      const result = await check({ upgrade }, { jobs, order: last });
      expect(result).toMatchObject({ blocks: true, upgradeVerdict: 'fail' });
      expect(folders().filter((name) => !name.startsWith('base'))).toEqual([
        'upgrade',
        'upgrade-2',
      ]);
    },
  );

  test.each([1, 4])('(%d) compare it with the fresh install that counts', async (jobs) => {
    const servers = [{ pod: 'old-0', workload: 'old', role: 'master', settings: {} }];
    const events = { 'fresh-install': [] };
    const onRun = (name) => {
      if (name === 'fresh-install-2')
        events['fresh-install'] = [{ kind: 'server-settings', stage: 'installed', servers }];
    };
    const early = outcome({ id: 'load-sufficient', verdict: 'inconclusive', faultId: undefined });
    const outcomes = {
      'fresh-install': [{ ...early, faults: [] }, outcome()],
      upgrade: [{ ...inRollout(), whenCompared: inRollout(unapplied) }],
    };
    comparison.addFreshInstall.mockImplementation(async (_, report, { freshInstall }) => ({
      ...report,
      ...(freshInstall.servers.length > 0 && report.whenCompared),
    }));
    const order = (names) => Math.max(0, names.indexOf('upgrade'));
    const result = await check(outcomes, { jobs, order, events, onRun });
    expect(result).toMatchObject({ blocks: true, upgradeVerdict: 'fail' });
  });

  test('make a stalled upgrade again, alone', async () => {
    const stalled = outcome({
      id: 'outage-within-budget',
      verdict: 'inconclusive',
      doubt: 'stall',
    });
    const result = await check({ upgrade: [stalled, outcome()] }, { jobs: 2 });
    expect([result.verdict, result.said]).toEqual([
      'pass',
      expect.arrayContaining(['upgrade again, alone, because the host stalled']),
    ]);
  });

  test('give the result of one job, whichever run ends first', { timeout: 120_000 }, async () => {
    const random = seededRandom(169);
    const below = (count) => Math.floor(random.next() * count);
    const open = { id: 'app-survives', verdict: 'inconclusive', doubt: 'ambiguous' };
    const ofInstall = [[], [], [old], [{ id: 'data-kept' }], [old, { id: 'no-ghosts' }], [open]];
    const ofRollout = [[], [], [{ id: 'counter-continuity' }], [{ id: 'no-ghosts' }], [open]];
    const three = (make, from) => [1, 2, 3].map(() => make(...from[below(from.length)]));
    const verdicts = new Set();
    for (let round = 0; round < 14; round++) {
      const outcomes = {
        'fresh-install': three(outcome, ofInstall),
        control: three(outcome, ofInstall),
        upgrade: three(inRollout, ofRollout),
        restart: three(inRollout, ofRollout),
      };
      const alone = answerOf(await check(outcomes));
      const options = { jobs: 2 + (round % 7), order: (names) => below(names.length) };
      const result = await check(outcomes, options);
      expect(answerOf(result)).toEqual(alone);
      expect(result.mostAtOnce).toBeLessThanOrEqual(options.jobs);
      verdicts.add(alone.verdict);
    }
    expect([...verdicts]).toEqual(expect.arrayContaining(['pass', 'fail']));
  });
});

describe('a check that is spread over jobs', () => {
  function commit(folder) {
    const user = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
    for (const args of [['init'], ['add', '*.yaml'], ['commit', '--allow-empty', '-m', 'One']])
      execFileSync('git', [...user, ...args], { cwd: folder, stdio: 'pipe' });
  }
  beforeEach(() => {
    for (const name of ['GITHUB_RUN_ID', 'GITHUB_RUN_ATTEMPT']) vi.stubEnv(name, '');
    for (const side of ['.', '../base']) commit(side);
  });

  const job = (outcomes, part, { folder = '../parts', values = {}, ...more } = {}) =>
    check(outcomes, { ...more, values, request: { spread: { folder, part } } });

  /** One matrix. Each of its jobs sees only the earlier ones. */
  async function matrix(outcomes, name, values = {}) {
    const { wanted } = await job(outcomes, 'count', { values });
    for (const at of wanted.keys()) {
      const part = { index: at + 1, count: wanted.length };
      const own = { ...values, reportDir: `../uploads/${name}${at}` };
      expect((await job(outcomes, part, { values: own })).made).toEqual([wanted[at]]);
    }
    if (wanted.length > 0) cpSync('../uploads', '../parts', { recursive: true });
    return wanted;
  }
  const bothStages = ['fresh-install', 'upgrade', 'base', 'base-restart'];
  const failing = { 'fresh-install': [outcome(old)] };

  test.each([1, 4])(
    'needs one matrix for a harmless change, and decides with %d jobs',
    async (jobs) => {
      expect(await matrix({}, 'first')).toEqual(bothStages);
      expect(await matrix({}, 'second')).toEqual([]);
      const result = await job(failing, null, { jobs });
      expect(result).toMatchObject({ blocks: false, comparison: 'same', kinds: [] });
    },
  );

  test('needs a second for the repeats of a failure', async () => {
    await matrix(failing, 'first');
    const repeats = await matrix(failing, 'second');
    expect(repeats).toEqual(expect.arrayContaining(['fresh-install-2', 'base-2', 'base-3']));
    expect(await job({}, null)).toMatchObject({ blocks: true, comparison: 'worse', kinds: [] });
  });

  test("makes a missing run of the base outside the command's process, whose folder must stay", async () => {
    for (const name of ['first', 'second']) await matrix(failing, name);
    rmSync(globSync('../parts/*/base')[0], { recursive: true });
    const inProcess = {};
    const onRun = (name, { launch }) => Object.assign(inProcess, { [name]: launch !== undefined });
    expect((await job({}, null, { jobs: 4, onRun })).blocks).toBe(true);
    expect(inProcess.base).toBe(false);
  });

  test('credits a repair, which one job alone does not compare', async () => {
    const outcomes = { control: [outcome({ id: 'no-ghosts' })] };
    expect((await check(outcomes)).comparison).toBe(null);
    expect(read('report/comment.md')).toContain('| master deleted | not run | passes |');
    await matrix(outcomes, 'first');
    expect((await job({}, null)).comparison).toBe('better');
    expect(headline()).toContain('stale entries (master deleted; one run of the base)');
  });

  test('wants no run for a change that lint blocks', async () => {
    edit('1Gi', '2Gi');
    commit('.');
    expect(await job({}, 'count')).toMatchObject({ wanted: [], kinds: [] });
  });

  test.each([
    ['is missing', () => rmSync('../parts/first0', { recursive: true })],
    ['lacks a file', () => rmSync('../parts/first0/events.ndjson')],
    ['has an edited file', () => writeFileSync('../parts/first0/summary.md', '')],
    ['has a broken record', () => writeFileSync('../parts/first0/part.json', '{')],
  ])('makes a run itself whose folder %s', async (_, damage) => {
    await matrix({}, 'first');
    damage();
    const result = await job({ 'fresh-install': [outcome({ id: 'data-kept' })] }, null);
    expect(result).toMatchObject({ blocks: true, kinds: ['fresh-install', 'control', 'control'] });
  });

  const olderRelease = () => {
    for (const name of globSync('../parts/**/part.json'))
      writeFileSync(name, read(name).replace(/("toolVersion": ")/, '$10.'));
  };
  test.each([
    ['change', () => commit('.'), {}],
    ['base', () => commit('../base'), {}],
    ['plan', () => {}, { rate: 70 }],
    ['seed', () => vi.stubEnv('GITHUB_RUN_ID', '20000000000'), {}],
    ['release', olderRelease, {}],
    ['state of the files', () => edit('/hz', '/other'), {}],
  ])('takes no run of another %s', async (what, alter, values) => {
    const seeded = what === 'seed' ? {} : { seed: 1 };
    await matrix({}, 'first', seeded);
    alter();
    const { kinds } = await job({}, null, { values: { ...seeded, ...values } });
    expect(kinds).toEqual(['fresh-install', 'upgrade']);
  });

  test.each(['.', '../base'])('takes no run of other untracked files in %s', async (side) => {
    execFileSync('git', ['rm', '--cached', 'redis.yaml'], { cwd: side });
    writeFileSync(join(side, '.git/info/exclude'), 'redis.yaml');
    writeFileSync(join(side, 'other.yaml'), '');
    commit(side);
    await matrix({}, 'first');
    expect((await job({}, null)).kinds).toEqual([]);
    const file = join(side, 'redis.yaml');
    writeFileSync(file, read(file).replace('grep -q PONG', 'grep -qx PONG'));
    expect((await job({}, null)).kinds).toEqual(['fresh-install', 'upgrade']);
  });

  test('keeps the decided runs in a further attempt, and makes the undecided ones anew', async () => {
    const open = { id: 'app-survives', verdict: 'inconclusive', doubt: 'ambiguous' };
    const outcomes = { 'fresh-install': [outcome(open)] };
    for (const name of ['first', 'second']) await matrix(outcomes, name);
    expect(await job({}, null)).toMatchObject({ verdict: 'inconclusive', kinds: [] });
    vi.stubEnv('GITHUB_RUN_ATTEMPT', '2');
    expect(await job({}, null)).toMatchObject({ verdict: 'pass', kinds: ['fresh-install'] });
  });

  test("makes a run again that its runner's error ended", async () => {
    await matrix({ upgrade: [{ verdict: 'error' }] }, 'first');
    expect(await job({}, null)).toMatchObject({ verdict: 'pass', kinds: ['upgrade'] });
  });

  test('stores no secret of a chart value or path of its machine, and allows for drawn values', async () => {
    const drawn = `apiVersion: v1
kind: ConfigMap
metadata: {name: drawn}
data: {id: "{{ randAlphaNum 9 }}", note: "{{ .Values.auth.password }}"}
`;
    for (const side of ['.', '../base']) {
      cpSync(join(side, 'redis.yaml'), join(side, 'chart/templates/redis.yaml'));
      writeFileSync(join(side, 'chart/Chart.yaml'), 'apiVersion: v2\nname: a\nversion: 1.0.0\n');
      writeFileSync(join(side, 'chart/templates/drawn.yaml'), drawn);
      commit(side);
    }
    const values = { manifests: undefined, chart: 'chart', set: ['auth.password=walrus-tusk'] };
    await withOutlet(filterOf, () => matrix({}, 'first', values));
    const records = globSync('../parts/**/part.json').map(read);
    expect(records.join()).toContain('auth.password=******');
    expect(records.join()).not.toMatch(/walrus|check-runs-/);
    // No digest tells one password from another, so none lets a guess be tested.
    const other = { ...values, set: ['auth.password=narwhal-horn'] };
    const { kinds } = await withOutlet(filterOf, () => job({}, null, { values: other }));
    expect(kinds).toEqual([]);
  });

  test('refuses to empty the folder of the earlier jobs', async () => {
    await expect(job({}, null, { folder: 'report/parts' })).rejects.toThrow(/holds report.parts/);
  });

  test('gives the result of one job, whichever folders arrive', { timeout: 170_000 }, async () => {
    const random = seededRandom(171);
    const below = (count) => Math.floor(random.next() * count);
    const pool = [[], [], [{ id: 'no-ghosts' }], [{ id: 'counter-continuity' }]];
    const three = (make) => [1, 2, 3].map(() => make(...pool[below(pool.length)]));
    const verdicts = new Set();
    for (let round = 0; round < 5; round++) {
      const [install, control] = [three(outcome), three(outcome)];
      const [upgrade, restart] = [three(inRollout), three(inRollout)];
      const outcomes = { 'fresh-install': install, control, upgrade, restart };
      const alone = answerOf(await check(outcomes));
      for (const name of ['first', 'second']) await matrix(outcomes, name);
      for (const name of readdirSync('../parts').filter(() => below(4) === 0))
        rmSync(`../parts/${name}`, { recursive: true });
      expect(answerOf(await job(outcomes, null))).toEqual(alone);
      for (const folder of ['../parts', '../uploads']) rmSync(folder, { recursive: true });
      verdicts.add(alone.verdict);
    }
    expect(verdicts.size).toBe(2);
  });
});

test('a check that is stopped leaves what it has found, and no pass', async () => {
  const stop = new AbortController();
  let before = '';
  const onRun = (name) => {
    if (name !== 'upgrade') return;
    before = headline();
    stop.abort(new Error('stopped'));
  };
  await expect(check({}, { onRun, signal: stop.signal })).rejects.toThrow('stopped');
  expect(before).toMatch(/Error.*the check has not ended, and still lacks upgrade/);
  expect(headline()).toMatch(/Error.*the check was stopped before its end/);
  expect(read('report/summary.md')).toContain('### Fresh install');
  expect(read('report/index.html')).toContain('<title>ERROR');
});

describe('the page', () => {
  test('of a change that its upgrade blocks is red, and the green run says so', async () => {
    await check({ upgrade: [outcome({ ...unapplied, observed: '<b>hz</b>' })] });
    expect(read('report/index.html')).toMatch(
      /<title>FAIL.*Why.*&lt;b&gt;hz.*"upgrade\/brief.md".*What changed.*<code>\/hz<.*class="answers".*"upgrade\/report.html"/s,
    );
    expect(read('report/report.html')).toMatch(/FAIL.*href="index.html"/);
    expect(read('report/upgrade/report.html')).toContain('href="../index.html"');
    for (const file of ['summary.md', 'comment.md'])
      expect(read(`report/${file}`)).toMatch(
        /^## ❌ Fail: .*\| master deleted .*\| rolling update /s,
      );
    expect(JSON.parse(read('report/report.json')).verdict).toBe('pass');
  });

  test('of an earlier pass does not outlive a block by lint', async () => {
    await check({});
    expect(read('report/index.html')).toContain('<title>PASS');
    edit('1Gi', '2Gi');
    await check({});
    expect(read('report/index.html')).toMatch(/<title>FAIL.*immutable-field-changed/s);
    expect(read('report/summary.md')).toMatch(/^## ❌ Fail: .*immutable-field-changed/s);
    expect(existsSync('report/report.html')).toBe(false);
  });

  test('of a pass has a warning of the upgrade in its headline, as have all other forms', async () => {
    const warnings = [{ id: 'server-keeps-old-values', message: '<i>old', evidence: [] }];
    const result = await check({ upgrade: [{ ...outcome(), warnings }] });
    expect(result).toMatchObject({ verdict: 'pass', blocks: false });
    expect(read('report/index.html')).toMatch(
      /"verdict lossy">PASS, 1 warning<.*What changed.*&lt;i&gt;old/s,
    );
    expect(read('report/report.html')).toContain('<b class="lossy">PASS, 1 warning</b>');
    for (const file of ['summary.md', 'comment.md'])
      expect(read(`report/${file}`)).toMatch(/^## ⚠️ Pass, 1 warning: /);
    expect(changeLines(result)[0]).toMatchObject({ label: 'PASS, 1 warning: ', tone: 'open' });
    expect(changeLines(result).at(-1)).toBe('page: report/index.html');
  });

  test("of a pass is plain beside notices and the base's warnings", async () => {
    const warnings = [{ id: 'stale-reads', message: 'old', evidence: [] }];
    const result = await check({ 'fresh-install': [{ ...outcome(), warnings }] });
    const notes = [{ level: 'notice', title: 'watched file', text: 'a changes' }];
    const [headline] = changeLines({ ...result, notes, warningsOfBase: ['stale-reads'] });
    expect(headline).toMatchObject({ label: 'PASS: ', tone: 'good' });
  });

  test('does not open with a pass if nothing was checked', async () => {
    const linted = { ...(await check({})), runs: [] };
    const unread = { ...linted, lint: { ...linted.lint, servers: [] } };
    const labelOf = (result) => changeLines(result)[0].label;
    expect(labelOf(linted)).toMatch(/^PASS/);
    expect(labelOf(unread)).toMatch(/^NOT CHECKED/);
    expect(labelOf({ ...linted, differences: [], watchedChanges: ['a'] })).toMatch(/^NOT CHECKED/);
    expect(labelOf({ ...unread, changed: false })).toMatch(/^PASS/);
    expect(labelOf({ ...unread, blocks: true })).toMatch(/^FAIL/);
  });

  test('has no changed password, and no note that quotes an input', async () => {
    edit('--dir', '--requirepass, new-Zq81xK7p, --dir');
    const result = await check({});
    expect(read('report/index.html')).toMatch(/What changed.*requirepass/s);
    const note = { level: 'warning', title: 'skipped', text: 'in-Zq81xK7p', quotesInput: true };
    writeChangePage('report', { ...result, notes: [note] }, true);
    for (const file of ['index.html', 'summary.md', 'comment.md']) {
      expect(read(`report/${file}`)).toContain('the log says why');
      expect(read(`report/${file}`)).not.toContain('Zq81xK7p');
    }
  });
});

test("a pod's checksum is named where nothing else explains the run", async () => {
  const text = read('redis.yaml');
  for (const [side, digit] of [
    ['../base', 'a'],
    ['.', 'b'],
  ])
    writeFileSync(
      `${side}/redis.yaml`,
      text.replace(
        /template:\n +metadata:\n/,
        `$&      annotations: {checksum/conf: ${digit.repeat(64)}}\n`,
      ),
    );
  expect((await check({})).said[0]).toContain('annotations.checksum/conf');
});

describe('keeps every field of the JSON of 1.8.0, with its type', () => {
  // The runs' reports have a schema and fixtures of their own.
  const released = (file) => JSON.parse(releasedFiles('4fc3ec93-json')[file]);

  test('for a change that passes its runs', async () => {
    expect(await check({})).toEqual(shapeOf(released('run-base.json')));
  });

  test('for a change that lint blocks', async () => {
    edit('1Gi', '2Gi');
    expect(await check({})).toEqual(shapeOf(released('lint-base.json')));
  });
});
