import { findFault } from '../../../fault/catalogue.ts';
import { masteredShard } from '../../../model/fault.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { podUidOf } from '../../../topology/state.ts';
import { type Advice, inWorkload } from '../../fixes/advice.ts';
import type { CauseContext } from '../context.ts';

const recreate: Advice = {
  summary:
    "The Deployment's rollout started a second master beside the old one: stop the old pod first, with the strategy Recreate",
  remedy: remedies.recreate,
  at: inWorkload,
  inVictim: true,
};

/**
 * The fix for two masters where nothing fails over and the master's Deployment rolled; null
 * otherwise. A fence would make a single server refuse every write.
 */
export function withoutSurge({
  fault,
  topologyVariant,
}: Pick<CauseContext, 'fault' | 'topologyVariant'>): Advice | null {
  if (!fault || topologyVariant !== null || !findFault(fault.name).rollsTo) return null;
  const isInDeployment = fault.targets.some(
    (target) =>
      masteredShard(target) !== null &&
      fault.before.pods.get(podUidOf(target.uid))?.pod.owner?.kind === 'ReplicaSet',
  );
  return isInDeployment ? recreate : null;
}
