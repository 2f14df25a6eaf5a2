import { dependsOnPlacement } from '../../fault/catalogue.ts';
import { objectName, positionOf } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { maxZones, zoneLabel } from '../../model/kube/placement.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster, providerTraits } from '../../model/provider-traits.ts';
import { quantity } from '../../model/text/quantity.ts';
import { markedPart, serversIn } from '../parts/redis-service.ts';
import type { Setup } from '../setup.ts';
import { withLabelAliases } from '../stand-ins/node-labels.ts';
import { chooseProvider } from '../target/choose-provider.ts';
import { missingVolumes } from './missing-volumes.ts';
import { type PendingPod, pendingPods, surelyPendingPods } from './place-pods.ts';
import { labelledFor, type NodeCount, type PlannedCluster } from './planned-cluster.ts';
import { nodeRulesOf, plannedPods, podsOf, termsOf } from './planned-pods.ts';

/** The largest value of `--nodes`. */
export const maxNodes = 50;

/**
 * The fewest nodes and zones on which kind schedules every pod of these objects; null when no
 * number of them does. The node labels that they require are taken as given, because
 * `--only-redis` supplies them.
 */
export function nodesNeeded(objects: readonly KubeObject[]): NodeCount | null {
  return smallestFit(objects.map(withLabelAliases), { provider: 'kind', nodes: 1 }, true);
}

/**
 * Whether a run on kind chooses its number of nodes. For a fault of a node, that number decides
 * what is lost together, so the user chooses it.
 */
export function mayAddNodes({ provider, faults }: Plan): boolean {
  const { name, nodes, singleNode, zones, reuseCluster } = provider;
  const isOpen = nodes === 1 && !singleNode && zones === undefined && reuseCluster === undefined;
  const losesNode = stepsOf(faults).some(({ fault }) => dependsOnPlacement(fault));
  return (name === 'kind' || name === 'auto') && isOpen && !losesNode;
}

/** The most that any side of a change needs; null when one node does, or no number would. */
export function nodesForSides(sides: readonly (readonly KubeObject[])[]): NodeCount | null {
  const counts = sides.flatMap((objects) => nodesNeeded(objects) ?? []);
  const nodes = Math.max(1, ...counts.map((count) => count.nodes));
  const zones = Math.max(0, ...counts.map((count) => count.zones ?? 0));
  return nodes === 1 ? null : { nodes, zones: zones || undefined };
}

/** The plan on a kind cluster of that size. */
export function onKindWith(plan: Plan, { nodes, zones }: NodeCount): Plan {
  return { ...plan, provider: { ...plan.provider, name: 'kind', nodes, ...(zones && { zones }) } };
}

export function addedNodesText({ nodes, zones }: NodeCount): string {
  const inZones = zones === undefined ? '' : ` in ${quantity(zones, 'zone')}`;
  return `kind gets ${nodes} nodes${inZones}, the fewest on which no pod stays Pending; provider.nodes sets another number`;
}

/** The smallest cluster that takes the pods, and is no smaller than `least`. */
function smallestFit(
  objects: readonly KubeObject[],
  least: PlannedCluster,
  hasStandIns: boolean,
): NodeCount | null {
  const pods = plannedPods(objects);
  const fits = (nodes: number, zones: number | undefined): boolean => {
    const plain = { provider: least.provider, nodes, zones };
    const cluster = hasStandIns ? labelledFor(objects, plain) : plain;
    return cluster !== null && pendingPods(pods, cluster).length === 0;
  };
  if (fits(least.nodes, least.zones)) return { nodes: least.nodes, zones: least.zones };
  const usesZones = pods.some((pod) =>
    JSON.stringify([termsOf(pod), nodeRulesOf(pod)]).includes(zoneLabel),
  );
  const zoneCounts = [least.zones, ...(usesZones ? range((least.zones ?? 0) + 1, maxZones) : [])];
  for (const zones of zoneCounts) {
    const fewest = Math.max(least.nodes, (zones ?? 0) + 1);
    // More workers in a zone than there are pods cannot help.
    const most = Math.min(maxNodes, Math.max(fewest, pods.length * (zones ?? 1) + 1));
    if (!fits(most, zones)) continue;
    return { nodes: range(fewest, most).find((nodes) => fits(nodes, zones)) ?? most, zones };
  }
  return null;
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/**
 * Checks that the set-up's pods can be scheduled on the nodes that the plan would create.
 * @returns warnings, where that depends on the order of the pods, on the provider, or on something
 * that the manifests do not show, and for the servers' volumes that nothing supplies
 * @throws UsageError for a pod that the run would wait for in vain
 */
export async function checkScheduling(
  plan: Plan,
  setup: Pick<Setup, 'objects' | 'imageChanges' | 'nodeLabels'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (isUsersCluster(plan.provider.name)) return [];
  const servers = isClusterKnown(plan) ? serversIn(setup.objects) : [];
  return [
    ...(await checkNodes(plan, setup, signal)),
    ...servers.flatMap((server) => missingVolumes(setup.objects, server)),
  ];
}

/** A step, or the owner of a kept cluster, may change the nodes and supply volumes. */
function isClusterKnown({ setup, provider }: Plan): boolean {
  return setup.steps === undefined && provider.reuseCluster === undefined;
}

async function checkNodes(
  plan: Plan,
  setup: Pick<Setup, 'objects' | 'imageChanges' | 'nodeLabels'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { name, nodes, zones } = plan.provider;
  const pods = plannedPods(setup.objects);
  const on = (provider: PlannedCluster['provider']): PlannedCluster => ({
    provider,
    nodes,
    zones,
    labels: setup.nodeLabels,
  });
  const [onKind, onEmbedded] = [pendingPods(pods, on('kind')), pendingPods(pods, on('embedded'))];
  if (onKind.length + onEmbedded.length === 0) return [];
  const describe = (some: readonly PendingPod[], where: PlannedCluster, verb: 'may' | 'will') =>
    `${pendingText(some, where, verb)}; ${remedy(setup.objects, where, plan.setup.onlyRedis === true)}`;
  const chosen = name === 'auto' ? await chooseProvider(plan, signal, setup) : name;
  const [cluster, pending] = providerTraits[chosen].imitatesKubernetes
    ? [on('embedded'), onEmbedded]
    : [on('kind'), onKind];
  if (pending.length === 0) {
    const growsOnKind = (): boolean =>
      mayAddNodes(plan) && smallestFit(setup.objects, on('kind'), !!plan.setup.onlyRedis) !== null;
    return name === 'auto' && onKind.length > 0 && !growsOnKind()
      ? [
          `this machine uses embedded, but where the provider is kind, ${describe(onKind, on('kind'), 'may')}`,
        ]
      : [];
  }
  // Only the run shows whether forming needs a Job.
  const sure = surelyPendingPods(pods, setup.objects.flatMap(podsOf), cluster).filter(
    ({ pod: { workload } }) =>
      workload.kind !== 'Job' && (!plan.faults.assertOnly || markedPart(workload) === 'redis'),
  );
  const workload = sure[0]?.pod.workload;
  if (!isClusterKnown(plan) || workload === undefined) return [describe(pending, cluster, 'may')];
  const position = positionOf(workload, [...(podTemplatePath(workload) ?? []), 'spec']);
  throw new UsageError(describe(sure, cluster, 'will'), position ? { position } : {});
}

function pendingText(
  pending: readonly PendingPod[],
  cluster: PlannedCluster,
  verb: 'may' | 'will',
): string {
  const names = [...new Set(pending.map(({ pod }) => objectName(pod.workload)))].join(', ');
  const count = pending.length === 1 ? '1 pod' : `${pending.length} pods`;
  return `${count} of ${names} ${verb} stay Pending with ${flagsOf(cluster)} (${pending[0]?.why})`;
}

function remedy(
  objects: readonly KubeObject[],
  cluster: PlannedCluster,
  onlyRedis: boolean,
): string {
  // What suits kind is named first, because the same plan usually runs there in CI.
  const fitOf = (all: readonly KubeObject[], hasStandIns: boolean): NodeCount | null =>
    smallestFit(all, { ...cluster, provider: 'kind' }, hasStandIns) ??
    smallestFit(all, cluster, hasStandIns);
  const fit = fitOf(objects, onlyRedis);
  if (fit !== null) return `use ${flagsOf(fit)}`;
  const labelled = onlyRedis ? null : fitOf(objects.map(withLabelAliases), true);
  if (labelled !== null) {
    return `use ${flagsOf(labelled)} and --only-redis, which puts the required labels on the nodes`;
  }
  const include = onlyRedis ? 'bring back a pod that it needs (--include KIND/NAME), ' : '';
  return `no --nodes or --zones would do: ${include}change the rule, or use your own cluster (--provider kubeconfig)`;
}

function flagsOf({ nodes, zones }: NodeCount): string {
  return `--nodes ${nodes}${zones === undefined ? '' : ` --zones ${zones}`}`;
}
