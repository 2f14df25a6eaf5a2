import type { KubeObject } from '../model/kube/kube-object.ts';
import { notTestedPrefix } from '../model/report.ts';

/** `init --snapshot` lists here, on one workload, the containers that it left out. */
export const leftOutContainersAnnotation = 'redis-k8s-chaos/left-out-containers';

/** Production has those containers, so each result names them. */
export function snapshotRemarks(objects: readonly KubeObject[]): readonly string[] {
  return objects.flatMap(({ metadata }) => {
    const names = metadata.annotations?.[leftOutContainersAnnotation];
    return names === undefined
      ? []
      : `${notTestedPrefix}containers that the snapshot lacks: ${names}; if Redis needs one, a failure may come from that`;
  });
}
