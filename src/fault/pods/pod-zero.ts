import { InfrastructureError } from '../../model/errors.ts';
import { livePods } from '../../topology/state.ts';
import type { Fault } from '../fault.ts';
import { allTargets } from '../targets.ts';
import { deleteNeeds, deletePods } from './delete-pods.ts';

/**
 * Deletes the pod with ordinal 0, whatever its role. Many start scripts let it bootstrap the
 * set-up, and bootstrap again when it returns.
 */
export const podZero: Fault = {
  name: 'pod-zero',
  victimWas: 'deleted',
  summary:
    'Deletes the pod with ordinal 0, whatever its role: start scripts often treat it as the one that bootstraps',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  aims: 'itself',
  needs: deleteNeeds,
  unmetRequirement: ({ workloads }) =>
    workloads.length > 0 && workloads.every(({ kind }) => kind === 'Deployment')
      ? 'deletes the pod with ordinal 0, and only a StatefulSet numbers its pods'
      : null,
  choose(choice) {
    const pods = livePods(choice.world);
    const zero = pods.find(({ name }) => name.endsWith('-0'));
    const target = allTargets(choice).find(({ uid }) => uid === zero?.uid);
    if (target) return [target];
    throw new InfrastructureError(
      zero
        ? `pod-zero: ${zero.name} does not report its role; expected an answer after forming`
        : `pod-zero: no Redis pod has ordinal 0, only ${pods.map(({ name }) => name).join(', ')}; only a StatefulSet numbers its pods`,
    );
  },
  inject: deletePods,
  lastsMs: null,
};
