import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { checkCommand } from '../../../src/cli/check-command.ts';
import { compareCommand } from '../../../src/cli/compare-command.ts';
import type { Report } from '../../../src/model/report.ts';
import type { SuiteReport } from '../../../src/model/suite.ts';
import { exitCodes } from '../../../src/model/verdict/verdict.ts';
import { buildSuite, emptyRow, type RowResult, rowOf } from '../../../src/report/suite/suite.ts';
import { type RunName, storedRun } from '../checker/stored/stored-run.ts';

/** Goal: `check` and `compare` take the folder that `suite` wrote, row by row. */

const dir = mkdtempSync(join(tmpdir(), 'rkc-suite-folder-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const headOf = (id: string) =>
  ({ id, fault: 'master-delete', hold: 'auto', claimed: true }) as const;
const overBudget = { row: emptyRow(headOf('partition'), 'over-budget', 'no time'), report: null };

let suites = 0;

/** A suite whose rows are recorded runs. */
function suiteOf(
  runs: Readonly<Record<string, RunName>>,
  { others = [], errors = [] }: { others?: readonly RowResult[]; errors?: readonly string[] } = {},
): string {
  const folder = join(dir, `suite-${suites++}`);
  const results = Object.entries(runs).map(([id, name]) => {
    const { files, report } = storedRun(name);
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, id, file)), { recursive: true });
      writeFileSync(join(folder, id, file), text);
    }
    return { row: rowOf(headOf(id), report), report };
  });
  const suite = { id: 's', seed: 7, startedAt: '', wallMs: 1, budgetMs: null, interrupted: false };
  const tool = { version: '0' };
  const report = buildSuite({ tool, suite, results: [...results, ...others], errors });
  writeFileSync(join(folder, 'suite.json'), JSON.stringify(report));
  return folder;
}

function printed(command: () => number) {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    return { exitCode: command(), text: write.mock.calls.map(([text]) => text).join('') };
  } finally {
    write.mockRestore();
  }
}

describe('check', () => {
  const check = (reportDir: string, json = true) =>
    printed(() => checkCommand({ reportDir, json }));

  test('judges every row again, and keeps those that did not run', () => {
    const folder = suiteOf({ 'held-delete': 'cluster' }, { others: [overBudget] });
    const { exitCode, text } = check(folder, false);
    expect(exitCode).toBe(0);
    expect(text).toMatch(/^held-delete +passed.*\npartition +over budget/m);
  });

  test('does not pass a row whose evidence is gone, and says that it was changed', () => {
    const folder = suiteOf({ 'held-delete': 'cluster' });
    writeFileSync(join(folder, 'held-delete/history.ndjson'), '');
    const { exitCode, text } = check(folder);
    expect(exitCode).toBe(exitCodes.inconclusive);
    expect((JSON.parse(text) as SuiteReport).reasons.join('\n')).toMatch(
      /^held-delete: the evidence was changed/m,
    );
  });

  test("keeps the suite's own error", () => {
    const folder = suiteOf({ 'held-delete': 'standalone' }, { errors: ['cannot clean up'] });
    expect(JSON.parse(check(folder).text)).toMatchObject({
      verdict: 'error',
      reasons: ['cannot clean up'],
    });
  });

  test('refuses a damaged suite.json, and a row that points outside the folder', () => {
    const folder = suiteOf({ 'held-delete': 'standalone' });
    const file = join(folder, 'suite.json');
    appendFileSync(file, '}');
    expect(() => check(folder)).toThrow(/cannot read .*suite\.json/);
    const rows = [{ ...overBudget.row, outcome: 'pass', report: '../other' }];
    writeFileSync(file, JSON.stringify({ schemaVersion: 1, suite: {}, reasons: [], rows }));
    expect(() => check(folder)).toThrow('is not a suite that this version can check');
  });
});

describe('compare', () => {
  const compare = (base: string, head: string) =>
    printed(() =>
      compareCommand({ base, head, thresholdPercent: 20, markdown: false, json: false }),
    );
  const rows = { 'held-delete': 'cluster', partition: 'two-masters' } as const;
  const base = suiteOf(rows);

  test('compares each row with the same row of the base', () => {
    const { exitCode, text } = compare(base, suiteOf(rows));
    expect(exitCode).toBe(0);
    expect(text.match(/^[\w-]+:\nNot worse/gm)).toHaveLength(2);
  });

  test('fails when one row is worse', () => {
    const head = suiteOf(rows);
    const { report } = storedRun('cluster');
    const checks = report.checks.map((check) =>
      check.id === 'data-kept' ? { ...check, verdict: 'fail' as const } : check,
    );
    const worse: Report = { ...report, verdict: 'fail', checks };
    // Without its evidence a report is taken as it is.
    rmSync(join(head, 'held-delete/events.ndjson'));
    writeFileSync(join(head, 'held-delete/report.json'), JSON.stringify(worse));
    const { exitCode, text } = compare(base, head);
    expect(exitCode).toBe(exitCodes.fail);
    expect(text).toMatch(/^held-delete:\nWorse than the base.*data-kept/);
  });

  test('is inconclusive when a row of the base was asked for and did not run', () => {
    const one = { 'held-delete': 'cluster' } as const;
    const { exitCode, text } = compare(base, suiteOf(one, { others: [overBudget] }));
    expect(exitCode).toBe(exitCodes.inconclusive);
    expect(text).toContain('partition: over budget here: no time');
    expect(compare(base, suiteOf(one)).exitCode).toBe(0);
  });

  test('compares a single run with the row of its fault', () => {
    expect(compare(base, join(base, 'partition')).text).toMatch(/^two-masters:\nNot worse/);
  });

  test('refuses suites without a row in common', () => {
    expect(() => compare(base, suiteOf({ stall: 'standalone' }))).toThrow('no fault in common');
  });
});
