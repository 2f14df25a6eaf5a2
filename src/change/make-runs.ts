/** Has the runs of the required check made, and shows how far they are. */

import { firstFew } from '../model/text/quantity.ts';
import { hasHostPath } from '../run/jobs/capacity.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import type { Planning } from '../trials/planner.ts';
import { jobsFor, openRuns, type RunsOptions } from '../trials/runs.ts';
import { secondRedis } from './compare/second-redis.ts';
import type { Block, ChangeState } from './context.ts';
import { blockAfter } from './steps/gate.ts';
import { type ChangeToTest, runSteps, stagesOf } from './steps/run-steps.ts';
import { withSameNodes } from './steps/same-nodes.ts';

export interface Standing {
  readonly state: ChangeState;
  readonly block: Block | null;
}

/** @param soFar gets what the finished runs show while others are to come */
export async function makeRuns(
  given: ChangeToTest,
  options: RunsOptions,
  soFar: (standing: Standing) => void,
): Promise<Standing> {
  const { change, signal } = given;
  const say = (text: string) => options.progress.say(text);
  if (change.whyRun === null && !given.hasNewRoutes) {
    const text = 'a run would test the same as in the base';
    if (!change.isUnfollowed && !change.unappliedEdits?.length)
      given.state.notes.push({ level: 'notice', title: 'no run', text });
    return { state: given.state, block: null };
  }
  const context = change.whyRun === null ? given : await withSameNodes(withOneRedis(given), say);
  const { plan } = context;
  // An earlier run's report would pass for this check's.
  if (change.whyRun === null) openReportFolder(plan.reportDir).useReserve();
  const mayShare =
    change.base && change.whyRun !== null && !change.base.source.objects.some(hasHostPath);
  const jobs = mayShare ? await jobsFor(plan, given.jobs ?? null, signal) : 1;
  const stages = await stagesOf(context, jobs);
  say(`stages: ${stages.names.join(', ')}${jobs > 1 ? `; up to ${jobs} runs at once` : ''}`);

  let { state } = context;
  const judge = (runs: Planning) => {
    state = context.state.copy();
    return runSteps({ ...context, stages, state, runs });
  };
  let shown = '';
  function onWait(running: readonly string[], waiting: readonly string[]): void {
    const text = `running: ${running.join(', ')}${waiting.length > 0 ? `; left: ${waiting.join(', ')}` : ''}`;
    if (text !== shown && running.length + waiting.length > 1) say(text);
    shown = text;
    leaveUnfinished([...running, ...waiting]);
  }
  function leaveUnfinished(lacking: readonly string[]): void {
    // Until the fresh install has ended, the folder is that run's.
    if (!state.fresh) return;
    const unfinished = state.copy();
    unfinished.judged('error');
    soFar({ state: unfinished, block: notEnded(lacking) });
  }
  const runs = openRuns({ folder: plan.reportDir, jobs, writesPatch: true }, options);
  const block = await runs
    .follow(judge, onWait)
    .finally(runs.close)
    .catch((error: unknown) => {
      if (signal.aborted) leaveUnfinished([]);
      throw error;
    });
  if (block || runs.leftovers.length === 0) return { state, block };
  state.judged('error');
  return { state, block: blockAfter('error', runs.leftovers.join('; ')) };
}

function notEnded(names: readonly string[]): Block {
  return {
    reason:
      names.length > 0
        ? `the check has not ended, and still lacks ${firstFew(names, 3)}`
        : 'the check was stopped before its end',
    waysThrough: [{ text: 'Unless the check is still running, run it again.' }],
  };
}

/** A run tests one Redis, so beside a new one the check goes on with that of the base. */
function withOneRedis(context: ChangeToTest): ChangeToTest {
  const { plan, source, state, change } = context;
  const second =
    change.base &&
    plan.setup.selector === null &&
    secondRedis(change.head.source.objects, change.base.source.objects);
  if (!second) return context;
  const { selector, warning } = second;
  state.notTested(warning);
  return {
    ...context,
    plan: { ...plan, setup: { ...plan.setup, selector } },
    source: { ...source, values: { ...source.values, selector } },
  };
}
