/** The Action's step for a run or a suite. */
import { join, resolve } from 'node:path';
import * as core from '@actions/core';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import { systemClock } from '../platform/clock.ts';
import { stateDir } from '../platform/state-dir.ts';
import { resultLines } from '../report/result-text.ts';
import { summaryText } from '../report/summary-text.ts';
import { type Launch, launch, newRunId } from '../run/launch.ts';
import { isInterrupted } from '../run/run.ts';
import type { RunResult } from '../run/run-options.ts';
import { journalDir } from '../run/undo/journal.ts';
import type { CommandContext } from '../trials/runs.ts';
import { verifyingFix } from '../trials/verify-fix.ts';
import { annotate, annotationsOf, runAnnotations } from './annotations.ts';
import { heldAgainst } from './baseline.ts';
import { commentReport, commentVerdict } from './comment.ts';
import type { ActionInputs } from './inputs.ts';
import { placesIn } from './manifest-place.ts';
import { earlyOutputs, reportOutputs, setOutputs } from './outputs.ts';
import { logRunnerPrograms } from './runner-programs.ts';
import { saveRun, saveVerdict } from './state.ts';
import { logAnnotation, logFolded, logLines, logText, openStepLog } from './step-log.ts';
import { suiteStep } from './suite-step.ts';
import { publishSummary } from './summary.ts';

/** One run or suite, with its outputs, summary and annotations. */
export async function runStep(
  plan: Plan,
  { failOn, failOnInconclusive, baseline, suite, verifyFix, planPath, source }: ActionInputs,
  signal: AbortSignal,
): Promise<'success' | 'failure'> {
  const runId = newRunId();
  const options = { ...stepContext(signal), lintSettings, patchLint };
  await beginMainRun(plan, signal);
  try {
    if (suite !== null) {
      saveRun({ runId, journalDir: journalDir(options.stateDir), keep: 'never' });
      const report = await suiteStep(plan, { ...suite, ...options, suiteId: runId });
      const concluded = conclude({ ...report, run: report.suite }, failOnInconclusive);
      return failOn !== 'warning' || hasNoWarnings(report) ? concluded : 'failure';
    }
    const invocation = { planPath, flags: source.values };
    const ran = await launchInStep(verifyFix)(plan, { ...options, runId, baseline, invocation });
    const { report, reportDir, lastTime, failure } = ran;
    endRun(plan, true, ran);
    if (failure === null) setOutputs({ verdict: report.verdict });
    await publishSummary(join(reportDir, 'summary.md'));
    await commentReport('Run of the plan', report.verdict, reportDir);
    await annotateRun(plan, report);
    logLines(resultLines(report, plan.reportDir, lastTime));
    if (failure !== null) throw failure;
    const concluded = conclude(report, failOnInconclusive);
    const held = baseline === null || (await heldAgainst(baseline, reportDir));
    const tolerated = failOn !== 'warning' || hasNoWarnings(report);
    return held && tolerated ? concluded : 'failure';
  } finally {
    options.progress.end();
  }
}

export function stepContext(signal: AbortSignal): CommandContext {
  const startUs = systemClock.nowUs();
  const progress = openStepLog(() => (systemClock.nowUs() - startUs) / 1000);
  return { stateDir: actionStateDir(), progress, signal };
}

/** Tells `post` of each run before it creates anything. The run before has cleaned up by then. */
export function launchInStep(verifyFix: boolean): Launch {
  const announced: Launch = (plan, options) => {
    const announce = (runId: string): void =>
      saveRun({ runId, journalDir: journalDir(options.stateDir), keep: plan.keep });
    announce(options.runId);
    return launch(plan, { ...options, onSecondRun: announce });
  };
  return verifyFix ? verifyingFix(announced) : announced;
}

/** For the run that sets the step's outputs. */
export async function beginMainRun(plan: Plan, signal: AbortSignal): Promise<void> {
  setOutputs(earlyOutputs(plan.seed, resolve(plan.reportDir)));
  maskPassword(plan);
  await logRunnerPrograms(plan, signal);
}

/** The output `verdict` stays `error` until the caller has the whole step's. */
export function endRun(plan: Plan, isMain: boolean, ran: RunResult): void {
  const { report, reportDir, lastTime, failure } = ran;
  if (!isInterrupted(failure)) saveVerdict(failure === null ? report.verdict : 'error');
  const summaryFile = join(reportDir, 'summary.md');
  if (isMain) setOutputs({ ...reportOutputs(report, reportDir, summaryFile), verdict: 'error' });
  logFolded('every check', () => logText(summaryText(report, plan.reportDir, lastTime)));
}

export async function annotateRun(plan: Plan, report: Report): Promise<void> {
  const annotations = [
    // First, because the runner shows only so many.
    ...runAnnotations(report),
    ...annotationsOf(report.checks, await placesIn(plan, report), report.warnings),
  ];
  if (annotations.length > 0) logFolded('annotations', () => annotate(annotations));
}

/** Says in one line why the step failed; the checks have annotations of their own. */
function conclude(
  report: Pick<Report, 'verdict' | 'reasons'> & { readonly run: Pick<Report['run'], 'seed'> },
  failOnInconclusive: boolean,
): 'success' | 'failure' {
  const { verdict, run: of } = report;
  if (verdict === 'pass') return 'success';
  const line = `${report.reasons[0] ?? 'the report has the details'} (seed ${of.seed})`;
  const title = `redis-k8s-chaos: ${verdict}`;
  if (verdict === 'inconclusive' && !failOnInconclusive) {
    logAnnotation('warning', line, { title });
    return 'success';
  }
  logAnnotation('error', line, { title });
  return 'failure';
}

/** Says in one line which warnings fail the step. */
function hasNoWarnings({ warnings = [] }: Pick<Report, 'warnings'>): boolean {
  if (warnings.length === 0) return true;
  const ids = warnings.map(({ id }) => id).join(', ');
  const why = `fail-on is warning, and the report has warnings: ${ids}`;
  logAnnotation('error', why, { title: 'redis-k8s-chaos: warnings' });
  commentVerdict('fail', why);
  return false;
}

/**
 * The journal and the kubeconfigs are in the job's temporary folder: `post` of the same job
 * finishes what the journal holds, and the runner empties the folder afterwards.
 */
function actionStateDir(): string {
  const temp = process.env.RUNNER_TEMP;
  return temp ? join(temp, 'redis-k8s-chaos') : stateDir();
}

/** A password from the environment is not always a GitHub secret, so it is masked here. */
export function maskPassword({ setup }: Plan): void {
  for (const auth of [setup.auth, setup.sentinelAuth]) {
    const password = auth?.kind === 'env' ? process.env[auth.variable] : undefined;
    if (password) core.setSecret(password);
  }
}
