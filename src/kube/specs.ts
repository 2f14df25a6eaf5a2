import { isMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { objectName, withSourceOf } from './manifest-source.ts';
import { podTemplatePath } from './pod-template.ts';
import { isCustomResource } from './scope.ts';

/** The same object in the other set-up of an upgrade. */
export function counterpart(
  objects: readonly KubeObject[],
  object: KubeObject,
): KubeObject | undefined {
  return objects.find((one) => objectName(one) === objectName(object));
}

/** Whether pods or claims are made from it. An operator's resource may have their fields anywhere. */
function hasSpecs(object: KubeObject): boolean {
  if (isCustomResource(object)) return !object.apiVersion.startsWith('monitoring.coreos.com/');
  return object.kind === 'PersistentVolumeClaim' || podTemplatePath(object) !== null;
}

/** Every map within the spec of an object from which pods or claims are made. */
export function mapsIn(object: KubeObject): readonly JsonMap[] {
  const within = (value: unknown): readonly JsonMap[] => {
    if (Array.isArray(value)) return value.flatMap(within);
    return isMap(value) ? [value, ...Object.values(value).flatMap(within)] : [];
  };
  return hasSpecs(object) ? within(object.spec) : [];
}

/** The object with `change` applied to each of those maps; the object itself if none changes. */
export function withMaps(object: KubeObject, change: (map: JsonMap) => JsonMap): KubeObject {
  if (mapsIn(object).every((map) => change(map) === map)) return object;
  const within = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(within);
    if (!isMap(value)) return value;
    return Object.fromEntries(
      Object.entries(change(value)).map(([key, one]) => [key, within(one)]),
    );
  };
  return withSourceOf({ ...object, spec: within(object.spec) }, object);
}
