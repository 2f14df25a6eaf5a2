import { InterruptedError } from '../model/errors.ts';
import { attemptScenario } from './attempt.ts';
import { checkStart } from './check-plan.ts';
import { conclude } from './conclude.ts';
import { openRecords } from './evidence/records.ts';
import { checkReportFolder } from './evidence/report-folder.ts';
import { prepareRun } from './prepare-run.ts';
import type { RunOptions, RunResult } from './run-options.ts';
import { releaseRemarks } from './setup/chart/render-plan-chart.ts';
import { selectionRemarks } from './setup/select/plan-selection.ts';

/**
 * Runs a plan and writes its report. Usage errors are thrown before anything is touched. Whatever
 * happens later is in the report, and everything that was started is ended.
 */
export async function runPlan(options: RunOptions): Promise<RunResult> {
  checkReportFolder(options.plan.reportDir);
  const prepared = await prepareRun(options);
  const warnings = await checkStart(prepared.plan, prepared.setup, options.signal);
  const { clock, progress, baseline = null } = options;
  const records = openRecords({ ...prepared, clock, progress, baseline });
  // A full disk ends the run like an interruption: holds are released and everything that was
  // started is ended.
  const signal = AbortSignal.any([options.signal, records.disk]);
  for (const text of [
    releaseRemarks(prepared.setup),
    selectionRemarks(prepared.setup.remarks),
    prepared.remark ?? [],
    prepared.leftOut,
    warnings,
  ].flat()) {
    records.recorder.record({ kind: 'note', text });
    records.progress.say(text);
  }
  const attempt = await attemptScenario(options, prepared, records, signal);
  return conclude(options, attempt, records, signal);
}

/** Whether the user asked us to stop. */
export function isInterrupted(failure: unknown): boolean {
  return failure instanceof InterruptedError;
}
