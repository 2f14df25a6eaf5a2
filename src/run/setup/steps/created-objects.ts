/** Reads what the plan's steps and their operators have created. */

import { asGiven, existingKinds } from '../../../kube/existing-objects.ts';
import { objectName } from '../../../kube/manifest-source.ts';
import { operatorOwner } from '../../../kube/owned-workloads.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { RunContext } from '../../context.ts';

type Context = Pick<RunContext, 'provider' | 'signal'>;

/**
 * The kinds to read besides the workloads: roles, which reveal an operator, objects that may
 * contain passwords, and those that lint's rules ask for.
 */
const kinds = [
  ...existingKinds,
  ...['Secret', 'Role', 'RoleBinding', 'ClusterRole', 'ClusterRoleBinding', 'NetworkPolicy'],
  ...['PodDisruptionBudget', 'PersistentVolumeClaim'],
];

/** No operator nests its resources deeper, and owner references can form a loop. */
const maxOwnerDepth = 5;

export async function listCreatedObjects({
  provider,
  signal,
}: Context): Promise<readonly KubeObject[]> {
  const lists = await Promise.all(kinds.map((kind) => provider.list(kind, null, signal)));
  return asGiven(lists.flat());
}

/**
 * Follows each object's owner references up to a resource that the user has declared. An operator may
 * put resources of its own in between.
 * @returns the resources by their objects, both as `objectName`
 */
export async function owningResources(
  { provider, signal }: Context,
  objects: readonly KubeObject[],
  declared: readonly KubeObject[],
): Promise<ReadonlyMap<string, string>> {
  const names = new Set(declared.map(objectName));
  const listed = new Map<string, readonly KubeObject[]>();
  const rootOf = async (object: KubeObject, depth: number): Promise<string | null> => {
    const owner = operatorOwner(object);
    if (!owner) return null;
    const { kind, name } = owner;
    if (names.has(`${kind} ${name}`) || depth === maxOwnerDepth) return `${kind} ${name}`;
    if (!listed.has(kind))
      listed.set(kind, await provider.list(kind, null, signal).catch(() => []));
    const above = listed.get(kind)?.find(({ metadata }) => metadata.name === name);
    return (above && (await rootOf(above, depth + 1))) ?? `${kind} ${name}`;
  };
  const owners = new Map<string, string>();
  for (const object of objects) {
    const root = await rootOf(object, 1);
    if (root !== null) owners.set(objectName(object), root);
  }
  return owners;
}
