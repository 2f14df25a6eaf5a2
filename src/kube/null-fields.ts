import { asMap, isMap, type JsonMap } from '../model/json-value.ts';
import { apiType, typeOfKind } from './api-schema.ts';

/** Maps with user-defined keys, in which a key without a value means an empty string. */
const textMaps: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'selector',
  'nodeSelector',
]);

/** Kubernetes' own groups with workloads and Services; a custom resource may give null a meaning. */
const builtIn = /^((apps|autoscaling|batch|policy|networking\.k8s\.io)\/)?v[12]$/;

/**
 * The object without the fields that have no value. Templates often leave an `annotations:` or
 * `env:` with nothing below it, which the API server reads as not given (encoding/json).
 */
export function withoutNullFields(object: JsonMap): JsonMap {
  const type = typeOfKind(String(object.apiVersion), String(object.kind));
  const hasKnownSpec = builtIn.test(String(object.apiVersion)) && isMap(object.spec);
  return {
    ...withoutEmpty(object, type),
    metadata: withoutEmpty(asMap(object.metadata), 'ObjectMeta'),
    ...(hasKnownSpec && { spec: pruned(object.spec) }),
  };
}

/** Drops null API fields. Other keys stay: they are user-defined, or mistakes to report. */
function withoutEmpty(map: JsonMap, type: string | null): JsonMap {
  const fields = type === null ? null : apiType(type);
  return Object.fromEntries(
    Object.entries(map).filter(([key, field]) => field !== null || !fields?.has(key)),
  );
}

function pruned(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((one) => pruned(one));
  if (!isMap(value)) return value;
  // A Service's selector has labels, and a workload's has fields.
  if (textMaps.has(key) && !('matchLabels' in value || 'matchExpressions' in value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== null)
      .map(([name, field]) => [name, pruned(field, name)]),
  );
}
