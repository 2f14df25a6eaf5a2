import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Labels, nodeLabelsFor } from '../stand-ins/node-labels.ts';

/** The values of `--nodes` and `--zones`. */
export interface NodeCount {
  readonly nodes: number;
  readonly zones?: number | undefined;
}

/** A cluster that we would create. */
export interface PlannedCluster extends NodeCount {
  readonly provider: 'kind' | 'embedded';
  /** The stand-in labels of each worker. */
  readonly labels?: readonly Labels[] | undefined;
}

/** The cluster with the labels that these objects require; null when it is too small for them. */
export function labelledFor(
  objects: readonly KubeObject[],
  cluster: PlannedCluster,
): PlannedCluster | null {
  const { nodes, zones } = cluster;
  try {
    const { nodeLabels } = nodeLabelsFor(objects, { nodes, ...(zones !== undefined && { zones }) });
    return { ...cluster, labels: nodeLabels };
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
