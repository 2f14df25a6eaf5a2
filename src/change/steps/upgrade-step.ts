import { relative } from 'node:path';
import { reasonsOf } from '../../checker/compose.ts';
import { indexEvidence } from '../../checker/index-evidence.ts';
import { ofKind } from '../../checker/run-index.ts';
import { freshInstall } from '../../checker/structure/fresh-install.ts';
import { judgeOperator } from '../../checker/structure/operator-rollout.ts';
import { warningsOf } from '../../checker/warnings/warnings.ts';
import { ImageGoneError, UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { upgradeFault } from '../../model/fault.ts';
import { notTestedPrefix, type Report } from '../../model/report.ts';
import { isRunRule } from '../../model/setting-rules.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import { type PlannedUpgrade, upgradeFromBase } from '../../run/upgrade-from-base.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { unreadSettings } from '../../source/upgrade/unread-settings.ts';
import { readEvents, readEvidence } from '../../stored/stored-evidence.ts';
import type { Trial } from '../../trials/trial.ts';
import { runUpgrade } from '../../trials/upgrade-runs.ts';
import type { BaseSetup, ComparedChange } from '../change.ts';
import { settingsOf } from '../compare/read-change.ts';
import type { Block, RunningContext } from '../context.ts';
import type { UnblockingAdvice } from '../result.ts';
import { factsOf } from './failover-step.ts';
import { gateRun } from './gate.ts';
import { type LintedChange, predictingRules } from './lint-change.ts';
import { findingsWithLossAllowed, idsOf, reviewed } from './reviewed-report.ts';
import { waiverLines } from './waiver-line.ts';
import { applyWaivers, entriesFor, type Ruling } from './waivers.ts';

export const baseRestart = 'base-restart';

/** Runs the upgrade from the base, and judges it with the pull request's waivers. */
export async function upgradeStep(
  context: RunningContext,
  from: BaseSetup,
  fresh: Trial,
  linted: LintedChange,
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

  const rulingOn = ({ report, reportDir }: Trial): Ruling =>
    applyWaivers(report, {
      waivers: linted.waivers,
      oldFailures: state.oldFailures,
      untestable: [...untestable, ...operatorGaps({ report, reportDir }).map(({ text }) => text)],
      withLossAllowed: () => findingsWithLossAllowed(reportDir, report),
    });
  const madeBefore = runs.trials.length;
  const ran = await runUpgrade(upgrade, {
    fresh: fresh.report,
    isAccepted: (one) => rulingOn(one).verdict === 'pass',
    freshInstall: freshInstall(readEvents(fresh.reportDir)),
    names: { control: baseRestart },
    async run(head, plan) {
      const trial = await runs.run(head, plan);
      state.factsOfBase ??= factsOf(trial);
      return trial;
    },
  }).catch((error: unknown) => {
    if (error instanceof UsageError && runs.trials.length === madeBefore)
      return skip(error.message);
    throw error;
  });
  if (ran === null) return null;
  const reportDir = relative('.', ran.reportDir);
  const defect = defectOfBase(from, ran.report, ran.failure);
  if (defect) return skip(`${defect}; see ${reportDir}`);
  if (ran.failure instanceof UnsuitableFaultError) {
    const { report, text } = stoppedRollout(ran.report);
    if (report) return gateRun({ stage: 'upgrade', reportDir, report }, null, context);
    return skip(`${ran.failure.message}${text}; see ${reportDir}`);
  }
  for (const text of ran.warnings) state.warn('not held against the change', text);
  for (const line of gapsOfRun(from, ran.report)) state.notTested(line);
  if (ran.failure !== null)
    return gateRun({ stage: 'upgrade', reportDir, report: ran.report }, ran.failure, context);

  const ruling = rulingOn(ran);
  for (const { text, isSkip } of operatorGaps(ran)) {
    if (isSkip && ruling.verdict === 'pass') return skip(`${text}; see ${reportDir}`);
    state.notTested(text);
  }
  const ofBase = warningsBeforeRollout(ran);
  for (const id of ofBase) state.warningsOfBase.add(id);
  // The fresh install has those of the base's warnings that the change keeps.
  const warnings = ran.report.warnings?.filter(({ id }) => !ofBase.includes(id)) ?? [];
  const report = { ...reviewed(ran.report, ruling, state, 'the upgrade'), warnings };
  const block = gateRun({ stage: 'upgrade', reportDir, report }, null, context);
  return block && ruling.verdict === 'fail'
    ? { ...block, waysThrough: await waysAfter(ruling, linted, change) }
    : block;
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

/** What an operator's rollout has left untested, in the words of `upgrade-accepted`. */
function operatorGaps({ report, reportDir }: Pick<Trial, 'report' | 'reportDir'>): readonly {
  readonly text: string;
  readonly isSkip: boolean;
}[] {
  const events = report.plan.setup.steps ? readEvents(reportDir) : [];
  return ofKind(events, 'rollout').flatMap(({ operator }) => {
    if (!operator) return [];
    const { outcome, observed } = judgeOperator(events, operator);
    return outcome === 'untested'
      ? { text: observed, isSkip: operator.end === 'left-to-owner' }
      : [];
  });
}

/** The ids of the warnings that the base had earned before the change reached it. */
function warningsBeforeRollout({ report, reportDir }: Trial): readonly string[] {
  const rollout = report.faults.find(({ name }) => name === upgradeFault);
  if (!rollout || !report.warnings?.length) return [];
  const evidence = readEvidence(reportDir, report);
  const end = evidence.events.findIndex(
    (one) => one.kind === 'fault' && one.faultId === rollout.id,
  );
  const run = indexEvidence({ ...evidence, events: evidence.events.slice(0, Math.max(end, 0)) });
  const findings = report.checks.filter(({ faultId }) =>
    run.faults.some(({ id }) => id === faultId),
  );
  // Only the settings before the first fault are linted.
  const ofSettings = report.warnings.filter(({ id }) => isRunRule(id));
  return [...warningsOf(run, findings), ...ofSettings].map(({ id }) => id);
}

/** What the provider could not do as production would. */
function gapsOfRun({ needsHelm }: BaseSetup, { environment }: Report): readonly string[] {
  const gaps = environment.fidelity
    .filter((line) => line.startsWith(notTestedPrefix))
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

async function waysAfter(
  { violations, unwaived }: Ruling,
  linted: LintedChange,
  { head, base }: ComparedChange,
): Promise<readonly UnblockingAdvice[]> {
  if (violations.length > 0) {
    const text = `A consistency violation (${idsOf(violations)}) cannot be waived. Apply the fix that the report names, or split the change into steps that each pass.`;
    return [{ text }];
  }
  const { result } = linted;
  const rules = predictingRules([...result.findings, ...result.suppressed], head.source);
  const entries = entriesFor(unwaived, rules, allObjects(base.source));
  return waiverLines(entries, allObjects(head.source), result);
}
