import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { compareCommand } from '../../../src/cli/compare-command.ts';
import type { Report } from '../../../src/model/report.ts';
import type { SuiteRow } from '../../../src/model/suite.ts';
import { exitCodes } from '../../../src/model/verdict/verdict.ts';
import { buildSuite, emptyRow, rowOf } from '../../../src/report/suite/suite.ts';
import { checked, knownBadRun, storedRun } from '../checker/stored/stored-run.ts';
import { unpackReleased } from './released-fixture.ts';

/** Goal: `compare --side-by-side` gives one true table of any number of suites. */

const dir = mkdtempSync(join(tmpdir(), 'rkc-compare-table-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const passed = checked(storedRun('sentinel'));
const lossy = checked(storedRun('partition'));
const wiped = checked(knownBadRun('standalone-no-persistence'));
const undecided: Report = { ...passed, verdict: 'inconclusive', reasons: ['busy'] };
const failed: Report = {
  ...passed,
  verdict: 'fail',
  checks: passed.checks.map((one) => (one.id === 'no-ghosts' ? { ...one, verdict: 'fail' } : one)),
};

let runs = 0;

/** Writes a suite. A row is a report, or the outcome of a row without one. */
function suite(path: string, rows: Record<string, Report | SuiteRow['outcome']>, claimed = true) {
  const folder = join(dir, path);
  mkdirSync(folder, { recursive: true });
  const results = Object.entries(rows).map(([id, given]) => {
    const head = { id, fault: 'master-delete', hold: 'auto', claimed } as const;
    if (typeof given === 'string') return { row: emptyRow(head, given, 'why'), report: null };
    const report = { ...given, run: { ...given.run, id: `r${runs++}` } };
    mkdirSync(join(folder, id));
    writeFileSync(join(folder, id, 'report.json'), JSON.stringify(report));
    writeFileSync(join(folder, id, 'report.html'), '');
    return { row: rowOf(head, report), report };
  });
  const head = { ...passed.run, budgetMs: null, interrupted: false };
  const whole = buildSuite({ tool: passed.tool, suite: head, results, errors: [] });
  writeFileSync(join(folder, 'suite.json'), JSON.stringify(whole));
  return folder;
}

/** A folder with one suite for each repeat of a partition. */
function repeats(...reports: readonly (Report | 'error')[]): string {
  const name = `repeats-${runs++}`;
  for (const [at, partition] of reports.entries()) suite(`${name}/${at}`, { partition });
  return join(dir, name);
}

function compare(...words: string[]) {
  const invocation = parseArguments(['compare', '--side-by-side', ...words]);
  if (invocation.command !== 'compare') throw new Error('another command');
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const exitCode = compareCommand(invocation);
    return { exitCode, text: write.mock.calls.map(([text]) => text).join('') };
  } finally {
    write.mockRestore();
  }
}

/** The Markdown table's cells, with the heads first. */
const table = (...folders: string[]) =>
  compare(...folders, '--markdown')
    .text.split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(2, -2).split(' | '));
const cell = (folder: string) => table(folder)[1]?.[1]?.split('<br>');

const withOutage = (report: Report, longestOutageMs: number): Report => ({
  ...report,
  operations: { ...report.operations, longestOutageMs },
});
const withSetup = (report: Report, setup: Partial<Report['plan']['setup']>): Report => ({
  ...report,
  plan: { ...report.plan, setup: { ...report.plan.setup, ...setup } },
});
const withEnvironment = (report: Report, other: Partial<Report['environment']>): Report => ({
  ...report,
  environment: { ...report.environment, ...other },
});

describe('the table', () => {
  test('says that a suite ended early, and is then inconclusive', () => {
    const { exitCode, text } = compare(suite('early', { partition: passed, stall: 'not-run' }));
    expect(text).toContain('a suite ended before stall');
    expect(exitCode).toBe(exitCodes.inconclusive);
  });

  test("has a row for each argument, the suite's order, and empty cells for what did not run", () => {
    suite('b/1', { 'all-delete': passed, 'node-stop': 'skipped' });
    suite('b/2', { 'plain-delete': passed });
    const a = suite('a', { partition: passed, 'all-delete': 'over-budget' });
    const ran = expect.stringContaining('0 of 1 failed');
    expect(table(join(dir, 'b'), a, suite('c', { partition: passed }))).toEqual([
      ['set-up', 'plain-delete', 'partition', 'all-delete'],
      ['b', ran, '', ran],
      ['a', '', ran, ''],
      ['c', '', ran, ''],
    ]);
  });

  test('names folders of one name by their paths', () => {
    const folders = ['x/report', 'y/report'].map((path) => suite(path, { partition: passed }));
    const { setups } = JSON.parse(compare(...folders, '--json').text);
    expect(setups).toMatchObject(folders.map((name) => ({ name })));
  });

  test('continues in further blocks where the terminal is too narrow', () => {
    const ids = ['held-delete', 'plain-delete', 'partition', 'node-drain', 'node-stop', 'stall'];
    const all = [...ids, 'failover', 'power-loss', 'disk-full', 'all-delete'];
    const { text } = compare(suite('wide', Object.fromEntries(all.map((id) => [id, passed]))));
    expect(text.match(/0 of 1 failed/g)).toHaveLength(all.length);
    expect(text.split('\n').filter((line) => line.length > 120)).toEqual([]);
  });

  test('opens the suites of earlier releases', () => {
    const names = ['8d6c3605', '5193963e', '0e00f318', '107f281d'];
    const rows = table(...names.map((name) => unpackReleased(`${name}-suite`, join(dir, name))));
    const ran = expect.stringMatching(/^✅ 0 of 1 failed<br>0 lost<br>outage /);
    expect(rows.slice(1)).toEqual(names.map((name) => [name, ran, ran]));
  });
});

describe('a cell', () => {
  test('counts the failed repeats, names the check, and has the range of the outage', () => {
    const folder = repeats(
      withOutage(passed, 2000),
      withOutage(failed, 7500),
      withOutage(passed, 3000),
    );
    expect(cell(folder)).toEqual(['❌ 1 of 3 failed', 'no-ghosts', '0 lost', 'outage 2.0s–7.5s']);
    expect(compare(folder).exitCode).toBe(0);
  });

  test('names the cause where it is known, and the lost writes', () => {
    const cause = wiped.checks.find((check) => check.cause)?.cause?.id;
    const [counts, failure, lost] = cell(repeats(wiped)) ?? [];
    expect([counts, failure?.split(' ')[0]]).toEqual(['❌ 1 of 1 failed', cause]);
    expect(lost).toMatch(new RegExp(`^≥?${wiped.operations.lost} lost$`));
  });

  test('says if its figures count a repeated or stalled attempt', () => {
    const faults = [...lossy.faults, { ...lossy.faults[0], id: 'f1.2' }];
    expect(cell(repeats({ ...lossy, faults }))?.[1]).toMatch(/ lost, with repeats$/);
    expect(cell(repeats(lossy))?.[1]).toMatch(/ lost$/);
    const part = { ...passed.operations, probes: [], workloads: [] };
    const marks = passed.faults.map(({ id }) => ({ faultId: id, stalled: true }));
    const attempts = { marks, marked: part, unmarked: part };
    expect(cell(repeats({ ...passed, attempts }))?.at(-1)).toMatch(/^outage .* \(host stalled\)$/);
  });

  test("says if a run failed before the column's fault", () => {
    const faults = failed.faults.map((one) => ({ ...one, name: 'replica-delete' }));
    expect(cell(repeats({ ...failed, faults }))).toEqual([
      'not tested',
      '1 failed before this fault',
    ]);
    expect(cell(repeats({ ...failed, faults }, failed))?.[0]).toBe(
      '❌ 1 of 1 failed, 1 failed before this fault',
    );
    expect(cell(repeats(failed))?.[0]).toBe('❌ 1 of 1 failed');
  });

  test.each([
    [null, 'no setting bounds the loss'],
    [5000, 'bounded by min-replicas-max-lag (5.0s)'],
  ])('says for either verdict whether a fence of %s ms bounds a loss', (ms, text) => {
    const writeFence = { setting: 'min-replicas-max-lag', ms };
    const fenced = (report) => ({
      ...report,
      faults: report.faults.map((one) => ({ ...one, name: 'master-delete', writeFence })),
    });
    for (const verdict of ['pass', 'fail'])
      expect(cell(repeats({ ...fenced(lossy), verdict }))).toContain(text);
    expect(cell(repeats(fenced(passed)))).not.toContain(text);
  });

  test('counts a run without a verdict neither as passed nor as failed', () => {
    expect(cell(repeats(undecided))).toEqual(['❔ 1 inconclusive']);
    const mixed = repeats(withOutage(passed, 2000), withOutage(undecided, 50_000));
    expect(cell(mixed)).toEqual(['❔ 0 of 1 failed, 1 inconclusive', '0 lost', 'outage 2.0s']);
    expect(compare(mixed).exitCode).toBe(exitCodes.inconclusive);
    expect(cell(repeats('error'))).toEqual(['💥 1 error']);
    expect(compare(repeats('error')).exitCode).toBe(exitCodes.error);
  });

  test('shows a loss that was allowed, or that an inconclusive run proved', () => {
    const lost = `${lossy.operations.lost} lost`;
    expect(cell(repeats({ ...lossy, verdict: 'pass' }))?.slice(0, 2)).toEqual([
      '⚠️ 0 of 1 failed',
      lost,
    ]);
    expect(cell(repeats({ ...lossy, verdict: 'inconclusive' }))).toEqual([
      '❔ 1 inconclusive',
      lost,
    ]);
  });

  test('does not show an unmeasured loss as none', () => {
    const checks = passed.checks.filter(({ id }) => id !== 'counter-continuity');
    expect(cell(repeats({ ...passed, checks }))).toContain('loss not measured');
  });

  test('marks a row that is not claimed, unless no claim excuses its failure', () => {
    const excused = suite('excused', { partition: { ...failed, verdict: 'pass' } }, false);
    expect(cell(excused)?.slice(0, 2)).toEqual(['1 of 1 failed (not required)', 'no-ghosts']);
    expect(cell(suite('beyond', { partition: failed }, false))?.[0]).toBe('❌ 1 of 1 failed');
  });

  test('keeps the outage through a plain Service apart from that of a client of the Sentinels', () => {
    const load = { ...passed.plan.load, through: 'master' };
    const through = { ...withOutage(passed, 9000), plan: { ...passed.plan, load } };
    const route = { workload: 'Deployment/shop', setting: 'HOST', service: 'front', detail: '' };
    const state = { before: 'writes', after: 'writes', isLoginAssumed: false } as const;
    const routes = [true, false].map((isPlain) => ({
      ...route,
      ...state,
      isPlain,
      isForWrites: true,
      outage: { ms: isPlain ? 4000 : 1000, ended: false },
    }));
    expect(cell(repeats({ ...withOutage(passed, 2000), routes }, through))?.slice(2)).toEqual([
      'outage 2.0s',
      'outage ≥4.0s via front',
      'outage 9.0s via master',
    ]);
  });

  test('counts a copy of a run once', () => {
    const folder = repeats(passed);
    cpSync(join(folder, '0'), join(folder, 'copy'), { recursive: true });
    expect(cell(folder)?.[0]).toBe('✅ 0 of 1 failed');
  });
});

describe('repeats', () => {
  test.each([
    ['topology', withEnvironment(passed, { topology: 'cluster' })],
    ['--set', withSetup(passed, { set: ['haproxy.enabled=true'] })],
    ['--values', withSetup(passed, { values: ['ha.yaml'] })],
  ])('are refused when they differ in %s, also under different rows', (fact, other) => {
    suite(`modes${fact}/1`, { partition: passed });
    suite(`modes${fact}/2`, { stall: other });
    expect(() => compare(join(dir, `modes${fact}`))).toThrow(
      `2/stall differs from the runs before it in ${fact};`,
    );
  });

  test('are flagged when they ran under different conditions', () => {
    const newer = withEnvironment(passed, { redis: '9.9.9' });
    expect(compare(repeats(passed, newer), '--markdown').text).toContain(
      'the repeats differ in server version',
    );
    expect(compare(repeats(passed, passed), '--markdown').text).not.toContain('differ');
  });
});

describe('two arguments', () => {
  const base = suite('base', { partition: passed, stall: passed });

  test('two suites keep the JSON and the exit code of their rows', () => {
    const head = suite('head', { partition: failed, stall: 'over-budget' });
    const { exitCode, text } = compare(base, head, '--json');
    expect(exitCode).toBe(exitCodes.inconclusive);
    expect(JSON.parse(text)).toMatchObject({
      regressed: false,
      rows: [{ id: 'partition', sideBySide: { verdicts: ['pass', 'fail'] } }],
      notCompared: [{ id: 'stall', verdict: 'inconclusive' }],
      columns: ['partition', 'stall'],
    });
  });

  test('two runs get no table of suites, and three are refused', () => {
    const two = [join(base, 'partition'), join(base, 'stall')];
    expect(compare(...two).text).toMatch(/^Side by side\n/);
    expect(() => compare(...two, '--report-dir', join(dir, 'no'))).toThrow('only for suites');
    expect(() => compare(base, ...two)).toThrow('partition is a single run');
    expect(() => parseArguments(['compare', 'a', 'b', 'c'])).toThrow('only one');
  });
});

describe('the page', () => {
  test("links each run, and keeps a folder's name as text", () => {
    const folders = ['1', '2'].map((run) => suite(`<b>a #1|/${run}`, { partition: passed }));
    const page = join(dir, 'page', 'report.html');
    compare(join(dir, '<b>a #1|'), '--report-dir', join(dir, 'page'));
    const text = readFileSync(page, 'utf8');
    const links = [...text.matchAll(/<a [^>]*href="([^"]*)"/g)].map(([, href = '']) =>
      fileURLToPath(new URL(href, pathToFileURL(page))),
    );
    expect(links).toEqual(folders.map((folder) => join(folder, 'partition', 'report.html')));
    expect(text).not.toContain('<b>a #');
    expect(readFileSync(join(dir, 'page', 'summary.md'), 'utf8')).toContain('| &lt;b&gt;a #1\\| |');
  });

  test.each(['.', '0', '0/partition'])('is not written over its input %s', (inner) => {
    const folder = repeats(passed);
    writeFileSync(join(folder, inner, '.redis-k8s-chaos'), '');
    expect(() => compare(folder, '--report-dir', join(folder, inner))).toThrow('part of the table');
    expect(existsSync(join(folder, '0/partition/report.json'))).toBe(true);
  });
});
