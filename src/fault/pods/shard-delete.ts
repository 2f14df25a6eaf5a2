import type { Fault } from '../fault.ts';
import { aimedMaster, replicasOf } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes the master that owns the slot and all its replicas, so that no failover is possible.
 * Afterwards stock Redis lets the replica connect to its master's old address, and with
 * `cluster-require-full-coverage yes` every other shard stops too.
 */
export const shardDelete: Fault = {
  name: 'shard-delete',
  victimWas: 'deleted',
  summary: 'Deletes that master and all its replicas, so that nothing of the shard is left',
  class: 'shard',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  needs: deleteNeeds,
  choose(choice) {
    const master = aimedMaster(choice, 'shard-delete');
    return [master, ...replicasOf(choice, master)];
  },
  inject: deletePods,
  lastsMs: null,
};
