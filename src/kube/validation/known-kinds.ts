import { closestName } from '../../model/text/suggestion.ts';

/** The kinds that can be applied in the built-in API versions that manifests commonly use. */
const kindsByVersion: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    v1: 'Binding ComponentStatus ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod PodTemplate ReplicationController ResourceQuota Secret Service ServiceAccount',
    'apps/v1': 'ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet',
    'batch/v1': 'CronJob Job',
    'apiextensions.k8s.io/v1': 'CustomResourceDefinition',
    'autoscaling/v1': 'HorizontalPodAutoscaler',
    'autoscaling/v2': 'HorizontalPodAutoscaler',
    'networking.k8s.io/v1': 'IPAddress Ingress IngressClass NetworkPolicy ServiceCIDR',
    'policy/v1': 'PodDisruptionBudget',
    'rbac.authorization.k8s.io/v1': 'ClusterRole ClusterRoleBinding Role RoleBinding',
    'scheduling.k8s.io/v1': 'PriorityClass',
    'storage.k8s.io/v1':
      'CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment VolumeAttributesClass',
  }).map(([version, kinds]) => [version, kinds.split(' ')]),
);

/** These get no new kinds. In the others, an unknown kind may belong to a newer Kubernetes. */
const closedVersions: readonly string[] = ['v1', 'apps/v1', 'batch/v1'];

export function isServed(apiVersion: string, kind: string): boolean {
  return kindsByVersion.get(apiVersion)?.includes(kind) ?? false;
}

/** Why no API server has this kind; null when one may have it. */
export function unknownKind(apiVersion: string, kind: string): string | null {
  const kinds = kindsByVersion.get(apiVersion);
  if (kinds === undefined || kinds.includes(kind)) return null;
  const problem = `${apiVersion} has no kind ${kind}`;
  const near = closestName(kind, kinds);
  if (near !== null) return `${problem}; did you mean ${near}?`;
  return closedVersions.includes(apiVersion) ? `${problem} (it has: ${kinds.join(', ')})` : null;
}
