import { objectName } from '../kube/manifest-source.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { notTestedPrefix } from '../model/report.ts';

/** `init --snapshot` lists here the containers that it took out of a workload. */
export const leftOutContainersAnnotation = 'redis-k8s-chaos/left-out-containers';

/** Production's pods have those containers, so each result names them. */
export function snapshotRemarks(objects: readonly KubeObject[]): readonly string[] {
  return objects.flatMap((object) => {
    const names = object.metadata.annotations?.[leftOutContainersAnnotation];
    return names === undefined
      ? []
      : `${notTestedPrefix}the containers of ${objectName(object)} that the snapshot lacks: ${names}`;
  });
}
