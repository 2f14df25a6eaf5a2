import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError, UsageError } from '../model/errors.ts';
import { isMap } from '../model/json-value.ts';
import type { Report } from '../model/report.ts';
import type { SuiteReport, SuiteRow } from '../model/suite.ts';
import { buildSuite, type RowResult, rowOf } from '../report/suite/suite.ts';
import { evidenceRemarks } from './judge-stored.ts';
import { migrateSuite } from './migrate.ts';

export function isSuiteFolder(folder: string): boolean {
  return existsSync(join(folder, 'suite.json')) && !existsSync(join(folder, 'report.json'));
}

/** Whether a row has the result of a run, as opposed to one that was skipped or interrupted. */
export function hasResult(row: SuiteRow): row is SuiteRow & { readonly report: string } {
  return row.report !== null && row.outcome !== 'skipped' && row.outcome !== 'not-run';
}

/**
 * suite.json in today's shape.
 * @throws UsageError when this version cannot read it
 */
export function readStoredSuite(folder: string): SuiteReport {
  const path = join(folder, 'suite.json');
  let suite: SuiteReport;
  try {
    suite = JSON.parse(readFileSync(path, 'utf8')) as SuiteReport;
  } catch (cause) {
    throw new UsageError(`cannot read ${path}: ${describeError(cause)}`, { cause });
  }
  const isSuite =
    suite?.schemaVersion === 1 &&
    isMap(suite.suite) &&
    Array.isArray(suite.reasons) &&
    Array.isArray(suite.errors ?? []) &&
    Array.isArray(suite.rows) &&
    suite.rows.every(isRow);
  if (!isSuite) throw new UsageError(`${path} is not a suite that this version can check`);
  return migrateSuite(suite);
}

/** A row's report is the folder of its name, so the file cannot point outside the suite. */
function isRow(row: unknown): boolean {
  if (!isMap(row) || typeof row.id !== 'string' || typeof row.outcome !== 'string') return false;
  return /^[\w-]+$/.test(row.id) && (row.report === null || row.report === row.id);
}

/**
 * The suite with each row judged again by `judge`. Rows without a result stay as they are.
 * @throws UsageError when the suite, or the report of one of its rows, cannot be read
 */
export function judgeSuiteAgain(folder: string, judge: (reportDir: string) => Report): SuiteReport {
  const stored = readStoredSuite(folder);
  const results = stored.rows.map((row): RowResult => {
    if (!hasResult(row)) return { row, report: null };
    const report = judge(join(folder, row.report));
    const isUntested = row.decides && report.verdict !== 'pass' && report.faults.length === 0;
    const { ranAgain } = row;
    const kept = { ...(isUntested && { decides: true as const }), ...(ranAgain && { ranAgain }) };
    return { row: { ...rowOf(row, report), ...kept }, report };
  });
  const { errors = [] } = stored;
  const suite = buildSuite({ tool: stored.tool, suite: stored.suite, results, errors });
  const remarks = results.flatMap(({ row, report }) =>
    report ? evidenceRemarks(report).map((line) => `${row.id}: ${line}`) : [],
  );
  return {
    ...suite,
    environment: suite.environment ?? stored.environment,
    reasons: [...suite.reasons, ...remarks],
  };
}
