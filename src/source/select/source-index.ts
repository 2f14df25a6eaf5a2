import { podTemplatePath } from '../../kube/pod-template.ts';
import { isClusterScoped } from '../../kube/scope.ts';
import { asMap, isMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** The objects of a source, which nobody has validated yet, for look-ups within a namespace. */
export interface SourceIndex {
  /** Those with enough shape for the recognition of servers. */
  readonly objects: readonly KubeObject[];
  /** Those of them that create pods. */
  readonly workloads: readonly KubeObject[];
  /** The objects of these kinds that are visible from the namespace of `near`. */
  ofKind(near: KubeObject, ...kinds: readonly string[]): readonly KubeObject[];
  /** Every definition of that object, so that a contradiction is still refused. */
  named(near: KubeObject, kind: string, name: unknown): readonly KubeObject[];
  /** The readable objects that are visible from the namespace of `near`. */
  around(near: KubeObject): readonly KubeObject[];
  /** Whether they may be in one namespace. */
  areNear(one: KubeObject, other: KubeObject): boolean;
}

/**
 * @param namespaceOf null for an object that may be in any namespace
 */
export function indexSource(
  all: readonly KubeObject[],
  namespaceOf: (object: KubeObject) => string | null,
): SourceIndex {
  const objects = all.filter(isReadable);
  const byKind = Map.groupBy(all, ({ kind }) => kind);
  const byName = Map.groupBy(all, ({ kind, metadata }) => `${kind}/${metadata.name}`);
  const byNamespace = new Map<string | null, readonly KubeObject[]>();
  const scopeOf = (object: KubeObject): string | null =>
    isClusterScoped(object.kind) ? null : namespaceOf(object);
  const areNear = (one: KubeObject, other: KubeObject): boolean => {
    const [own, others] = [scopeOf(one), scopeOf(other)];
    return own === null || others === null || own === others;
  };
  return {
    objects,
    workloads: objects.filter(isWorkload),
    areNear,
    ofKind: (near, ...kinds) =>
      kinds.flatMap((kind) => byKind.get(kind) ?? []).filter((one) => areNear(near, one)),
    named: (near, kind, name) =>
      typeof name === 'string'
        ? (byName.get(`${kind}/${name}`) ?? []).filter((one) => areNear(near, one))
        : [],
    around(near) {
      const namespace = scopeOf(near);
      const found = byNamespace.get(namespace) ?? objects.filter((one) => areNear(near, one));
      byNamespace.set(namespace, found);
      return found;
    },
  };
}

export function isWorkload(object: KubeObject): boolean {
  return podTemplatePath(object) !== null;
}

/** SOPS encrypts values, so nothing can be read from such a ConfigMap or Secret. */
export function isEncrypted({ kind, sops }: KubeObject): boolean {
  return isMap(sops) && (kind === 'Secret' || kind === 'ConfigMap');
}

/** Whether its pods end. */
export function isBatch({ kind, metadata }: KubeObject): boolean {
  const isHook = 'helm.sh/hook' in asMap(metadata.annotations);
  return kind === 'Job' || kind === 'CronJob' || (kind === 'Pod' && isHook);
}

export function podSpecOf(workload: KubeObject): JsonMap {
  return asMap(valueAt(workload, [...(podTemplatePath(workload) ?? []), 'spec']));
}

export function podLabelsOf(workload: KubeObject): JsonMap {
  return asMap(valueAt(workload, [...(podTemplatePath(workload) ?? []), 'metadata', 'labels']));
}

export const redisWord = /redis|valkey|sentinel/i;

/** The name without that of its Helm release, which all objects of an application may share. */
export function ownNameOf({ metadata }: KubeObject): string {
  const labels = asMap(metadata.labels);
  const release = labels['app.kubernetes.io/instance'] ?? labels.release;
  const chart = labels['helm.sh/chart'] ?? labels.chart;
  const isOfOtherChart = typeof chart === 'string' && !redisWord.test(chart);
  return isOfOtherChart ? metadata.name.replace(`${release}-`, '') : metadata.name;
}

export function groupOf({ apiVersion }: KubeObject): string {
  return /^(.*)\//.exec(apiVersion)?.[1] ?? '';
}

/** Every text within a value, however deep. */
export function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

const workloadKind = /^(StatefulSet|Deployment|ReplicaSet|DaemonSet|Pod|Job|CronJob)$/;

/** The recognition of servers takes these shapes for granted. */
function isReadable(object: KubeObject): boolean {
  const isList = (value: unknown): boolean => value == null || Array.isArray(value);
  const isMaps = (value: unknown): boolean =>
    value == null || (Array.isArray(value) && value.every(isMap));
  if (object.kind === 'Service') return isMap(object.spec) && isMaps(object.spec.ports);
  if (!isWorkload(object)) return !workloadKind.test(object.kind);
  const { containers } = podSpecOf(object);
  const hasUsualTemplate =
    /^(Pod|CronJob)$/.test(object.kind) || isMap(asMap(object.spec).template);
  return (
    hasUsualTemplate &&
    Array.isArray(containers) &&
    containers.every(
      (one) =>
        isMap(one) && [one.command, one.args].every(isList) && [one.ports, one.env].every(isMaps),
    )
  );
}
