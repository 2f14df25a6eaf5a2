import { exitCodeFor } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import type { TrendOptions } from '../report/trend/trend.ts';
import { trendMarkdown, trendText } from '../report/trend/trend-table.ts';
import { trendOfFolders, writeTrend } from '../stored/trend-folders.ts';
import { printResult } from './print-summary.ts';

export interface TrendInvocation extends TrendOptions {
  readonly reportDirs: readonly string[];
  readonly reportDir: string;
  readonly failOn: FailOn;
  readonly markdown: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
}

/**
 * `trend REPORT_DIR…`: writes the page, the table and trend.json into `reportDir`. It exits 1 when
 * the latest night confirms that a figure got worse, and otherwise with that night's worst verdict.
 * @throws UsageError for a folder without a report, or when `reportDir` cannot be used
 */
export function trendCommand(invocation: TrendInvocation): number {
  const { reportDirs, reportDir, json, markdown, quiet, failOn } = invocation;
  const trend = trendOfFolders(reportDirs, invocation);
  writeTrend(trend, reportDir);
  printResult(trend, json, (safe) =>
    markdown ? trendMarkdown(safe) : trendText(safe, reportDir, quiet),
  );
  return exitCodeFor(trend, failOn);
}
