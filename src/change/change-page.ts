/** Leaves the whole check's answer in its report folder. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { overviewFile } from '../report/html/overview-page.ts';
import { escapedCell } from '../report/markdown.ts';
import { writeOverview } from '../stored/overview.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import type { ChangeResult } from './result.ts';
import { changeOverview } from './result-text.ts';

/** @returns the page's path; null if the check leaves no report */
export function writeChangePage(
  reportDir: string,
  result: ChangeResult,
  hasRun: boolean,
): string | null {
  const page = join(reportDir, overviewFile);
  if (!hasRun) {
    if (!result.blocks && !existsSync(page)) return null;
    try {
      // An earlier check's pages would give another answer.
      openReportFolder(reportDir).useReserve();
    } catch (error) {
      if (error instanceof UsageError) return null;
      throw error;
    }
  }
  const overview = changeOverview(result);
  writeOverview(reportDir, overview);
  const summary = join(reportDir, 'summary.md');
  if (result.blocks && result.runs[0]?.report.verdict === 'pass' && existsSync(summary)) {
    const banner = `> **The change is blocked:** ${escapedCell(result.reason)}. This file covers only the fresh install, and ${overviewFile} has the whole check.`;
    writeFileSync(summary, `${banner}\n\n${readFileSync(summary, 'utf8')}`);
  }
  return page;
}
