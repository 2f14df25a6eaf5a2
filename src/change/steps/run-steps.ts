/** The steps of the check that make runs. */

import { ofKind } from '../../checker/run-index.ts';
import { upgradeFault } from '../../model/fault.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import { hasRoomForTwo } from '../../trials/runs.ts';
import { hasStarted, type Trial } from '../../trials/trial.ts';
import type { Change } from '../change.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference } from '../result.ts';
import type { ExperimentContext } from './experiment.ts';
import { failoverStep } from './failover-step.ts';
import { hardStartsStep } from './hard-starts-step.ts';
import { installStep } from './install-step.ts';
import { gateUnrefutedErrors, type LintedChange } from './lint-change.ts';
import { routesStep } from './routes-step.ts';
import { upgradeStep } from './upgrade-step.ts';

export interface StepContext extends RunningContext<Change> {
  readonly linted: LintedChange | null;
  readonly hasNewRoutes: boolean;
  readonly differences: readonly Difference[];
}

/** Each step skips itself where the change gives it nothing to test. The first block ends the check. */
export async function runSteps(given: StepContext): Promise<Block | null> {
  const { plan, jobs, signal, state, change } = given;
  const mayShare = plan.keep === 'never' && change.base !== null && change.whyRun !== null;
  const hasRoom = mayShare && (jobs ? jobs > 1 : await hasRoomForTwo(plan, signal));
  const context = { ...given, hasRoom, steadyBlock: () => steadyBlock(given) };
  // Unless a failure has had the base run, only the upgrade shows the base's failover.
  const steps = [
    testFreshInstall,
    steadyBlock,
    testRoutes,
    testUpgrade,
    steadyBlock,
    testHardStarts,
  ];
  for (const step of steps) {
    const block = await step(context);
    if (block) return block;
  }
  if (change.base && state.fresh && !state.failover && !isSameRedis(context)) {
    const text =
      "the handover, the grace period, the predicted outage and the servers' settings, because no fault was injected into the base";
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  }
  return null;
}

async function steadyBlock(context: StepContext): Promise<Block | null> {
  const { change, linted, differences, state } = context;
  if (!change.base || !linted || isSameRedis(context)) return null;
  const compared = { ...context, change };
  const ofLint =
    state.fresh?.report.verdict === 'fail' && (await gateUnrefutedErrors(linted, compared));
  return ofLint || failoverStep(compared, linted, differences);
}

async function testFreshInstall(context: StepContext & ExperimentContext): Promise<Block | null> {
  const { change, state, hasNewRoutes } = context;
  if (change.whyRun === null) return null;
  const block = await installStep(context);
  if (state.fresh && hasUntriedProbe(state.fresh, context.differences))
    state.notTested('the changed liveness probe, because its delay outlasts the run');
  // A warning about certain clients may come from their new routes.
  for (const { id, subjects } of state.fresh?.report.warnings ?? [])
    if (isSameRedis(context) && !(hasNewRoutes && subjects)) state.warningsOfBase.add(id);
  return block;
}

function hasUntriedProbe({ reportDir }: Trial, differences: readonly Difference[]): boolean {
  return (
    differences.some(({ field }) => field.includes('livenessProbe')) &&
    ofKind(readEvents(reportDir), 'unprobed').some(({ probes }) =>
      probes.some(({ state }) => state === 'delayed'),
    )
  );
}

async function testRoutes(context: StepContext): Promise<Block | null> {
  const { change, linted, hasNewRoutes, state } = context;
  if (!change.base || (change.whyRun !== null && !linted)) return null;
  if (state.fresh && !hasStarted(state.fresh)) return null;
  return hasNewRoutes || !isSameRedis(context) ? routesStep({ ...context, change }) : null;
}

async function testUpgrade(context: StepContext & ExperimentContext): Promise<Block | null> {
  const { change, linted, state } = context;
  const { from } = change;
  const { fresh } = state;
  if (!fresh) return null;
  if ('why' in from) state.skipped(upgradeFault, from.why, from.level);
  else if (state.baseFailsAt === 0 || !hasStarted(fresh))
    state.skipped(upgradeFault, 'it needs two sides that become healthy');
  else if (change.base && linted) return upgradeStep({ ...context, change, linted }, from, fresh);
  return null;
}

async function testHardStarts(context: StepContext & ExperimentContext): Promise<Block | null> {
  const { change, state } = context;
  const { fresh, baseFailsAt } = state;
  if (!change.base || !fresh || !hasStarted(fresh) || baseFailsAt === 0) return null;
  return hardStartsStep({ ...context, change }, fresh);
}

function isSameRedis({ change: { base, from }, linted }: StepContext): boolean {
  return base !== null && linted !== null && 'why' in from && from.level === 'notice';
}
