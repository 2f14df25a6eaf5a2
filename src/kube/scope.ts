/** Kinds without a namespace, in Kubernetes 1.34 and of common operators. */
const clusterScopedKinds: ReadonlySet<string> = new Set([
  'APIService',
  'CSIDriver',
  'CSINode',
  'CertificateSigningRequest',
  'ClusterIssuer',
  'ClusterRole',
  'ClusterRoleBinding',
  'CustomResourceDefinition',
  'DeviceClass',
  'FlowSchema',
  'IngressClass',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
  'MutatingWebhookConfiguration',
  'Namespace',
  'Node',
  'PersistentVolume',
  'PriorityClass',
  'PriorityLevelConfiguration',
  'RuntimeClass',
  'StorageClass',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
  'ValidatingWebhookConfiguration',
  'VolumeAttachment',
  'VolumeAttributesClass',
  'VolumeSnapshotClass',
]);

/** An unknown kind counts as namespaced, as the resources of most operators are. */
export function isClusterScoped(kind: string): boolean {
  return clusterScopedKinds.has(kind);
}

/** Whether its API group is not one of Kubernetes' own, which have no dot or end in `.k8s.io`. */
export function isCustomResource({ apiVersion }: { readonly apiVersion: string }): boolean {
  const group = /^(.*)\//.exec(apiVersion)?.[1] ?? '';
  return group.includes('.') && !group.endsWith('.k8s.io');
}
