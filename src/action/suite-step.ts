import { join, resolve } from 'node:path';
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { parseSelection, type SuiteReport, type SuiteSelection } from '../model/suite.ts';
import type { PlanOption } from '../plan/plan-source.ts';
import { appliesToSuite } from '../plan/suite-fields.ts';
import { suiteText } from '../report/suite/suite-table.ts';
import { runSuite } from '../run/suite/suite.ts';
import { annotate, annotationsOf } from './annotations.ts';
import { setOutputs } from './outputs.ts';
import { logText } from './step-log.ts';
import { publishSummary } from './summary.ts';

/**
 * The rows that the inputs ask for; null without a suite.
 * @throws UsageError for an input that would be ignored
 */
export function suiteInputs(
  isSuite: boolean,
  given: (name: string) => string | null,
  options: readonly PlanOption[],
): SuiteSelection | null {
  const [only, budget] = [given('only'), given('budget')];
  if (!isSuite) {
    if (only === null && budget === null) return null;
    throw new UsageError(`input ${only === null ? 'budget' : 'only'}: it needs suite: true`);
  }
  const ignored =
    options.find(({ id }) => !appliesToSuite(id))?.label ??
    (given('baseline') === null ? null : 'input baseline');
  if (ignored !== null) throw new UsageError(`${ignored}: it is for a single run, not a suite`);
  return parseSelection('input ', { only, budget });
}

/** Runs the suite, and sets outputs, summary and annotations. */
export async function suiteStep(
  plan: Plan,
  options: Parameters<typeof runSuite>[1],
): Promise<SuiteReport> {
  const { report, results } = await runSuite(plan, options);
  const summaryFile = join(resolve(plan.reportDir), 'summary.md');
  const verdict = report.suite.interrupted ? 'error' : report.verdict;
  setOutputs({ verdict, 'summary-file': summaryFile });
  logText(suiteText(report, plan.reportDir));
  await publishSummary(summaryFile);
  const checks = results.flatMap(({ row, report: ofRow }) =>
    row.claimed && row.outcome !== 'skipped' && row.outcome !== 'not-run'
      ? (ofRow?.checks ?? []).map((check) => ({
          ...check,
          observed: `${row.id}: ${check.observed}`,
        }))
      : [],
  );
  annotate(annotationsOf(checks, undefined, report.warnings));
  options.signal.throwIfAborted();
  return report;
}
