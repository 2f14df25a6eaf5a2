import { asList, asMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { SourceIndex } from './resolved/objects.ts';
import { podSpecOf } from './resolved/objects.ts';

export function accountOf(workload: KubeObject): string {
  const { serviceAccountName, serviceAccount } = podSpecOf(workload);
  return String(serviceAccountName || serviceAccount || 'default');
}

/** The bindings that give a workload's pods their rights. */
export function bindingsOf(index: SourceIndex, workload: KubeObject): readonly KubeObject[] {
  const account = accountOf(workload);
  const { namespace: own } = workload.metadata;
  const isOwn = ({ kind, name, namespace }: JsonMap): boolean =>
    kind === 'Group'
      ? /^system:serviceaccounts(:|$)/.test(String(name)) &&
        [undefined, own].includes(String(name).split(':')[2] ?? own)
      : kind === 'ServiceAccount' && name === account && (!own || !namespace || namespace === own);
  return index
    .ofKind(workload, 'RoleBinding', 'ClusterRoleBinding')
    .filter(({ subjects }) => asList(subjects).map(asMap).some(isOwn));
}

/** Kubernetes' own roles that may change anything in a namespace. */
const mightyRoles: readonly unknown[] = ['edit', 'admin', 'cluster-admin'];

export function rulesOf(index: SourceIndex, workload: KubeObject): readonly JsonMap[] {
  return bindingsOf(index, workload).flatMap((binding) => {
    const { kind, name } = asMap(binding.roleRef);
    const roles = index.named(binding, String(kind), name);
    if (roles.length === 0 && mightyRoles.includes(name)) return { verbs: ['*'], resources: ['*'] };
    return roles.flatMap(({ rules }) => asList(rules).map(asMap));
  });
}

export const writingVerbs: readonly string[] = ['create', 'update', 'patch'];

/**
 * Whether the workload's pods may create or change objects of one of these resources.
 * @param apiGroup leaves out the rules that are only about other groups
 * @param verbs what counts as a change
 */
export function mayWrite(
  index: SourceIndex,
  workload: KubeObject,
  resources: readonly string[],
  apiGroup?: string,
  verbs: readonly string[] = writingVerbs,
): boolean {
  const hasAny = (list: unknown, words: readonly string[]): boolean =>
    [...words, '*'].some((word) => asList(list).includes(word));
  return rulesOf(index, workload).some(
    (rule) =>
      hasAny(rule.verbs, verbs) &&
      hasAny(rule.resources, resources) &&
      (apiGroup === undefined || hasAny(rule.apiGroups ?? ['*'], [apiGroup])),
  );
}
