import type { KubeObject } from '../model/kube/kube-object.ts';
import { gapRemark, type Remark } from '../model/remark.ts';

/** `init --snapshot` lists here, on one workload, the containers that it left out. */
export const leftOutContainersAnnotation = 'redis-k8s-chaos/left-out-containers';

/** Likewise, its changes that Redis may not survive. The user removes it after checking them. */
export const uncheckedChangesAnnotation = 'redis-k8s-chaos/unchecked-changes';

export function uncheckedChanges(objects: readonly KubeObject[]): readonly string[] {
  return objects.flatMap(
    ({ metadata }) => metadata.annotations?.[uncheckedChangesAnnotation] || [],
  );
}

/** What lets a run fail again. */
export const howToCheckChanges = `restore what Redis needs of that with test values, then remove the annotation ${uncheckedChangesAnnotation}`;

/** Production has those containers, so each result names them. */
export function snapshotRemarks(objects: readonly KubeObject[]): readonly Remark[] {
  return objects.flatMap(({ metadata }) => {
    const names = metadata.annotations?.[leftOutContainersAnnotation];
    return names === undefined ? [] : gapRemark(`containers that the snapshot lacks: ${names}`);
  });
}
