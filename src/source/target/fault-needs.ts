import { findFault } from '../../fault/catalogue.ts';
import { isBarePod } from '../../kube/object-facts.ts';
import { UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { defaultFault, type FaultName } from '../../model/fault.ts';
import { type FaultStep, stepsOf } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type Plan, type ProviderName, providerNames } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { capabilitiesOf } from '../../provider/capabilities.ts';

/** A plan adjusted to the set-up; `remark` describes the change, or is null without one. */
interface AdjustedPlan {
  readonly plan: Plan;
  readonly remark: string | null;
}

/**
 * Replaces holds by plain deletes where pods cannot be kept down: a ReplicaSet creates another pod
 * as soon as one terminates, held or not (kube-controller-manager, replica_set.go counts active
 * pods).
 * @throws UsageError when the plan sets --away, which is impossible then
 */
export function withoutUnsupportedHolds(plan: Plan, servers: readonly KubeObject[]): AdjustedPlan {
  const needsHold = ({ fault, hold }: Pick<FaultStep, 'fault' | 'hold'>) =>
    findFault(fault).needs(hold).includes('hold');
  const held = stepsOf(plan.faults).filter(needsHold);
  const [first] = held;
  const [owner] = servers;
  // For pods that the run did not create, their controller is not known here.
  if (!first || !owner || servers.some(({ kind }) => kind === 'StatefulSet')) {
    return { plan, remark: null };
  }
  const more = servers.length > 1 ? ` and ${servers.length - 1} more` : '';
  const workloads = `${owner.kind} ${owner.metadata.name}${more}`;
  const what = `${first.fault} keeps a pod down, which only a StatefulSet waits for`;
  const controllerRef = owner.metadata.ownerReferences?.find(({ controller }) => controller);
  if (isBarePod(owner)) {
    throw new UnsuitableFaultError(
      `fault ${what}; ${workloads} have no controller that replaces them: put them into a StatefulSet, or use --hold none to see what breaks without them`,
    );
  }
  const why =
    controllerRef === undefined
      ? `${what}; the pods of ${workloads} are replaced as soon as they start terminating`
      : `${what}; the pods of ${controllerRef.kind} ${controllerRef.name} are recreated at once by its operator, possibly under another name (--fault operator-away keeps one down while the operator is stopped)`;
  if (held.some(({ awayMs }) => awayMs !== null)) {
    throw new UsageError(`fault ${why}: leave --away out`);
  }
  const timed = held.find((step) => step.return && !step.byDefault);
  if (timed) throw new UsageError(`fault ${why}: leave return: ${timed.return} out`);
  const { faults } = plan;
  if (
    faults.steps?.some(
      ({ overlap }, next) => overlap && held.some((step) => step === faults.steps?.[next - 1]),
    )
  ) {
    throw new UsageError(`fault ${why}: no other one can overlap it`);
  }
  const own = needsHold({ fault: faults.name, hold: faults.hold });
  const steps = faults.steps?.map((step) =>
    needsHold(step) ? { ...step, hold: 'none' as const } : step,
  );
  return {
    plan: {
      ...plan,
      faults: { ...faults, ...(own ? { hold: 'none' } : {}), ...(steps ? { steps } : {}) },
    },
    remark: `${why}: plain deletes instead (--hold none)`,
  };
}

/**
 * Refuses a fault that does not suit the workloads or the plan, before anything is created.
 * @throws UsageError naming the fault and what is missing
 */
export function refuseUnsuitableFault(
  plan: Plan,
  servers: readonly KubeObject[],
  operators: readonly KubeObject[],
): void {
  // On the user's cluster the workloads may not have been read, so their absence proves nothing.
  if (isUsersCluster(plan.provider.name)) refuseUnsupportedFault(plan, plan.provider.name);
  for (const { fault } of stepsOf(plan.faults)) {
    if (plan.setup.existing && findFault(fault).changesWorkloads) {
      throw new UsageError(
        `fault ${fault} changes the servers' controller, and an existing set-up is tested as it is`,
      );
    }
    const { toImages = [] } = plan.faults;
    const why =
      findFault(fault).unmetRequirement?.({ workloads: servers, toImages, operators }) ?? null;
    if (why !== null) throw new UnsuitableFaultError(`fault ${fault} ${why}`);
  }
}

/**
 * Refuses a fault that the provider cannot inject, before anything is created.
 * @throws UsageError naming what is missing and which provider has it
 */
export function refuseUnsupportedFault(plan: Plan, provider: ProviderName): void {
  for (const step of stepsOf(plan.faults)) refuseStep(plan, step, provider);
}

/** Checks the topology that the plan names; that of a user's set-up is known only once it runs. */
function refuseWrongTopology({ setup }: Plan, name: FaultName): void {
  const only = findFault(name).only;
  const { topology } = setup;
  if (only === undefined || topology === null) return;
  if (only === 'cluster' && !topology.startsWith('cluster')) {
    throw new UsageError(
      `fault ${name} needs a Redis Cluster, and --topology ${topology} is not one`,
    );
  }
  if (only === 'failover-capable' && isShipped(setup) && topology === 'standalone') {
    throw new UsageError(
      `fault ${name} needs a Redis Cluster or Sentinels, and --topology ${topology} has neither`,
    );
  }
  if (only === 'proxy' && isShipped(setup) && topology !== 'sentinel-proxy') {
    throw new UsageError(
      `fault ${name} needs a proxy in front of the servers; the shipped one is --topology sentinel-proxy`,
    );
  }
}

function refuseStep(plan: Plan, step: FaultStep, provider: ProviderName): void {
  const { fault: name, hold, target } = step;
  refuseWrongTopology(plan, name);
  const { topology } = plan.setup;
  if (target?.kind === 'sentinel' && topology !== null && !topology.startsWith('sentinel')) {
    throw new UsageError(`fault ${name} of a Sentinel: --topology ${topology} has none`);
  }
  if (step.return && name !== defaultFault && !capabilitiesOf[provider].has('restart-timing')) {
    throw new UsageError(
      `return: ${step.return}: the ${provider} provider cannot time a restart; leave it out, or run with --provider embedded`,
    );
  }
  if (findFault(name).isAlwaysHeld && hold === 'none')
    throw new UsageError(`fault ${name} keeps a pod down; leave out --hold none`);
  const needs = findFault(name).needs(hold);
  const missing = needs.filter((need) => !capabilitiesOf[provider].has(need));
  if (missing.length === 0) {
    if (findFault(name).takesZone && (plan.provider.zones ?? 0) < 2) {
      throw new UsageError(
        `fault ${name} needs several zones, so that one can be lost; add --zones 3`,
      );
    }
    if (findFault(name).takesNode && plan.provider.nodes < 2) {
      throw new UsageError(
        `fault ${name} needs a worker node to lose, and there is only one node; --nodes 7 gives each of six pods its own worker`,
      );
    }
    return;
  }
  const capable = providerNames.filter((other) =>
    needs.every((need) => capabilitiesOf[other].has(need)),
  );
  throw new UsageError(
    `fault ${name} needs ${missing.join(' and ')}, which the ${provider} provider does not have; ${capable.length > 0 ? `run it with --provider ${capable.join(' or ')}` : 'no provider of this version supports it'}`,
  );
}
