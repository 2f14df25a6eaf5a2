import type { Fault } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes every Redis pod. Each returns with a new address and knows only stale addresses of its
 * peers, so a start script that rewrites only the pod's own line never heals the cluster
 * (redis#15136).
 */
export const allDelete: Fault = {
  name: 'all-delete',
  victimWas: 'deleted',
  summary:
    'Deletes every Redis pod at once: each comes back with a new address and knows only old ones',
  class: 'all',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  aims: 'itself',
  needs: deleteNeeds,
  choose: (choice) => everyServer(choice, 'all-delete'),
  inject: deletePods,
  lastsMs: null,
};
