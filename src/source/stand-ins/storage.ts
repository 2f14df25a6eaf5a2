/**
 * Stand-ins for StorageClasses. The claims keep their class's name, so that an upgrade that changes
 * it is still refused.
 */

import { objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { counterpart, mapsIn, withMaps } from '../../kube/specs.ts';
import { classOf, declaredClass, defaultClass } from '../../kube/storage-classes.ts';
import { quantityOf } from '../../kube/validation/quantity.ts';
import type { HiddenChanges } from '../../model/event/fault.ts';
import { asList, asMap, changeAt, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { StandIn } from '../../model/report.ts';

/** Holds the original modes of a claim's template, so that a change to them is still refused. */
const modesAnnotation = 'redis-k8s-chaos/original-access-modes';

function isShared({ accessModes }: JsonMap): boolean {
  return asList(accessModes).some((mode) => String(mode).endsWith('Many'));
}

/** @param others what else is deployed */
export function withStorageStandIns(
  objects: readonly KubeObject[],
  others: readonly KubeObject[],
): { readonly objects: readonly KubeObject[]; readonly standIns: readonly StandIn[] } {
  // A claim binds to a volume of the manifests even if their class does not exist.
  const present = [...others, ...objects].flatMap(({ kind, metadata, spec }) => {
    if (kind === 'StorageClass') return metadata.name;
    return kind === 'PersistentVolume' ? (classOf(asMap(spec)) ?? []) : [];
  });
  const missingClass = (map: JsonMap): string | null => {
    const name = classOf(map);
    return name === null || [defaultClass, ...present].includes(name) ? null : name;
  };
  const claims = objects.flatMap((object) => [asMap(object.metadata), ...mapsIn(object)]);
  const standIns = [...Map.groupBy(claims, missingClass)].flatMap(([name, itsClaims]) => {
    if (name === null) return [];
    const modes = itsClaims.some(isShared) ? ', and its claims are ReadWriteOnce' : '';
    const text = `StorageClass ${name} is the default class, whose volumes stay on one node${modes}`;
    return { kind: 'storage-class', name, text } as const;
  });
  // The default class provisions nothing else.
  const isAdapted = (map: JsonMap): boolean => missingClass(map) !== null && isShared(map);
  const onOneNode = (map: JsonMap): JsonMap =>
    isAdapted(map) ? { ...map, accessModes: ['ReadWriteOnce'] } : map;
  const annotated = (template: JsonMap): JsonMap => {
    const [metadata, spec] = [asMap(template.metadata), asMap(template.spec)];
    if (!isAdapted(spec)) return template;
    const modes = asList(spec.accessModes).join();
    const annotations = { ...asMap(metadata.annotations), [modesAnnotation]: modes };
    return { ...template, metadata: { ...metadata, annotations } };
  };
  // The schema of an operator's resource may not allow the annotation.
  const adapted = objects
    .map((object) => (isCustomResource(object) ? object : withMaps(object, annotated)))
    .map((object) => withMaps(object, onOneNode));
  return { objects: adapted, standIns };
}

const sizePath = ['spec', 'resources', 'requests', 'storage'];

/**
 * Keeps the old size of each claim that an upgrade grows. Neither the default class nor its copies
 * can expand a volume, so the API server would refuse what production may accept.
 */
export function withoutGrowth(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  leftOut: readonly KubeObject[],
): HiddenChanges & { readonly objects: readonly KubeObject[] } {
  const undecided: string[] = [];
  const assumed: string[] = [];
  const objects = after.map((claim) => {
    const old = claim.kind === 'PersistentVolumeClaim' && counterpart(before, claim);
    if (!old) return claim;
    const [from, to] = [valueAt(old, sizePath), valueAt(claim, sizePath)];
    const spec = asMap(claim.spec);
    const name = classOf(asMap(claim.metadata)) ?? classOf(spec);
    // Production cannot expand a volume that no class provisioned either.
    const isStatic =
      spec.storageClassName === '' ||
      before.some((one) => one.kind === 'PersistentVolume' && classOf(asMap(one.spec)) === name);
    const hasOwnStorage = isStatic || declaredClass(claim, [...before, ...after]);
    if (hasOwnStorage || (quantityOf(to) ?? 0n) <= (quantityOf(from) ?? 0n)) return claim;
    const grows = `${objectName(claim)} grows from ${from} to ${to}, which the run does not apply`;
    const declared = declaredClass(claim, leftOut);
    if (declared && declared.allowVolumeExpansion !== true) {
      undecided.push(
        `${grows}; ${objectName(declared)} lacks allowVolumeExpansion: true, without which Kubernetes refuses that`,
      );
    } else {
      const itsClass = name === null ? 'default StorageClass' : `StorageClass ${name}`;
      assumed.push(`${grows}; check that production's ${itsClass} has allowVolumeExpansion: true`);
    }
    return withSourceOf(changeAt(claim, sizePath, () => from) as KubeObject, claim);
  });
  return { objects, undecided, assumed };
}
