import { describeError, WriteError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { printable, printableJson } from '../model/text/printable.ts';
import { exitCodeFor, exitCodes } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import { verdictText } from '../report/answers/losses.ts';
import { type MergedReport, mergeReports } from '../report/merge/merge.ts';
import { mergeParts, type PartResult } from '../report/merge/merge-parts.ts';
import { lossOfPasses } from '../report/merge/merged-answers.ts';
import { countsText, mergedMarkdown } from '../report/merge/merged-markdown.ts';
import { mergedPage } from '../report/merge/merged-page.ts';
import { failoverLines } from '../report/text/statistics-lines.ts';
import { warningLines } from '../report/text/warning-text.ts';
import { partsBelow, writeMergedSuite } from '../stored/part-folders.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { refuseInputs, reportsBelow } from '../stored/stored-reports.ts';
import { paint } from './colour.ts';
import { printSuite } from './print-summary.ts';

interface MergeInvocation {
  readonly reportDirs: readonly string[];
  readonly reportDir: string;
  readonly json: boolean;
  readonly failOn?: FailOn;
}

/**
 * `merge REPORT_DIR…`: merges the reports of a matrix into one verdict, one page and one set of
 * statistics in `reportDir`. The worst verdict decides the exit code. The parts of a suite are
 * joined into that suite instead.
 * @throws UsageError for a folder without a report, or when `reportDir` holds files that are not
 * ours.
 */
export function mergeCommand(invocation: MergeInvocation): number {
  const { reportDirs, reportDir, json } = invocation;
  refuseInputs(reportDirs, reportDir, 'to be merged');
  const [part, ...others] = partsBelow(reportDirs, reportDir);
  if (part) return mergeSuite([part, ...others], invocation);
  const reports = reportDirs.flatMap((folder) => reportsBelow(folder));
  const merged = mergeReports(reports);
  const written = writeMerged(merged, reports, reportDir);
  process.stdout.write(json ? printableJson(merged) : mergedText(merged, reportDir));
  if (written === null) return exitCodeFor(merged, invocation.failOn);
  process.stderr.write(`redis-k8s-chaos: ${written}\n`);
  return exitCodes.error;
}

function mergeSuite(
  parts: readonly [PartResult, ...PartResult[]],
  { reportDir, json, failOn }: MergeInvocation,
): number {
  const suite = mergeParts(parts);
  let exitCode: number = exitCodeFor(suite, failOn);
  try {
    writeMergedSuite(suite, parts, reportDir);
  } catch (error) {
    if (!(error instanceof WriteError)) throw error;
    process.stderr.write(`redis-k8s-chaos: ${describeError(error)}\n`);
    exitCode = exitCodes.error;
  }
  if (json) process.stdout.write(printableJson(suite));
  else printSuite(suite, reportDir);
  return exitCode;
}

/** @returns why the report could not be written; null when it was */
function writeMerged(
  merged: MergedReport,
  reports: readonly Report[],
  reportDir: string,
): string | null {
  const folder = openReportFolder(reportDir);
  try {
    folder.write('merged.json', `${JSON.stringify(merged, null, 2)}\n`);
    folder.write('summary.md', mergedMarkdown(merged));
    folder.write('report.html', mergedPage(merged));
    // For `trend`, which needs more of each run than merged.json has.
    folder.write('reports.json', `${JSON.stringify(reports)}\n`);
    return null;
  } catch (error) {
    return describeError(error);
  }
}

function mergedText(merged: MergedReport, reportDir: string): string {
  const { verdict, reasons, statistics } = merged;
  const loss = lossOfPasses(merged);
  const mark = verdictText(verdict.toUpperCase(), loss);
  const lines = [
    `  ${countsText(merged)}`,
    ...reasons.slice(0, 20).map((reason) => `  ${reason}`),
    ...(statistics === null ? [] : failoverLines(statistics).map((line) => `  ${line}`)),
    ...warningLines(merged.warnings),
    '',
    `report: ${reportDir}/report.html, merged.json, summary.md`,
  ];
  return `${loss === null ? mark : paint(process.stdout, 'open', mark)}${printable(`${lines.join('\n')}\n`)}`;
}
