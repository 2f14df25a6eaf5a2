/** The runs of `fix --base`: the base, a fresh install with the edits, and their rollout. */

import { join, resolve } from 'node:path';
import { avoidingOldPods } from '../../fix/old-pods.ts';
import { reviewRace } from '../../fix/race.ts';
import { type RolloutReview, reviewFailedRollout } from '../../fix/rollout.ts';
import { regressionRule, safeguardRule } from '../../lint/rules/upgrade.ts';
import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { moreFaultsAdvice } from '../../model/text/flag-advice.ts';
import { briefFile, hasBrief } from '../../report/brief.ts';
import { afterDecided } from '../../report/decided.ts';
import { withStalledHost } from '../../report/text/host-text.ts';
import { isInterrupted } from '../../run/run.ts';
import { baseRun } from '../../stored/failed-run.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import {
  openRuns,
  type Runs,
  type RunsOptions,
  takenOverText,
  takeOver,
} from '../../trials/runs.ts';
import { withSameFaults } from '../../trials/same-faults.ts';
import { failuresOf, idsOf, type RunPlan, type Trial, worstOf } from '../../trials/trial.ts';
import { withBasePlan } from '../base/base-run.ts';
import type { RunningContext } from '../context.ts';
import type { Note } from '../result.ts';
import { factsOf, regressionsBetween } from '../steps/failover-step.ts';
import type { LintedChange } from '../steps/lint-change.ts';
import { routesStep } from '../steps/routes-step.ts';
import { baseRestart, planUpgrade, upgradeStep } from '../steps/upgrade-step.ts';
import { compareFailures, faultsPassed, whichFailure } from './failures.ts';
import { neverStarted, objectionsToRun } from './objections.ts';
import type { CureFailure, CureObjection, CureResult, CureRun } from './result.ts';

/** What the judgement has found so far. */
export interface Findings {
  readonly accepted: readonly string[];
  readonly objections: CureObjection[];
  /** These count unless the base's run shows that its servers cannot start, and so have no data. */
  readonly aboutOldData: readonly CureObjection[];
  readonly runs: CureRun[];
  readonly notes: string[];
  readonly warnings: string[];
  failures: readonly CureFailure[];
  faults: CureResult['faults'];
}

type Outcome = Pick<CureResult, 'answer' | 'verdict' | 'reason'> & { readonly brief?: string };

export function objected({ objections, accepted }: Findings): Outcome | null {
  if (objections.every(({ name }) => accepted.includes(name))) return null;
  const reason = 'an objection is open; undo that part of the edits, or let the owner decide';
  return { answer: 'not-cured', verdict: 'fail', reason };
}

export async function runEdits(
  given: Omit<RunningContext, 'runs'>,
  linted: LintedChange,
  found: Findings,
  options: RunsOptions,
): Promise<Outcome> {
  const { settings, source } = given.change.base;
  const folder = given.plan.reportDir;
  const reportDir = resolve(folder, baseRun);
  const taken = await withBasePlan(given, (own) =>
    takeOver({ ...own, reportDir }, source, settings.values.seed, options),
  );
  if (taken) options.progress.say(takenOverText(taken));
  const runs = openRuns({ folder, expected: 3, writesPatch: true, taken }, options);
  const outcome = await judgeByRuns({ ...given, runs }, linted, found).finally(runs.close);
  if (outcome.verdict !== 'pass' || runs.leftovers.length === 0) return outcome;
  return against({ verdict: 'error', reason: runs.leftovers.join('; ') });
}

type CureContext = RunningContext & { readonly runs: Runs };

async function judgeByRuns(
  given: CureContext,
  linted: LintedChange,
  found: Findings,
): Promise<Outcome> {
  const run = listingRuns(given, found);
  const before = await withBasePlan(given, (own) =>
    run({ name: baseRun, purpose: 'the base' }, own),
  );
  if (before.takenOver) found.notes.push(takenOverText(before));
  if (!neverStarted(before)) found.objections.push(...found.aboutOldData);
  else
    for (const { name, message } of found.aboutOldData)
      found.warnings.push(
        `warning ${name}, only for data from before the base, whose servers never start: ${message}`,
      );
  const refused = objected(found);
  if (refused) return refused;
  if (before.report.verdict === 'pass') {
    const reason = `the base passes this plan, so no run can show a cure; if it fails only at times, ${moreFaultsAdvice(given.plan)}`;
    return { answer: 'not-shown', verdict: 'inconclusive', reason };
  }
  if (before.report.verdict !== 'fail') return undecided('the run of the base', before);

  const plan = { ...given.plan, seed: before.report.run.seed };
  const context = { ...given, plan };
  const faults = enoughFaults(plan, before.report, linted);
  if (faults.failovers !== plan.faults.failovers)
    found.notes.push(
      `the edits met ${faults.failovers} faults, because Sentinels carry one fault's damage into the next`,
    );
  const { newImages } = given.change;
  const head = { name: 'after', purpose: 'a fresh install with the edits', newImages };
  const after = await run(head, { ...plan, faults });
  found.failures = compareFailures(before, after);
  found.faults = faultsPassed(after.report);
  if (after.report.verdict === 'fail')
    return {
      answer: 'not-cured',
      verdict: 'fail',
      reason: withStalledHost(after.report, whichFailure(found.failures)),
      ...briefOf(after),
    };
  if (after.report.verdict !== 'pass') return undecided('the run with the edits', after);

  found.objections.push(...objectionsToRun(before, after));
  for (const { id, message } of after.report.warnings ?? []) {
    if (!before.report.warnings?.some((old) => old.id === id))
      found.warnings.push(`warning ${id}: ${message}`);
  }
  const [old, now] = [factsOf(before), factsOf(after)];
  for (const { message } of old && now ? regressionsBetween(context.change, [old, now]) : [])
    found.warnings.push(`warning ${regressionRule.id}: ${message}`);
  const gap = worstOf(await withSameFaults(before, after, plan, run));
  const stop = objected(found) ?? (gap && against(gap));
  if (stop) return stop;
  const race = await reviewRace([before], after, plan, run);
  found.notes.push(...(race.notes ?? []));
  if (race.failed?.report.verdict === 'fail') found.failures = compareFailures(before, race.failed);
  if (race.objections?.[0])
    return { ...against(race.objections[0]), ...(race.failed && briefOf(race.failed)) };
  if (before.report.faults.length === 0)
    return onInstall('the base does not become healthy, so no upgrade from it was tested');
  const { state } = context;
  state.fresh = after;
  const block = await routesStep(context);
  if (block)
    return against({ verdict: state.verdict, reason: state.routes?.observed ?? block.reason });
  return rollOut(context, linted, { before, fresh: after }, found);
}

async function rollOut(
  context: CureContext,
  linted: LintedChange,
  { before, fresh }: { readonly before: Trial; readonly fresh: Trial },
  found: Findings,
): Promise<Outcome> {
  const { state } = context;
  const { from } = context.change;
  const harm = linted.result.findings.find(({ id, blocks }) => blocks && id !== safeguardRule.id);
  if (harm) return onInstall(`${harm.message}; ${needsMigration}`);
  if ('why' in from) {
    return from.level === 'notice'
      ? {
          answer: 'cured',
          verdict: 'pass',
          reason:
            'the base fails, the edits pass, and they change nothing of Redis that would be rolled out',
        }
      : onInstall(from.why);
  }
  // The upgrade would look for the login in the plan's report folder, which has no run here.
  const { foundLogin } = fresh.report.plan.setup;
  const setup = { ...context.plan.setup, ...(foundLogin && { foundLogin }) };
  const upgrading = { ...context, plan: { ...context.plan, setup } };
  const upgrade = await planUpgrade(upgrading, from);
  const rollout = { from, upgrade, whyNoControl: 'a cure must pass its rollout' };
  const block = await upgradeStep(
    { ...upgrading, linted },
    rollout,
    fresh,
    (ran, planned, options) =>
      avoidingOldPods(ran, planned, { ...options, controlName: baseRestart }),
  );
  const [run] = state.runs;
  if (run) found.runs.push({ name: 'upgrade', reportDir: run.reportDir, verdict: state.verdict });
  if (block && run && state.verdict === 'fail') {
    const failed = { ...run, name: 'upgrade', failure: null, reported: [], servers: [] };
    if (typeof upgrade === 'string') return afterFailedRollout(failed, {});
    const control = context.runs.trials.find((one) => one.name === baseRestart && !one.failure);
    const sides = { upgrade, patched: context.plan, before };
    const review = await reviewFailedRollout(failed, sides, listingRuns(context, found), control);
    return afterFailedRollout(failed, review);
  }
  if (block) {
    const reason = [block.reason, run?.report.reasons[0] ?? []].flat().join(': ');
    return { ...onInstall(reason), verdict: state.verdict, ...(run && briefOf(run)) };
  }
  const warnings = run?.report.warnings ?? [];
  for (const { id, message } of warnings)
    found.warnings.push(`warning ${id} of the rollout: ${message}`);
  if (warnings.some(({ id }) => id === 'base-loses-data'))
    return onInstall(`the data ends with the old pod; ${needsMigration}`);
  const excused = run?.report.checks.find(
    ({ verdict, expectedRed }) => verdict === 'fail' && expectedRed,
  );
  if (excused)
    return onInstall(`the rollout fails ${excused.id}, and only the plan's claims excuse that`);
  const gap = state.notes.find(({ isGap, isWaiver }) => isGap || isWaiver);
  if (gap || !run) return onInstall(gap ? storedText(gap) : 'no upgrade was run');
  return {
    answer: 'cured',
    verdict: 'pass',
    reason: 'the base fails, and the edits pass the same faults and their rollout',
  };
}

function afterFailedRollout(
  upgrade: Trial,
  { risks: [risk] = [], restartAfter }: RolloutReview,
): Outcome {
  if (risk) return onInstall(`${risk.reason}; ${needsMigration}`);
  if (restartAfter?.report.verdict === 'fail') {
    const reason = 'the rollout fails, and the edited files fail a plain restart as the base does';
    return { ...against({ verdict: 'fail', reason }), ...briefOf(restartAfter) };
  }
  const failures = failuresOf(upgrade);
  const reason = `the rollout fails: ${failures[0]?.headline ?? idsOf(failures)}`;
  return { ...onInstall(reason), verdict: 'fail', ...briefOf(upgrade) };
}

const needsMigration =
  'a server that already runs needs a migration (docs/reference/migrations.md)';

/** Adds each run to the result. A run that ended early counts as an error, whatever it had found. */
function listingRuns({ plan, runs }: RunningContext, found: Findings): RunPlan {
  return async (head, own) => {
    const trial = await runs.run(head, own);
    const { name, report, failure, takenOver } = trial;
    if (failure instanceof UsageError || isInterrupted(failure)) throw failure;
    const verdict = failure === null ? report.verdict : 'error';
    const reportDir = join(plan.reportDir, name);
    found.runs.push({ name, reportDir, verdict, ...(takenOver && { isReused: true, takenOver }) });
    return { ...trial, reportDir, report: { ...report, verdict } };
  };
}

/** With Sentinels, what one fault leaves behind shows only in the next. */
function enoughFaults(
  { faults }: Plan,
  { environment }: Report,
  { result }: LintedChange,
): Plan['faults'] {
  const hasSentinels = result.servers.some(({ kind }) => kind === 'sentinel');
  const { failovers } = topologyOf(hasSentinels ? 'sentinel' : environment.topology);
  return faults.failovers === null
    ? faults
    : { ...faults, failovers: Math.max(faults.failovers, failovers) };
}

function briefOf({
  report,
  reportDir,
}: Pick<Trial, 'report' | 'reportDir'>): Pick<Outcome, 'brief'> {
  return hasBrief(report) ? { brief: join(reportDir, briefFile) } : {};
}

function against({ verdict, reason }: Omit<Outcome, 'answer'>): Outcome {
  return { answer: verdict === 'fail' ? 'not-cured' : 'not-shown', verdict, reason };
}

function undecided(run: string, trial: Trial): Outcome {
  const { verdict, reasons } = trial.report;
  const reason = [afterDecided(trial.report, `${run} has no verdict`), ...reasons.slice(0, 1)].join(
    ': ',
  );
  return { ...against({ verdict, reason }), ...briefOf(trial) };
}

function onInstall(reason: string): Outcome {
  return { answer: 'cured-on-install', verdict: 'pass', reason };
}

/** The result goes into files, where a CI system masks no secret. */
export function storedText({ title, text, quotesInput }: Note): string {
  return `${title}: ${quotesInput ? 'the log says why' : text}`;
}
