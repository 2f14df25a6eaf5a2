import { asList, asMap, asText, changeAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { podTemplatePath } from './pod-template.ts';

/**
 * A copy in which each variable of a container appears once, with its last value, which is the one
 * that the container gets. Many charts render a variable twice; `kubectl apply` and `create` accept
 * that, but server-side apply does not.
 */
export function withoutRepeatedVariables(object: KubeObject): KubeObject {
  const path = podTemplatePath(object);
  if (path === null) return object;
  const lists = ['initContainers', 'containers'] as const;
  return changeAt(object, [...path, 'spec'], (spec) => {
    const found = lists.filter((list) => Array.isArray(asMap(spec)[list]));
    const changed = found.map((list) => [list, asList(asMap(spec)[list]).map(lastOfEach)] as const);
    return { ...asMap(spec), ...Object.fromEntries(changed) };
  }) as KubeObject;
}

function lastOfEach(container: unknown): unknown {
  const { env } = asMap(container);
  if (!Array.isArray(env)) return container;
  const kept = env.filter((variable, index) => {
    const name = asText(asMap(variable).name) ?? '';
    const next = env.findIndex((other, at) => at > index && asMap(other).name === name);
    // A variable in between may refer to the earlier value. Then both stay, and the API server
    // decides.
    return next < 0 || isUsed(name, env.slice(index + 1, next + 1));
  });
  return kept.length === env.length ? container : { ...asMap(container), env: kept };
}

function isUsed(name: string, variables: readonly unknown[]): boolean {
  return variables.some((variable) => asText(asMap(variable).value)?.includes(`$(${name})`));
}
