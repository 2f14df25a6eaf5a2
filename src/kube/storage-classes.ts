/** The StorageClass that a claim gets, and copies of the default one. */

import { asMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';

/** The name of kind's default class. */
export const defaultClass = 'standard';
const defaultAnnotation = 'storageclass.kubernetes.io/is-default-class';
const classAnnotation = 'volume.beta.kubernetes.io/storage-class';

export function classOf({ storageClassName, storageClass, annotations }: JsonMap): string | null {
  const name = storageClassName ?? storageClass ?? asMap(annotations)[classAnnotation];
  return typeof name === 'string' && name !== '' ? name : null;
}

/** The StorageClass that a claim names, or else the default one, if it is among the objects. */
export function declaredClass(
  claim: KubeObject,
  all: readonly KubeObject[],
): KubeObject | undefined {
  const name = classOf(asMap(claim.metadata)) ?? classOf(asMap(claim.spec));
  return all.find(
    ({ kind, metadata }) =>
      kind === 'StorageClass' &&
      (name === null
        ? String(asMap(metadata.annotations)[defaultAnnotation]) === 'true'
        : metadata.name === name),
  );
}

/** Copies of the cluster's default class under other names. */
export function classesLike(
  existing: readonly KubeObject[],
  names: readonly string[],
): readonly KubeObject[] {
  const model = existing.find(({ metadata }) => metadata.name === defaultClass);
  if (model === undefined) return [];
  const { provisioner, parameters, reclaimPolicy, volumeBindingMode } = model;
  return names.map((name) => ({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner,
    parameters,
    reclaimPolicy,
    volumeBindingMode,
  }));
}
