/** Whether a plan's faults can run: the one test of `plan`, `run`, `suite` and lint's commands. */

import { dependsOnPlacement, findFault } from '../../fault/catalogue.ts';
import { claimTemplateNames, namedClaims } from '../../kube/claims.ts';
import { declaredPodCount, declaredPodNames } from '../../kube/declared-pods.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { UnsuitableFaultError, UsageError } from '../../model/errors.ts';
import { type FaultStep, stepsOf } from '../../model/fault-step.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type Plan, type ProviderName } from '../../model/plan.ts';
import { isUsersCluster, providerTraits } from '../../model/provider-traits.ts';
import { roleOf } from '../../model/target.ts';
import type { Capability } from '../../provider/provider.ts';
import { dataServerOf, declaredSentinel } from '../parts/declared-servers.ts';
import { markedPart } from '../parts/redis-service.ts';
import { proxyOf } from '../parts/services/proxy.ts';
import { requireServerPods } from '../parts/workloads.ts';
import { hasOnlyStaticVolumes } from '../scheduling/missing-volumes.ts';
import { maxNodes } from '../scheduling/unschedulable.ts';
import { likelyDataFolder } from '../server/likely.ts';
import { namesMaster, serversOf, settingValue } from '../server/server.ts';
import {
  refuseUnsuitableFault,
  refuseUnsupportedFault,
  withoutUnsupportedHolds,
} from './fault-needs.ts';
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
