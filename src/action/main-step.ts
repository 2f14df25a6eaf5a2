import { resolve } from 'node:path';
import * as core from '@actions/core';
import { onlyPlanHere } from '../init/plan/only-plan.ts';
import { plansIn } from '../init/plan/plan-file.ts';
import { describeError, UsageError } from '../model/errors.ts';
import { allowingPrograms } from '../model/release-file.ts';
import { escapeControls } from '../model/text/printable.ts';
import { namesSetup } from '../plan/source-fields.ts';
import { hideInError } from '../platform/outlet.ts';
import { expectFolders } from '../platform/own-checkout.ts';
import { isInterrupted } from '../run/run.ts';
import { planFrom } from '../source/plan-from.ts';
import { usingReportFolder } from '../stored/folder-claim.ts';
import { annotateUsageError } from './annotations.ts';
import { changeStep, showWayAfterRefusal } from './change-step.ts';
import { beginComment, endComment, folderOfLoneComment } from './comment.ts';
import { defaultProvider } from './input-table.ts';
import { readInputs } from './inputs.ts';
import { lintStep } from './lint-step.ts';
import { avoidEarlierReport, setOutputs } from './outputs.ts';
import { baseCommit, withBaseFolder } from './pull-request-base.ts';
import { runStep } from './run-step.ts';
import { logAnnotation, logText } from './step-log.ts';
import { addToSummary } from './summary.ts';
import { trendStep } from './trend-step.ts';

/** The Action's main step: from inputs to verdict. Sets outputs, summary and annotations itself. */
export async function mainStep(signal: AbortSignal): Promise<'success' | 'failure'> {
  // A later step that uploads the folder fails without a path, even after a wrong input.
  setOutputs({ 'report-dir': resolve(core.getInput('report-dir') || 'report') });
  beginComment();
  try {
    const outcome = await chosenStep(signal);
    endComment(outcome);
    return outcome;
  } catch (error) {
    hideInError(error);
    setOutputs({ verdict: 'error' });
    if (error instanceof UsageError) {
      const folder = folderOfLoneComment();
      if (folder !== null) avoidEarlierReport(folder);
      annotateUsageError(error);
      await addToSummary(`### redis-k8s-chaos: not run\n\n${codeBlock(error.message)}\n`);
      if (core.getInput('base')) await showWayAfterRefusal();
    } else if (isInterrupted(error)) {
      logAnnotation('error', `${describeError(error)}, after healing`, {
        title: 'redis-k8s-chaos: interrupted',
      });
    } else {
      logAnnotation('error', describeError(error), { title: 'redis-k8s-chaos: error' });
    }
    endComment('error');
    return 'failure';
  }
}

async function chosenStep(signal: AbortSignal): Promise<'success' | 'failure'> {
  const given = readInputs();
  if (given.findBase) {
    setOutputs({ 'base-commit': await baseCommit('input find-base', signal) });
    return 'success';
  }
  if (given.trend) return trendStep(given.trend, given, signal);
  const { base, source } = given;
  expectFolders(source.values.reportDir, base);
  const planPath = given.planPath ?? (await onlyPlanHere(source.values, signal));
  if (planPath !== given.planPath) logText(`using ${planPath}, the repository's only plan\n`);
  const inputs = { ...given, planPath };
  if (inputs.lint) return lintStep(inputs, signal);
  const plan = await planFrom(planPath, source, defaultProvider);
  if (base === null) return runStep(allowingPrograms(plan), inputs, signal);
  return withBaseFolder(base, signal, (folder) => {
    // The check would compare the shipped manifests with themselves, and pass.
    const [removed] = planPath === null && !namesSetup(source.values) ? plansIn(folder) : [];
    if (removed) throw new UsageError(`this change removes ${removed}; give the input plan`);
    return usingReportFolder(plan.reportDir, () => changeStep(folder, plan, inputs, signal));
  });
}

/** Indented, because the text could close a fence. */
function codeBlock(text: string): string {
  return escapeControls(text).replaceAll(/^/gm, '    ');
}
