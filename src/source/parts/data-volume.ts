import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { isPersistent, mountsOf } from '../../kube/resolved/mounts.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/**
 * Whether what a container writes into a folder outlives its pod: the innermost volume mounted there
 * decides, and without one the files are the container's own. Null when nothing is known of the
 * workload. Pure.
 */
export function outlivesPod(
  workload: KubeObject | undefined,
  container: string,
  folder: string,
): boolean | null {
  if (!workload || podTemplatePath(workload) === null) return null;
  return containersIn(workload).some(
    (one) => one.name === container && isPersistent({ mounts: mountsOf(one) }, folder),
  );
}
