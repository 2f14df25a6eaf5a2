import { UnfitTargetError } from '../../model/errors.ts';
import type { FaultName, FaultTarget } from '../../model/fault.ts';
import { loneSentinels } from '../companions.ts';
import { drawTarget } from '../draw.ts';
import type { Choice, Fault } from '../fault.ts';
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
    const all = requireLoneSentinels(world, 'sentinel-delete');
    const { target, draw } = drawTarget(random, 'Sentinels', all);
    if (all.length > 1) recordDraw(draw);
    return [target];
  },
  inject: (injection) => deletePods({ ...injection, hold: 'none' }),
  lastsMs: null,
};

/** No Sentinel is left to tell the new ones who the master is, so each must find out by itself. */
export const allSentinelsDelete: Fault = {
  ...sentinelDelete,
  name: 'all-sentinels-delete',
  summary:
    'Deletes every Sentinel that has a pod of its own; the new ones must find the present master',
  class: 'majority',
  choose: ({ world }) => requireLoneSentinels(world, 'all-sentinels-delete'),
};

function requireLoneSentinels(
  world: Choice['world'],
  fault: FaultName,
): [FaultTarget, ...FaultTarget[]] {
  const [first, ...others] = loneSentinels(world);
  if (first) return [first, ...others];
  throw new UnfitTargetError(
    `${fault}: no Sentinel that answers has a pod of its own; master-delete takes one that runs beside a server`,
  );
}
