import { zoneLabel } from '../../../../model/kube/placement.ts';
import { claimNames, isFinished } from '../kubelet/pod-facts.ts';
import type { KubeNode } from '../store/objects.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import {
  counted,
  nodeConflict,
  podConflict,
  spreadConflict,
  unavailable,
} from './scheduling-conflicts.ts';
import { inDomain, nodePreference, openNodes, type Placed, skewsOf } from './scheduling-rules.ts';

/** The node for a pod, or the reason why there is none yet, in the scheduler's words. */
type Placement = { readonly node: string } | { readonly why: string };

/** A claim's data is on one node, as with local-path: the one where its first pod ran. */
const selectedNode = 'volume.kubernetes.io/selected-node';

/**
 * Decides where a pod runs. Claims, taints, selectors, required affinity and spread exclude nodes;
 * then preferred affinity, preferred spread, the fewest pods of the same controller on the node and
 * in its zone, and the fewest pods win. A single node takes every pod, because these rules have no
 * meaning there.
 */
export function placePod(store: ObjectStore, pod: Pod): Placement {
  const nodes = store.list('Node');
  const missing = missingClaim(store, pod);
  if (missing !== null) return { why: unavailable(nodes.length, [missing]) };
  const [only] = nodes;
  if (only && nodes.length === 1) return { node: only.metadata.name };
  const placed = placedPods(store);
  const reasons: string[] = [];
  const fit = nodes.filter((node) => {
    const why = whyNot(store, pod, node, nodes, placed);
    if (why !== null) reasons.push(why);
    return why === null;
  });
  const [best] = fit
    .map((node) => ({ node, cost: costOf(pod, node, nodes, placed) }))
    .sort((a, b) => compare(a.cost, b.cost));
  if (!best) return { why: unavailable(nodes.length, counted(reasons)) };
  keepClaims(store, pod, best.node.metadata.name);
  return { node: best.node.metadata.name };
}

function missingClaim(store: ObjectStore, pod: Pod): string | null {
  for (const { persistentVolumeClaim: wanted } of pod.spec.volumes ?? []) {
    if (!wanted) continue;
    const claim = store.get('PersistentVolumeClaim', wanted.claimName);
    if (!claim) return `persistentvolumeclaim "${wanted.claimName}" not found`;
    if (claim.metadata.deletionTimestamp) {
      return `persistentvolumeclaim "${wanted.claimName}" is being deleted`;
    }
    if (claim.status.phase !== 'Bound') return 'pod has unbound immediate PersistentVolumeClaims';
  }
  return null;
}

function whyNot(
  store: ObjectStore,
  pod: Pod,
  node: KubeNode,
  nodes: readonly KubeNode[],
  placed: Placed<Pod>,
): string | null {
  const elsewhere = claimsOf(store, pod).some((claim) => {
    const home = claim.metadata.annotations[selectedNode];
    return home !== undefined && home !== node.metadata.name;
  });
  return (
    nodeConflict(pod, node) ??
    (elsewhere ? 'node(s) had volume node affinity conflict' : null) ??
    podConflict(pod, node, nodes, placed) ??
    spreadConflict(pod, node, openNodes(pod, nodes), placed)
  );
}

/** Compared from left to right; lower is better. */
function costOf(
  pod: Pod,
  node: KubeNode,
  nodes: readonly KubeNode[],
  placed: Placed<Pod>,
): number[] {
  const podsOn = ({ metadata }: KubeNode) => placed.get(metadata.name) ?? [];
  const owner = pod.metadata.ownerReferences.find(({ controller }) => controller)?.uid;
  const siblingsOn = (some: readonly KubeNode[]) =>
    some
      .flatMap(podsOn)
      .filter(({ metadata }) => metadata.ownerReferences.some(({ uid }) => uid === owner)).length;
  const zone = node.metadata.labels[zoneLabel];
  const zoneNodes = nodes.filter(({ metadata }) => zone && metadata.labels[zoneLabel] === zone);
  const weightOf = (kind: 'podAffinity' | 'podAntiAffinity') =>
    (pod.spec.affinity?.[kind]?.preferredDuringSchedulingIgnoredDuringExecution ?? []).reduce(
      (sum, { weight, podAffinityTerm }) =>
        sum + weight * inDomain(podAffinityTerm, node, nodes, placed),
      0,
    );
  return [
    weightOf('podAntiAffinity') - weightOf('podAffinity') - nodePreference(pod, node),
    skewsOf(pod, 'ScheduleAnyway', node, openNodes(pod, nodes), placed).reduce(
      (sum, { skew }) => sum + skew,
      0,
    ),
    siblingsOn([node]),
    siblingsOn(zoneNodes),
    podsOn(node).length,
  ];
}

function compare(a: readonly number[], b: readonly number[]): number {
  const place = a.findIndex((value, index) => value !== b[index]);
  return place < 0 ? 0 : (a[place] ?? 0) - (b[place] ?? 0);
}

function placedPods(store: ObjectStore): Placed<Pod> {
  const placed = new Map<string, Pod[]>();
  for (const pod of store.list('Pod')) {
    const { nodeName } = pod.spec;
    if (nodeName === undefined || isFinished(pod)) continue;
    placed.set(nodeName, [...(placed.get(nodeName) ?? []), pod]);
  }
  return placed;
}

function claimsOf(store: ObjectStore, pod: Pod) {
  return claimNames(pod).flatMap((name) => store.get('PersistentVolumeClaim', name) ?? []);
}

function keepClaims(store: ObjectStore, pod: Pod, node: string): void {
  for (const claim of claimsOf(store, pod)) {
    if (claim.metadata.annotations[selectedNode] !== undefined) continue;
    claim.metadata.annotations[selectedNode] = node;
    store.changed(claim);
  }
}
