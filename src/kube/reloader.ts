import { asMap, asText, type JsonMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { goPattern } from '../platform/go-pattern.ts';

const domain = 'reloader.stakater.com';

/**
 * Whether the manifests ask Stakater's Reloader to restart the workload when this ConfigMap or
 * Secret is updated. `isRead` says whether its pods refer to it.
 */
export function asksForReload(workload: KubeObject, source: KubeObject, isRead: boolean): boolean {
  const { name, annotations: ofSource = {} } = source.metadata;
  const kind = source.kind.toLowerCase();
  const own = asMap(workload.metadata.annotations);
  if (ofSource[`${domain}/ignore`] === 'true') return false;
  if (listAt(own, `${kind}s.exclude.${domain}/reload`).includes(name)) return false;
  const [named, search] = [`${kind}.${domain}/reload`, `${domain}/search`];
  const auto = [`${domain}/auto`, `${kind}.${domain}/auto`];
  // Reloader reads the pod template only when the workload has none of these.
  const asked = [named, search, ...auto].some((key) => key in own)
    ? own
    : asMap(valueAt(workload, ['spec', 'template', 'metadata', 'annotations']));
  if (listAt(asked, named).some((pattern) => goPattern(`^${pattern}$`)?.test(name))) return true;
  const isFound = asked[search] === 'true' && ofSource[`${domain}/match`] === 'true';
  return isRead && (isFound || auto.some((key) => /^(1|t|true)$/i.test(asText(asked[key]) ?? '')));
}

function listAt(annotations: JsonMap, key: string): readonly string[] {
  return (asText(annotations[key]) ?? '').split(',').map((item) => item.trim());
}
