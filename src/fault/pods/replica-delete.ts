import type { Fault } from '../fault.ts';
import { aimedReplica } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes one replica of the key's master; no failover or outage is expected. When held, it stays
 * down long enough to be marked as failed.
 */
export const replicaDelete: Fault = {
  name: 'replica-delete',
  victimWas: 'deleted',
  summary: 'Deletes one replica of that master; no failover or outage is expected',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  overlaps: 'held',
  needs: deleteNeeds,
  aims: 'replica',
  choose: (choice) => [aimedReplica(choice, 'replica-delete')],
  inject: deletePods,
  lastsMs: null,
};
