import type { KubeConnection } from '../../kube/client/connection.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import { getObject } from '../../kube/client/read.ts';
import { findResource } from '../../kube/client/resource.ts';
import { runLabel } from '../../kube/labels.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/**
 * The longest chain of owners: a pod, its ReplicaSet, its Deployment, an operator's object, and one
 * above that.
 */
const mostSteps = 5;

/** Whether an object belongs to the run. */
export type Ownership = (object: KubeObject, signal: AbortSignal) => Promise<boolean>;

/**
 * On the user's cluster an object belongs to the run if it has the run's label, or if its owners
 * lead to one that has. What an operator creates for a custom resource of ours lacks our label.
 * (ownerReferences; metav1: an owner is identified by its uid.) Anything else in the namespace
 * belongs to others, even if it looks like a Redis pod.
 */
export function ownershipOf(
  connection: KubeConnection,
  namespace: string,
  runId: string,
): Ownership {
  const known = new Map<string, Promise<boolean>>();

  async function isOfRun(object: KubeObject, steps: number, signal: AbortSignal): Promise<boolean> {
    const { labels, ownerReferences = [] } = object.metadata;
    if (labels?.[runLabel] === runId) return true;
    if (steps === 0) return false;
    for (const owner of ownerReferences) {
      if (await ownerIsOfRun(owner, steps, signal)) return true;
    }
    return false;
  }

  function ownerIsOfRun(owner: Owner, steps: number, signal: AbortSignal): Promise<boolean> {
    const before = known.get(owner.uid);
    if (before) return before;
    const asked = readOwner(owner, signal).then((found) =>
      found === null ? false : isOfRun(found, steps - 1, signal),
    );
    known.set(owner.uid, asked);
    asked.catch(() => known.delete(owner.uid)); // no answer is not a no
    return asked;
  }

  /** Null when it is gone, when another object has its name, or when we may not read it. */
  async function readOwner(owner: Owner, signal: AbortSignal): Promise<KubeObject | null> {
    const { apiVersion, kind } = owner;
    if (apiVersion === undefined) return null;
    try {
      const resource = await findResource(connection, { apiVersion, kind }, signal);
      const found = await getObject(connection, namespace, resource, owner.name, signal);
      return found?.metadata.uid === owner.uid ? found : null;
    } catch (error) {
      const refused = error instanceof KubeApiError && [403, 404].includes(error.status);
      if (refused || error instanceof UsageError) return null;
      throw error;
    }
  }

  return (object, signal) => isOfRun(object, mostSteps, signal);
}

type Owner = NonNullable<KubeObject['metadata']['ownerReferences']>[number];
