/** The default fault. */
import type { Fault } from '../fault.ts';
import { aimedMaster } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes the pod of the master that owns the slot. When held, it stays away until its replica is
 * promoted.
 */
export const masterDelete: Fault = {
  name: 'master-delete',
  victimWas: 'deleted',
  summary: 'Deletes the pod of the master that owns the key; held, until its replica is promoted',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  overlaps: 'held',
  needs: deleteNeeds,
  choose: (choice) => [aimedMaster(choice, 'master-delete')],
  inject: deletePods,
  lastsMs: null,
};
