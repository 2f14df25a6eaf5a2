import { relative } from 'node:path';
import { reasonsOf } from '../../checker/compose.ts';
import { freshInstall, operatorGaps, warningsBeforeRollout } from '../../checker/upgrade-facts.ts';
import { ImageGoneError, UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { defaultFault, upgradeFault } from '../../model/fault.ts';
import { isMove } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import type { Assumed } from '../../run/run-options.ts';
import { unreadSettings } from '../../source/upgrade/rollout.ts';
import { readEvents, readEvidence } from '../../stored/stored-evidence.ts';
import {
  afterFailover,
  reachedRollout,
  startsAfterFailover,
  stepsOfRollout,
  withoutFailover,
} from '../../trials/failover-first.ts';
import { failuresIn, rolloutStep, type StepOf, stepsOfList } from '../../trials/failures.ts';
import type { Planning } from '../../trials/planner.ts';
import { hasStarted, idsOf, oncePerRun, type Trial } from '../../trials/trial.ts';
import { type PlannedUpgrade, upgradeFromBase } from '../../trials/upgrade-from-base.ts';
import {
  earlyUpgrade,
  runUpgrade,
  type Upgraded,
  type UpgradeOptions,
} from '../../trials/upgrade-runs.ts';
import { type Observation, observationsOf } from '../before-after.ts';
import type { BaseSetup } from '../change.ts';
import { blame } from '../compare/blame.ts';
import { settingsOf } from '../compare/read-change.ts';
import type { Block, ChangeState, RunningContext } from '../context.ts';
import { type Attempts, type ExperimentContext, judgeExperiment, numbered } from './experiment.ts';
import { factsOf } from './failover-step.ts';
import type { LintedChange } from './lint-change.ts';
import { findingsWithLossAllowed } from './reviewed-report.ts';
import { applyWaivers, type Ruling } from './waivers.ts';

export const baseRestart = 'base-restart';

type UpgradeContext = ExperimentContext & RunningContext & { readonly linted: LintedChange };

/** What the upgrade needs beside the runs. */
export interface Rollout {
  readonly from: BaseSetup;
  /** Or why there is none. */
  readonly upgrade: PlannedUpgrade | string;
  /** Why the base's restart would be no control; null if it is one. */
  readonly whyNoControl: string | null;
}

/** Lets the upgrade and its control begin while the fresh install runs. */
export function expectUpgrade(
  runs: Planning,
  { foundLogin, elects }: Assumed,
  { upgrade, whyNoControl }: Rollout,
): void {
  const first = earlyUpgrade(upgrade)?.({ ...(foundLogin && { foundLogin }), elects });
  // An operator's rollout is followed until its pods match those of the fresh install.
  if (!first || typeof upgrade === 'string' || upgrade.isByOperator) return;
  runs.expect(first, 'needed');
  if (whyNoControl === null)
    runs.expect(restartOf(upgrade, startsAfterFailover(upgrade, { elects }))(1), 'control');
}

function restartOf({ restart }: PlannedUpgrade, isAfterFailover: boolean): Attempts {
  return (number) => ({
    head: { name: numbered(baseRestart, number), purpose: 'the base rolled onto itself' },
    plan: isAfterFailover ? afterFailover(restart) : restart,
  });
}

const freshInstallOf = oncePerRun(({ reportDir }) => freshInstall(readEvents(reportDir)));
const warningsOfBase = oncePerRun(({ report, reportDir }) =>
  warningsBeforeRollout(report, () => readEvidence(reportDir, report)),
);

/**
 * Rolls the change out onto the base. The control is the base rolled onto itself.
 * @param asCure for `fix --base`, whose rollout must pass: makes the runs that avoid the base's defects
 */
export async function upgradeStep(
  context: UpgradeContext,
  { from, upgrade, whyNoControl: given }: Rollout,
  fresh: Trial,
  asCure?: (ran: Upgraded, upgrade: PlannedUpgrade, options: UpgradeOptions) => Promise<Upgraded>,
): Promise<Block | null> {
  const { state, runs, change } = context;
  const skip = (why: string): null => {
    state.skipped(upgradeFault, why);
    return null;
  };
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

  const ofOperator = upgrade.isByOperator && 'no restart repeats how an operator rolls its pods';
  const whyNoControl = (!asCure && ofOperator) || given;
  let hasRun = false;
  const options: UpgradeOptions = {
    fresh: fresh.report,
    freshInstall: freshInstallOf(fresh),
    hasFailedDeletion: state.failures.some(
      ({ fault, base }) => base.failed > 0 && fault === defaultFault,
    ),
    async run(head, plan) {
      const trial = await runs.run(head, plan);
      hasRun = true;
      return noted(trial, state);
    },
  };
  const ran = await runUpgrade(upgrade, options)
    .then((first) => asCure?.(first, upgrade, options) ?? first)
    .catch((error: unknown) => {
      if (error instanceof UsageError && !hasRun) return skip(error.message);
      if (whyNoControl === null) {
        const isAfterFailover = !hasRun && startsAfterFailover(upgrade, options);
        runs.expect(restartOf(upgrade, isAfterFailover)(1), 'control');
      }
      throw error;
    });
  if (ran === null) return null;
  const { reportDir } = ran;
  creditCures(hasStarted(ran) ? ran.ofFailover : ran, fresh, state);
  state.observations.push(...failoverOfBase(ran));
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
  return judgeRollout(ran, upgrade, whyNoControl, options, context);
}

/** Each rollout begins on the base, so it shows the base's failover. */
function noted(trial: Trial, state: ChangeState): Trial {
  state.factsOfBase ??= factsOf(trial);
  return { ...trial, reportDir: relative('.', trial.reportDir) };
}

async function judgeRollout(
  first: Upgraded,
  upgrade: PlannedUpgrade,
  whyNoControl: string | null,
  { freshInstall }: UpgradeOptions,
  context: UpgradeContext,
): Promise<Block | null> {
  const { state } = context;
  const { isAfterFailover } = first;
  const again = { ...upgrade.plan, keep: 'never' } as const;
  const { block, trial } = await judgeExperiment(
    {
      stage: 'upgrade',
      first,
      onlyStep: rolloutStep,
      again: (number) => ({
        head: { name: numbered(first.name, number), purpose: 'the upgrade again', freshInstall },
        plan: isAfterFailover ? afterFailover(again) : again,
      }),
      control: whyNoControl ?? restartOf(upgrade, isAfterFailover),
      learn: (one) => void noted(one, state),
      read(given) {
        const one = { ...given, reportDir: relative('.', given.reportDir) };
        const isReached = isAfterFailover ? reachedRollout(one) : hasStarted(one);
        if (isReached || one.report.verdict !== 'fail') return withoutFailover(one);
        return { ...one, report: { ...one.report, verdict: 'inconclusive', checks: [] } };
      },
      stepsOf: () => stepsOfRollout(first),
      rulingOn: (one) => rulingOn(one, upgrade, context),
      warningsOf(one) {
        const ofBase = warningsOfBase(one);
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
  return applyWaivers(trial.report, {
    waivers: linted.waivers,
    untestable: [...(hidden?.undecided ?? []), ...gapsOfOperator(trial).map(({ text }) => text)],
    withLossAllowed: () => findingsWithLossAllowed(trial),
  });
}

/** The base's start, and its deletion before the rollout, stand in where it has no run of its own. */
function failoverOfBase({ report, ofFailover }: Upgraded): readonly Observation[] {
  const own = ofFailover?.report ?? report;
  const stepOf: StepOf = (id) => {
    const step = id === undefined || isMove(id) ? null : stepsOfList(own.faultList)(id);
    return step?.fault === defaultFault ? step : null;
  };
  return observationsOf('base', own, stepOf).map((one) => ({ ...one, isIncidental: true }));
}

/** A change that passes has had no run of the base, but its rollout may begin with one that fails. */
function creditCures(ofBase: Trial | undefined, fresh: Trial, state: ChangeState): void {
  if (!ofBase || fresh.report.verdict !== 'pass' || state.failures.length > 0) return;
  if (hasStarted(ofBase) && !fresh.report.faults.some(({ name }) => name === defaultFault)) return;
  const passed = { failures: [], gaps: [], passes: [], hasVerdict: true };
  const failures = failuresIn(ofBase.report).filter(({ rank }) => rank <= 1);
  state.failures.push(...blame([passed], [{ ...passed, failures }]).compared);
}

/** @returns why there is no upgrade, instead */
export async function planUpgrade(
  context: Omit<RunningContext, 'runs'>,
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

/** What the provider could not do as production would. */
function gapsOfRun({ needsHelm }: BaseSetup, { environment }: Report): readonly string[] {
  const { gaps = [] } = environment;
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
