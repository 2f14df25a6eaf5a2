/** Follows one fault from its injection to the return of its target. */
import { attemptId } from '../../model/event/fault.ts';
import type { PhaseName } from '../../model/event/lifecycle.ts';
import { overlappingNumbers } from '../../model/fault-step.ts';
import type { Expectation } from '../../topology/topology.ts';
import type { Applications } from '../applications/side-by-side.ts';
import { NoFaultTarget, type TopologyContext } from '../context.ts';
import type { InjectedFault } from '../injected-fault.ts';
import type { RunKeys } from '../keys.ts';
import type { Load } from '../load/recorded-load.ts';
import { phase } from '../phase.ts';
import { awaitFreshPolls } from '../watch/fresh-polls.ts';
import { pause } from './campaign.ts';
import { recordDroppedBytes } from './disk/durability.ts';
import { awaitNextStart } from './disk/full-disk.ts';
import { awaitLandingAndPromotion } from './inject/hold-down.ts';
import { injectFault } from './inject/inject.ts';
import { releaseHolds } from './inject/release.ts';
import { startWithoutDns } from './inject/without-dns.ts';
import type { ConsumersInFault, Recovering } from './recovery/await-applications.ts';
import { awaitBaseline } from './recovery/extend-observation.ts';
import { stalledAtServer } from './rollout/await-rollout.ts';
import { hasSecondStep, watchAndRestartRest } from './rollout/two-steps.ts';
import { awaitUpgradeEnd } from './rollout/upgrade.ts';
import { awaitWorkloadsOfStep } from './rollout/upgrade-workloads.ts';

/** The state of the load when a fault is injected. */
export interface UnderLoad {
  readonly keys: RunKeys;
  readonly load: Load;
  readonly expectation: Expectation;
  readonly applications: Applications;
  readonly consumers: ConsumersInFault;
  readonly routes?: Recovering | undefined;
}

/** The faults that were in force together, the first one first. */
export interface FaultGroup {
  readonly faults: readonly [InjectedFault, ...InjectedFault[]];
  /** Why the next overlapping fault was not injected; null when all were. */
  readonly refused: NoFaultTarget | null;
}

/**
 * Injects the nth fault and follows it until its release. Overlapping faults begin once it has hit
 * and are released first, even on abort. `inForce` are the faults that are already active.
 * @throws NoFaultTarget when the fault has no target
 */
export async function followFault(
  context: TopologyContext,
  during: UnderLoad,
  number: number,
  inForce: readonly InjectedFault[] = [],
): Promise<FaultGroup> {
  const { keys, load, expectation, applications, consumers } = during;
  const step = <T>(name: PhaseName, action: () => Promise<T>) =>
    phase(context, name, action, attemptId(context.recorder.events, number));
  const fault = await step('inject', async () => {
    // An overlapping fault has no baseline of its own, and must not outwait the hold.
    if (inForce.length === 0) await awaitBaseline(context, load);
    else await awaitFreshPolls(context, inForce);
    return injectFault(context, keys, number, expectation, inForce, {
      applications: applications.isWatching(),
      consumers: consumers.isWatching(),
      routes: during.routes,
    });
  });
  const later: InjectedFault[] = [];
  let refused: FaultGroup['refused'] = null;
  const [next] = overlappingNumbers(context.plan.faults, number);
  const injectOverlapping = async () => {
    if (next === undefined) return;
    await pause(context, next);
    const before = [...inForce, fault];
    try {
      const joined = await followFault(context, during, next, before);
      later.push(...joined.faults);
      refused = joined.refused;
    } catch (error) {
      if (!(error instanceof NoFaultTarget)) throw error;
      refused = new NoFaultTarget(error.message, { cause: error, done: before.length });
    }
  };
  try {
    await step('observe', async () => {
      const awaitHooks = () => awaitUpgradeEnd(context, fault.id, stalledAtServer(context, fault));
      const inTwoSteps = hasSecondStep(context, fault.id);
      if (inTwoSteps) {
        await watchAndRestartRest(context, fault, during, async () => {
          await awaitHooks();
          await awaitWorkloadsOfStep(context, fault.id, 'late-waves');
        });
      }
      await awaitLandingAndPromotion(context, fault, during, injectOverlapping);
      if (!inTwoSteps) await awaitHooks();
      const [target] = fault.targets;
      if (fault.fault.startsWithoutDns && target) await startWithoutDns(context, fault, target);
    });
  } finally {
    await step('heal', () => releaseHolds(context, fault));
  }
  await fault.fault.afterRelease?.({
    awaitNextStart: () => awaitNextStart(context, fault, during),
    recordDroppedBytes: () => recordDroppedBytes(context, fault),
  });
  return { faults: [fault, ...later], refused };
}
