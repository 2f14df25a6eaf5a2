import { UnfitTargetError } from '../../model/errors.ts';
import { loneSentinels } from '../companions.ts';
import { drawTarget } from '../draw.ts';
import type { Fault } from '../fault.ts';
import { deletePods } from './delete-pods.ts';

/**
 * Deletes the pod of one Sentinel, and no server. It is not held, because its return is the test:
 * it must find the master, and the other Sentinels must not count it twice.
 */
export const sentinelDelete: Fault = {
  name: 'sentinel-delete',
  victimWas: 'deleted',
  summary:
    'Deletes a Sentinel that has a pod of its own; it must rejoin the others and leave no stale entry',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  needs: () => [],
  only: 'sentinel-pods',
  aims: 'itself',
  choose({ world, random, recordDraw }) {
    const [first, ...others] = loneSentinels(world);
    if (!first) {
      throw new UnfitTargetError(
        'sentinel-delete: no Sentinel that answers has a pod of its own; master-delete takes one that runs beside a server',
      );
    }
    const { target, draw } = drawTarget(random, 'Sentinels', [first, ...others]);
    if (others.length > 0) recordDraw(draw);
    return [target];
  },
  inject: (injection) => deletePods({ ...injection, hold: 'none' }),
  lastsMs: null,
};
