import { copyFileSync, existsSync, readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { UsageError, WriteError } from '../model/errors.ts';
import { isMap } from '../model/json-value.ts';
import type { SuiteReport } from '../model/suite.ts';
import type { StoredPart, SuiteHead } from '../model/suite-part.ts';
import { shownIn } from '../platform/outlet.ts';
import { marker, prepareFile } from '../platform/own-files.ts';
import { type CommentedRun, commentFile, overviewComment } from '../report/comment.ts';
import { suitePage } from '../report/html/suite-page.ts';
import type { PartResult } from '../report/merge/merge-parts.ts';
import { isDeciding } from '../report/suite/suite.ts';
import { suiteMarkdown } from '../report/suite/suite-table.ts';
import { hasResult, isSuiteFolder, readStoredSuite } from './judge-suite.ts';
import { makeWayForPatch, openReportFolder, type ReportFolder } from './report-folder.ts';
import { foldersBelow, readStoredReport, refuseInputs } from './stored-reports.ts';

/**
 * The parts of a suite in and below some folders; empty when there is none.
 * @throws UsageError for a damaged part, for one inside `reportDir`, and for other reports among parts
 */
export function partsBelow(
  reportDirs: readonly string[],
  reportDir: string,
): readonly PartResult[] {
  const found = reportDirs.flatMap((folder) => foldersBelow(folder, ['report.json', 'suite.json']));
  const parts = found.filter(isSuiteFolder).flatMap(readPart);
  if (parts.length === 0) return [];
  const folders = parts.map(({ folder }) => folder);
  refuseInputs(folders, reportDir, 'to be merged');
  const isLastResult = (folder: string) =>
    resolve(folder) === resolve(reportDir) && isSuiteFolder(folder);
  const other = found.find((folder) => !folders.includes(folder) && !isLastResult(folder));
  if (other !== undefined) {
    throw new UsageError(
      `${folders[0]} is a part of a suite and ${other} is not; merge the parts on their own`,
    );
  }
  return parts;
}

function readPart(folder: string): readonly PartResult[] {
  const report = readStoredSuite(folder);
  const { part }: SuiteHead = report.suite;
  if (part === undefined) return [];
  if (!isPart(part) || !isMap(report.tool)) {
    throw new UsageError(`${join(folder, 'suite.json')} is not a part that this version can merge`);
  }
  const runs = report.rows.flatMap(({ id, report: run }) =>
    run === null ? [] : [[id, readStoredReport(join(folder, run))] as const],
  );
  return [{ folder, part, report, runs: new Map(runs) }];
}

/** Every part has a row, so a missing one always shows in the table. */
function isPart(part: StoredPart): boolean {
  if (!isMap(part) || !Array.isArray(part.rows) || !part.rows.every(isMap)) return false;
  const indexes = new Set(part.rows.flatMap((row) => row.part ?? []));
  return indexes.size === part.count && indexes.has(part.index);
}

/** A full disk can leave a row without its report. */
function runsIn({ path }: ReportFolder, { rows }: SuiteReport): readonly CommentedRun[] {
  return rows
    .filter((row) => hasResult(row) && existsSync(join(path, row.id, 'report.json')))
    .map((row) => ({
      name: row.id,
      report: readStoredReport(join(path, row.id)),
      decides: isDeciding(row),
    }));
}

export function writeSuite(folder: ReportFolder, given: SuiteReport): void {
  const report = shownIn(given);
  folder.write('suite.json', `${JSON.stringify(report, null, 2)}\n`);
  const summary = suiteMarkdown(report);
  folder.write('summary.md', summary);
  folder.write(commentFile, overviewComment(report, summary, runsIn(folder, report)));
  folder.write('report.html', suitePage(report));
}

/**
 * Writes the folder of a whole suite, with each row's report, so that its links work and `check`,
 * `compare` and `trend` take it.
 * @throws UsageError when `reportDir` cannot be used, WriteError
 */
export function writeMergedSuite(
  report: SuiteReport,
  parts: readonly PartResult[],
  reportDir: string,
): void {
  const merged = openReportFolder(reportDir);
  for (const { folder, runs } of parts) {
    for (const id of runs.keys()) {
      const target = join(merged.path, id);
      try {
        const entries = readdirSync(join(folder, id), { recursive: true, withFileTypes: true });
        const names = entries
          .filter((entry) => entry.isFile() && entry.name !== marker)
          .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
        for (const name of names) makeWayForPatch(join(merged.path, name));
        for (const name of names) {
          prepareFile(join(merged.path, name));
          copyFileSync(join(folder, name), join(merged.path, name));
        }
      } catch (cause) {
        throw new WriteError(target, cause);
      }
    }
  }
  merged.useReserve();
  writeSuite(merged, report);
}
