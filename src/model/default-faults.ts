/** What a plan leaves to the default faults. Only a plan's reader, writer and expansion ask. */
import { defaultFault } from './fault.ts';
import type { FaultList } from './fault-step.ts';
import type { Plan } from './plan.ts';
import { isUsersCluster } from './provider-traits.ts';

type FaultPlan = Plan['faults'];

/** Whether the plan leaves the number of faults to the topology. */
export function hasDefaultCount({ failovers, steps = [], minutes = null }: FaultPlan): boolean {
  return failovers === null && steps.length === 0 && minutes === null;
}

function hasDefaultFaults(faults: FaultPlan): boolean {
  return faults.name === defaultFault && !faults.named && hasDefaultCount(faults);
}

/** Whether the plan wants a crash, and chooses no faults that override it. */
export function asksForCrash(faults: FaultPlan): boolean {
  return (faults.crash ?? faults.defaultCrash ?? false) && hasDefaultFaults(faults);
}

/** Whether the default faults would delete a Sentinel that has a pod of its own. */
export function mayDeleteSentinel({ faults, setup, assert }: Plan): boolean {
  // Its failure could stand in for one that the plan expects.
  return hasDefaultFaults(faults) && !setup.existing && !assert.mustFail?.length;
}

/** Whether a pass needs an election. The list may be that of another run's default faults. */
export function needsElection({ faults, assert }: Plan, { steps }: FaultList): boolean {
  const isDefault = faults.name === defaultFault && !faults.named && !faults.fromBase;
  return isDefault && steps.every(({ byDefault }) => byDefault) && !assert.mustFail?.length;
}

/** Whether the default faults may end with a silent master. No packet is dropped on a user's cluster. */
export function mayForceElection(plan: Plan): boolean {
  const { faults, provider } = plan;
  // A plan that claims nothing leaves an election nothing to decide.
  return (
    mayDeleteSentinel(plan) && faults.claims.includes('one-pod') && !isUsersCluster(provider.name)
  );
}

/** Whether the plan leaves its deletions to the run, which aims one at an election of Sentinels. */
export function mayAimReturn({ faults, provider, setup }: Plan): boolean {
  if (!hasDefaultFaults(faults) || faults.hold !== 'auto') return false;
  const mayHaveSentinels = setup.topology?.startsWith('sentinel') ?? true;
  return mayHaveSentinels && !setup.existing && !isUsersCluster(provider.name);
}

/** Whether naming the default fault would take a fault out of the plan. */
export function needsUnnamedFault(plan: Plan): boolean {
  return asksForCrash(plan.faults) || mayAimReturn(plan);
}
