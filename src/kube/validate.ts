import { isMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { apiType, properApiVersion, typeOfKind } from './api-schema.ts';
import { checkFields, formatPath, unknownFields } from './field-check.ts';
import { objectError } from './manifest-source.ts';
import { eachOnce, throwParseError } from './manifest-text.ts';
import { problemsOf } from './validation/kinds.ts';
import { isServed, unknownKind } from './validation/known-kinds.ts';

/**
 * Refuses, before anything is touched, what a Kubernetes API server would refuse: unknown kinds,
 * unknown or missing fields, wrong types, values that are not allowed, and contradictions. Kinds
 * without a table are left to the provider.
 * @throws UsageError with file, line and column, and with the field as the API server names it
 */
export function validateManifests(objects: readonly KubeObject[]): void {
  for (const object of objects) {
    validateObject(object, true);
    const problem = unknownKind(object.apiVersion, object.kind);
    if (problem !== null) throw objectError(object, ['kind'], problem);
  }
}

/**
 * The objects without repetitions, once they are known to be valid.
 * @throws UsageError as `eachOnce` and `validateManifests` do, and for what lenient parsing put off
 */
export function checkedObjects(objects: readonly KubeObject[]): KubeObject[] {
  for (const object of objects) throwParseError(object);
  const once = eachOnce(objects);
  validateManifests(once);
  return once;
}

/** Deletes the unknown fields that `setup.dropFields` names from objects that were just parsed. */
export function dropUnknownFields(
  objects: readonly KubeObject[],
  names: readonly string[] = [],
): void {
  for (const object of names.length > 0 ? objects : []) {
    const type = typeOfKind(object.apiVersion, object.kind) ?? '';
    for (const { path, parent } of unknownFields(object, type))
      if (names.includes(droppedName(path))) Reflect.deleteProperty(parent, String(path.at(-1)));
  }
}

/** A field with its parent, `readinessProbe.enabled`, so that one entry serves every container. */
function droppedName(path: YamlPath): string {
  return path
    .filter((step) => typeof step === 'string')
    .slice(-2)
    .join('.');
}

/** @param mayDrop whether `setup.dropFields` applies to the object */
export function validateObject(object: KubeObject, mayDrop = false): void {
  if (isMap(object.sops))
    throw objectError(
      object,
      ['sops'],
      'is encrypted with SOPS, and nothing is decrypted here; with --only-redis a password gets a stand-in on kind and embedded, or else pass the decrypted manifests',
      'key',
    );
  const type = typeOfKind(object.apiVersion, object.kind);
  if (type === null) {
    const proper = properApiVersion(object.apiVersion, object.kind);
    // A kind may be served in a version for which we have no table of fields.
    if (proper === null || isServed(object.apiVersion, object.kind)) return;
    throw objectError(
      object,
      ['apiVersion'],
      `a ${object.kind} is of apiVersion ${proper}, not ${object.apiVersion}`,
    );
  }
  const fields = apiType(type);
  // The server writes the status; in a manifest it has no effect.
  const { status: _, ...checked } = object;
  for (const { path, known } of unknownFields(checked, type)) {
    const hint = didYouMean(String(path.at(-1)), known);
    const advice = mayDrop
      ? ` (if production ignores the field, list ${droppedName(path)} under setup.dropFields in a plan file)`
      : '';
    throw objectError(object, path, `unknown field ${formatPath(path)}${hint}${advice}`, 'key');
  }
  if (fields) checkFields(object, [], checked, type);
  if (kindsWithSpec.has(object.kind) && !isMap(object.spec)) {
    throw objectError(object, [], 'spec is missing');
  }
  for (const { path, field, message } of problemsOf(object.kind, checked)) {
    throw objectError(object, path, `${field} ${message}`);
  }
}

const kindsWithSpec: ReadonlySet<string> = new Set([
  'CronJob',
  'DaemonSet',
  'Deployment',
  'Job',
  'PersistentVolumeClaim',
  'Pod',
  'ReplicaSet',
  'Service',
  'StatefulSet',
]);
