import { resolve } from 'node:path';
import * as core from '@actions/core';
import { describeError, UsageError } from '../model/errors.ts';
import { allowingPrograms } from '../model/release-file.ts';
import { escapeControls } from '../model/text/printable.ts';
import { hideInError } from '../platform/outlet.ts';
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
import { logAnnotation } from './step-log.ts';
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
  const inputs = readInputs();
  if (inputs.findBase) {
    setOutputs({ 'base-commit': await baseCommit('input find-base', signal) });
    return 'success';
  }
  if (inputs.trend) return trendStep(inputs.trend, inputs, signal);
  if (inputs.lint) return lintStep(inputs, signal);
  const plan = await planFrom(inputs.planPath, inputs.source, defaultProvider);
  const { base } = inputs;
  if (base === null) return runStep(allowingPrograms(plan), inputs, signal);
  return withBaseFolder(base, signal, (folder) =>
    usingReportFolder(plan.reportDir, () => changeStep(folder, plan, inputs, signal)),
  );
}

/** Indented, because the text could close a fence. */
function codeBlock(text: string): string {
  return escapeControls(text).replaceAll(/^/gm, '    ');
}
