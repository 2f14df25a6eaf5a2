import type { Fault, Hold, Injection } from '../fault.ts';
import { disturbAll } from '../node/disturb.ts';
import { everyServer } from '../targets.ts';
import { allDelete } from './all-delete.ts';
import { deleteWithClaim, deleteWithClaims } from './delete-with-claim.ts';

const name = 'all-delete-with-claims';

/** Destroys every copy of the data, so that only a backup can bring the data back. */
export const allDeleteWithClaims: Fault = {
  ...allDelete,
  name,
  victimWas: 'deleted with the stored data',
  summary: 'Deletes every Redis pod together with its volume, so that only a backup has the data',
  irreversible: true,
  takesClaim: true,
  isDrill: true,
  byDesign: ['identity-kept'],
  needs: (hold) => [...deleteWithClaim.needs(hold), 'node-access'],
  unmetRequirement: (given) =>
    deleteWithClaim.unmetRequirement?.(given)
      ? 'deletes the volumes of the servers, and none has a PersistentVolumeClaim; all-delete does the same to them'
      : null,
  choose: (choice) => everyServer(choice, name),
  inject: destroyServers,
};

/** The shortest grace period that is no forced deletion, s. */
const leastGraceSeconds = 1;

/**
 * A lost disk gives no warning. After a clean shutdown, a hook or a sidecar could upload a last
 * snapshot, which would hide that the regular backup does not work. A killed container would restart,
 * but a frozen one stays silent until its grace period ends in SIGKILL.
 */
async function destroyServers(injection: Injection): Promise<readonly Hold[]> {
  await freezeContainers(injection);
  const graceSeconds = injection.graceSeconds ?? leastGraceSeconds;
  return deleteWithClaims(name, { ...injection, graceSeconds });
}

/** For pods that are about to be deleted, with which the freezes end. */
export async function freezeContainers(injection: Injection): Promise<void> {
  const { targets, runningContainersOf, faultId } = injection;
  const freezes = targets.flatMap((target) =>
    runningContainersOf(target).map((container, index) =>
      // The id names the disturbance, and a pod gets one for each container.
      disturbAll({ ...injection, targets: [target], faultId: `${faultId}c${index}` }, () => ({
        how: 'pause',
        container,
      })),
    ),
  );
  await Promise.all(freezes);
}
