/** The runs of `fix --base`: the base, a fresh install with the edits, and their rollout. */
import { join } from 'node:path';
import { ofKind } from '../../checker/run-index.ts';
import { compareRuns } from '../../fix/same-faults.ts';
import { failuresOf, type Trial } from '../../fix/trial.ts';
import { UsageError } from '../../model/errors.ts';
import { firstAttemptOf } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { briefFile, hasBrief } from '../../report/brief.ts';
import { isInterrupted } from '../../run/run.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import { readStoredReport } from '../../stored/stored-reports.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { withBasePlan } from '../base/base-run.ts';
import type { Comparison } from '../compare/compare-with-base.ts';
import { isSameFailure } from '../compare/same-failure.ts';
import type { Launched, RunningContext } from '../context.ts';
import type { LintedChange } from '../steps/lint-change.ts';
import { routesStep } from '../steps/routes-step.ts';
import { upgradeStep } from '../steps/upgrade-step.ts';
import { baseRecord } from './failed-base.ts';
import { objectionsToRun } from './objections.ts';
import type { CureFailure, CureObjection, CureResult, CureRun } from './result.ts';

export const baseRun = 'before';

/** What the judgement has found so far. */
export interface Findings {
  readonly accepted: readonly string[];
  readonly objections: CureObjection[];
  readonly runs: CureRun[];
  readonly notes: string[];
  failures: readonly CureFailure[];
  faults: CureResult['faults'];
}

type Outcome = Pick<CureResult, 'answer' | 'verdict' | 'reason'> & { readonly brief?: string };
type Compared = Comparison & { readonly baseSettings: PlanSource };

export function objected({ objections, accepted }: Findings): Outcome | null {
  if (objections.every(({ name }) => accepted.includes(name))) return null;
  const reason = 'an objection is open; undo that part of the edits, or let the owner decide';
  return { answer: 'not-cured', verdict: 'fail', reason };
}

export async function runEdits(
  given: RunningContext,
  comparison: Compared,
  linted: LintedChange,
  found: Findings,
  stateDir: string,
): Promise<Outcome> {
  const before = await failedBase(given, comparison, found, stateDir);
  if (before.report.verdict === 'pass') {
    const reason =
      'the base passes this plan, so no run can show a cure; if it fails only at times, give more --failovers';
    return { answer: 'not-shown', verdict: 'inconclusive', reason };
  }
  if (before.report.verdict !== 'fail') return undecided('the run of the base', before);

  const plan = { ...given.plan, seed: before.report.run.seed };
  const context = { ...given, plan };
  const reportDir = join(plan.reportDir, 'after');
  const faults = enoughFaults(plan, before.report, linted);
  given.runner.say('testing a fresh install with the edits');
  const fresh = await given.runner.run(
    { ...plan, faults, reportDir },
    'fresh-install',
    undefined,
    comparison.newImages,
  );
  const after = trialOf('after', reportDir, ended(fresh));
  found.runs.push({ name: 'after', reportDir, verdict: after.report.verdict });
  found.failures = compareFailures(before, after);
  found.faults = faultsPassed(after.report);
  if (after.report.verdict === 'fail')
    return { answer: 'not-cured', verdict: 'fail', reason: whichFailure(found), ...briefOf(after) };
  if (after.report.verdict !== 'pass') return undecided('the run with the edits', after);

  found.objections.push(...objectionsToRun(before, after));
  for (const { id, message } of after.report.warnings ?? []) {
    if (!before.report.warnings?.some((old) => old.id === id))
      found.notes.push(`warning ${id}, which the base's run lacks: ${message}`);
  }
  const { objections: gaps = [] } = compareRuns(before, after);
  const gap = gaps.find(({ verdict }) => verdict === 'fail') ?? gaps[0];
  const stop = objected(found) ?? (gap && against(gap));
  if (stop) return stop;
  if (before.report.faults.length === 0)
    return onInstall('the base does not become healthy, so there is nothing to upgrade');
  const { state } = context;
  const block = await routesStep(context, comparison.baseSettings, fresh.events());
  if (block)
    return against({ verdict: state.verdict, reason: state.routes?.observed ?? block.reason });
  return rollOut(context, comparison, linted, fresh, found);
}

async function failedBase(
  context: RunningContext,
  { baseSettings, baseInputs }: Compared,
  found: Findings,
  stateDir: string,
): Promise<Trial> {
  const { plan, runner } = context;
  const reportDir = join(plan.reportDir, baseRun);
  const record = baseRecord(stateDir, reportDir, [baseInputs, baseSettings.values]);
  const isReused = await record.isCurrent();
  runner.say(isReused ? `reusing the base's failed run in ${reportDir}` : 'testing the base');
  const report = isReused
    ? readStoredReport(reportDir)
    : ended(
        await withBasePlan(context, baseSettings, reportDir, (own) => runner.run(own, 'control')),
      );
  if (report.verdict === 'fail') await record.save();
  found.runs.push({
    name: baseRun,
    reportDir,
    verdict: report.verdict,
    ...(isReused && { isReused }),
  });
  return trialOf(baseRun, reportDir, report);
}

async function rollOut(
  context: RunningContext,
  { from }: Comparison,
  linted: LintedChange,
  fresh: Launched,
  found: Findings,
): Promise<Outcome> {
  const { state } = context;
  const harm = linted.result.findings.find(({ blocks }) => blocks);
  if (harm)
    return onInstall(
      `${harm.message}; a server that already runs needs a migration (docs/reference/migrations.md)`,
    );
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
  const block = await upgradeStep(context, from, fresh, linted);
  const [run] = state.runs;
  if (run) found.runs.push({ name: 'upgrade', reportDir: run.reportDir, verdict: state.verdict });
  if (block) {
    const reason = [block.reason, run?.report.reasons[0] ?? []].flat().join(': ');
    return { ...onInstall(reason), verdict: state.verdict, ...(run && briefOf(run)) };
  }
  const gap = state.notes.find(({ isGap, isWaiver }) => isGap || isWaiver);
  if (gap || !run) return onInstall(gap?.text ?? 'no upgrade was run');
  return {
    answer: 'cured',
    verdict: 'pass',
    reason: 'the base fails, and the edits pass the same faults and their rollout',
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

/** @throws the run's failure, if that is bad input or an interruption */
function ended({ report, failure }: Launched): Report {
  if (failure instanceof UsageError || isInterrupted(failure)) throw failure;
  return failure === null ? report : { ...report, verdict: 'error' };
}

function trialOf(name: string, reportDir: string, report: Report): Trial {
  const servers = ofKind(readEvents(reportDir), 'server-settings')[0]?.servers ?? [];
  return { name, reportDir, report, reported: [], servers };
}

function compareFailures(before: Trial, after: Trial): readonly CureFailure[] {
  const [old, now] = [failuresOf(before), failuresOf(after)];
  const entry = (
    { id, cause, headline, observed }: Finding,
    state: CureFailure['state'],
  ): CureFailure => ({
    check: id,
    cause: cause?.id ?? null,
    message: headline ?? observed,
    state,
  });
  const hasPassed = ({ id }: Finding): boolean => {
    const same = after.report.checks.filter((one) => one.id === id);
    return (
      after.report.verdict === 'pass' ||
      (same.length > 0 && same.every(({ verdict }) => verdict === 'pass'))
    );
  };
  const all = [
    ...now.map((one) => entry(one, old.some((other) => isSameFailure(other, one)) ? 'old' : 'new')),
    ...old
      .filter((one) => !now.some((other) => isSameFailure(one, other)))
      .map((one) => entry(one, hasPassed(one) ? 'gone' : 'unchecked')),
  ];
  return [...new Map(all.map((one) => [[one.check, one.cause, one.state].join(), one])).values()];
}

function whichFailure({ failures }: Findings): string {
  const has = (wanted: CureFailure['state']) => failures.some(({ state }) => state === wanted);
  if (has('old'))
    return `the base's failure remains${has('new') ? ', and there is a new one' : ''}`;
  return has('unchecked')
    ? "there is a new failure, which may hide the base's"
    : "the base's failure is gone, and this one is new";
}

/** The last attempt decides a fault, and each of its targets must pass. */
function faultsPassed({ faults }: Report): NonNullable<CureResult['faults']> {
  const all = [...Map.groupBy(faults, ({ id }) => firstAttemptOf(id)).values()];
  const passed = all.filter((same) =>
    same.every(
      ({ id, verdict }) => verdict === 'pass' || (verdict !== 'fail' && id !== same.at(-1)?.id),
    ),
  );
  return { passed: passed.length, injected: all.length };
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
  const reason = [`${run} has no verdict`, ...reasons.slice(0, 1)].join(': ');
  return { ...against({ verdict, reason }), ...briefOf(trial) };
}

function onInstall(reason: string): Outcome {
  return { answer: 'cured-on-install', verdict: 'pass', reason };
}
