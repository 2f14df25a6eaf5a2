import { describeError, WriteError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { exitCodeFor, exitCodes } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import { printError } from '../platform/outlet.ts';
import { answerLabels, answerText } from '../report/answers/answers.ts';
import { reservationOf, verdictText } from '../report/answers/losses.ts';
import { commentFile } from '../report/comment.ts';
import { type MergedReport, mergeReports } from '../report/merge/merge.ts';
import { mergeParts, type PartResult } from '../report/merge/merge-parts.ts';
import { lossOfPasses } from '../report/merge/merged-answers.ts';
import { countsText, mergedComment, mergedMarkdown } from '../report/merge/merged-markdown.ts';
import { mergedPage } from '../report/merge/merged-page.ts';
import { suiteLines } from '../report/suite/suite-table.ts';
import { notJudgedText } from '../report/text/not-judged-text.ts';
import { failoverLines } from '../report/text/statistics-lines.ts';
import { type Line, labelled, verdictTones } from '../report/text/terminal-lines.ts';
import { shortWarningLines, warningLines } from '../report/text/warning-text.ts';
import { partsBelow, writeMergedSuite } from '../stored/part-folders.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { refuseInputs, reportsBelow } from '../stored/stored-reports.ts';
import { printResult } from './print-summary.ts';

interface MergeInvocation {
  readonly reportDirs: readonly string[];
  readonly reportDir: string;
  readonly json: boolean;
  readonly verbose?: boolean;
  readonly failOn?: FailOn;
}

/**
 * `merge REPORT_DIR…`: merges the reports of a matrix into one verdict, one page and one set of
 * statistics in `reportDir`. The worst verdict decides the exit code. The parts of a suite are
 * joined into that suite instead.
 * @throws UsageError for a folder without a report, or when `reportDir` has another's file under
 * a name of ours.
 */
export function mergeCommand(invocation: MergeInvocation): number {
  const { reportDirs, reportDir, json, verbose = false } = invocation;
  refuseInputs(reportDirs, reportDir, 'to be merged');
  const [part, ...others] = partsBelow(reportDirs, reportDir);
  if (part) return mergeSuite([part, ...others], invocation);
  const reports = reportDirs.flatMap((folder) => reportsBelow(folder));
  const merged = mergeReports(reports);
  const written = writeMerged(merged, reports, reportDir);
  printResult(merged, json, (safe) => mergedLines(safe, reportDir, verbose));
  if (written === null) return exitCodeFor(merged, invocation.failOn);
  printError(written);
  return exitCodes.error;
}

function mergeSuite(
  parts: readonly [PartResult, ...PartResult[]],
  { reportDir, json, verbose, failOn }: MergeInvocation,
): number {
  const suite = mergeParts(parts);
  let exitCode: number = exitCodeFor(suite, failOn);
  try {
    writeMergedSuite(suite, parts, reportDir);
  } catch (error) {
    if (!(error instanceof WriteError)) throw error;
    printError(error);
    exitCode = exitCodes.error;
  }
  printResult(suite, json, (safe) => suiteLines(safe, reportDir, verbose));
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
    folder.write(commentFile, mergedComment(merged, reports));
    folder.write('report.html', mergedPage(merged));
    // For `trend`, which needs more of each run than merged.json has.
    folder.write('reports.json', `${JSON.stringify(reports)}\n`);
    return null;
  } catch (error) {
    return describeError(error);
  }
}

const maxReasons = { short: 5, verbose: 20 };

function mergedLines(merged: MergedReport, reportDir: string, verbose: boolean): Line[] {
  const { verdict, reasons, statistics, warnings, runs, appOutage } = merged;
  const notJudged = notJudgedText(runs.flatMap((run) => run.notJudged ?? []));
  const reserved = reservationOf(merged, lossOfPasses(merged));
  const shown = reasons.slice(0, verbose ? maxReasons.verbose : maxReasons.short);
  const more = reasons.length - shown.length;
  const context = [
    ...(verbose ? warningLines : shortWarningLines)(warnings),
    ...(warnings.length > 0 ? [''] : []),
  ];
  const answer: Line[] = [
    {
      mark: verdictText(verdict.toUpperCase(), reserved),
      tone: reserved === null ? verdictTones[verdict] : 'open',
      rest: `  ${countsText(merged)}`,
    },
    ...shown.flatMap((reason) => (verbose ? [`  ${reason}`] : labelled('  - ', reason))),
    ...(more > 0 ? [`  and ${more} more in the report`] : []),
    ...(notJudged === '' ? [] : labelled('  not judged: ', notJudged)),
    ...(statistics ? failoverLines(statistics).flatMap((line) => labelled('  ', line)) : []),
    ...(appOutage ? labelled(`  ${answerLabels.app}: `, answerText(appOutage)) : []),
    '',
  ];
  return [...answer, ...context, `report: ${reportDir}/report.html, merged.json, summary.md`];
}
