import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { knownResource, listResource } from '../../kube/client/read.ts';
import { findResource, removableKinds } from '../../kube/client/resource.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube-object.ts';

export type ObjectType = Pick<KubeObject, 'apiVersion' | 'kind'>;

const usualTypes: readonly ObjectType[] = removableKinds.map((kind) => ({
  apiVersion: knownResource(kind).apiVersion,
  kind,
}));

/** The types among these objects that `removeSelected` must be told of, such as custom resources. */
export function otherTypesOf(objects: readonly KubeObject[]): readonly ObjectType[] {
  const key = ({ apiVersion, kind }: ObjectType) => `${apiVersion} ${kind}`;
  const types = new Map(objects.map((object) => [key(object), object]));
  for (const usual of usualTypes) types.delete(key(usual));
  return [...types.values()].map(({ apiVersion, kind }) => ({ apiVersion, kind }));
}

/**
 * Deletes everything in the namespace that matches the selector, each object by its uid, with what
 * it owns. Kinds that we may not list or that this cluster lacks are skipped: a run demands the
 * right to list every kind that it creates.
 */
export async function removeSelected(
  connection: KubeConnection,
  namespace: string,
  selector: string,
  signal: AbortSignal,
  otherTypes: readonly ObjectType[] = [],
): Promise<void> {
  const found = await Promise.all(
    [...otherTypes, ...usualTypes].map(async (type) => {
      try {
        const resource = { ...(await findResource(connection, type, signal)), kind: type.kind };
        if (!resource.namespaced) return [];
        const objects = await listResource(connection, namespace, resource, selector, signal);
        return objects.map(({ metadata: { name, uid = '' } }) => ({ resource, name, uid }));
      } catch (error) {
        if (error instanceof UsageError) return [];
        if (error instanceof KubeApiError && [403, 404].includes(error.status)) return [];
        throw error;
      }
    }),
  );
  await Promise.all(
    found
      .flat()
      .map(({ resource, ...object }) =>
        deleteObject(connection, namespace, resource, object, null, signal),
      ),
  );
}
