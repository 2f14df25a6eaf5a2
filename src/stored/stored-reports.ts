import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { describeError, UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { firstViolation } from '../model/schema/nodes.ts';
import { comparedParts } from '../model/schema/report.ts';
import { toolVersion } from '../platform/tool-version.ts';
import { earlierFolder } from './folder-claim.ts';
import { judgeAgain } from './judge-stored.ts';
import { isOfEarlierRelease, migrateReport } from './migrate.ts';
import { historyPath } from './stored-evidence.ts';
import { withFaultList } from './stored-fault-list.ts';

/**
 * report.json as it was written, with its list of faults.
 * @throws UsageError when there is no report that this version can read
 */
export function readStoredReport(reportDir: string): Report {
  const path = join(reportDir, 'report.json');
  let report: Report;
  try {
    report = JSON.parse(readFileSync(path, 'utf8')) as Report;
  } catch (cause) {
    throw new UsageError(`cannot read ${path}: ${describeError(cause)}`, { cause });
  }
  const isReport = report?.schemaVersion === 1 && report.plan && report.environment && report.run;
  if (!isReport) throw new UsageError(`${path} is not a report that this version can check`);
  return withFaultList(report);
}

/**
 * A report that has everything that comparing and merging need. One of another version is judged
 * again where its evidence is there, so that it has the verdict and the figures that `check` gives.
 * @throws UsageError naming the part that is missing
 */
export function readWholeReport(reportDir: string): Report {
  const report = readStoredReport(reportDir);
  const lack = firstViolation(comparedParts, report);
  if (lack !== null) {
    throw new UsageError(
      `${join(reportDir, 'report.json')} is not a complete report: ${lack}; name a folder as a run wrote it`,
    );
  }
  const isCurrent = report.tool.version === toolVersion && !isOfEarlierRelease(report);
  const hasEvidence =
    existsSync(join(reportDir, 'events.ndjson')) && existsSync(historyPath(reportDir, report.plan));
  return !isCurrent && hasEvidence ? judgeAgain(reportDir, report) : migrateReport(report);
}

/**
 * How deep below the named folder a report may be, because the artifacts of a matrix are unpacked
 * into subfolders.
 */
const maxDepth = 3;

/**
 * The reports in a folder, which is itself a report or holds several (a baseline, the artifacts of
 * a matrix). Sorted by path, so that the order in which they were made does not matter.
 * @throws UsageError when there is none
 */
export function reportsBelow(folder: string): readonly [Report, ...Report[]] {
  const [first, ...rest] = foldersBelow(folder, ['report.json']);
  return [readWholeReport(first), ...rest.map((path) => readWholeReport(path))];
}

/**
 * The folders in and below one that hold one of `files`.
 * @throws UsageError when there is none
 */
export function foldersBelow(
  folder: string,
  files: readonly string[],
): readonly [string, ...string[]] {
  if (!existsSync(folder)) throw new UsageError(`there is no folder ${folder}`);
  if (!statSync(folder).isDirectory()) {
    throw new UsageError(`${folder} is a file; name the folder of a report`);
  }
  const [first, ...rest] = search(folder, files, 0);
  if (first === undefined) {
    throw new UsageError(
      `${folder} contains no report.json, neither directly nor in a folder below`,
    );
  }
  return [first, ...rest];
}

function search(folder: string, files: readonly string[], depth: number): string[] {
  if (files.some((file) => existsSync(join(folder, file)))) return [folder];
  if (depth >= maxDepth) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== earlierFolder)
    .map(({ name }) => name)
    .sort()
    .flatMap((name) => search(join(folder, name), files, depth + 1));
}

/**
 * The output folder is emptied first, so none of the reports that are read may be inside it.
 * @throws UsageError, which says that the folder is `purpose`
 */
export function refuseInputs(folders: readonly string[], reportDir: string, purpose: string): void {
  const real = (path: string) => (existsSync(path) ? realpathSync(path) : resolve(path));
  const target = real(reportDir);
  const inside = folders.find((folder) => `${real(folder)}${sep}`.startsWith(`${target}${sep}`));
  if (inside === undefined) return;
  throw new UsageError(
    `--report-dir ${reportDir} holds ${inside}, which is ${purpose}; name another folder`,
  );
}

/**
 * The reports to compare a run with: the baseline where one is named, otherwise the previous report
 * in the run's own folder, which the run will overwrite. Empty when none can be read, because the
 * comparison is optional.
 */
export function earlierReports(reportDir: string, baseline: string | null): readonly Report[] {
  try {
    return baseline === null ? [readWholeReport(reportDir)] : reportsBelow(baseline);
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}
