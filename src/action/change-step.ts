/** The Action with `base`: runs the required check, and publishes its result. */

import { resolve } from 'node:path';
import { invocationOf } from '../change/against-ref.ts';
import { commitOf, requireBase } from '../change/base/base-checkout.ts';
import { checkChange, checkPart } from '../change/check-change.ts';
import { headlineOf } from '../change/opening.ts';
import type { ChangeResult, UnblockingAdvice } from '../change/result.ts';
import { changeMarkdown, waysMarkdown } from '../change/result-markdown.ts';
import { changeLines, partLines, shownVerdict } from '../change/result-text.ts';
import { isComparison } from '../lint/catalogue.ts';
import type { Plan } from '../model/plan.ts';
import { allowingPrograms } from '../model/release-file.ts';
import { shownIn } from '../platform/outlet.ts';
import { withinLimit } from '../report/markdown.ts';
import { type Launch, newRunId } from '../run/launch.ts';
import type { RunsOptions } from '../trials/runs.ts';
import type { RunHead, Trial } from '../trials/trial.ts';
import { annotate, annotationsOf } from './annotations.ts';
import { compareWithBaseline, worseThanBaseline } from './baseline.ts';
import { commentIn, commentNote, commentPart } from './comment.ts';
import { actionInputs, defaultProvider } from './input-table.ts';
import { type ActionInputs, inputLines } from './inputs.ts';
import { annotateFindings } from './lint-step.ts';
import { earlyOutputs, setOutputs } from './outputs.ts';
import { openQueueBase } from './pull-request-base.ts';
import {
  annotateRun,
  beginMainRun,
  endRun,
  launchInStep,
  maskPassword,
  stepContext,
} from './run-step.ts';
import { saveSharedJournal } from './state.ts';
import { logAnnotation, logFolded, logLines } from './step-log.ts';
import { addToSummary } from './summary.ts';

export async function changeStep(
  base: string,
  plan: Plan,
  inputs: ActionInputs,
  signal: AbortSignal,
  running: RunsOptions = runsInStep(inputs, signal),
): Promise<'success' | 'failure'> {
  await requireBase('input base', base);
  maskPassword(plan);
  // These outputs stay if the step is killed.
  setOutputs({ verdict: 'error', changed: 'true', 'upgrade-verdict': 'skipped' });
  let ofBaseline = '';
  const objectTo = ({ reportDir }: Trial): string | null => {
    if (inputs.baseline === null) return null;
    const { isWorse, note } = compareWithBaseline(inputs.baseline, reportDir);
    ofBaseline = note;
    return isWorse ? worseThanBaseline : null;
  };
  const request = { ...inputs, base, defaultProvider, workflowInputs: planInputs() } as const;
  const hooks = { permit: allowingPrograms, objectTo };
  const against = (folder: string) => ({ ...request, ...hooks, base: folder });
  await using ahead = await openQueueBase(signal);
  // In a merge queue, what the pull requests ahead change is no reason to test this one.
  const own =
    ahead && (await checkChange(against(ahead.folder), plan, null, signal).catch(() => null));
  const chosen = against(ahead && own?.changed === false ? ahead.folder : base);
  if (inputs.spread?.part) {
    const part = await checkPart(chosen, plan, running, signal);
    const numbers = part.wanted.map((_, at, { length }) => ({ index: at + 1, count: length }));
    const parts = numbers.length > 0 ? JSON.stringify(numbers) : '';
    setOutputs({ parts, 'base-commit': (await commitOf(base, signal)) ?? '' });
    // Only the deciding job has these.
    setOutputs({ verdict: '', changed: '', 'upgrade-verdict': '' });
    logLines(partLines(part));
    return 'success';
  }
  const result = shownIn(await checkChange(chosen, plan, running, signal));
  const { verdict, changed, upgradeVerdict } = result;
  const comparison = result.comparison ?? '';
  setOutputs({ verdict, changed: String(changed), comparison, 'upgrade-verdict': upgradeVerdict });
  await addToSummary(withinLimit(changeMarkdown(result, 'summary', ofBaseline), 'the log'));
  const markdown = changeMarkdown(result, 'comment', ofBaseline);
  commentPart({ verdict: shownVerdict(result), markdown });
  await annotateChange(result, plan);
  logLines(changeLines(result));
  return result.blocks ? 'failure' : 'success';
}

/** The figures in the outputs are those of the fresh install. */
function runsInStep(inputs: ActionInputs, signal: AbortSignal): RunsOptions {
  const id = newRunId();
  saveSharedJournal(id);
  function launchOf({ isMain = false, freshInstall, triesRoutes }: RunHead): Launch {
    return async (plan, options) => {
      if (isMain) await beginMainRun(plan, signal);
      if (freshInstall) setOutputs({ 'upgrade-verdict': 'error' });
      const baseline = isMain ? inputs.baseline : null;
      const ran = await launchInStep(isMain && inputs.verifyFix)(plan, { ...options, baseline });
      if (!triesRoutes) endRun(plan, isMain, ran);
      // A part's folder must stay as its record describes it.
      if (isMain && !inputs.spread?.part) commentIn(ran.reportDir);
      return ran;
    };
  }
  function onRestore({ report, failure, ...run }: Trial, { isMain = false }: RunHead): void {
    if (!isMain || inputs.spread?.part) return;
    const reportDir = resolve(run.reportDir);
    setOutputs(earlyOutputs(report.run.seed, reportDir));
    endRun({ ...report.plan, reportDir }, true, { report, reportDir, failure, lastTime: null });
    commentIn(reportDir);
  }
  const base = `origin/${process.env.GITHUB_BASE_REF || 'HEAD'}`;
  const invocation = invocationOf('run', { ...inputs, base });
  return { ...stepContext(signal), id, launchOf, onRestore, invocation };
}

function planInputs(): Record<string, readonly string[]> {
  const shaping = actionInputs.filter(
    ({ name, plan }) =>
      name === 'plan' || (plan !== null && plan !== 'seed' && plan !== 'reportDir'),
  );
  return Object.fromEntries(shaping.map(({ name }) => [name, inputLines(name)]));
}

/** The runner keeps the first ten annotations of a level, so lint's come last. */
async function annotateChange(result: ChangeResult, { probes }: Plan): Promise<void> {
  const { blocks, notes, routes, runs, lint } = result;
  const verdict = shownVerdict(result);
  if (verdict !== 'pass')
    logAnnotation(blocks ? 'error' : 'warning', headlineOf(result), {
      title: `redis-k8s-chaos: ${verdict}`,
    });
  logFolded('notes', () => {
    for (const way of result.waysThrough) annotateWay(way);
    for (const { level, title, text, file } of notes)
      logAnnotation(level, text, { title: `redis-k8s-chaos: ${title}`, ...(file && { file }) });
    if (routes) annotate(annotationsOf([routes]));
  });
  const said = new Set(lint?.findings.map(({ id }) => id));
  for (const { report, reportDir } of runs) {
    const warnings = report.warnings?.filter(({ id }) => !said.has(id)) ?? [];
    for (const { id } of warnings) said.add(id);
    // Only the plan's own probes know where they were written.
    await annotateRun(
      { ...report.plan, reportDir, ...(probes && { probes }) },
      { ...report, warnings },
    );
  }
  const sorted = lint?.findings.toSorted(
    (a, b) => Number(isComparison(b)) - Number(isComparison(a)),
  );
  if (sorted?.length) logFolded("lint's annotations", () => annotateFindings(sorted));
}

/** A notice, because a failed run may use up the errors. */
function annotateWay({ text, snippet, place }: UnblockingAdvice): void {
  logAnnotation('notice', snippet ? `${text}\n${snippet.text}` : text, {
    title: 'redis-k8s-chaos: how to proceed',
    ...(place?.file !== undefined && { file: place.file }),
    ...(place?.line !== undefined && { startLine: place.line }),
  });
}

/** A Redis that is removed or scaled to zero on purpose looks the same as one that is by mistake. */
export async function showWayAfterRefusal(): Promise<void> {
  const text =
    'Correct what the error in the log names. If this change moves Redis, update the plan. If it removes Redis or scales it to zero on purpose, remove this step from the workflow and keep its job, so that a required check still reports.';
  const markdown = waysMarkdown([{ text }]);
  annotateWay({ text });
  commentNote(markdown);
  await addToSummary(markdown);
}
