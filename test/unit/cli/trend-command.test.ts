import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { mergeCommand } from '../../../src/cli/merge-command.ts';
import { trendCommand } from '../../../src/cli/trend-command.ts';
import { UsageError } from '../../../src/model/errors.ts';
import type { Report } from '../../../src/model/report.ts';
import type { Trend } from '../../../src/report/trend/trend.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { nightReport, nightReports } from '../report/trend/nights.ts';

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => runner[Symbol.dispose]());

const at = (path: string) => join(runner.dir, path);
function write(path: string, content: unknown): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), typeof content === 'string' ? content : JSON.stringify(content));
}
function store(folder: string, reports: readonly Report[]): void {
  for (const report of reports) write(`${folder}/${report.run.id}/report.json`, report);
}
function trend(folders: readonly string[], ...flags: string[]): number {
  const output = flags.includes('--report-dir') ? [] : ['--report-dir', at('out')];
  const invocation = parseArguments(['trend', ...folders.map(at), ...output, ...flags]);
  if (invocation.command !== 'trend') throw new Error('not a trend');
  return trendCommand(invocation);
}
const written = () => JSON.parse(readFileSync(at('out/trend.json'), 'utf8')) as Trend;

test('exits 1 for a confirmed move, unless it is within --threshold', () => {
  store('h', [...nightReports(1, 10), ...nightReports(11, 13, { promotionsMs: [6000] })]);
  expect(trend(['h'], '--json')).toBe(1);
  expect(JSON.parse(runner.log())).toEqual(written());
  expect(readFileSync(at('out/report.html'), 'utf8')).toContain('Worse since 2026-01-11');
  expect(trend(['h'], '--threshold', '60', '--markdown')).toBe(0);
  expect(runner.log()).toContain(readFileSync(at('out/summary.md'), 'utf8'));
});

test.each([
  ['pass', 0],
  ['fail', 1],
  ['inconclusive', 2],
  ['error', 3],
] as const)('a latest night with %s exits %i', (verdict, code) => {
  store('h', [nightReport(1, { verdict: 'fail' }), nightReport(2, { verdict })]);
  expect(trend(['h'])).toBe(code);
});

test('--fail-on warning looks at the latest night', () => {
  const warnings = [{ id: 'slow-endpoint-switch' as const, message: 'slow', evidence: [] }];
  store('h', [nightReport(1, { warnings })]);
  expect([trend(['h']), trend(['h'], '--fail-on', 'warning')]).toEqual([0, 1]);
  store('h', [nightReport(2)]);
  expect(trend(['h'], '--fail-on', 'warning')).toBe(0);
});

test('--night-gap 0s makes each run a night', () => {
  store('h', [nightReport(1, { seed: 1 }), nightReport(1, { seed: 2 })]);
  trend(['h'], '--night-gap', '0s');
  expect(written().nights).toEqual(['2026-01-01 03:01', '2026-01-01 03:02']);
  expect(() => trend(['h'], '--night-gap', '3')).toThrow(/--night-gap: expected a duration/);
});

test('a merged folder gives the trend of its runs; merged.json alone counts no figure', () => {
  store('h', nightReports(1, 3));
  trend(['h']);
  const ofRuns = written();
  mergeCommand({ reportDirs: [at('h')], reportDir: at('merged'), json: false });
  trend(['merged']);
  expect(written()).toEqual(ofRuns);
  rmSync(at('merged/reports.json'));
  trend(['merged', 'h', 'h']);
  expect(written()).toEqual(ofRuns);
  trend(['merged']);
  expect(written().series[0]?.nights.map(({ counted }) => counted)).toEqual([false, false, false]);
});

test('the skipped and unclaimed rows of a suite decide nothing', () => {
  const rows = [
    ['master-delete', 'pass', 'pass', true],
    ['node-stop', 'error', 'skipped', true],
    ['partition', 'inconclusive', 'inconclusive', false],
  ] as const;
  for (const [seed, [name, verdict]] of rows.entries()) {
    write(`h/1/${name}/report.json`, nightReport(1, { seed, verdict, faults: { name } }));
  }
  write('h/1/suite.json', {
    rows: rows.map(([report, , outcome, claimed]) => ({ report, outcome, claimed })),
  });
  expect(trend(['h'])).toBe(0);
  expect(written().series.map(({ label }) => label)).toEqual(['master-delete', 'partition']);
});

test.each(['with their evidence', 'as report.json alone'])('reads earlier releases %s', (how) => {
  for (const name of ['aa341914', '11f00d1b']) {
    const path = join(import.meta.dirname, `../../fixtures/released-reports/${name}.json.br`);
    const files: object = JSON.parse(brotliDecompressSync(readFileSync(path)).toString());
    for (const [file, text] of Object.entries(files)) {
      if (file === 'report.json' || how.includes('evidence')) write(`h/${name}/${file}`, text);
    }
  }
  expect(trend(['h'], '--night-gap', '0s')).toBe(0);
  const measured = { promotion: {}, outage: {}, lost: { value: 0 } };
  expect(written().series.flatMap(({ nights }) => nights)).toMatchObject([
    { counted: true, figures: measured },
    { counted: true, figures: measured },
  ]);
});

const good = nightReport(1);
test.each<[string, unknown, RegExp]>([
  ['other.txt', '', /bad contains no report\.json/],
  ['report.json', '{"schemaVersion":', /cannot read .*bad.report\.json/],
  ['report.json', { ...good, operations: undefined }, /operations is missing/],
  ['report.json', { ...good, plan: { ...good.plan, setup: undefined } }, /plan\/setup is missing/],
  ['report.json', { ...good, run: { ...good.run, startedAt: 'then' } }, /startedAt is no time/],
  ['merged.json', {}, /merged\.json is not a complete report: \/runs is missing/],
])('a bad %s is a usage error, and nothing is written (%#)', (file, content, message) => {
  store('h', [good]);
  write(`bad/${file}`, content);
  expect(() => trend(['h', 'bad'])).toThrow(UsageError);
  expect(() => trend(['h', 'bad'])).toThrow(message);
  expect(existsSync(at('out'))).toBe(false);
});

test('refuses a file, a missing folder, and to overwrite a night', () => {
  store('h', [good]);
  write('h/r1s1/.redis-k8s-chaos', '');
  expect(() => trend(['h/r1s1/report.json'])).toThrow(/is a file; name the folder/);
  expect(() => trend(['nowhere'])).toThrow(/there is no folder/);
  expect(() => trend(['h'], '--report-dir', at('h/r1s1'))).toThrow(/part of the trend/);
  expect(existsSync(at('h/r1s1/report.json'))).toBe(true);
});
