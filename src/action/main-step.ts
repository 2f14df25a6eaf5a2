import { join, resolve } from 'node:path';
import * as core from '@actions/core';
import { describeError, UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { escapeControls } from '../model/printable.ts';
import type { Report } from '../model/report.ts';
import { systemClock } from '../platform/clock.ts';
import { stateDir } from '../platform/state-dir.ts';
import { summaryText } from '../report/summary-text.ts';
import { launch, newRunId } from '../run/launch.ts';
import { isInterrupted } from '../run/run.ts';
import { planFrom } from '../run/setup/plan-from.ts';
import { journalDir } from '../run/undo/journal.ts';
import { annotate, annotateUsageError, annotationsOf, runAnnotations } from './annotations.ts';
import { heldAgainst } from './baseline.ts';
import { defaultProvider } from './input-table.ts';
import { type ActionInputs, readInputs } from './inputs.ts';
import { lintStep } from './lint-step.ts';
import { placesIn } from './manifest-place.ts';
import { earlyOutputs, reportOutputs, setOutputs } from './outputs.ts';
import { logRunnerPrograms } from './runner-programs.ts';
import { saveRun, saveVerdict } from './state.ts';
import { logAnnotation, logText, openStepLog } from './step-log.ts';
import { suiteStep } from './suite-step.ts';
import { addToSummary, publishSummary } from './summary.ts';
import { trendStep } from './trend-step.ts';

/** The Action's main step: from inputs to verdict. Sets outputs, summary and annotations itself. */
export async function mainStep(signal: AbortSignal): Promise<'success' | 'failure'> {
  // A later step that uploads the folder fails without a path, even after a wrong input.
  setOutputs({ 'report-dir': resolve(core.getInput('report-dir') || 'report') });
  try {
    const inputs = readInputs();
    if (inputs.trend) return await trendStep(inputs.trend, inputs);
    if (inputs.lint) return await lintStep(inputs, signal);
    const plan = await planFrom(inputs.planPath, inputs.source, defaultProvider);
    return await run(plan, inputs, signal);
  } catch (error) {
    setOutputs({ verdict: 'error' });
    if (error instanceof UsageError) {
      annotateUsageError(error);
      await addToSummary(`### redis-k8s-chaos: not run\n\n${codeBlock(error.message)}\n`);
    } else if (isInterrupted(error)) {
      logAnnotation('error', `${describeError(error)}, after healing`, {
        title: 'redis-k8s-chaos: interrupted',
      });
    } else {
      logAnnotation('error', describeError(error), { title: 'redis-k8s-chaos: error' });
    }
    return 'failure';
  }
}

async function run(
  plan: Plan,
  { failOn, failOnInconclusive, baseline, suite, verifyFix }: ActionInputs,
  signal: AbortSignal,
): Promise<'success' | 'failure'> {
  const startUs = systemClock.nowUs();
  const runId = newRunId();
  const keptIn = actionStateDir();
  const reportDir = resolve(plan.reportDir);
  saveRun({ runId, journalDir: journalDir(keptIn), keep: suite ? 'never' : plan.keep });
  setOutputs(earlyOutputs(plan.seed, reportDir));
  maskPassword(plan);
  await logRunnerPrograms(plan, signal);

  const progress = openStepLog(() => (systemClock.nowUs() - startUs) / 1000);
  try {
    if (suite !== null) {
      const options = { ...suite, suiteId: runId, stateDir: keptIn, progress, signal };
      const report = await suiteStep(plan, options);
      const concluded = conclude({ ...report, run: report.suite }, failOnInconclusive);
      return failOn !== 'warning' || hasNoWarnings(report) ? concluded : 'failure';
    }
    const { report, lastTime, failure } = await launch(plan, {
      ...{ runId, stateDir: keptIn, progress, signal, baseline, verifyFix },
      // The first run has cleaned up by then, so `post` looks after the second.
      onSecondRun: (id) => saveRun({ runId: id, journalDir: journalDir(keptIn), keep: 'never' }),
    });
    progress.end();
    const verdict = failure === null ? report.verdict : 'error';
    if (!isInterrupted(failure)) saveVerdict(verdict);
    const summaryFile = join(reportDir, 'summary.md');
    setOutputs({ ...reportOutputs(report, reportDir, summaryFile), verdict });
    logText(summaryText(report, plan.reportDir, lastTime));
    await publishSummary(summaryFile);
    // First, because the runner shows only so many.
    annotate(runAnnotations(report));
    annotate(annotationsOf(report.checks, await placesIn(plan, report), report.warnings));
    if (failure !== null) throw failure;
    const concluded = conclude(report, failOnInconclusive);
    const held = baseline === null || (await heldAgainst(baseline, reportDir));
    const tolerated = failOn !== 'warning' || hasNoWarnings(report);
    return held && tolerated ? concluded : 'failure';
  } finally {
    progress.end();
  }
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
  logAnnotation('error', `fail-on is warning, and the report has warnings: ${ids}`, {
    title: 'redis-k8s-chaos: warnings',
  });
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
function maskPassword({ setup }: Plan): void {
  for (const auth of [setup.auth, setup.sentinelAuth]) {
    const password = auth?.kind === 'env' ? process.env[auth.variable] : undefined;
    if (password) core.setSecret(password);
  }
}

/** Indented, because the text could close a fence. */
function codeBlock(text: string): string {
  return escapeControls(text).replaceAll(/^/gm, '    ');
}
