import { InfrastructureError } from '../../model/errors.ts';
import { type FaultName, type FaultTarget, masteredShard } from '../../model/fault.ts';
import type { Choice } from '../fault.ts';
import { allTargets, masterTargets, replicasOf } from '../targets.ts';

/**
 * A master and every other server on its node.
 * @throws InfrastructureError when the node carries more than a cluster can lose
 */
export function onNodeOf(
  choice: Choice,
  master: FaultTarget,
  fault: FaultName,
): readonly FaultTarget[] {
  const node = nodeOf(choice.world, master);
  const others = allTargets(choice).filter(
    (target) => target.uid !== master.uid && nodeOf(choice.world, target) === node,
  );
  const targets = [master, ...others];
  requireSurvivable(choice, targets, node, fault);
  return targets;
}

function nodeOf(world: Choice['world'], target: FaultTarget): string | null {
  return world.pods.get(target.uid)?.pod.nodeName ?? null;
}

/**
 * A node may carry no more than the cluster can lose; otherwise this would be a fault of a wider
 * class.
 */
function requireSurvivable(
  choice: Choice,
  targets: readonly FaultTarget[],
  node: string | null,
  fault: FaultName,
): void {
  const gone = new Set(targets.map(({ uid }) => uid));
  const masters = targets.filter((target) => masteredShard(target) !== null);
  const masterCount = masterTargets(choice).length;
  const losesAllReplicas = masters.find((master) => {
    const replicas = replicasOf(choice, master);
    const isStandalone = master.nodeId === null && replicas.length === 0; // no failover is expected
    return !isStandalone && replicas.every(({ uid }) => gone.has(uid));
  });
  // Only in a Redis Cluster do the masters vote.
  const voters = masters.filter(({ nodeId }) => nodeId !== null).length;
  const why =
    voters * 2 >= masterCount && voters > 0
      ? `${masters.length} of ${masterCount} masters`
      : losesAllReplicas
        ? `${losesAllReplicas.pod} and all its replicas`
        : null;
  if (why === null) return;
  throw new InfrastructureError(
    `${fault}: node ${node} carries ${why}, which no cluster survives; spread the pods over more nodes (--nodes 7 has a worker for each of six)`,
  );
}
