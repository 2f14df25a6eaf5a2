import { zoneLabels } from '../../../model/placement.ts';
import type { SchedulableNode } from '../../../provider/embedded/agent/controllers/scheduling-rules.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/** The values of `--nodes` and `--zones`. */
export interface NodeCount {
  readonly nodes: number;
  readonly zones?: number | undefined;
}

/** A cluster that we would create. */
export interface PlannedCluster extends NodeCount {
  readonly provider: 'kind' | 'embedded';
}

/** Its nodes: the first of several is the tainted control plane, which is in no zone. */
export function plannedNodes({ provider, nodes, zones }: PlannedCluster): SchedulableNode[] {
  const arch = process.arch === 'x64' ? 'amd64' : process.arch;
  const ofKubelet = {
    'kubernetes.io/arch': arch,
    'beta.kubernetes.io/arch': arch,
    'beta.kubernetes.io/os': 'linux',
  };
  return Array.from({ length: nodes }, (_, index): SchedulableNode => {
    const role = index === 0 ? 'control-plane' : `worker${index === 1 ? '' : index}`;
    const name = `${provider}-${role}`;
    const labels = {
      'kubernetes.io/hostname': name,
      'kubernetes.io/os': 'linux',
      ...(provider === 'kind' && ofKubelet),
      ...(index === 0 ? { [controlPlaneLabel]: '' } : zoneLabels(index - 1, zones)),
    };
    const isTainted = index === 0 && nodes > 1;
    return {
      metadata: { name, labels },
      spec: { taints: isTainted ? [{ key: controlPlaneLabel, effect: 'NoSchedule' }] : [] },
    };
  });
}
