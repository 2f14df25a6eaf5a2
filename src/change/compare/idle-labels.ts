/** The labels whose change cannot bear on a run, such as a chart's version on a Service. */
import { isCustomResource } from '../../kube/scope.ts';
import { isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** Kubernetes acts on the labels of its own domains, apart from the descriptive ones. */
const reserved = /^(?!app\.kubernetes\.io\/)([^/]+\.)?(kubernetes|k8s)\.io\//;

/**
 * Drops the labels of built-in objects by which nothing selects. Templates keep theirs.
 * @param all every object that may hold a selector
 */
export function withoutIdleLabels(
  objects: readonly KubeObject[],
  all: readonly KubeObject[],
): readonly KubeObject[] {
  const text = all.flatMap(wordsOutsideLabels).join('\0');
  const keys = new Set(objects.flatMap(({ metadata }) => Object.keys(metadata.labels ?? {})));
  const used = [...keys].filter((key) => reserved.test(key) || selectorOf(key).test(text));
  return objects.map((object) => {
    const { kind, metadata } = object;
    if (kind === 'Namespace' || kind === 'Pod' || isCustomResource(object)) return object;
    const labels = Object.entries(metadata.labels ?? {}).filter(([key]) => used.includes(key));
    return { ...object, metadata: { ...metadata, labels: Object.fromEntries(labels) } };
  });
}

/** The key as a field or a value of its own, or in a selector that a script or a flag spells out. */
function selectorOf(key: string): RegExp {
  const name = RegExp.escape(key);
  return new RegExp(
    `\\0${name}\\0|(?<![\\w./-])${name}(!?=|%3D| (not)?in \\()|(-l|--selector)[ =]["'!]*${name}`,
  );
}

function wordsOutsideLabels(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(wordsOutsideLabels);
  if (!isMap(value)) return [String(value)];
  return Object.entries(value).flatMap(([key, inner]) =>
    key === 'metadata' && isMap(inner)
      ? wordsOutsideLabels(inner.annotations)
      : [key, ...wordsOutsideLabels(inner), ''],
  );
}
