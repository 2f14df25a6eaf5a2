import { join, resolve } from 'node:path';
import * as core from '@actions/core';
import { freshInstall } from '../checker/structure/fresh-install.ts';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import type { RunEvent } from '../model/event.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { emptySource } from '../plan/plan-source.ts';
import { systemClock } from '../platform/clock.ts';
import { stateDir } from '../platform/state-dir.ts';
import { lossOfPass } from '../report/answers/losses.ts';
import { resultLines } from '../report/result-text.ts';
import { summaryText } from '../report/summary-text.ts';
import { launch, newRunId } from '../run/launch.ts';
import { isInterrupted } from '../run/run.ts';
import { journalDir } from '../run/undo/journal.ts';
import { planFrom } from '../source/plan-from.ts';
import { readEvents } from '../stored/stored-evidence.ts';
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

export interface StepResult {
  readonly outcome: 'success' | 'failure';
  readonly verdict: Verdict;
  /** Reads the events of a single run. */
  readonly events?: () => readonly RunEvent[];
}

/** What differs for the second run of a step. */
export interface FollowUp {
  /** The report folder of the first run, with whose servers the upgraded ones are compared. */
  readonly freshRun: string;
  /** True for a run that the caller explains, and that is not to be annotated or summarised. */
  isSetAside(report: Report, failure: unknown): boolean;
}

/**
 * One run or suite, with its outputs, summary and annotations. A follow-up leaves the outputs of
 * the first run as they are.
 */
export async function runStep(
  plan: Plan,
  { failOn, failOnInconclusive, baseline, suite, verifyFix }: ActionInputs,
  signal: AbortSignal,
  followUp?: FollowUp,
): Promise<StepResult> {
  const startUs = systemClock.nowUs();
  const runId = newRunId();
  const keptIn = actionStateDir();
  const reportDir = resolve(plan.reportDir);
  saveRun({ runId, journalDir: journalDir(keptIn), keep: suite ? 'never' : plan.keep });
  if (!followUp) {
    setOutputs(earlyOutputs(plan.seed, reportDir));
    maskPassword(plan);
    await logRunnerPrograms(plan, signal);
  }

  const progress = openStepLog(() => (systemClock.nowUs() - startUs) / 1000);
  try {
    if (suite !== null) {
      const options = {
        ...suite,
        suiteId: runId,
        stateDir: keptIn,
        progress,
        signal,
        lintSettings,
        patchLint,
      };
      const report = await suiteStep(plan, options);
      const concluded = conclude({ ...report, run: report.suite }, failOnInconclusive);
      const tolerated = failOn !== 'warning' || hasNoWarnings(report);
      return { outcome: tolerated ? concluded : 'failure', verdict: report.verdict };
    }
    const { report, lastTime, failure } = await launch(plan, {
      runId,
      stateDir: keptIn,
      progress,
      signal,
      baseline,
      verifyFix,
      patchLint,
      freshInstall: followUp && freshInstall(readEvents(followUp.freshRun)),
      lintSettings,
      // The first run has cleaned up by then, so `post` looks after the second.
      onSecondRun: (id) => saveRun({ runId: id, journalDir: journalDir(keptIn), keep: 'never' }),
    });
    progress.end();
    const verdict = failure === null ? report.verdict : 'error';
    if (!isInterrupted(failure)) saveVerdict(verdict);
    const summaryFile = join(reportDir, 'summary.md');
    if (!followUp) setOutputs({ ...reportOutputs(report, reportDir, summaryFile), verdict });
    logFolded('every check', () => logText(summaryText(report, plan.reportDir, lastTime)));
    if (followUp?.isSetAside(report, failure)) return { outcome: 'success', verdict };
    await publishSummary(summaryFile);
    await commentReport(
      followUp ? 'Upgrade from the base' : 'Run of the plan',
      report.verdict,
      reportDir,
      lossOfPass(report),
    );
    const placeOf = await placesIn(plan, report);
    const annotations = [
      // First, because the runner shows only so many.
      ...runAnnotations(report),
      ...annotationsOf(report.checks, placeOf, report.warnings),
    ];
    if (annotations.length > 0) logFolded('annotations', () => annotate(annotations));
    logLines(resultLines(report, plan.reportDir, lastTime));
    if (failure !== null) throw failure;
    const concluded = conclude(report, failOnInconclusive);
    const held = baseline === null || (await heldAgainst(baseline, reportDir));
    const tolerated = failOn !== 'warning' || hasNoWarnings(report);
    const events = () => readEvents(reportDir);
    return { outcome: held && tolerated ? concluded : 'failure', verdict, events };
  } finally {
    progress.end();
  }
}

/** Installs the plan's set-up and tries its clients' routes, with no load and no fault. */
export async function installStep(
  { probes: _, ...plan }: Plan,
  signal: AbortSignal,
): Promise<readonly RunEvent[]> {
  const startUs = systemClock.nowUs();
  const [runId, keptIn] = [newRunId(), actionStateDir()];
  const values = { assertOnly: true };
  const { faults, load } = await planFrom(null, { ...emptySource, values }, 'kind');
  const { mustFail: _expected, ...assert } = plan.assert;
  const quiet: Plan = { ...plan, faults, load, assert, keep: 'never' };
  saveRun({ runId, journalDir: journalDir(keptIn), keep: quiet.keep });
  const progress = openStepLog(() => (systemClock.nowUs() - startUs) / 1000);
  try {
    const options = { runId, stateDir: keptIn, progress, signal, triesRoutes: true };
    const { failure, reportDir } = await launch(quiet, options);
    if (failure !== null) throw failure;
    return readEvents(reportDir);
  } finally {
    progress.end();
  }
}

/** Says in one line why the step failed; the checks have annotations of their own. */
export function conclude(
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
export function hasNoWarnings({ warnings = [] }: Pick<Report, 'warnings'>): boolean {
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
