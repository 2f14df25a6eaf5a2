/** Whether a plan's faults can run: the one test of `plan`, `run`, `suite` and lint's commands. */

import { dependsOnPlacement, findFault } from '../../fault/catalogue.ts';
import { claimTemplateNames, namedClaims } from '../../kube/claims.ts';
import { declaredPodCount, declaredPodNames } from '../../kube/declared-pods.ts';
import { isBarePod } from '../../kube/object-facts.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { defaultFault, type FaultName } from '../../model/fault.ts';
import { type FaultStep, stepsOf } from '../../model/fault-step.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type Plan, type ProviderName, providerNames } from '../../model/plan.ts';
import { isUsersCluster, providerTraits } from '../../model/provider-traits.ts';
import { roleOf } from '../../model/target.ts';
import { capabilitiesOf } from '../../provider/capabilities.ts';
import type { Capability } from '../../provider/provider.ts';
import { dataServerOf, declaredSentinel } from '../parts/declared-servers.ts';
import { markedPart } from '../parts/redis-service.ts';
import { proxyOf } from '../parts/services/proxy.ts';
import { requireServerPods } from '../parts/workloads.ts';
import { hasOnlyStaticVolumes } from '../scheduling/missing-volumes.ts';
import { maxNodes } from '../scheduling/unschedulable.ts';
import { likelyDataFolder } from '../server/likely.ts';
import { namesMaster, serversOf, settingValue } from '../server/server.ts';
import { groupObstacle, type Layout } from './group-fit.ts';

/** What is known of a set-up before anything runs. */
export interface DeclaredFacts {
  readonly provider: ProviderName;
  /** The servers' workloads; empty until an operator has created them. */
  readonly servers: readonly KubeObject[];
  /** All objects, with the labels of their parts. */
  readonly objects: readonly KubeObject[];
}

/** The reason with which a run would refuse the plan's faults; null when it would start. */
export function faultObstacle(plan: Plan, facts: DeclaredFacts): string | null {
  try {
    refuseUnfitFaults(plan, facts);
    // A run checks these two while it reads the set-up, and again after the plan's steps.
    refuseUnsuitableFault(plan, facts.servers, []);
    withoutUnsupportedHolds(plan, facts.servers);
    return null;
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

/**
 * Refuses a fault that the provider cannot inject, or for which the manifests surely have no target.
 * @throws UsageError naming the fault and what is missing
 */
export function refuseUnfitFaults(plan: Plan, facts: DeclaredFacts): void {
  refuseUnsupportedFault(withNeededWorker(plan, facts), facts.provider);
  if (plan.setup.existing && stepsOf(plan.faults).some(({ when }) => when)) {
    throw new UnsuitableFaultError(
      'a group of faults with `when` may leave an existing set-up without a master or its data; test a copy, without --existing',
    );
  }
  // Only the cluster shows what exists already, and what a step creates.
  const isKnown = !plan.setup.steps || facts.servers.some(operatorOwner);
  if (plan.setup.existing || !isKnown || facts.servers.length === 0) return;
  requireServerPods(facts.objects, facts.servers);
  for (const step of stepsOf(plan.faults)) {
    const { harmless, rollsTo } = findFault(step.fault);
    const why = harmless
      ? null
      : (missingPart(step, facts) ?? missingPod(step, facts) ?? missingWorker(step, plan, facts));
    if (why !== null) throw new UnsuitableFaultError(`fault ${step.fault} ${why}`);
    if (rollsTo === 'to-setup') return; // Later faults meet other manifests.
  }
  const layout = plan.faults.steps?.some(({ overlap }) => overlap) && layoutOf(plan, facts);
  const why = layout ? groupObstacle(plan, layout) : null;
  if (why !== null) throw new UnsuitableFaultError(why);
}

/** Null where only the running servers tell: several workloads, or a cluster that may form itself. */
function layoutOf({ setup }: Plan, facts: DeclaredFacts): Layout | null {
  const count = declaredPodCount(facts.objects, facts.servers);
  if (count === null || facts.servers.length > 1) return null;
  if (hasSentinels(facts) || allHaveMode(facts, 'standalone')) return { shards: 1, members: count };
  const members = 1 + (setup.clusterReplicas ?? 1);
  const isOurs = isShipped(setup) || setup.form === 'tool';
  return isOurs && count % members === 0 ? { shards: count / members, members } : null;
}

export function hasSentinels({ objects, servers }: DeclaredFacts): boolean {
  return (
    objects.some((one) => markedPart(one) === 'sentinel') ||
    servers.some((one) => declaredSentinel(objects, one) !== null)
  );
}

/**
 * Adds the worker on which all servers reboot, or a single server's disk loses power. Otherwise the
 * number of nodes decides what is lost together, so the user chooses it.
 */
export function withNeededWorker(
  plan: Plan,
  { objects, servers }: Omit<DeclaredFacts, 'provider'>,
): Plan {
  const { provider, faults } = plan;
  const needsWorker = stepsOf(faults).some(({ fault, hold }) => {
    const { takesNode, needs } = findFault(fault);
    const isLoneDisk = needsDisks(needs(hold)) && declaredPodCount(objects, servers) === 1;
    return takesNode && (isLoneDisk || !dependsOnPlacement(fault));
  });
  const mayGrow = provider.nodes === 1 && !provider.reuseCluster && !isUsersCluster(provider.name);
  return needsWorker && mayGrow ? { ...plan, provider: { ...provider, nodes: 2 } } : plan;
}

export function needsDisks(needs: readonly Capability[]): boolean {
  return needs.includes('disk-space') || needs.includes('disk-power');
}

/** The run refuses to take a whole shard with its node (`onNodeOf`), and one worker has them all. */
function missingWorker(
  { fault }: FaultStep,
  { provider }: Plan,
  facts: DeclaredFacts,
): string | null {
  const isOurs = !provider.reuseCluster && !isUsersCluster(facts.provider);
  if (!dependsOnPlacement(fault) || !isOurs || provider.nodes !== 2) return null;
  // A pod with a toleration or a node's name may run on the control plane.
  const mayEscape = facts.servers
    .map(podSpecOf)
    .some(({ tolerations, nodeName }) => nodeName || asList(tolerations).length > 0);
  if (mayEscape || nodesToLoseOne(facts) === 2) return null;
  const nodes = Math.max(
    nodesToLoseOne(facts),
    (declaredPodCount(facts.objects, facts.servers) ?? 0) + 1,
  );
  return `would take every server, because --nodes 2 has only one worker; --nodes ${Math.min(nodes, maxNodes)} spreads them`;
}

/** With the control plane. Two workers keep a shard apart, and three a cluster's majority. */
export function nodesToLoseOne(facts: DeclaredFacts): number {
  if (allHaveMode(facts, 'cluster')) return 4;
  const { objects, servers } = facts;
  const hasReplica = serversOf(objects).some(
    (one) => servers.includes(one.workload) && namesMaster(one),
  );
  return (declaredPodCount(objects, servers) ?? 0) > 1 && (hasReplica || hasSentinels(facts))
    ? 3
    : 2;
}

function missingPart({ fault, hold, target }: FaultStep, facts: DeclaredFacts): string | null {
  const { provider, servers, objects } = facts;
  const { only, needs, takesClaim } = findFault(fault);
  const hasSlot = target !== null && 'slot' in target;
  if ((only === 'cluster' || hasSlot) && allHaveMode(facts, 'standalone')) {
    return `${hasSlot ? 'of a slot ' : ''}needs a Redis Cluster, and no server has cluster-enabled yes`;
  }
  if (only === 'sentinel-pods' && !objects.some((object) => markedPart(object) === 'sentinel')) {
    return 'needs a Sentinel in a pod of its own, and the set-up has none';
  }
  if (only === 'proxy' && proxyOf(objects) === null) {
    return 'needs a proxy, and no Service on port 6379 leads to anything but the servers';
  }
  const usesProvisioner = needsDisks(needs(hold)) && providerTraits[provider].hasStorageClasses;
  if (usesProvisioner && hasOnlyStaticVolumes(objects, servers)) {
    return `needs a volume that ${provider} provisions, and the servers' claims bind to PersistentVolumes of the manifests; test with the default StorageClass, or use --provider embedded`;
  }
  return takesClaim ? missingClaimTemplate(facts) : null;
}

/** A pod whose claim is deleted stays Pending, unless a template creates the claim again. */
function missingClaimTemplate({ servers, objects }: DeclaredFacts): string | null {
  let hasTemplate = false;
  for (const workload of servers.filter((one) => declaredPodCount(objects, [one]) !== 0)) {
    const server = dataServerOf(objects, workload);
    if (server === null) return null;
    const mounts = server.container.mounts.map(({ name }) => name);
    const mountsTemplate = claimTemplateNames(workload).some((name) => mounts.includes(name));
    const folder = likelyDataFolder(server);
    const lost = mountsTemplate ? [folder && mountAt(server.container, folder)?.name] : mounts;
    const [, claim] = [...namedClaims(workload)].find(([volume]) => lost.includes(volume)) ?? [];
    if (claim !== undefined) {
      return `would delete PersistentVolumeClaim ${claim}, which nothing creates again; it needs the data on a claim from volumeClaimTemplates`;
    }
    hasTemplate ||= mountsTemplate;
  }
  return hasTemplate
    ? null
    : "deletes the volume of a server, and no server's container mounts a PersistentVolumeClaim";
}

function missingPod({ fault, target }: FaultStep, facts: DeclaredFacts): string | null {
  const { servers, objects } = facts;
  const count = declaredPodCount(objects, servers);
  if (count === null) return null;
  if (target?.kind === 'pod') {
    const names = servers.flatMap(declaredPodNames);
    if (!names.includes(target.name)) {
      const known =
        names.length > 0
          ? `are ${names.join(', ')}`
          : 'get random names; choose a target by its role';
      return `cannot hit pod:${target.name}: the pods with a data server ${known}`;
    }
  }
  const { only, aims } = findFault(fault);
  const role = target && roleOf(target);
  const hasSentinelPods = objects.some((object) => markedPart(object) === 'sentinel');
  if (
    role === 'sentinel' &&
    !hasSentinelPods &&
    !servers.some((one) => mayHoldSentinel(objects, one))
  ) {
    return 'of a Sentinel: the set-up has none';
  }
  if (count > 1) return null;
  if (only === 'failover-capable' || aims === 'replica' || role === 'replica') {
    return 'needs a replica, and the set-up has one server';
  }
  return only === 'peers' && !hasSentinelPods
    ? 'cuts a server off from the others, and it has no peer; --fault blackhole cuts it off from its clients'
    : null;
}

/** Whether every server surely starts in this mode. */
export function allHaveMode(
  { objects, servers }: DeclaredFacts,
  mode: 'cluster' | 'standalone',
): boolean {
  const saying = serversOf(objects).filter(
    (server) =>
      server.kind === 'data' && settingValue(server, 'cluster-enabled') === (mode === 'cluster'),
  );
  return servers.every((one) => saying.some(({ workload }) => workload === one));
}

/** A second container may be a Sentinel: only its replies would tell for sure. */
function mayHoldSentinel(objects: readonly KubeObject[], workload: KubeObject): boolean {
  return containersIn(workload).length > 1 || declaredSentinel(objects, workload) !== null;
}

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
