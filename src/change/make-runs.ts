/** Has the runs of the required check made, and shows how far they are. */

import { firstFew, quantity } from '../model/text/quantity.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { hasHostPath } from '../trials/jobs/capacity.ts';
import type { Deployment, Planning } from '../trials/planner.ts';
import { jobsFor, openRuns, type RunsOptions } from '../trials/runs.ts';
import { secondRedis } from './compare/second-redis.ts';
import type { Block, ChangeState } from './context.ts';
import { storedRunsOf } from './spread.ts';
import { blockAfter } from './steps/gate.ts';
import { type ChangeToTest, runSteps, stagesOf } from './steps/run-steps.ts';
import { withSameNodes } from './steps/same-nodes.ts';

export interface Standing {
  readonly state: ChangeState;
  readonly block: Block | null;
}

/** The names of the runs that a job found wanted, and of those that it made. */
export interface PartResult {
  readonly wanted: readonly string[];
  readonly made: readonly string[];
}

const needsRun = ({ change, hasNewRoutes }: ChangeToTest): boolean =>
  change.whyRun !== null || hasNewRoutes;

async function openStages(given: ChangeToTest, options: RunsOptions) {
  const { change, spread, signal } = given;
  const say = (text: string) => options.progress.say(text);
  const context = change.whyRun === null ? given : await withSameNodes(withOneRedis(given), say);
  const { plan } = context;
  const store = spread ? await storedRunsOf(context) : undefined;
  const stored = typeof store === 'string' ? undefined : store;
  if (typeof store === 'string') say(`the deciding job makes all runs, because ${store}`);
  else if (stored && spread?.folder) say(`${quantity(stored.count, 'run')} in ${spread.folder}`);
  // An earlier run's report would pass for this check's.
  if (change.whyRun === null) openReportFolder(plan.reportDir).useReserve();
  const mayShare =
    change.base && change.whyRun !== null && !change.base.source.objects.some(hasHostPath);
  const jobs = mayShare && !spread?.part ? await jobsFor(plan, given.jobs ?? null, signal) : 1;
  const stages = await stagesOf(context, jobs > 1 || (!!stored && !!change.base));
  say(`stages: ${stages.names.join(', ')}${jobs > 1 ? `; up to ${jobs} runs at once` : ''}`);
  const runs = openRuns({ folder: plan.reportDir, jobs, writesPatch: true, stored }, options);
  return { context, stages, runs, isSpread: stored !== undefined };
}

/** Makes one job's share of the runs that the stored ones leave wanted. It judges nothing. */
export async function makePart(given: ChangeToTest, options: RunsOptions): Promise<PartResult> {
  if (!needsRun(given)) return { wanted: [], made: [] };
  const { context, stages, runs, isSpread } = await openStages(given, options);
  const { plan, spread, state } = context;
  try {
    const wanted = isSpread
      ? await runs.wanted((own) => runSteps({ ...context, stages, state: state.copy(), runs: own }))
      : [];
    // The folder is this job's artifact, so the earlier jobs' runs must go.
    if (isSpread) openReportFolder(plan.reportDir).useReserve();
    const part = spread?.part === 'count' ? null : spread?.part;
    const share = wanted.filter((_, at) => part && (at % part.count) + 1 === part.index);
    for (const deployment of share) await runs.store(deployment);
    const namesOf = (some: readonly Deployment[]) => some.map(({ head }) => head.name);
    return { wanted: namesOf(wanted), made: namesOf(share) };
  } finally {
    await runs.close();
  }
}

/** @param soFar gets what the finished runs show while others are to come */
export async function makeRuns(
  given: ChangeToTest,
  options: RunsOptions,
  soFar: (standing: Standing) => void,
): Promise<Standing> {
  const { change, signal } = given;
  if (!needsRun(given)) {
    const text = 'a run would test the same as in the base';
    if (!change.isUnfollowed && !change.unappliedEdits?.length)
      given.state.notes.push({ level: 'notice', title: 'no run', text });
    return { state: given.state, block: null };
  }
  const { context, stages, runs } = await openStages(given, options);
  let { state } = context;
  const judge = (own: Planning) => {
    state = context.state.copy();
    return runSteps({ ...context, stages, state, runs: own });
  };
  let shown = '';
  function onWait(running: readonly string[], waiting: readonly string[]): void {
    const text = `running: ${running.join(', ')}${waiting.length > 0 ? `; left: ${waiting.join(', ')}` : ''}`;
    if (text !== shown && running.length + waiting.length > 1) runs.say(text);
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
