/** The judgement of a change by its finished runs. It makes no run, and writes nothing. */

import { ofKind } from '../../checker/run-index.ts';
import { upgradeFault } from '../../model/fault.ts';
import { assumedOf } from '../../run/assumed.ts';
import { checkPlan } from '../../run/check-plan.ts';
import type { Assumed } from '../../run/run-options.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import { wouldElect } from '../../trials/failover-first.ts';
import { firstAnswer } from '../../trials/planner.ts';
import { hasStarted, oncePerRun, type Trial } from '../../trials/trial.ts';
import type { Change } from '../change.ts';
import { whyShared } from '../compare/doubts.ts';
import { changedStartInputs } from '../compare/start-inputs.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference } from '../result.ts';
import { type ExperimentContext, tentative } from './experiment.ts';
import { failoverStep } from './failover-step.ts';
import { blockAfter, isBlocking } from './gate.ts';
import { type HardStarts, hardStartsStep } from './hard-starts-step.ts';
import { hiddenStepsStep } from './hidden-steps.ts';
import { installStep } from './install-step.ts';
import { gateUnrefutedErrors, type LintedChange } from './lint-change.ts';
import { routesStep } from './routes-step.ts';
import { expectUpgrade, planUpgrade, type Rollout, upgradeStep } from './upgrade-step.ts';

export interface ChangeToTest extends Omit<RunningContext<Change>, 'runs'> {
  readonly linted: LintedChange | null;
  readonly hasNewRoutes: boolean;
  readonly differences: readonly Difference[];
}

/** What the stages read from the files, each thing once. */
export interface Stages {
  /** In the order in which they are judged. */
  readonly names: readonly string[];
  readonly whyNoControl: string | null;
  /** The upgrade as it is planned before the fresh install, if it may begin beside that. */
  readonly earlyRollout: Rollout | null;
  /** What the files suggest, if runs may begin before the fresh install has shown it. */
  readonly assumed: Assumed | null;
  /** To be asked after the fresh install, whose report has the login that it found. */
  readonly rollout: (() => Promise<Rollout>) | null;
  readonly hardStarts: HardStarts | null;
}

type StepContext = ChangeToTest & ExperimentContext & { readonly stages: Stages };

function once<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

/** Where runs go side by side, all that may begin early is rendered now, because that would stall a load. */
export async function stagesOf(context: ChangeToTest, isSideBySide: boolean): Promise<Stages> {
  const { change, plan, linted, signal } = context;
  const { whyRun, from } = change;
  const isCompared = change.base !== null && whyRun !== null;
  const whyNoControl = isCompared ? await whyShared(context) : null;
  const rolloutOf =
    isCompared && change.base && linted && !('why' in from)
      ? async () => {
          const upgrade = await planUpgrade({ ...context, change }, from);
          return { from, upgrade, whyNoControl };
        }
      : null;
  const changes =
    isCompared && change.base && !plan.faults.assertOnly
      ? changedStartInputs(
          change.base.source.objects,
          change.head.source.objects,
          change.renderings,
        )
      : [];
  const checked = once(() => checkPlan(plan, signal));
  const objects = async () => (await checked()).setup.objects;
  const hardStarts = changes.length > 0 ? { changes, objects, whyNoControl } : null;
  const early = isSideBySide ? await checked() : null;
  // Unconfined pods may reach a master outside the test, which only one run must ever do.
  const assumed =
    early && plan.provider.confine !== false
      ? assumedOf(early, await chooseProvider(plan, signal, early.setup))
      : null;
  return {
    names: [
      whyRun === null ? "the clients' routes" : 'a fresh install',
      ...(rolloutOf ? ['the upgrade from the base'] : []),
      ...(hardStarts && whyNoControl === null ? ['the hard starts that apply'] : []),
    ],
    whyNoControl,
    assumed,
    earlyRollout: isSideBySide && rolloutOf ? await rolloutOf() : null,
    rollout: rolloutOf && once(rolloutOf),
    hardStarts,
  };
}

/** Each step skips itself where the change gives it nothing to test. The first block ends the check. */
export async function runSteps(given: StepContext): Promise<Block | null> {
  const { state, change } = given;
  const context: StepContext = { ...given, steadyBlock: () => steadyBlock(given) };
  const steady = async (own: StepContext) => (await own.steadyBlock?.()) ?? null;
  // Unless a failure has had the base run, only the upgrade shows the base's failover.
  const steps = [
    testFreshInstall,
    steady,
    testRoutes,
    testUpgrade,
    steady,
    testHiddenSteps,
    testHardStarts,
    gateOpenRegression,
  ];
  const block = await firstAnswer(steps, context, tentative);
  if (!block && change.base && state.fresh && !state.failover && !isSameRedis(context)) {
    const text =
      "the handover, the grace period, the predicted outage and the servers' settings, because no fault was injected into the base";
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  }
  return block;
}

async function steadyBlock(context: StepContext): Promise<Block | null> {
  const { change, linted, differences, state } = context;
  if (!change.base || !linted || isSameRedis(context)) return null;
  const compared = { ...context, change };
  const ofLint =
    state.fresh?.report.verdict === 'fail' && (await gateUnrefutedErrors(linted, compared));
  return ofLint || failoverStep(compared, linted, differences, hasControl(context));
}

async function gateOpenRegression(context: StepContext): Promise<Block | null> {
  if (!context.state.hasOpenRegression) return null;
  context.state.judged('inconclusive');
  const reason = 'the runs that should tell whether the failover is worse are inconclusive';
  return isBlocking('inconclusive', context) ? blockAfter('inconclusive', reason) : null;
}

async function testFreshInstall(context: StepContext): Promise<Block | null> {
  const { change, state, hasNewRoutes } = context;
  if (change.whyRun === null) return null;
  const block = await installStep(context, context.stages.whyNoControl, knownSoFar(context));
  if (state.fresh && hasUntriedProbe(state.fresh, context.differences))
    state.notTested('the changed liveness probe, because its delay outlasts the run');
  // A warning about certain clients may come from their new routes.
  for (const { id, subjects } of state.fresh?.report.warnings ?? [])
    if (isSameRedis(context) && !(hasNewRoutes && subjects)) state.warningsOfBase.add(id);
  return block;
}

const hasDelayedProbe = oncePerRun(({ reportDir }) =>
  ofKind(readEvents(reportDir), 'unprobed').some(({ probes }) =>
    probes.some(({ state }) => state === 'delayed'),
  ),
);

function hasUntriedProbe(fresh: Trial, differences: readonly Difference[]): boolean {
  return differences.some(({ field }) => field.includes('livenessProbe')) && hasDelayedProbe(fresh);
}

async function testRoutes(context: StepContext): Promise<Block | null> {
  const { change, linted, hasNewRoutes, state } = context;
  if (!change.base || (change.whyRun !== null && !(linted && state.fresh))) return null;
  if (state.fresh && !hasStarted(state.fresh)) return null;
  return hasNewRoutes || !isSameRedis(context) ? routesStep({ ...context, change }) : null;
}

async function testUpgrade(context: StepContext): Promise<Block | null> {
  const { change, linted, state, runs, stages } = context;
  const { from } = change;
  const { fresh } = state;
  if (!fresh) {
    const known = knownSoFar(context);
    if (known && stages.earlyRollout) expectUpgrade(runs, known, stages.earlyRollout);
  } else if ('why' in from) state.skipped(upgradeFault, from.why, from.level);
  else if (state.baseFailsAt === 0 || !hasStarted(fresh))
    state.skipped(upgradeFault, 'it needs two sides that become healthy');
  else if (change.base && linted && stages.rollout)
    return upgradeStep({ ...context, change, linted }, await stages.rollout(), fresh);
  return null;
}

async function testHiddenSteps(context: StepContext): Promise<Block | null> {
  const { fresh } = context.state;
  // With the same Redis on both sides, a further deployment could show no difference.
  const isCompared = hasControl(context) && !isSameRedis(context);
  return fresh ? hiddenStepsStep(context, fresh, isCompared) : null;
}

function hasControl({ stages }: StepContext): boolean {
  return stages.whyNoControl === null;
}

async function testHardStarts(context: StepContext): Promise<Block | null> {
  const { change, state, stages } = context;
  const { fresh, baseFailsAt } = state;
  const known = fresh
    ? { provider: fresh.report.environment.provider, elects: wouldElect(fresh) }
    : knownSoFar(context);
  if (!change.base || !stages.hardStarts || !known) return null;
  if (baseFailsAt === 0 || (fresh && !hasStarted(fresh))) return null;
  return hardStartsStep({ ...context, change }, stages.hardStarts, known);
}

/** Stands in for the fresh install while that runs. */
function knownSoFar({ runs, stages }: StepContext): Assumed | null {
  return runs.installed ?? stages.assumed;
}

function isSameRedis({ change: { base, from }, linted }: StepContext): boolean {
  return base !== null && linted !== null && 'why' in from && from.level === 'notice';
}
