import type { KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { PodRef } from '../disturbance.ts';
import type { Ownership } from './ownership.ts';

export interface PodOwnership {
  /** Whether a pod in the namespace belongs to the run. Others are neither shown nor touched. */
  readonly owns: Ownership;
  /** Whether a pod is shown although it must not be touched; left out when no other pod is. */
  readonly sees?: (pod: KubeObject) => boolean;
}

/** The run's own pods in a namespace that may contain those of others. */
export interface OwnPods {
  list(selector: string | null, signal: AbortSignal): Promise<readonly KubeObject[]>;
  /**
   * @throws InfrastructureError for a pod with that name and uid that does not belong to the run.
   * If the pod is gone or has a successor, the action itself will say so, because it names the uid.
   */
  refuseOthers(pod: PodRef, action: string, signal: AbortSignal): Promise<void>;
  /** @throws InfrastructureError when the pod is gone or does not belong to the run */
  get(pod: PodRef, action: string, signal: AbortSignal): Promise<KubeObject>;
}

export function ownPods(
  connection: KubeConnection,
  namespace: string,
  { owns, sees }: PodOwnership,
): OwnPods {
  const find = async ({ name, uid }: PodRef, signal: AbortSignal) => {
    const found = await getObject(connection, namespace, knownResource('Pod'), name, signal);
    return found?.metadata.uid === uid ? found : null;
  };
  const refuseOthers: OwnPods['refuseOthers'] = async (pod, action, signal) => {
    const found = await find(pod, signal);
    if (found === null || (await owns(found, signal))) return;
    throw new InfrastructureError(
      `refused to ${action} pod ${pod.name} in namespace ${namespace}: neither the pod nor its owner has this run's label, so this run does not own it`,
    );
  };
  return {
    refuseOthers,
    async list(selector, signal) {
      const found = await listObjects(connection, namespace, 'Pod', selector, signal);
      const own = await Promise.all(found.map((pod) => sees?.(pod) || owns(pod, signal)));
      return found.filter((_, at) => own[at]);
    },
    async get(pod, action, signal) {
      await refuseOthers(pod, action, signal);
      const found = await find(pod, signal);
      if (found) return found;
      throw new InfrastructureError(
        `cannot ${action} pod ${pod.name} (uid ${pod.uid}): it is gone`,
      );
    },
  };
}
