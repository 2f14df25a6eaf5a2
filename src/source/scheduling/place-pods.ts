import { providerTraits } from '../../model/provider-traits.ts';
import {
  counted,
  nodeConflict,
  podConflict,
  spreadConflict,
  unavailable,
} from '../../provider/embedded/agent/controllers/scheduling-conflicts.ts';
import type { PodAffinityTerm } from '../../provider/embedded/agent/controllers/scheduling-objects.ts';
import {
  openNodes,
  type Placed,
  type SchedulableNode,
  selects,
  untolerated,
  wantsNode,
} from '../../provider/embedded/agent/controllers/scheduling-rules.ts';
import { plannedNodes } from '../../provider/embedded/agent/nodes.ts';
import type { PlannedCluster } from './planned-cluster.ts';
import {
  nodeRulesOf,
  type PlannedPod,
  requiredSpreads,
  requiredTerms,
  termsOf,
} from './planned-pods.ts';

/** A pod that gets no node, and the scheduler's message for it. */
export interface PendingPod {
  readonly pod: PlannedPod;
  readonly why: string;
}

/** The pods that stay pending when each, in turn, goes to the emptiest node that can take it. */
export function pendingPods(pods: readonly PlannedPod[], cluster: PlannedCluster): PendingPod[] {
  // The embedded scheduler applies no rule to a single node.
  if (providerTraits[cluster.provider].imitatesKubernetes && cluster.nodes === 1) return [];
  // kind's nodes have the same labels and taints.
  const nodes = plannedNodes(cluster.nodes, cluster.zones, cluster.labels);
  const placed = new Map(nodes.map(({ metadata }): [string, PlannedPod[]] => [metadata.name, []]));
  const podsOn = ({ metadata }: SchedulableNode) => placed.get(metadata.name) ?? [];
  // A pod may wait for one that comes later, so the pending ones are tried until none is placed.
  for (let waiting = pods; ;) {
    const pending = waiting.flatMap((pod) => {
      const reasons: string[] = [];
      for (const node of nodes.toSorted((a, b) => podsOn(a).length - podsOn(b).length)) {
        const why = conflict(pod, node, nodes, placed, cluster.provider);
        if (why === null) {
          podsOn(node).push(pod);
          return [];
        }
        reasons.push(why);
      }
      return { pod, why: unavailable(nodes.length, counted(reasons)) };
    });
    if (pending.length === waiting.length) return pending;
    waiting = pending.map(({ pod }) => pod);
  }
}

function conflict(
  pod: PlannedPod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed<PlannedPod>,
  provider: PlannedCluster['provider'],
): string | null {
  const isTaken = placed
    .get(node.metadata.name)
    ?.some(({ hostPorts }) => hostPorts.some((port) => pod.hostPorts.includes(port)));
  return (
    nodeConflict(pod, node) ??
    (isTaken ? "node(s) didn't have free ports for the requested pod ports" : null) ??
    podConflict(pod, node, nodes, placed) ??
    (providerTraits[provider].imitatesKubernetes
      ? spreadConflict(pod, node, openNodes(pod, nodes), placed)
      : kubeSpreadConflict(pod, node, nodes, placed))
  );
}

/**
 * Unlike the embedded scheduler, kube-scheduler by default counts a tainted node as an empty
 * domain, provided that it has every topology key (plugins/podtopologyspread).
 */
function kubeSpreadConflict(
  pod: PlannedPod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): string | null {
  const spreads = requiredSpreads(pod);
  for (const spread of spreads) {
    const domains = nodes.filter(
      (each) =>
        spreads.every(({ topologyKey }) => each.metadata.labels[topologyKey] !== undefined) &&
        (spread.nodeAffinityPolicy === 'Ignore' || wantsNode(pod, each)) &&
        (spread.nodeTaintsPolicy !== 'Honor' || !untolerated(pod, each)),
    );
    const alone = { ...pod, spec: { topologySpreadConstraints: [spread] } };
    const why = spreadConflict(alone, node, domains, placed);
    if (why !== null) return why;
  }
  return null;
}

/**
 * The pods that stay pending in whichever order they are scheduled. Pods that no rule tells apart
 * are placed on their own, without the rules that other pods could help them to meet.
 * @param others every pod that the set-up may have, also those of Jobs and DaemonSets
 */
export function surelyPendingPods(
  pods: readonly PlannedPod[],
  others: readonly PlannedPod[],
  cluster: PlannedCluster,
): PendingPod[] {
  const alike = Map.groupBy(pods.filter(hasKnownNodeLabels), (pod) =>
    JSON.stringify([
      nodeRulesOf(pod),
      pod.spec.tolerations,
      pod.hostPorts,
      termsOf(pod).map((term) => [term, selects(term, pod)]),
    ]),
  );
  return [...alike.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const spreads = requiredSpreads(first);
    const isSkewCertain =
      spreads.length === 1 &&
      spreads.every(
        (spread) =>
          !spread.matchLabelKeys &&
          others.filter((pod) => selects(spread, pod)).length === group.length,
      );
    return pendingPods(
      group.map((pod) => withSureRules(pod, isSkewCertain)),
      cluster,
    );
  });
}

/** The container runtime may be on another architecture, and kind's names and labels differ a little. */
function hasKnownNodeLabels(pod: PlannedPod): boolean {
  return !/kubernetes\.io\/(arch|exclude-from)|"(embedded|rkc-)/.test(
    JSON.stringify(nodeRulesOf(pod)),
  );
}

function withSureRules(pod: PlannedPod, isSkewCertain: boolean): PlannedPod {
  const { namespace = 'default' } = pod.workload.metadata;
  const isPlain = ({
    namespaces,
    namespaceSelector,
    matchLabelKeys,
    mismatchLabelKeys,
  }: PodAffinityTerm) =>
    !matchLabelKeys?.length &&
    !mismatchLabelKeys?.length &&
    (namespaces?.includes(namespace) || (!namespaces?.length && !namespaceSelector));
  const { nodeAffinity } = pod.spec.affinity ?? {};
  const apart = requiredTerms(pod, 'podAntiAffinity').filter(isPlain);
  const spec = {
    ...pod.spec,
    affinity: {
      ...(nodeAffinity && { nodeAffinity }),
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart },
    },
    // Whatever the skew, a node must have the topology key.
    topologySpreadConstraints: requiredSpreads(pod).map((spread) =>
      isSkewCertain ? spread : { ...spread, maxSkew: Number.MAX_SAFE_INTEGER },
    ),
  };
  return { ...pod, spec };
}
