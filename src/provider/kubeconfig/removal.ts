import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { getObject, knownResource, listResource } from '../../kube/client/read.ts';
import { findResource, type Resource, removableKinds } from '../../kube/client/resource.ts';
import { runLabel } from '../../kube/labels.ts';
import { UsageError } from '../../model/errors.ts';
import { valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import { waitFor } from '../../platform/wait.ts';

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

/** A controller that is creating pods and claims goes on for a moment after its object is deleted. */
const lateCreationMs = 1000;
const maxLatePasses = 30;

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
  const remove = (types: readonly ObjectType[]) =>
    removeListed(connection, namespace, selector, types, signal);
  const removed = await remove([...otherTypes, ...usualTypes]);
  if (!removed.some(mayBeCreatingClaims)) return;
  // Claims have no owner that would take them along.
  const claims = usualTypes.filter(({ kind }) => kind === 'PersistentVolumeClaim');
  const known = new Set(removed.map(({ metadata }) => metadata.uid));
  for (let pass = 0; pass < maxLatePasses; pass++) {
    await systemClock.sleep(lateCreationMs, signal);
    const late = (await remove(claims)).filter(({ metadata }) => !known.has(metadata.uid));
    if (late.length === 0) return;
    for (const { metadata } of late) known.add(metadata.uid);
  }
}

function mayBeCreatingClaims(object: KubeObject): boolean {
  const pods = (part: 'spec' | 'status') => Number(valueAt(object, [part, 'replicas']) ?? 0);
  const hasClaims = valueAt(object, ['spec', 'volumeClaimTemplates']) !== undefined;
  return hasClaims && pods('status') < pods('spec');
}

/** @returns the objects that were listed, and so deleted */
async function removeListed(
  connection: KubeConnection,
  namespace: string,
  selector: string,
  types: readonly ObjectType[],
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const found = await Promise.all(
    types.map(async (type) => {
      try {
        const resource = { ...(await findResource(connection, type, signal)), kind: type.kind };
        if (!resource.namespaced) return [];
        const objects = await listResource(connection, namespace, resource, selector, signal);
        return objects.map((object) => ({ resource, object, metadata: object.metadata }));
      } catch (error) {
        if (error instanceof UsageError) return [];
        if (error instanceof KubeApiError && [403, 404].includes(error.status)) return [];
        throw error;
      }
    }),
  );
  const uids = new Set(found.flat().map(({ metadata }) => metadata.uid));
  await Promise.all(
    found.flat().map(async ({ resource, metadata: { name, uid = '', ownerReferences = [] } }) => {
      try {
        await deleteObject(connection, namespace, resource, { name, uid }, null, signal);
      } catch (error) {
        // A run needs no right to delete what goes with its owner, such as a ReplicaSet.
        const goesWithOwner = ownerReferences.some((owner) => uids.has(owner.uid));
        if (!(goesWithOwner && error instanceof KubeApiError && error.status === 403)) throw error;
      }
    }),
  );
  return found.flat().map(({ object }) => object);
}

/** A cloud takes minutes to remove a load balancer, and its Service and namespace wait for that. */
const removalTimeoutMs = 300_000;

/**
 * Reads an object that this run is about to create. If an earlier run's is still being deleted, as
 * between the rows of a suite, it waits until that is gone.
 */
export function getAfterRemoval(
  connection: KubeConnection,
  { namespace, runId }: { readonly namespace: string; readonly runId: string },
  resource: Resource,
  name: string,
  signal: AbortSignal,
): Promise<KubeObject | null> {
  const what = `${resource.plural} ${name} of an earlier run to be gone`;
  return waitFor({ what, timeoutMs: removalTimeoutMs, everyMs: 250, signal }, async () => {
    const found = await getObject(connection, namespace, resource, name, signal);
    const owner = found?.metadata.labels?.[runLabel] ?? runId;
    return found?.metadata.deletionTimestamp && owner !== runId
      ? { done: false, seen: 'it is still being deleted' }
      : { done: true, value: found };
  });
}
