import { existsSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { UsageError } from '../model/errors.ts';
import type { SuiteRow } from '../model/suite.ts';
import { matrixPage } from '../report/html/matrix-page.ts';
import { buildMatrix, type FolderResult, type Matrix } from '../report/suite/matrix.ts';
import { matrixMarkdown } from '../report/suite/matrix-table.ts';
import { rowOf } from '../report/suite/suite.ts';
import { hasRun } from '../report/suite/suite-table.ts';
import { hasResult, isSuiteFolder, readStoredSuite } from './judge-suite.ts';
import { openReportFolder } from './report-folder.ts';
import { foldersBelow, readWholeReport, refuseInputs } from './stored-reports.ts';

const reportsIn = (folder: string) => foldersBelow(folder, ['report.json', 'suite.json']);

/** Whether a folder is a suite, or holds suites and no single run. */
export function holdsOnlySuites(folder: string): boolean {
  return reportsIn(folder).every(isSuiteFolder);
}

/**
 * One set-up for each folder, which is a suite or holds repeats of one.
 * @throws UsageError for a folder without a suite, with a single run, or with several set-ups
 */
export function matrixOfFolders(folders: readonly string[]): Matrix {
  const names = folders.map((folder) => basename(resolve(folder)));
  const areDistinct = new Set(names).size === names.length;
  return buildMatrix(
    folders.map((folder, at) => {
      const suites = reportsIn(folder).map((suite) => ({ suite, rows: rowsOf(suite) }));
      const all = suites.flatMap(({ suite, rows }) => resultsOf(suite, rows));
      const notRun = suites
        .flatMap(({ rows }) => rows)
        .flatMap(({ id, outcome }) => (outcome === 'not-run' ? id : []));
      // A merged suite has copies of the runs of its parts, and a copy is no repeat.
      const copies = Map.groupBy(all, ({ row, report, folder }) =>
        report ? `${row.id} ${report.run.id} ${report.run.startedAt}` : `${row.id} ${folder}`,
      );
      const results = [...copies.values()].flatMap((same) => same.slice(0, 1));
      return { name: (areDistinct && names[at]) || folder, results, notRun };
    }),
  );
}

function rowsOf(suite: string): readonly SuiteRow[] {
  if (!isSuiteFolder(suite)) {
    throw new UsageError(
      `${suite} is a single run, or a row of a suite that has not ended; the table takes only suites, and two runs are compared as BASE HEAD`,
    );
  }
  return readStoredSuite(suite).rows;
}

function resultsOf(suite: string, rows: readonly SuiteRow[]): readonly FolderResult[] {
  return rows.filter(hasRun).map((row) => {
    if (!hasResult(row)) return { row, report: null, folder: suite };
    const folder = join(suite, row.report);
    const report = readWholeReport(folder);
    return { row: rowOf(row, report), report, folder };
  });
}

/**
 * Writes the page, whose links lead to the runs where they are, and the table as Markdown.
 * @param folders those that the matrix was read from
 * @throws UsageError when `reportDir` holds one of them or cannot be used, WriteError
 */
export function writeMatrix(matrix: Matrix, folders: readonly string[], reportDir: string): void {
  const runs = matrix.setups.flatMap(({ cells }) => cells.flat().map(({ folder }) => folder));
  refuseInputs([...folders.flatMap(reportsIn), ...runs], reportDir, 'part of the table');
  const target = openReportFolder(reportDir);
  const linkOf = (folder: string) => {
    const page = resolve(folder, 'report.html');
    const steps = relative(target.path, page).split(sep);
    return existsSync(page) ? steps.map(encodeURIComponent).join('/') : null;
  };
  target.useReserve();
  target.write('summary.md', matrixMarkdown(matrix));
  target.write('report.html', matrixPage(matrix, linkOf));
}
