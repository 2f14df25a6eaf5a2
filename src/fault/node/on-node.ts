import { InfrastructureError, UnfitTargetError } from '../../model/errors.ts';
import { type FaultName, type FaultTarget, masteredShard } from '../../model/fault.ts';
import { domainOf, type FailureDomain } from '../../model/kube/placement.ts';
import type { Choice } from '../fault.ts';
import { allTargets, masterTargets, replicasOf } from '../targets.ts';

/** What a fault takes, and how: by a loss of power, or by evicting the pods. */
interface Loss {
  readonly fault: FaultName;
  readonly level: FailureDomain;
  readonly by: 'power' | 'eviction';
}

const remedies: Readonly<Record<FailureDomain, string>> = {
  node: 'spread the pods over more nodes (--nodes 7 has a worker for each of six)',
  zone: 'spread the pods over more zones (--zones 3 has one for each of three masters)',
};

/**
 * A master and every other server on its node.
 * @throws InfrastructureError when no set-up could survive that, or we caused the placement
 */
export function onNodeOf(
  choice: Choice,
  master: FaultTarget,
  fault: FaultName,
  by: Loss['by'] = 'eviction',
): readonly FaultTarget[] {
  return lostWith(choice, master, { fault, level: 'node', by });
}

/** Like onNodeOf, for the master's zone. */
export function inZoneOf(
  choice: Choice,
  master: FaultTarget,
  fault: FaultName,
): readonly FaultTarget[] {
  return lostWith(choice, master, { fault, level: 'zone', by: 'power' });
}

function lostWith(choice: Choice, master: FaultTarget, loss: Loss): readonly FaultTarget[] {
  const { pods, placement } = choice.world;
  const { fault, level } = loss;
  const placeOf = ({ uid }: FaultTarget) =>
    domainOf(placement, level, pods.get(uid)?.pod.nodeName ?? null);
  const place = placeOf(master);
  if (place === null) {
    throw new InfrastructureError(`${fault}: the ${level} of ${master.pod} is unknown`);
  }
  const others = allTargets(choice).filter(
    (target) => target.uid !== master.uid && placeOf(target) === place,
  );
  const targets = [master, ...others];
  const why = whyRefused(choice, targets, loss);
  if (why === null) return targets;
  throw new UnfitTargetError(
    `${fault}: ${level} ${place} carries ${why}, which no cluster survives; ${remedies[level]}`,
  );
}

/**
 * A fault may take no more than the cluster can lose; otherwise it would be of a wider class. The
 * exception is a whole shard that the set-up put there although it had room to spread it: that is a
 * defect, and the fault shows it.
 */
function whyRefused(choice: Choice, targets: readonly FaultTarget[], loss: Loss): string | null {
  const gone = new Set(targets.map(({ uid }) => uid));
  const masters = targets.filter((target) => masteredShard(target) !== null);
  const masterCount = masterTargets(choice).length;
  const wholeShards = masters.filter((master) => {
    const replicas = replicasOf(choice, master);
    const isStandalone = master.nodeId === null && replicas.length === 0; // no failover is expected
    return !isStandalone && replicas.every(({ uid }) => gone.has(uid));
  });
  // Only in a Redis Cluster do the masters vote.
  const voters = masters.filter(({ nodeId }) => nodeId !== null).length;
  const losesMajority = voters * 2 >= masterCount && voters > 0;
  const { placement } = choice.world;
  // Two places keep a shard apart, but it takes three to keep a majority whichever one is lost.
  const wasAvoidable =
    placement?.pairedBy === 'set-up' &&
    placement.available[loss.level] >= (losesMajority ? 3 : 2) &&
    wholeShards.some((master) => replicasOf(choice, master).length > 0);
  if (wasAvoidable && loss.by === 'power') return null;
  if (losesMajority) return `${masters.length} of ${masterCount} masters`;
  return wholeShards[0] ? `${wholeShards[0].pod} and all its replicas` : null;
}
