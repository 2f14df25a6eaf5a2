/** The updates that a deployment tool sends as they are, and that the API server refuses. */
import { relative } from 'node:path';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import {
  claimSizePath,
  type ImmutableChange,
  immutableChanges,
  isLargerClaim,
} from '../../kube/immutable-fields.ts';
import { chartOriginOf, objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { declaredClass } from '../../kube/storage-classes.ts';
import { isLeftAlone, isRecreatable } from '../../kube/sync-annotations.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { Layout } from '../gitops/flux/layout.ts';
import { Repository } from '../gitops/repository.ts';

/** @param beside the objects among which a claim's StorageClass may be */
export function refusedUpdates(
  old: KubeObject,
  next: KubeObject,
  beside: readonly KubeObject[] = [],
): readonly ImmutableChange[] {
  const expires = old.kind === 'Job' && asMap(old.spec).ttlSecondsAfterFinished !== undefined;
  if (expires || isRecreatable(next) || isLeftAlone(next) || hookEvents(next).length > 0) return [];
  // Neither new ciphertext nor a value that a chart draws or looks up shows that the data changes.
  const hidesData =
    next.kind === 'Secret' && [old, next].some((one) => one.sops || chartOriginOf(one));
  return [
    ...immutableChanges(old, next).filter(({ path }) => !(hidesData && path[0] === 'data')),
    ...(isLargerClaim(next, old) ? refusedGrowth(next, beside) : []),
  ];
}

function refusedGrowth(claim: KubeObject, beside: readonly KubeObject[]): ImmutableChange[] {
  const declared = declaredClass(claim, beside);
  const mayGrow =
    asMap(claim.spec).storageClassName !== '' &&
    (!declared || declared.allowVolumeExpansion === true);
  const message = `${claimSizePath.join('.')} cannot be changed without a StorageClass that has allowVolumeExpansion`;
  return mayGrow ? [] : [{ message, path: claimSizePath, isCertain: true }];
}

/**
 * Turns `spec.force` of the Flux Kustomizations that apply the manifests into the annotation with
 * the same effect. The repository is only searched when an update would be refused.
 * @param paths the manifests, one in each line
 */
export function withFluxForce(
  objects: readonly KubeObject[],
  previous: readonly KubeObject[] | undefined,
  paths: string | null,
): readonly KubeObject[] {
  const before = new Map(previous?.map((one) => [objectName(one), one]));
  const refused = objects.filter((object) => {
    const old = before.get(objectName(object));
    return old && !chartOriginOf(object) && refusedUpdates(old, object).length > 0;
  });
  if (refused.length === 0 || !paths?.split('\n').every(isForcedByFlux)) return objects;
  return objects.map((object) => {
    if (!refused.includes(object)) return object;
    const { metadata } = object;
    const annotations = { ...metadata.annotations, 'kustomize.toolkit.fluxcd.io/force': 'enabled' };
    return withSourceOf({ ...object, metadata: { ...metadata, annotations } }, object);
  });
}

function isForcedByFlux(path: string): boolean {
  if (path === '-') return false;
  const repository = Repository.around(path);
  return Layout.of(repository)
    .routesOf(relative(repository.root, path) || '.')
    .every(({ applier }) => asMap(applier?.value.spec).force === true);
}
