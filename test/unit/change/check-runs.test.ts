import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { checkAgainstRef } from '../../../src/change/against-ref.ts';
import { writeChangePage } from '../../../src/change/change-page.ts';
import { changeLines } from '../../../src/change/result-text.ts';
import { applyWaivers } from '../../../src/change/steps/waivers.ts';
import { freshInstall } from '../../../src/checker/structure/fresh-install.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { releasedFiles, shapeOf } from '../cli/released-fixture.ts';
import { decidedButStalled, stalledHost } from '../report/busy-host.ts';
import { calmContext, kindOf, runnerWith, writeEvents } from '../run/jobs/scripted-jobs.ts';

/** Goal: the check blames only the change, whichever run ends first, and leaves one page with its answer. */

beforeEach(() => {
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'check-runs-')), process.cwd()];
  for (const side of ['base', 'work'])
    cpSync(join(import.meta.dirname, '../../../examples/guide/swap'), join(root, side), {
      recursive: true,
    });
  process.chdir(join(root, 'work'));
  edit('--dir', "--hz, '20', --dir");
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

/** @param outcomes by the kind of run, in order; further runs pass */
async function check(
  outcomes,
  {
    jobs = 1,
    values = {},
    first = 'beside',
    installed = {},
    leftovers = [],
    events = {},
    request: more = {},
  } = {},
) {
  const [kinds, places, work] = [[], [], process.cwd()];
  const ended = { beside: Promise.withResolvers(), 'fresh-install': Promise.withResolvers() };
  async function run(order, { onFirstFault, launch }) {
    const { plan } = order;
    const kind = launch ? kindOf(order) : 'beside';
    places.push([basename(process.cwd()), relative(work, plan.reportDir)]);
    kinds.push(kind);
    const folder = openReportFolder(plan.reportDir);
    onFirstFault?.({ freshInstall: freshInstall([]), ...installed });
    if (jobs > 1 && kind !== first) await ended[first].promise;
    const report = reportOf({ ...(outcomes[kind]?.shift() ?? outcome()), plan });
    folder.write('report.json', JSON.stringify(report));
    folder.write('report.html', '<body>\n<main>\n<h1>');
    folder.write('summary.md', `## ${report.verdict}`);
    ended[kind]?.resolve();
    writeEvents(folder.path, [
      { kind: 'routes', faultId: null, clients: [] },
      ...(events[kind] ?? []),
    ]);
    return { report };
  }
  const said = [];
  const runner = { ...runnerWith(2, run), close: async () => leftovers };
  const running = { ...calmContext, progress: { say: (text) => said.push(text) }, runner };
  const source = { ...emptySource, values: { manifests: 'redis.yaml', ...values } };
  const request = { base: '../base', planPath: null, source, failOn: 'failure', jobs, ...more };
  return {
    ...(await checkAgainstRef(request, running, new AbortController().signal)),
    kinds,
    places,
    said,
  };
}

const lostRoute = (name) => ({
  id: 'routes-kept',
  cause: { id: 'route-pinned' },
  subjects: [{ kind: 'workload', name }],
});
const old = lostRoute('web');
const unapplied = { id: 'settings-applied' };

test("the base's run reads the base's folder in this process, and reports into the head's", async () => {
  const result = await check({ 'fresh-install': [outcome(old)] }, { jobs: 2 });
  expect(result.kinds).toEqual(['fresh-install', 'beside', 'control']);
  expect(result.places).toEqual([
    ['work', 'report'],
    ['work', 'report/upgrade'],
    ['base', 'report/base'],
  ]);
});

test('the reason opens with what an inconclusive run decided, unless a failure was taken out', async () => {
  const open = await check({ 'fresh-install': [decidedButStalled, decidedButStalled] });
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
  expect(reason).toMatch(/^the test of the upgrade from the base fails; the host stalled for 50 %/);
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

describe('a worse failover', () => {
  const reported = { kind: 'server-profile', stage: 'before', settings: {} };
  const finding = { id: 'masterauth-missing', message: 'no masterauth', evidence: [], fix: {} };
  const events = {
    'fresh-install': [reported, { kind: 'setting-finding', finding, isLinted: true }],
    upgrade: [reported],
  };
  const on = 'blockRegressions: true';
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

  test.each([
    [on, on],
    [on, ''],
    ['', on],
  ])('blocks with {%s} in the base and {%s} in the change, and adds no run', async (...plans) => {
    const result = await compared(plans);
    expect(result).toMatchObject({
      blocks: true,
      verdict: 'fail',
      reason: 'this change makes the failover worse',
      kinds: ['fresh-install', 'upgrade'],
    });
    expect(result.waysThrough[0].snippet.text).toContain('lint-ignore: failover-regressed');
    expect(read('report/comment.md')).toContain('now break masterauth-missing');
  });

  test('is a warning in the headline of a plan without the field', async () => {
    expect((await compared(['', ''])).blocks).toBe(false);
    expect(read('report/index.html')).toContain('PASS, with a worse failover');
    expect((await compared(['', ''], { failOn: 'warning' })).blocks).toBe(true);
  });

  test('is none if the base breaks the rule too', async () => {
    const same = { ...events, upgrade: events['fresh-install'] };
    expect((await compared([on, on], {}, same)).failover.regressions).toEqual([]);
  });

  test('passes with a waiver, until the base has that waiver too', async () => {
    waive('redis.yaml', 'failover-regressed');
    const { blocks, notes } = await compared([on, on]);
    expect([blocks, notes.find(({ isWaiver }) => isWaiver).text]).toEqual([
      false,
      expect.stringContaining('now break masterauth-missing'),
    ]);
    waive('../base/redis.yaml', 'failover-regressed');
    const again = await compared([on, on]);
    expect(again.waysThrough[0].snippet.text).toContain('failover-regressed (REASON)');
  });

  test.each([
    ['', 'planned', false],
    ['planned', 'planned', true],
    ['earlier', 'planned', false],
    ['', 'REASON', true],
  ])('with the reason "%s" in the base plan and "%s" in the change, blocks: %s', async (...row) => {
    const planOf = (reason) => (reason ? `${on}, acceptRegression: ${reason}` : on);
    expect((await compared([planOf(row[0]), planOf(row[1])])).blocks).toBe(row[2]);
  });

  test('is not compared where the base met no fault, and a note says so', async () => {
    const unformed = { ...outcome({ id: 'topology-formed' }), faults: [] };
    const result = await check({ upgrade: [unformed] }, { events });
    expect(result.failover).toBeUndefined();
    expect(result.notes.map(({ title }) => title)).toContain('not compared with the base');
  });
});

describe('a fresh install that fails', () => {
  test('for a defect of the base goes on to the upgrade, and is no plain pass', async () => {
    const result = await check({
      'fresh-install': [outcome(old)],
      control: [outcome(old)],
      upgrade: [outcome(old)],
    });
    expect(result).toMatchObject({ blocks: false, kinds: ['fresh-install', 'control', 'upgrade'] });
    expect(read('report/index.html')).toContain(
      '"verdict lossy">PASS, with an old defect, partly untested',
    );
  });

  const outage = { id: 'outage-within-budget', cause: { id: 'slow-failure-detection' } };

  test('for an outage over its budget blocks like a new defect, and names the budget', async () => {
    const result = await check({
      'fresh-install': [outcome({ ...outage, neededBudgetMs: 32_200 })],
      control: [outcome({ ...outage, neededBudgetMs: 31_300 })],
    });
    expect(result).toMatchObject({ blocks: true, kinds: ['fresh-install'] });
    expect(result.waysThrough[0].text).toContain('assert.outageBudget in the plan to 33s');
  });

  test('for an old outage that no budget would accept goes on, as does the upgrade', async () => {
    const long = outcome({ ...outage, neededBudgetMs: 32_200 });
    const runs = { 'fresh-install': [outcome(outage)], control: [long], upgrade: [long] };
    expect(await check(runs)).toMatchObject({ blocks: false, upgradeVerdict: 'pass' });
  });

  const unknown = { id: 'promotion' };
  const unformed = {
    ...outcome({ id: 'topology-formed', cause: { id: 'container-crashes' } }),
    faults: [],
  };
  // biome-ignore format: one case in each line
  test.each([
    ['a base that passes', outcome(old), outcome()],
    ['a base without a verdict', outcome(old), outcome({ ...old, verdict: 'inconclusive' })],
    ['a further check', outcome(old, { ...old, id: 'app-survives' }), outcome(old)],
    ['another subject', outcome(lostRoute('worker')), outcome(old)],
    ['another cause', outcome({ ...old, cause: { id: 'route-follows-late' } }), outcome(old)],
    ['another object', outcome({ ...old, fix: { summary: '', place: { object: 'Service new' } } }), outcome(old)],
    ['an unknown cause', outcome(unknown), outcome(unknown)],
    ['a set-up that never forms', unformed, unformed],
    ['an image that both sides share', outcome(old), outcome(old), { provider: 'kind', loadImages: ['web:pr'] }],
    ['a flag that changes both sides', outcome(old), outcome(old), { images: [{ from: 'redis:8', to: 'redis:7' }] }],
  ])('blocks with %s', async (_, head, base, values = {}) => {
    const result = await check({ 'fresh-install': [head], control: [base] }, { values });
    expect(result).toMatchObject({ blocks: true, reason: 'the test of a fresh install fails' });
  });

  test.each([
    ['redis-server --dir /data --save 900 1 --hz 20', false],
    ['redis-server --dir /data --save ""', true],
    ['redis-server --dir /tmp --save 900 1', true],
    ['rm -r /data/*; redis-server --dir /data --save 900 1', true],
  ])('for an old loss of data, with the start %s, blocks: %s', async (start, blocks) => {
    const text = read('../base/redis.yaml');
    const startingWith = (script) =>
      text.replace(/(args|command): .*--dir.*/, `command: [sh, -c, '${script} | cat']`);
    writeFileSync('../base/redis.yaml', startingWith('redis-server --dir /data --save 900 1'));
    writeFileSync('redis.yaml', startingWith(start));
    const loss = outcome({ id: 'data-kept', cause: { id: 'killed-after-grace-period' } });
    expect(await check({ 'fresh-install': [loss], control: [loss] })).toMatchObject({
      blocks,
      changed: true,
    });
  });

  test('excuses no new failure of the upgrade', async () => {
    const result = await check({
      'fresh-install': [outcome(old)],
      control: [outcome(old)],
      upgrade: [outcome(old, unapplied)],
    });
    expect(result).toMatchObject({ blocks: true, upgradeVerdict: 'fail' });
  });

  test('excuses no consistency violation', () => {
    const report = reportOf(
      outcome({ id: 'counter-continuity', cause: { id: 'x' }, contradiction: 'sure' }),
    );
    const verdictWith = (remaining) =>
      applyWaivers(report, {
        waivers: [],
        untestable: [],
        oldFailures: report.checks,
        withLossAllowed: () => remaining,
      }).verdict;
    expect([verdictWith(report.checks), verdictWith([])]).toEqual(['fail', 'pass']);
  });
});

describe.each(['beside', 'fresh-install'])('two jobs, of which %s ends first', (first) => {
  const options = { jobs: 2, first };
  test('the early upgrade decides, and is not made again', async () => {
    const result = await check({ beside: [outcome(unapplied)] }, options);
    expect(result).toMatchObject({ upgradeVerdict: 'fail', kinds: ['fresh-install', 'beside'] });
    expect(result.said.join()).toMatch(
      /because the set-up changes: .*hz.*run 1 of about 2.*run 2 of about 2/,
    );
  });

  test('a failed fresh install discards the upgrade', async () => {
    const result = await check({ 'fresh-install': [outcome({})] }, options);
    expect(result).toMatchObject({ blocks: true, upgradeVerdict: 'skipped' });
    expect(existsSync('report/upgrade')).toBe(false);
  });

  test('an early upgrade with another plan does not count', async () => {
    const result = await check(
      { upgrade: [outcome(unapplied)] },
      { ...options, installed: { foundLogin: { user: 'app' } } },
    );
    expect(result.upgradeVerdict).toBe('fail');
  });

  test('a stalled upgrade runs again, alone', async () => {
    const stalled = outcome({
      id: 'outage-within-budget',
      verdict: 'inconclusive',
      doubt: 'stall',
    });
    expect((await check({ beside: [stalled] }, options)).kinds).toEqual([
      'fresh-install',
      'beside',
      'upgrade',
    ]);
  });
});

describe('the page', () => {
  test('of a change that its upgrade blocks is red, and the green run says so', async () => {
    await check({ upgrade: [outcome({ ...unapplied, observed: '<b>hz</b>' })] });
    expect(read('report/index.html')).toMatch(
      /<title>FAIL.*Why.*&lt;b&gt;hz.*"upgrade\/brief.md".*What changed.*<code>20<.*class="answers".*"upgrade\/report.html"/s,
    );
    expect(read('report/report.html')).toMatch(/FAIL.*href="index.html"/);
    expect(read('report/upgrade/report.html')).toContain('href="../index.html"');
    for (const file of ['summary.md', 'comment.md'])
      expect(read(`report/${file}`)).toMatch(/^## ❌ Fail: .*### Fresh install.*### Upgrade from/s);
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
      /"verdict lossy">PASS, 1 warning<.*&lt;i&gt;old.*What changed/s,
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

describe('with faults.crash', () => {
  const options = { values: { crash: true } };
  const failsIn = (name) => ({
    ...outcome(old),
    faults: [{ ...faultOf({}), name, verdict: 'fail' }],
  });
  const [inCrash, inDeletion] = [failsIn('process-kill'), failsIn('master-delete')];

  test("the base's failure in the crash excuses the crash, but no deletion or upgrade", async () => {
    const blocks = async (fresh, upgrade = []) =>
      (await check({ 'fresh-install': [fresh], control: [inCrash], upgrade }, options)).blocks;
    expect(await blocks(inCrash)).toBe(false);
    expect(await blocks(inDeletion)).toBe(true);
    expect(await blocks(inCrash, [outcome(old), outcome(old)])).toBe(true);
  });

  test('only a blocking crash offers to turn the field off', async () => {
    const ways = async (fresh) =>
      JSON.stringify((await check({ 'fresh-install': [fresh] }, options)).waysThrough);
    expect(await ways(inCrash)).toContain('faults.crash: false');
    expect(await ways(inDeletion)).not.toContain('faults.crash');
  });

  test('an excused failure before the crash says that none ran', async () => {
    const result = await check({ 'fresh-install': [inDeletion], control: [inDeletion] }, options);
    expect(result.blocks).toBe(false);
    expect(JSON.stringify(result.notes)).toContain(
      'a crash, because the old failure ended the run',
    );
  });
});
