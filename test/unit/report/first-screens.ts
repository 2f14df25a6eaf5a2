import type { Report } from '../../../src/model/report.ts';
import { overviewComment, runComment } from '../../../src/report/comment.ts';
import { documentOf } from '../../../src/report/html/document.ts';
import { firstScreen } from '../../../src/report/html/first-screen.ts';
import { suitePage } from '../../../src/report/html/suite-page.ts';
import { mergeReports } from '../../../src/report/merge/merge.ts';
import { mergedComment } from '../../../src/report/merge/merged-markdown.ts';
import { mergedPage } from '../../../src/report/merge/merged-page.ts';
import { resultLines } from '../../../src/report/result-text.ts';
import { buildSuite, rowOf } from '../../../src/report/suite/suite.ts';
import { suiteLines, suiteMarkdown } from '../../../src/report/suite/suite-table.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';

const unfolded = (text: string): string => text.split('<details')[0] ?? '';

/** What a reader sees of a run, and of a merge of it, without opening anything. */
export function runScreens(report: Report): readonly string[] {
  const merged = mergeReports([report]);
  return [
    plainText(resultLines(report, 'r'), 'unwrapped'),
    runComment(report),
    documentOf('', firstScreen(report, null)),
    mergedComment(merged, [report]),
    mergedPage(merged),
  ].map(unfolded);
}

/** The same of a suite with this run as its row `stall`. */
export function suiteScreens(report: Report): readonly string[] {
  const row = rowOf({ id: 'stall', fault: 'stall', hold: 'auto', claimed: true }, report);
  const suite = buildSuite({
    tool: report.tool,
    suite: { ...report.run, budgetMs: null, interrupted: false },
    results: [{ row, report }],
    errors: [],
  });
  return [
    plainText(suiteLines(suite, 'r'), 'unwrapped'),
    overviewComment(suite, suiteMarkdown(suite)),
    suitePage(suite),
  ].map(unfolded);
}
