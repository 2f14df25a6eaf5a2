import { isMap, type JsonMap } from '../model/json-value.ts';

/** Their keys are the user's own, and one without a value is an empty text. */
const textMaps: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'selector',
  'nodeSelector',
]);

/** Kubernetes' own groups with workloads and Services; a custom resource may give null a meaning. */
const builtIn = /^((apps|batch|policy|networking\.k8s\.io)\/)?v1$/;

/**
 * The object without those fields of its `spec` that have no value. Templates often leave an `env:`
 * or `volumes:` with nothing below it, which the API server reads as not given (encoding/json).
 */
export function withoutNullFields(object: JsonMap): JsonMap {
  if (!builtIn.test(String(object.apiVersion)) || !isMap(object.spec)) return object;
  return { ...object, spec: pruned(object.spec) };
}

function pruned(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(pruned);
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== null)
      .map(([key, field]) => [key, textMaps.has(key) ? field : pruned(field)]),
  );
}
