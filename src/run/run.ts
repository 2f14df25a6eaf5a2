/** One run, from its plan to its report. */
import { InterruptedError } from '../model/errors.ts';
import { withSafeProbeNames } from '../redact/probe-secrets.ts';
import { releaseRemarks } from '../source/render/chart.ts';
import { selectionRemarks } from '../source/select/plan-selection.ts';
import { usingReportFolder } from '../stored/folder-claim.ts';
import { checkReportFolder, nestedRuns } from '../stored/report-folder.ts';
import { checkStart } from './check-plan.ts';
import { hidingSecretsOf, openRecords } from './evidence/records.ts';
import { recordSettingFindings } from './profile/lint-settings.ts';
import type { RunOptions, RunResult } from './run-options.ts';
import { prepareRun } from './stages/1-prepare.ts';
import { executeRun } from './stages/2-execute.ts';
import { judgeRun } from './stages/3-judge.ts';
import { cleanUpRun } from './stages/4-clean-up.ts';
import { reportRun } from './stages/5-report.ts';

/**
 * Takes a plan through the five stages: prepare, execute, judge, clean up and report. A usage error
 * is thrown, and leaves the report folder as it was. Whatever else happens is in the report, and
 * everything that was started is ended.
 */
export function runPlan(options: RunOptions): Promise<RunResult> {
  return usingReportFolder(options.plan.reportDir, () => runStages(options));
}

async function runStages(options: RunOptions): Promise<RunResult> {
  checkReportFolder(options.plan.reportDir, options.plan.setup);
  const given = await prepareRun(options);
  const plan = withSafeProbeNames(given.plan, hidingSecretsOf(given.plan, given.setup));
  const prepared = { ...given, plan };
  const warnings = await checkStart(prepared.plan, prepared.setup, options.signal);
  const { clock, progress, baseline = null, secondRun } = options;
  const records = openRecords({
    ...prepared,
    clock,
    progress,
    baseline,
    kept: secondRun && ['first-run', ...nestedRuns(plan.reportDir)],
  });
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
  const execution = await executeRun(options, prepared, records, signal);
  options.onEnd?.(execution.setup);
  if (options.lintSettings) recordSettingFindings(options.lintSettings, execution.setup, records);
  const environment = execution.provider?.environment() ?? null;
  const judgement = judgeRun(execution, records);
  const leftovers = await cleanUpRun(execution, judgement, records, options.signal);
  const ended = { ...execution, environment, judgement, leftovers };
  return reportRun(options, ended, records, signal);
}

/** Whether the user asked us to stop. */
export function isInterrupted(failure: unknown): boolean {
  return failure instanceof InterruptedError;
}
