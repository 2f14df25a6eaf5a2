/** Why a node cannot take a pod, in the words of kube-scheduler's plug-ins; null when it can. */
import {
  inDomain,
  isRepelled,
  keepsAffinity,
  type Placed,
  type SchedulableNode,
  type SchedulablePod,
  skewsOf,
  untolerated,
  wantsNode,
} from './scheduling-rules.ts';

/** A conflict with the node itself. */
export function nodeConflict(pod: SchedulablePod, node: SchedulableNode): string | null {
  if (node.spec.unschedulable) return 'node(s) were unschedulable';
  const taint = untolerated(pod, node);
  if (taint) return `node(s) had untolerated taint {${taint.key}: ${taint.value ?? ''}}`;
  return wantsNode(pod, node) ? null : "node(s) didn't match Pod's node affinity/selector";
}

/** A conflict with the pods that are placed. */
export function podConflict(
  pod: SchedulablePod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): string | null {
  const { podAntiAffinity } = pod.spec.affinity ?? {};
  const far = podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (!keepsAffinity(pod, node, nodes, placed)) {
    return "node(s) didn't match pod affinity rules";
  }
  if (far.some((term) => inDomain(term, node, nodes, placed) > 0)) {
    return "node(s) didn't match pod anti-affinity rules";
  }
  return isRepelled(pod, node, nodes, placed)
    ? "node(s) didn't satisfy existing pods anti-affinity rules"
    : null;
}

/** A conflict with a required spread over the domains of `nodes`. */
export function spreadConflict(
  pod: SchedulablePod,
  node: SchedulableNode,
  nodes: readonly SchedulableNode[],
  placed: Placed,
): string | null {
  const broken = skewsOf(pod, 'DoNotSchedule', node, nodes, placed).find(
    ({ skew, maxSkew }) => skew > maxSkew,
  );
  if (broken === undefined) return null;
  const missing = Number.isFinite(broken.skew) ? '' : ' (missing required label)';
  return `node(s) didn't match pod topology spread constraints${missing}`;
}

export function counted(reasons: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts].map(([reason, count]) => `${count} ${reason}`);
}

export function unavailable(nodes: number, reasons: readonly string[]): string {
  return `0/${nodes} nodes are available: ${reasons.join(', ')}.`;
}
