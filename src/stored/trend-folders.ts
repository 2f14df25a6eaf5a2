import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { describeError, UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { firstViolation, type TypeOf } from '../model/schema/nodes.ts';
import { comparedParts, mergedRuns, suiteRows, trendParts } from '../model/schema/report.ts';
import { commentFile, overviewComment } from '../report/comment.ts';
import { buildTrend, type Trend, type TrendOptions } from '../report/trend/trend.ts';
import { trendPage } from '../report/trend/trend-page.ts';
import { type TrendRun, trendRunOf, trendRunOfMerged } from '../report/trend/trend-run.ts';
import { trendMarkdown } from '../report/trend/trend-table.ts';
import { migrateReport } from './migrate.ts';
import { checkReportFolder, openReportFolder } from './report-folder.ts';
import { withFaultList } from './stored-fault-list.ts';
import { foldersBelow, readWholeReport, refuseInputs } from './stored-reports.ts';

/**
 * The trend of the runs in and below some folders: those of runs, of suites and of merges.
 * @throws UsageError for a folder without a report, for a damaged one, and for a `reportDir` that
 * cannot be used
 */
export function trendOfFolders(
  reportDirs: readonly string[],
  options: TrendOptions & { readonly reportDir: string },
): Trend {
  const found = reportDirs.flatMap((folder) =>
    foldersBelow(folder, ['report.json', 'merged.json']),
  );
  refuseInputs(found, options.reportDir, 'part of the trend');
  checkReportFolder(options.reportDir);
  const folders = [...new Map(found.map((path) => [resolve(path), path]))]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([, path]) => path);
  const has = (file: string) => (folder: string) => existsSync(join(folder, file));
  const merged = folders.filter((folder) => !has('report.json')(folder));
  // Of a run that is there twice the first counts, so the fuller sources come first.
  const runs = [
    ...folders.filter(has('report.json')).flatMap(runOfFolder),
    ...merged.filter(has('reports.json')).flatMap(runsOfMerge),
    ...merged.flatMap((folder) => {
      const path = join(folder, 'merged.json');
      return valid(path, mergedRuns, readJson(path)).runs.map((run) =>
        dated(path, trendRunOfMerged(run)),
      );
    }),
  ];
  if (runs.length === 0) throw new UsageError(`${reportDirs.join(', ')}: no fault was run`);
  return buildTrend(runs, options);
}

/** @throws WriteError */
export function writeTrend(trend: Trend, reportDir: string): void {
  const folder = openReportFolder(reportDir);
  folder.useReserve();
  folder.write('trend.json', `${JSON.stringify(trend, null, 2)}\n`);
  const summary = trendMarkdown(trend);
  folder.write('summary.md', summary);
  folder.write(commentFile, overviewComment(trend, summary));
  folder.write('report.html', trendPage(trend));
}

/** Nothing for a row that its suite skipped or broke off, although that leaves a report too. */
function runOfFolder(folder: string): readonly TrendRun[] {
  const suite = join(dirname(resolve(folder)), 'suite.json');
  const rows = existsSync(suite) ? valid(suite, suiteRows, readJson(suite)).rows : [];
  const row = rows.find(({ report }) => report === basename(resolve(folder)));
  if (row?.outcome === 'skipped' || row?.outcome === 'not-run') return [];
  return [runOf(join(folder, 'report.json'), readWholeReport(folder), row?.claimed)];
}

function runsOfMerge(folder: string): readonly TrendRun[] {
  const path = join(folder, 'reports.json');
  return [readJson(path)].flat().map((report) => {
    valid(path, comparedParts, report);
    return runOf(path, migrateReport(withFaultList(report as Report)));
  });
}

function runOf(path: string, report: Report, claimed?: boolean): TrendRun {
  valid(path, trendParts, report);
  return dated(path, trendRunOf(report, claimed));
}

function dated(path: string, run: TrendRun): TrendRun {
  if (!Number.isNaN(Date.parse(run.startedAt))) return run;
  throw incomplete(path, `startedAt is no time: ${JSON.stringify(run.startedAt)}`);
}

function valid<Node extends Parameters<typeof firstViolation>[0]>(
  path: string,
  node: Node,
  value: unknown,
): TypeOf<Node> {
  const lack = firstViolation(node, value);
  if (lack !== null) throw incomplete(path, lack);
  return value as TypeOf<Node>;
}

function incomplete(path: string, lack: string): UsageError {
  return new UsageError(`${path} is not a complete report: ${lack}; restore it or leave it out`);
}

export function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw new UsageError(`cannot read ${path}: ${describeError(cause)}`, { cause });
  }
}
