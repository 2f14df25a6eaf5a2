import { claimsOfDisk } from '../../../kube/claims.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { isOperatorOwned } from '../../../model/kube/pod.ts';
import type { HoldRef } from '../../provider.ts';
import type { AgentCalls } from '../protocol.ts';
import { deleteObject, removeFinalizer } from './controllers/deletion.ts';
import type { Pod } from './store/pod-objects.ts';
import type { ObjectStore } from './store/store.ts';

const holdFinalizer = 'redis-k8s-chaos/hold';

/**
 * Deletes the pod with this uid. With `hold` it first gets a finalizer.
 * @throws InfrastructureError when the pod is gone or cannot be held
 */
export function deletePodByUid(
  store: ObjectStore,
  pod: { name: string; uid: string },
  {
    graceSeconds,
    hold,
    ownerAway,
  }: Pick<AgentCalls['deletePod']['request'], 'graceSeconds' | 'hold' | 'ownerAway'>,
): HoldRef | null {
  const present = findPod(store, pod);
  if (hold) {
    refuseHold(present, ownerAway);
    present.metadata.finalizers.push(holdFinalizer);
    store.changed(present);
  }
  deleteObject(store, present, graceSeconds);
  return hold ? { pod: pod.name, uid: pod.uid, finalizer: holdFinalizer } : null;
}

/**
 * Deletes the claims of the pod with this uid. Claim protection keeps them until the pod is gone.
 */
export function deleteClaimsOf(
  store: ObjectStore,
  pod: { name: string; uid: string; container?: string | undefined },
): readonly string[] {
  const names = claimsOfDisk(pod, findPod(store, pod).spec);
  for (const name of names) {
    const claim = store.get('PersistentVolumeClaim', name);
    if (claim) deleteObject(store, claim);
  }
  return names;
}

/**
 * While its operator is away, nobody recreates the pod. Kubernetes's own controllers are never
 * away.
 */
function refuseHold(pod: Pod, ownerAway: boolean): void {
  const owner = pod.metadata.ownerReferences.find((reference) => reference.controller);
  if (owner?.kind !== 'StatefulSet' && !(ownerAway && isOperatorOwned(owner))) {
    throw new InfrastructureError(
      `cannot hold pod ${pod.metadata.name}: it is owned by ${owner ? `${owner.kind} ${owner.name}` : 'nobody'}, and only a StatefulSet waits for the old pod to go; delete it without a hold`,
    );
  }
  if (pod.metadata.deletionTimestamp !== undefined) {
    throw new InfrastructureError(
      `cannot hold pod ${pod.metadata.name}: it is being deleted already, and no finalizer can be added then`,
    );
  }
}

export function releaseHold(store: ObjectStore, hold: HoldRef): void {
  const pod = store.get('Pod', hold.pod);
  if (pod?.metadata.uid === hold.uid) removeFinalizer(store, pod, hold.finalizer);
}

/** @throws InfrastructureError when the pod with this uid is gone */
export function findPod(store: ObjectStore, pod: { name: string; uid: string }) {
  const present = store.get('Pod', pod.name);
  if (present?.metadata.uid === pod.uid) return present;
  throw new InfrastructureError(
    present
      ? `pod ${pod.name} has uid ${present.metadata.uid}, not ${pod.uid}: the one that was meant is gone`
      : `pod ${pod.name} (uid ${pod.uid}) does not exist`,
  );
}
