import { InfrastructureError } from '../../../model/errors.ts';
import { zoneLabels } from '../../../model/kube/placement.ts';
import { nodeIp } from './network/addresses.ts';
import type { KubeNode, Taint } from './store/objects.ts';
import type { ObjectStore } from './store/store.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/** This machine's, as Go and the kubelet call it. */
export const nodeArchitecture: string = process.arch === 'x64' ? 'amd64' : process.arch;

/**
 * Node names as in kind. The first of several is the control plane, which takes only pods that
 * tolerate it, and the others are workers. A single node is both.
 */
function nodeNames(count: number): readonly string[] {
  if (count <= 1) return ['embedded'];
  const workers = Array.from({ length: count - 1 }, (_, index) =>
    index === 0 ? 'embedded-worker' : `embedded-worker${index + 1}`,
  );
  return ['embedded-control-plane', ...workers];
}

export interface PlannedNode {
  readonly metadata: { readonly name: string; readonly labels: Record<string, string> };
  readonly spec: { readonly taints: Taint[] };
}

/**
 * The nodes as a scheduler sees them.
 * @param extraLabels for each worker
 */
export function plannedNodes(
  count: number,
  zones?: number,
  extraLabels: readonly Readonly<Record<string, string>>[] = [],
): readonly PlannedNode[] {
  return nodeNames(count).map((name, index) => {
    const controlPlane = index === 0;
    const labels = {
      'kubernetes.io/hostname': name,
      'kubernetes.io/os': 'linux',
      'kubernetes.io/arch': nodeArchitecture,
      'beta.kubernetes.io/os': 'linux',
      'beta.kubernetes.io/arch': nodeArchitecture,
      ...(controlPlane ? { [controlPlaneLabel]: '' } : zoneLabels(index - 1, zones)),
      ...extraLabels[count > 1 ? index - 1 : 0],
    };
    const taints: Taint[] =
      controlPlane && count > 1 ? [{ key: controlPlaneLabel, effect: 'NoSchedule' }] : [];
    return { metadata: { name, labels }, spec: { taints } };
  });
}

export function createNodes(store: ObjectStore, count: number, zones?: number): void {
  for (const node of plannedNodes(count, zones)) {
    store.create({
      apiVersion: 'v1',
      kind: 'Node',
      ...node,
      status: {
        addresses: [{ type: 'InternalIP', address: nodeIp }],
        conditions: [readyCondition('True', store.now())],
      },
    });
  }
}

export function labelNode(
  store: ObjectStore,
  name: string,
  labels: Readonly<Record<string, string>>,
): void {
  const node = store.get('Node', name);
  if (node === undefined) throw new InfrastructureError(`there is no node ${name} to label`);
  Object.assign(node.metadata.labels, labels);
  store.changed(node);
}

export function readyCondition(status: 'True' | 'Unknown', now: string) {
  const [reason, message] =
    status === 'True'
      ? ['KubeletReady', 'kubelet is posting ready status']
      : ['NodeStatusUnknown', 'Kubelet stopped posting node status.'];
  return { type: 'Ready', status, reason, message, lastTransitionTime: now };
}

export function isNodeReady(node: KubeNode): boolean {
  return node.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** The taints that the node lifecycle controller puts on a silent node. */
export const unreachableTaints: readonly Taint[] = [
  { key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' },
];
