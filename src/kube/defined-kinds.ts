import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isCustomResource } from './scope.ts';

/** The APIs that a CustomResourceDefinition adds, with and without their kind, as charts ask for them. */
export function definedApis({ kind, spec }: KubeObject): readonly string[] {
  if (kind !== 'CustomResourceDefinition') return [];
  const { group, names, versions } = asMap(spec);
  return asList(versions)
    .map(asMap)
    .filter(({ served }) => served !== false)
    .flatMap(({ name }) => [`${group}/${name}`, `${group}/${name}/${asMap(names).kind}`]);
}

/**
 * The custom resources whose group, version and kind nothing in `definers` defines. Prometheus's do
 * not count, because a run skips them on a cluster that lacks them.
 */
export function undefinedResources(
  objects: readonly KubeObject[],
  definers: readonly KubeObject[] = objects,
): readonly KubeObject[] {
  const apis = new Set(definers.flatMap(definedApis));
  return objects
    .filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.coreos.com/'))
    .filter((one) => isCustomResource(one) && !apis.has(`${one.apiVersion}/${one.kind}`));
}
