/** The steps of the check that make runs. */

import { upgradeFault } from '../../model/fault.ts';
import { hasRoomForTwo } from '../../trials/runs.ts';
import type { Trial } from '../../trials/trial.ts';
import { earlyUpgrade } from '../../trials/upgrade-runs.ts';
import type { Change } from '../change.ts';
import type { Block, RunningContext } from '../context.ts';
import type { Difference } from '../result.ts';
import { failoverStep } from './failover-step.ts';
import { gateRun } from './gate.ts';
import type { LintedChange } from './lint-change.ts';
import { withoutOldDefects } from './old-defects.ts';
import { routesStep } from './routes-step.ts';
import { planUpgrade, upgradeStep } from './upgrade-step.ts';

export interface StepContext extends RunningContext<Change> {
  readonly linted: LintedChange | null;
  readonly hasNewRoutes: boolean;
  readonly differences: readonly Difference[];
}

/** Each step skips itself where the change gives it nothing to test. The first block ends the check. */
export async function runSteps(context: StepContext): Promise<Block | null> {
  for (const step of [testFreshInstall, compareFailovers, testRoutes]) {
    const block = await step(context);
    if (block) return block;
  }
  // Unless an old defect has had the base run, only the upgrade shows the base's failover.
  const ofUpgrade = await testUpgrade(context);
  const worse = await compareFailovers(context);
  const { state, change } = context;
  if (change.base && state.fresh && !state.failover && !isSameRedis(context)) {
    const text =
      "the handover, the grace period, the predicted outage and the servers' settings, because no fault was injected into the base";
    state.notes.push({ level: 'notice', title: 'not compared with the base', text });
  }
  if (!ofUpgrade || !worse) return ofUpgrade ?? worse;
  return {
    reason: `${worse.reason}, and ${ofUpgrade.reason}`,
    waysThrough: [...worse.waysThrough, ...ofUpgrade.waysThrough],
  };
}

async function compareFailovers(context: StepContext): Promise<Block | null> {
  const { change, linted, differences } = context;
  if (!change.base || !linted || isSameRedis(context)) return null;
  return failoverStep({ ...context, change }, linted, differences);
}

async function testFreshInstall(context: StepContext): Promise<Block | null> {
  const { change, state, linted, hasNewRoutes } = context;
  if (change.whyRun === null) return null;
  const fresh = await install(context);
  state.fresh = fresh;
  const { failure, reportDir } = fresh;
  const objection = failure === null && context.objectTo?.(fresh);
  const report =
    change.base && linted
      ? await withoutOldDefects({ ...context, change }, fresh, linted)
      : fresh.report;
  // A warning about certain clients may come from their new routes.
  for (const { id, subjects } of report.warnings ?? [])
    if (isSameRedis(context) && !(hasNewRoutes && subjects)) state.warningsOfBase.add(id);
  const block = gateRun({ stage: 'fresh-install', reportDir, report }, failure, context);
  return block ?? (objection ? { reason: objection, waysThrough: [] } : null);
}

async function install(context: StepContext): Promise<Trial> {
  const { plan, runs, change, jobs, signal } = context;
  const { from, newImages } = change;
  const head = { name: 'fresh-install', purpose: 'the changed files', isMain: true, newImages };
  if (!change.base || 'why' in from) return runs.run(head, plan);
  const hasRoom = plan.keep === 'never' && (jobs ? jobs > 1 : await hasRoomForTwo(plan, signal));
  // The upgrade is planned now, because rendering would stall the load of the fresh install.
  const next = hasRoom ? earlyUpgrade(await planUpgrade({ ...context, change }, from)) : null;
  return runs.runAhead(head, plan, next);
}

async function testRoutes(context: StepContext): Promise<Block | null> {
  const { change, linted, hasNewRoutes } = context;
  if (!change.base || (change.whyRun !== null && !linted)) return null;
  return hasNewRoutes || !isSameRedis(context) ? routesStep({ ...context, change }) : null;
}

async function testUpgrade({ change, linted, ...context }: StepContext): Promise<Block | null> {
  const { from } = change;
  const { fresh } = context.state;
  if (!fresh) return null;
  if ('why' in from) context.state.skipped(upgradeFault, from.why, from.level);
  else if (change.base && linted) return upgradeStep({ ...context, change }, from, fresh, linted);
  return null;
}

function isSameRedis({ change: { base, from }, linted }: StepContext): boolean {
  return base !== null && linted !== null && 'why' in from && from.level === 'notice';
}
