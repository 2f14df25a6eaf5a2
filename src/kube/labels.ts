import { UsageError } from '../model/errors.ts';
import { asList, asMap, changeAt, isMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import {
  chartOriginOf,
  formatPosition,
  objectError,
  objectName,
  positionOf,
  withSourceOf,
} from './manifest-source.ts';
import { podTemplatePath } from './pod-template.ts';
import { isClusterScoped, isCustomResource } from './scope.ts';

/** The label of everything that a run creates, by which it is found and deleted at the end. */
export const runLabel = 'redis-k8s-chaos/run';
const managedByLabel = 'app.kubernetes.io/managed-by';

interface RunLabelOptions {
  readonly runId: string;
  /** The only namespace that the run works in. */
  readonly namespace: string;
  /**
   * `allow` when the cluster is ours and will be deleted as a whole; `refuse` on the user's
   * cluster, where others may use such an object, so that it could not be removed.
   */
  readonly clusterScoped: 'allow' | 'refuse';
}

/**
 * Copies of the objects in the run's namespace, with the run's label on the object, its pod
 * template and its claim templates. Selectors are never changed, because that would change what is
 * tested. A managed-by label of the user stays, and a custom resource gets none, because its
 * operator would copy it over its own. A StorageClass is passed on without a label. A
 * Namespace with the run's own name is left out, because the provider creates it.
 * @throws UsageError for an object in another namespace, and for a cluster-scoped one that is
 * refused
 */
export function addRunLabels(
  objects: readonly KubeObject[],
  options: RunLabelOptions,
): KubeObject[] {
  return objects.flatMap((object) => {
    if (object.kind === 'StorageClass') return [object];
    if (object.kind === 'Namespace' && object.metadata.name === options.namespace) return [];
    const scoped = isClusterScoped(object.kind);
    if (scoped && options.clusterScoped === 'refuse') {
      const advice = chartOriginOf(object)
        ? "turn it off with the chart's values, or use --provider kind"
        : 'apply it yourself and leave it out here';
      throw objectError(
        object,
        ['kind'],
        `belongs to the whole cluster; on your own cluster only namespaced objects are created, so ${advice}`,
      );
    }
    return [withSourceOf(withRunLabels(inNamespace(object, scoped, options), options), object)];
  });
}

/**
 * The namespace that the manifests name; null when they name none.
 * @throws UsageError when they name two, because the run works in one
 */
export function namespaceOf(objects: readonly KubeObject[]): string | null {
  let first: KubeObject | null = null;
  for (const object of objects) {
    const { namespace } = object.metadata;
    if (namespace === undefined) continue;
    first ??= object;
    if (namespace === first.metadata.namespace) continue;
    const position = positionOf(object, ['metadata', 'namespace']);
    throw new UsageError(
      `${objectName(object)}: is in namespace ${namespace}, but ${formatPosition(positionOf(first, ['metadata', 'namespace']))} is in ${first.metadata.namespace}; a run works in one namespace`,
      { kind: 'several-namespaces', ...(position && { position }) },
    );
  }
  return first?.metadata.namespace ?? null;
}

function inNamespace(
  object: KubeObject,
  scoped: boolean,
  { namespace }: RunLabelOptions,
): KubeObject {
  if (scoped) return object;
  const own = object.metadata.namespace;
  if (own !== undefined && own !== namespace) {
    throw objectError(
      object,
      ['metadata', 'namespace'],
      `is in namespace ${own}, but the run works in ${namespace}; use --namespace ${own}, or remove the line`,
    );
  }
  return { ...object, metadata: { ...object.metadata, namespace } };
}

function withRunLabels(object: KubeObject, { runId }: RunLabelOptions): KubeObject {
  // A Kubernetes label value has at most 63 characters, [A-Za-z0-9] at both ends and `-_.` between.
  if (!/^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/.test(runId)) {
    throw new UsageError(`run id ${JSON.stringify(runId)} cannot be a label's value`);
  }
  const label = (metadata: unknown): JsonMap => ({
    ...asMap(metadata),
    labels: {
      ...(!isCustomResource(object) && { [managedByLabel]: 'redis-k8s-chaos' }),
      ...asMap(asMap(metadata).labels),
      [runLabel]: runId,
    },
  });
  let copy = changeAt(object, ['metadata'], label);
  const template = podTemplatePath(object);
  if (template !== null && template.length > 0) {
    copy = changeAt(copy, [...template, 'metadata'], label);
  }
  const claims = asMap(copy.spec).volumeClaimTemplates;
  if (Array.isArray(claims)) {
    copy = changeAt(copy, ['spec', 'volumeClaimTemplates'], (list) =>
      asList(list).map((claim) => (isMap(claim) ? changeAt(claim, ['metadata'], label) : claim)),
    );
  }
  return copy as KubeObject;
}
