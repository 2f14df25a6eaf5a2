import type { KubeObject } from '../model/kube/kube-object.ts';

/** The kinds that show what runs in a namespace. */
export const existingKinds: readonly string[] = [
  'Service',
  'ConfigMap',
  'StatefulSet',
  'Deployment',
  'ReplicaSet',
  'DaemonSet',
  'Pod',
];

/**
 * The objects in a namespace without those that others in the list created, and without pods that
 * have ended or belong to a Job. Pods that an operator created directly have no other source, so
 * they stay.
 */
export function asGiven(objects: readonly KubeObject[]): readonly KubeObject[] {
  const uids = new Set(objects.map(({ metadata }) => metadata.uid));
  return objects.filter((object) => isGiven(object, uids)).map(withoutState);
}

function isGiven({ kind, metadata, status }: KubeObject, uids: ReadonlySet<string | undefined>) {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  if (owner !== undefined && (uids.has(owner.uid) || owner.kind === 'Job')) return false;
  const { phase } = (status ?? {}) as { phase?: string };
  return kind !== 'Pod' || (phase !== 'Succeeded' && phase !== 'Failed');
}

function withoutState({ status: _, ...object }: KubeObject): KubeObject {
  const { managedFields: _fields, annotations: _notes, ...metadata } = object.metadata;
  return { ...object, metadata } as KubeObject;
}
