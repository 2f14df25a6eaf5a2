import { join, resolve } from 'node:path';
import type { Plan } from '../model/plan.ts';
import type { SuiteReport } from '../model/suite.ts';
import { isDeciding } from '../report/suite/suite.ts';
import { suiteLines, suiteText } from '../report/suite/suite-table.ts';
import { runSuite } from '../trials/suite/suite.ts';
import { annotate, annotationsOf } from './annotations.ts';
import { commentReport } from './comment.ts';
import { subjectPlacesIn } from './manifest-place.ts';
import { setOutputs } from './outputs.ts';
import { logFolded, logLines, logText } from './step-log.ts';
import { publishSummary } from './summary.ts';

/** Runs the suite, and sets outputs, summary and annotations. */
export async function suiteStep(
  plan: Plan,
  options: Parameters<typeof runSuite>[1],
): Promise<SuiteReport> {
  const { report, results } = await runSuite(plan, options);
  const summaryFile = join(resolve(plan.reportDir), 'summary.md');
  const verdict = report.suite.interrupted ? 'error' : report.verdict;
  setOutputs({ verdict, 'summary-file': summaryFile });
  await publishSummary(summaryFile);
  await commentReport('Suite', report.verdict, resolve(plan.reportDir));
  const checks = results.flatMap(({ row, report: ofRow }) =>
    isDeciding(row) && row.outcome !== 'skipped' && row.outcome !== 'not-run'
      ? (ofRow?.checks ?? []).map((check) => ({
          ...check,
          observed: `${row.id}: ${check.observed}`,
        }))
      : [],
  );
  const placeOf = await subjectPlacesIn(plan);
  logFolded('details', () => {
    logText(suiteText(report, plan.reportDir, true));
    annotate(annotationsOf(checks, placeOf, report.warnings));
  });
  logLines(suiteLines(report, plan.reportDir));
  options.signal.throwIfAborted();
  return report;
}
