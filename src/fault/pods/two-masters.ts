import { InfrastructureError } from '../../model/errors.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { Fault } from '../fault.ts';
import { aimedMaster, masterTargets } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes two masters: the slot's owner and the next one. Of three masters that is the majority, so
 * no election can succeed. Once they are back, the cluster must recover fully.
 */
export const twoMasters: Fault = {
  name: 'two-masters',
  victimWas: 'deleted',
  summary: 'Deletes two of three masters at once, so that no majority is left to vote',
  class: 'majority',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  needs: deleteNeeds,
  only: 'cluster',
  choose(choice) {
    const first = aimedMaster(choice, 'two-masters');
    const masters = masterTargets(choice);
    const place = masters.findIndex(({ uid }) => uid === first.uid);
    const second = masters[(place + 1) % masters.length];
    if (masters.length > 3 || !second || second.uid === first.uid) {
      throw new InfrastructureError(
        `two-masters: the set-up has ${quantity(masters.length, 'master')}; deleting two removes the majority only of two or three`,
      );
    }
    return [first, second];
  },
  inject: deletePods,
  lastsMs: null,
};
