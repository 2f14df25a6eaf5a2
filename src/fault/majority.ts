import type { FaultTarget } from '../model/fault.ts';
import { masteredShards } from '../model/fault.ts';
import type { WorldState } from '../topology/state.ts';
import type { Topology } from '../topology/topology.ts';

/**
 * Why a fault must be refused: a master is down already, and the victims would cost the majority.
 * Null when a majority remains, or when all masters were up, because losing the majority is then
 * the fault's purpose. `shards` is the baseline; `earlier` are victims of other active faults,
 * which may still appear to serve.
 */
export function majorityRefusal(
  topology: Topology,
  world: WorldState,
  shards: readonly string[],
  targets: readonly FaultTarget[],
  earlier: readonly FaultTarget[] = [],
): string | null {
  if (world.sentinels.size > 0) return null; // Masters vote only in Redis Cluster.
  const shardsMasteredBy = (victims: readonly FaultTarget[]) => new Set(masteredShards(victims));
  const hitEarlier = shardsMasteredBy(earlier);
  const unserved = shards.filter(
    (shard) => hitEarlier.has(shard) || !topology.served(world, shard),
  );
  const hitNow = shardsMasteredBy(targets);
  const remaining = shards.filter(
    (shard) => !unserved.includes(shard) && !hitNow.has(shard),
  ).length;
  if (unserved.length === 0 || hitNow.size === 0 || remaining * 2 > shards.length) return null;
  return `${unserved.join(', ')} has no master already, and without ${targets.map(({ pod }) => pod).join(', ')} only ${remaining} of ${shards.length} masters would be left, no majority; that is another fault (two-masters)`;
}
