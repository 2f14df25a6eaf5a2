import { zoneLabels } from '../../../model/placement.ts';
import { nodeIp } from './network/addresses.ts';
import type { KubeNode, Taint } from './store/objects.ts';
import type { ObjectStore } from './store/store.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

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

export function createNodes(store: ObjectStore, count: number, zones?: number): void {
  for (const [index, name] of nodeNames(count).entries()) {
    const controlPlane = index === 0;
    store.create({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: {
        name,
        labels: {
          'kubernetes.io/hostname': name,
          'kubernetes.io/os': 'linux',
          ...(controlPlane ? { [controlPlaneLabel]: '' } : zoneLabels(index - 1, zones)),
        },
      },
      spec: {
        taints: controlPlane && count > 1 ? [{ key: controlPlaneLabel, effect: 'NoSchedule' }] : [],
      },
      status: {
        addresses: [{ type: 'InternalIP', address: nodeIp }],
        conditions: [readyCondition('True', store.now())],
      },
    });
  }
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
