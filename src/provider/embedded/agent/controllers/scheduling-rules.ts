import { hasLabels, matchesSelector, satisfies } from '../../../../model/kube/label-selector.ts';
import type { KubeNode, Taint } from '../store/objects.ts';
import type { PodSpec } from '../store/pod-objects.ts';
import type {
  NodeSelectorTerm,
  PodAffinityTerm,
  SpreadConstraint,
  Toleration,
} from './scheduling-objects.ts';

/** As much of a pod as the rules read, so that they also apply to one that is only planned. */
export interface SchedulablePod {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: Pick<
    PodSpec,
    'nodeSelector' | 'affinity' | 'tolerations' | 'topologySpreadConstraints'
  >;
}

/** The same for a node. */
export interface SchedulableNode extends Pick<KubeNode, 'spec'> {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
}

/** The first taint that keeps a pod from being scheduled and that it does not tolerate. */
export function untolerated(pod: SchedulablePod, node: SchedulableNode): Taint | undefined {
  const tolerations = pod.spec.tolerations ?? [];
  return (node.spec.taints ?? [])
    .filter(({ effect }) => effect !== 'PreferNoSchedule')
    .find((taint) => !tolerations.some((toleration) => tolerates(toleration, taint)));
}

/** Toleration.ToleratesTaint of core/v1: a missing key or effect matches every one. */
export function tolerates(toleration: Toleration, taint: Taint): boolean {
  const { key, operator = 'Equal', value = '', effect } = toleration;
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  return operator === 'Exists' || (key !== undefined && value === (taint.value ?? ''));
}

/**
 * Checks `nodeSelector` and the required terms of `nodeAffinity`, one of which must hold
 * completely.
 */
export function wantsNode(pod: SchedulablePod, node: SchedulableNode): boolean {
  const { nodeSelector = {}, affinity } = pod.spec;
  const { labels } = node.metadata;
  const terms =
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return (
    hasLabels(labels, nodeSelector) &&
    (terms === undefined || terms.some((term) => matchesTerm(term, node)))
  );
}

/** How well a node matches the preferred terms of `nodeAffinity`. */
export function nodePreference(pod: SchedulablePod, node: SchedulableNode): number {
  const preferred =
    pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return preferred.reduce(
    (sum, { weight, preference }) => sum + (matchesTerm(preference, node) ? weight : 0),
    0,
  );
}

/** An empty term matches no node. */
function matchesTerm(term: NodeSelectorTerm, node: SchedulableNode): boolean {
  const { matchExpressions = [], matchFields = [] } = term;
  if (matchExpressions.length + matchFields.length === 0) return false;
  const { labels, name } = node.metadata;
  return (
    matchExpressions.every((requirement) => satisfies(requirement, labels[requirement.key])) &&
    matchFields.every((requirement) => satisfies(requirement, name))
  );
}

/** The pods that already have a node, by its name. */
export type Placed<P = SchedulablePod> = ReadonlyMap<string, readonly P[]>;

/** The pods that a term of pod (anti-)affinity matches in a node's topology domain. */
export function inDomain(
  term: Pick<PodAffinityTerm, 'topologyKey' | 'labelSelector'>,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): number {
  const { topologyKey, labelSelector } = term;
  const domain = node.metadata.labels[topologyKey];
  if (domain === undefined) return 0;
  return nodes
    .filter(({ metadata }) => metadata.labels[topologyKey] === domain)
    .flatMap(({ metadata }) => placed.get(metadata.name) ?? [])
    .filter((pod) => matchesSelector(labelSelector, pod.metadata.labels)).length;
}

export function selects(
  { labelSelector }: Pick<PodAffinityTerm, 'labelSelector'>,
  pod: SchedulablePod,
): boolean {
  return matchesSelector(labelSelector, pod.metadata.labels);
}

/**
 * Checks the required terms of `podAffinity`. The first pod of a group with affinity to itself has
 * no pod to join yet, so it may go to any node that has the topology keys.
 */
export function keepsAffinity(
  pod: SchedulablePod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): boolean {
  const terms =
    pod.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (terms.every((term) => inDomain(term, node, nodes, placed) > 0)) return true;
  return terms.every(
    (term) =>
      node.metadata.labels[term.topologyKey] !== undefined &&
      selects(term, pod) &&
      nodes.every((each) => inDomain(term, each, nodes, placed) === 0),
  );
}

/** Whether the required anti-affinity of a pod that already runs keeps this one from the node. */
export function isRepelled(
  pod: SchedulablePod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): boolean {
  const { labels } = node.metadata;
  return nodes.some(({ metadata }) =>
    (placed.get(metadata.name) ?? [])
      .flatMap(
        ({ spec }) =>
          spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
      )
      .some(
        (term) =>
          labels[term.topologyKey] !== undefined &&
          labels[term.topologyKey] === metadata.labels[term.topologyKey] &&
          selects(term, pod),
      ),
  );
}

/**
 * How many more pods the node's domain would have than the emptiest one, with this pod in it.
 * Infinite for a node without the topology key.
 */
function skewWith(
  pod: SchedulablePod,
  constraint: SpreadConstraint,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): number {
  const { topologyKey, labelSelector, matchLabelKeys = [], minDomains = 1 } = constraint;
  if (node.metadata.labels[topologyKey] === undefined) return Number.POSITIVE_INFINITY;
  const own = Object.entries(pod.metadata.labels).filter(([key]) => matchLabelKeys.includes(key));
  const matchLabels = { ...labelSelector?.matchLabels, ...Object.fromEntries(own) };
  const term = {
    topologyKey,
    ...(labelSelector && { labelSelector: { ...labelSelector, matchLabels } }),
  };
  const labelled = nodes.filter(({ metadata }) => metadata.labels[topologyKey] !== undefined);
  const domains = new Set(labelled.map(({ metadata }) => metadata.labels[topologyKey]));
  const fewest =
    domains.size < minDomains
      ? 0
      : Math.min(...labelled.map((each) => inDomain(term, each, nodes, placed)));
  return inDomain(term, node, nodes, placed) + (selects(term, pod) ? 1 : 0) - fewest;
}

/** The nodes that a pod may use, whichever pods are on them. */
export function openNodes(
  pod: SchedulablePod,
  nodes: readonly SchedulableNode[],
): readonly SchedulableNode[] {
  return nodes.filter((each) => wantsNode(pod, each) && !untolerated(pod, each));
}

/** The skew of each of a pod's constraints of one kind, over the domains of `nodes`. */
export function skewsOf(
  pod: SchedulablePod,
  when: 'DoNotSchedule' | 'ScheduleAnyway',
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): readonly { readonly maxSkew: number; readonly skew: number }[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter(({ whenUnsatisfiable = 'DoNotSchedule' }) => whenUnsatisfiable === when)
    .map((one) => ({ maxSkew: one.maxSkew, skew: skewWith(pod, one, node, nodes, placed) }));
}
