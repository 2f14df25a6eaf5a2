import { podTemplatePath } from '../../../kube/pod-template.ts';
import { asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';

/**
 * Prepares our objects for the user's namespace. Names and labels get the run id, so that they
 * replace nothing and no Service selects the other side's pods.
 */
function withRunNames(objects: readonly KubeObject[], runId: string): KubeObject[] {
  const names = new Set(
    objects.flatMap(({ metadata }) => [metadata.name, metadata.labels?.app ?? metadata.name]),
  );
  const renamed = (value: unknown): unknown => {
    if (typeof value === 'string') return names.has(value) ? `${value}-${runId}` : value;
    if (Array.isArray(value)) return value.map(renamed);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, isText(key) ? inner : renamed(inner)]),
    );
  };
  return objects.map((object) => renamed(object) as KubeObject);
}

/** Free-text fields, which may contain an object's name without referring to it. */
function isText(key: string): boolean {
  return ['command', 'args', 'data', 'stringData', 'image', 'value'].includes(key);
}

/**
 * A workload's pod on its own, to be reached by port-forward. No Service is needed, because the
 * pod's name is known.
 */
export function standalonePod(object: KubeObject): readonly KubeObject[] {
  if (object.kind === 'Service') return [];
  const path = podTemplatePath(object);
  if (path === null || path.length === 0) return [object];
  const { metadata, spec } = asMap(valueAt(object, path));
  const { name } = object.metadata;
  // An exiting observer deletes our keys, so a restarted one would report them as lost.
  const once = { ...asMap(spec), restartPolicy: 'Never' };
  return [{ apiVersion: 'v1', kind: 'Pod', metadata: { ...asMap(metadata), name }, spec: once }];
}

/**
 * Renames our objects, except the Service for the user's app, whose selector must keep matching
 * their pods.
 */
export function renamedForExisting(
  ours: readonly KubeObject[],
  entry: KubeObject | null,
  runId: string,
) {
  const isEntry = ({ kind, metadata }: KubeObject) =>
    kind === entry?.kind && metadata.name === entry.metadata.name;
  const named = withRunNames(
    ours.filter((object) => !isEntry(object)),
    runId,
  );
  return [...named, ...ours.filter(isEntry)];
}
