import { podTemplatePath } from '../../../kube/pod-template.ts';
import { asList, asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';

/** Volume sources that are recreated with each pod (core/v1 VolumeSource). */
const perPod = ['emptyDir', 'ephemeral', 'configMap', 'secret', 'downwardAPI', 'projected'];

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
  const path = workload ? podTemplatePath(workload) : null;
  if (!workload || path === null) return null;
  const pod = asMap(valueAt(workload, [...path, 'spec']));
  const { volumeMounts } = asMap(
    asList(pod.containers).find((one) => asMap(one).name === container),
  );
  const mounts = asList(volumeMounts)
    .map((mount) => ({ name: asMap(mount).name, path: String(asMap(mount).mountPath) }))
    .filter((mount) => `${folder}/`.startsWith(`${mount.path.replace(/\/+$/, '')}/`))
    .toSorted((a, b) => b.path.length - a.path.length);
  const volume = asList(pod.volumes).find((one) => asMap(one).name === mounts[0]?.name);
  if (mounts.length === 0) return false;
  // A volume that the pod itself does not list is one of the StatefulSet's claim templates.
  if (volume === undefined) return true;
  const sources = Object.keys(asMap(volume)).filter((key) => key !== 'name');
  return sources.length > 0 && !sources.some((source) => perPod.includes(source));
}
