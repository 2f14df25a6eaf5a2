import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { getObject, knownResource } from '../../kube/client/read.ts';
import { resourcePath } from '../../kube/client/resource.ts';
import { runLabel } from '../../kube/labels.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';
import { getAfterRemoval } from './removal.ts';

/**
 * Creates the namespace with the run's label if it does not exist. Then waits for its default
 * service account, without which no pod is admitted.
 */
export async function ensureNamespace(
  connection: KubeConnection,
  name: string,
  runId: string,
  signal: AbortSignal,
): Promise<void> {
  const resource = knownResource('Namespace');
  const existing = getAfterRemoval(connection, { namespace: '', runId }, resource, name, signal);
  if (!(await isThere(existing))) {
    try {
      await connection.sendPersistently(
        {
          method: 'POST',
          path: resourcePath(resource, ''),
          body: {
            apiVersion: 'v1',
            kind: 'Namespace',
            metadata: { name, labels: { [runLabel]: runId } },
          },
          what: `create namespace ${name}`,
        },
        signal,
      );
    } catch (error) {
      if (!(error instanceof KubeApiError && error.reason === 'AlreadyExists')) throw error;
    }
  }
  await waitFor(
    { what: `service account default in ${name}`, timeoutMs: 30_000, everyMs: 50, signal },
    async () => {
      const account = knownResource('ServiceAccount');
      const found = await getObject(connection, name, account, 'default', signal);
      return found ? { done: true, value: found } : { done: false, seen: 'not there yet' };
    },
  );
}

/** On the user's cluster we may not be allowed to read namespaces. It must then exist already. */
async function isThere(namespace: Promise<KubeObject | null>): Promise<boolean> {
  try {
    return (await namespace) !== null;
  } catch (error) {
    if (error instanceof KubeApiError && error.status === 403) return true;
    throw error;
  }
}

/**
 * Deletes the namespace if this run created it.
 * @returns false when it is gone or not ours
 */
export async function deleteOwnNamespace(
  connection: KubeConnection,
  name: string,
  runId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const resource = knownResource('Namespace');
  if (!(await isThere(getObject(connection, '', resource, name, signal)))) return false;
  const found = await getObject(connection, '', resource, name, signal).catch(() => null);
  if (!found || found.metadata.labels?.[runLabel] !== runId) return false;
  const uid = found.metadata.uid ?? '';
  return deleteObject(connection, '', resource, { name, uid }, null, signal);
}
