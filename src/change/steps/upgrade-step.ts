import { relative } from 'node:path';
import { reasonsOf } from '../../checker/compose.ts';
import { freshInstall, operatorGaps, warningsBeforeRollout } from '../../checker/upgrade-facts.ts';
import { ImageGoneError, UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { defaultFault, upgradeFault } from '../../model/fault.ts';
import type { Plan } from '../../model/plan.ts';
import { excludedSuffix, notTestedPrefix, type Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import { type PlannedUpgrade, upgradeFromBase } from '../../run/upgrade-from-base.ts';
import { unreadSettings } from '../../source/upgrade/rollout.ts';
import { readEvents, readEvidence } from '../../stored/stored-evidence.ts';
import {
  afterFailover,
  reachedRollout,
  stepsOfRollout,
  withoutFailover,
} from '../../trials/failover-first.ts';
import { failuresIn, rolloutStep } from '../../trials/failures.ts';
import { hasStarted, idsOf, type RunHead, type Trial } from '../../trials/trial.ts';
import { runUpgrade, type Upgraded, type UpgradeOptions } from '../../trials/upgrade-runs.ts';
import type { BaseSetup } from '../change.ts';
import { blame } from '../compare/blame.ts';
import { whyShared } from '../compare/doubts.ts';
import { settingsOf } from '../compare/read-change.ts';
import type { Block, ChangeState, RunningContext } from '../context.ts';
import { type Experiment, type ExperimentContext, judgeExperiment } from './experiment.ts';
import { factsOf } from './failover-step.ts';
import type { LintedChange } from './lint-change.ts';
import { findingsWithLossAllowed } from './reviewed-report.ts';
import { applyWaivers, type Ruling } from './waivers.ts';

export const baseRestart = 'base-restart';

type UpgradeContext = ExperimentContext & RunningContext & { readonly linted: LintedChange };

/**
 * Rolls the change out onto the base. The control is the base rolled onto itself.
 * @param asCure for `fix --base`, whose rollout must pass: makes the runs that avoid the base's defects
 */
export async function upgradeStep(
  context: UpgradeContext,
  from: BaseSetup,
  fresh: Trial,
  asCure?: (ran: Upgraded, upgrade: PlannedUpgrade, options: UpgradeOptions) => Promise<Upgraded>,
): Promise<Block | null> {
  const { state, runs, change } = context;
  const skip = (why: string): null => {
    state.skipped(upgradeFault, why);
    return null;
  };
  const upgrade = await planUpgrade(context, from);
  if (typeof upgrade === 'string') return skip(upgrade);
  if (upgrade.note) runs.say(upgrade.note);
  const { undecided: untestable = [], assumed = [] } = upgrade.hidden ?? {};
  for (const line of [...untestable, ...assumed]) state.notTested(withoutFlags(line));
  for (const line of unreadSettings(change.head.source.objects, change.base.source.objects))
    state.notTested(line);
  if (upgrade.appliesNothing) {
    state.skipped(upgradeFault, 'the objects to deploy are the same as in the base', 'notice');
    return null;
  }

  const madeBefore = runs.trials.length;
  const options: UpgradeOptions = {
    fresh: fresh.report,
    freshInstall: freshInstall(readEvents(fresh.reportDir)),
    hasFailedDeletion: state.failures.some(
      ({ step, base }) => base.failed > 0 && step.startsWith(defaultFault),
    ),
    async run(head, plan) {
      const trial = await runs.run(head, plan);
      state.factsOfBase ??= factsOf(trial);
      return { ...trial, reportDir: relative('.', trial.reportDir) };
    },
  };
  const ran = await runUpgrade(upgrade, options)
    .then((first) => asCure?.(first, upgrade, options) ?? first)
    .catch((error: unknown) => {
      if (error instanceof UsageError && runs.trials.length === madeBefore)
        return skip(error.message);
      throw error;
    });
  if (ran === null) return null;
  const { reportDir } = ran;
  creditCures(hasStarted(ran) ? ran.ofFailover : ran, fresh, state);
  const defect = defectOfBase(from, ran.report, ran.failure);
  if (defect) return skip(`${defect}; see ${reportDir}`);
  if (ran.failure instanceof UnsuitableFaultError) {
    const { report, text } = stoppedRollout(ran.report);
    if (!report) return skip(`${ran.failure.message}${text}; see ${reportDir}`);
    const why = 'the rollout could not be followed to its end';
    return judgeRollout({ ...ran, report, failure: null }, upgrade, why, options, context);
  }
  for (const text of ran.warnings) state.warn('not held against the change', text);
  for (const line of gapsOfRun(from, ran.report)) state.notTested(line);
  for (const { text, isSkip } of ran.failure === null ? gapsOfOperator(ran) : []) {
    if (isSkip && rulingOn(ran, upgrade, context).verdict === 'pass')
      return skip(`${text}; see ${reportDir}`);
    state.notTested(text);
  }
  const ofOperator = upgrade.isByOperator
    ? 'no restart repeats how an operator rolls its pods'
    : null;
  const whyNoControl = asCure
    ? 'a cure must pass its rollout'
    : (ofOperator ?? (await whyShared(context)));
  return judgeRollout(ran, upgrade, whyNoControl, options, context);
}

async function judgeRollout(
  first: Upgraded,
  upgrade: PlannedUpgrade,
  whyNoControl: string | null,
  { run, freshInstall }: UpgradeOptions,
  context: UpgradeContext,
): Promise<Block | null> {
  const { state } = context;
  const { isAfterFailover } = first;
  async function rollOut(head: RunHead, plan: Plan): Promise<Trial> {
    const trial = await run(head, isAfterFailover ? afterFailover(plan) : plan);
    const isReached = isAfterFailover ? reachedRollout(trial) : hasStarted(trial);
    if (isReached || trial.report.verdict !== 'fail') return withoutFailover(trial);
    return { ...trial, report: { ...trial.report, verdict: 'inconclusive', checks: [] } };
  }
  const restart: Experiment['again'] = (head) =>
    rollOut({ ...head, purpose: 'the base rolled onto itself' }, upgrade.restart);
  const { block, trial } = await judgeExperiment(
    {
      stage: 'upgrade',
      first,
      again: (head) =>
        rollOut(
          { ...head, purpose: 'the upgrade again', freshInstall },
          { ...upgrade.plan, keep: 'never' },
        ),
      control: whyNoControl ?? restart,
      controlName: baseRestart,
      stepsOf: () => stepsOfRollout(first),
      rulingOn: (one) => rulingOn(one, upgrade, context),
      warningsOf(one) {
        const ofBase = warningsBeforeRollout(one.report, () =>
          readEvidence(one.reportDir, one.report),
        );
        for (const id of ofBase) state.warningsOfBase.add(id);
        // The fresh install has those of the base's warnings that the change keeps.
        return one.report.warnings?.filter(({ id }) => !ofBase.includes(id)) ?? [];
      },
    },
    context,
  );
  const losesToo = state.failures.some(
    (one) =>
      one.step === rolloutStep &&
      one.state === 'old' &&
      checkTraits[one.check].aboutData === 'missing',
  );
  const endsWithPod = trial.report.warnings?.some(({ id }) => id === 'base-loses-data') ?? false;
  state.losesOldWrites = upgrade.affectsServers && (losesToo || endsWithPod);
  return block;
}

function rulingOn(trial: Trial, { hidden }: PlannedUpgrade, { linted }: UpgradeContext): Ruling {
  const { report, reportDir } = trial;
  return applyWaivers(report, {
    waivers: linted.waivers,
    untestable: [...(hidden?.undecided ?? []), ...gapsOfOperator(trial).map(({ text }) => text)],
    withLossAllowed: () => findingsWithLossAllowed(reportDir, report),
  });
}

/** A change that passes has had no run of the base, but its rollout may begin with one that fails. */
function creditCures(ofBase: Trial | undefined, fresh: Trial, state: ChangeState): void {
  if (!ofBase || fresh.report.verdict !== 'pass' || state.failures.length > 0) return;
  if (hasStarted(ofBase) && !fresh.report.faults.some(({ name }) => name === defaultFault)) return;
  const passed = { failures: [], open: [], isDecided: true };
  const failures = failuresIn(ofBase.report).filter(({ rank }) => rank <= 1);
  state.failures.push(...blame([passed], [{ ...passed, failures }]).compared);
}

/** @returns why there is no upgrade, instead */
export async function planUpgrade(
  context: RunningContext,
  from: BaseSetup,
): Promise<PlannedUpgrade | string> {
  const { base, plan, change, signal } = context;
  // The embedded provider refuses such a set-up before any pod could fail to pull.
  const unknown = from.droppedImages.find((image) => from.imagesForKind.includes(image));
  if (plan.provider.name === 'embedded' && unknown !== undefined) {
    return `the embedded provider cannot pull the base's image ${unknown}`;
  }
  const settings = settingsOf(change.head.settings, context);
  return upgradeFromBase({ base, from: change.base.plan, to: plan, settings }, signal);
}

/**
 * What remains of a run that could not follow the rollout to its end. Servers that are out of its
 * reach explain an outage, but no counter that went back, so only the latter gives a failed report.
 */
export function stoppedRollout(report: Report): {
  readonly report?: Report;
  readonly text: string;
} {
  const failed = report.checks.filter(isFailure);
  const checks = failed.filter(({ id }) => checkTraits[id].aboutData !== null);
  return {
    ...(checks.length > 0 && {
      report: { ...report, verdict: 'fail', checks, reasons: reasonsOf(checks) },
    }),
    text: failed.length > 0 ? `; ${idsOf(failed)} failed, perhaps only for that reason` : '',
  };
}

function gapsOfOperator({ report, reportDir }: Pick<Trial, 'report' | 'reportDir'>) {
  return report.plan.setup.steps ? operatorGaps(readEvents(reportDir)) : [];
}

/** What the provider could not do as production would. An exclusion is the user's choice. */
function gapsOfRun({ needsHelm }: BaseSetup, { environment }: Report): readonly string[] {
  const gaps = environment.fidelity
    .filter((line) => line.startsWith(notTestedPrefix) && !line.endsWith(excludedSuffix))
    .map((line) => line.slice(notTestedPrefix.length));
  const ofChart =
    'the change reaches a template with lookup or IsUpgrade, for which the embedded provider has only the chart’s own Secrets and ConfigMaps; the provider kind tests it';
  return needsHelm && environment.provider === 'embedded' ? [...gaps, ofChart] : gaps;
}

/** The advice of a run names flags that a step with a base does not take. */
function withoutFlags(line: string): string {
  return line.replace(/; [^;]*--[^;]*$/, '');
}

/** Why the base cannot start, if that is its own defect. It must not block its repair. */
function defectOfBase(
  from: BaseSetup,
  { faults, checks }: Report,
  failure: unknown,
): string | null {
  if (faults.length > 0) return null;
  if (failure instanceof ImageGoneError && from.droppedImages.includes(failure.image)) {
    return `the base's image ${failure.image} cannot be pulled`;
  }
  if (failure instanceof UsageError) return failure.message;
  const neverFormed = checks.some(
    ({ id, verdict }) => id === 'topology-formed' && verdict === 'fail',
  );
  return failure === null && neverFormed ? "the base's set-up does not become healthy" : null;
}
