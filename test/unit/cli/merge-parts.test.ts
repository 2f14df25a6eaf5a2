import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { mergeCommand } from '../../../src/cli/merge-command.ts';
import type { RowOutcome, SuiteReport } from '../../../src/model/suite.ts';
import type { AssignedRow, StoredPart } from '../../../src/model/suite-part.ts';
import { exitCodeFor, exitCodes } from '../../../src/model/verdict/verdict.ts';
import { buildSuite, emptyRow, type RowResult, rowOf } from '../../../src/report/suite/suite.ts';
import { suiteText } from '../../../src/report/suite/suite-table.ts';
import { rowsOfPart } from '../../../src/trials/suite/parts.ts';
import { storedRun } from '../checker/stored/stored-run.ts';

/** Goal: merged parts give what one whole suite gives, and never a pass for less than that. */

const dir = mkdtempSync(join(tmpdir(), 'rkc-merge-parts-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const head = (id: string, part: number | null, claimed = true): AssignedRow => ({
  id,
  fault: 'master-delete',
  hold: 'auto',
  claimed,
  part,
});
const rows = [
  head('held-delete', 2),
  head('partition', 3),
  head('node-stop', null),
  head('stall', 2),
  head('all-delete', 1, false),
];
const { report: run } = storedRun('standalone');
const tool = { version: '0' };
const suite = { id: 's', seed: 7, startedAt: '', wallMs: 1, budgetMs: null, interrupted: false };

type Outcomes = Readonly<Record<string, RowOutcome>>;

function resultsOf(some: readonly AssignedRow[], outcomes: Outcomes): readonly RowResult[] {
  return some.map((row) => {
    const outcome = row.part === null ? 'skipped' : (outcomes[row.id] ?? 'pass');
    return outcome === 'skipped' || outcome === 'not-run'
      ? { row: emptyRow(row, outcome, 'why'), report: null }
      : { row: { ...rowOf(row, run), outcome }, report: run };
  });
}

interface Variant {
  readonly outcomes?: Outcomes;
  readonly errors?: readonly string[];
  readonly part?: Partial<StoredPart>;
  readonly suite?: Partial<SuiteReport['suite']>;
}

function partOf(index: number, variant: Variant = {}): SuiteReport {
  const part = { index, count: 3, rows, settingsSha256: 'a', setupSha256: 'b', ...variant.part };
  const results = resultsOf(rowsOfPart(rows, part), variant.outcomes ?? {});
  const { errors = [] } = variant;
  return buildSuite({ tool, suite: { ...suite, ...variant.suite, part }, results, errors });
}

function merge(parts: readonly SuiteReport[]) {
  const folder = mkdtempSync(join(dir, 'matrix-'));
  const write = (name: string, content: object) => {
    const path = join(folder, 'parts', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(content));
  };
  for (const [at, part] of parts.entries()) {
    write(`${at}/suite.json`, part);
    for (const { report } of part.rows) if (report) write(`${at}/${report}/report.json`, run);
  }
  const reportDir = join(folder, 'merged');
  const stdout = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const exitCode = mergeCommand({ reportDirs: [join(folder, 'parts')], reportDir, json: true });
    const report = JSON.parse(String(stdout.mock.calls[0]?.[0])) as SuiteReport;
    return { exitCode, report, reportDir };
  } finally {
    stdout.mockRestore();
  }
}

test.each<readonly [Outcomes, string]>([
  [{}, 'pass'],
  [{ 'all-delete': 'fail' }, 'pass'],
  [{ stall: 'fail', partition: 'inconclusive' }, 'fail'],
  [{ partition: 'inconclusive' }, 'inconclusive'],
  [{ stall: 'fail', partition: 'error' }, 'error'],
  [{ 'held-delete': 'skipped', partition: 'skipped', stall: 'skipped' }, 'inconclusive'],
])('parts with %j are the whole suite: %s', (outcomes, verdict) => {
  const whole = buildSuite({ tool, suite, results: resultsOf(rows, outcomes), errors: [] });
  const { report, exitCode, reportDir } = merge([3, 1, 2].map((at) => partOf(at, { outcomes })));
  expect({ ...report, suite }).toEqual(whole);
  expect(report.verdict).toBe(verdict);
  expect(exitCode).toBe(exitCodeFor(whole));
  expect(existsSync(join(reportDir, 'all-delete/report.json'))).toBe(true);
});

test('a part with only unclaimed rows passes when they ran, and says that it is a part', () => {
  expect(suiteText(partOf(1), 'r')).toMatch(/^PASS.*This is part 1 of 3/ms);
  expect(partOf(1, { outcomes: { 'all-delete': 'skipped' } }).verdict).toBe('inconclusive');
});

test('a missing part is inconclusive, even one with only unclaimed rows', () => {
  const { report, exitCode } = merge([partOf(2), partOf(3)]);
  expect(exitCode).toBe(exitCodes.inconclusive);
  expect(report.reasons).toEqual(['not run: all-delete (missing: part 1 of 3)']);
});

test('a missing part does not hide a failure', () => {
  expect(merge([partOf(2, { outcomes: { stall: 'fail' } })]).exitCode).toBe(exitCodes.fail);
});

test('an interrupted part is inconclusive', () => {
  const cut = partOf(1, { outcomes: { 'all-delete': 'not-run' }, suite: { interrupted: true } });
  expect(merge([cut, partOf(2), partOf(3)]).exitCode).toBe(exitCodes.inconclusive);
});

test("keeps a part's own error", () => {
  const { report } = merge([partOf(1), partOf(2, { errors: ['cannot clean up'] }), partOf(3)]);
  expect(report).toMatchObject({ verdict: 'error', reasons: ['part 2 of 3: cannot clean up'] });
});

test('names each seed where the parts drew their own', () => {
  const { report } = merge([partOf(1), partOf(2, { suite: { seed: 8 } })]);
  expect(suiteText(report, 'r')).toContain('seeds 7 (part 1), 8 (part 2)');
});

test.each([
  ['a part twice', partOf(1), 'part 1 of 3 is given twice'],
  ['other settings', partOf(2, { part: { settingsSha256: 'c' } }), 'differ in the settings'],
  ['other manifests', partOf(2, { part: { setupSha256: 'c' } }), 'differ in the manifests'],
  ['other rows', partOf(2, { part: { rows: rows.toReversed() } }), 'differ in the rows'],
  ['another version', { ...partOf(2), tool: { version: '1' } }, 'differ in the version'],
  ['a damaged part', partOf(2, { part: { count: 4 } }), 'is not a part that this version'],
  ['a part without its rows', { ...partOf(2), rows: [] }, 'lacks its row held-delete'],
  ['a whole suite', { ...partOf(2), suite }, 'merge the parts on their own'],
])('refuses %s', (_, other, message) => {
  expect(() => merge([partOf(1), other])).toThrow(message);
});
