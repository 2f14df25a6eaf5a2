import type { FaultTarget } from '../model/fault.ts';
import { podUidOf, type WorldState } from '../topology/state.ts';
import type { Topology } from '../topology/topology.ts';
import type { FaultTraits } from './fault.ts';
import { noMajorityLeft } from './majority.ts';

/** A fault and those that it hits. */
interface Hit {
  readonly fault: Pick<FaultTraits, 'name' | 'takeover'>;
  readonly targets: readonly FaultTarget[];
}

/**
 * Why a fault may not join those that are in force: it hits the same server, or together they take
 * away what no set-up survives (a whole shard, or the majority that votes). Null when it may. Pure.
 */
export function notTogether(
  topology: Topology,
  world: WorldState,
  shards: readonly string[],
  inForce: readonly Hit[],
  joining: Hit,
): string | null {
  for (const { fault, targets } of inForce) {
    const both = targets.find(({ uid }) => joining.targets.some((target) => target.uid === uid));
    if (both) return `${fault.name} has hit ${both.pod} already`;
  }
  // A fault that leaves its victims at work takes nothing away.
  const takes = ({ fault }: Hit) => fault.takeover !== 'none';
  const away = inForce.filter(takes).flatMap(({ targets }) => targets);
  if (!takes(joining) || away.length === 0) return null;
  const gone = new Set([...away, ...joining.targets].map(({ uid }) => uid));
  const left = topology.targets(world).filter(({ uid }) => !gone.has(uid));
  const has = (some: readonly FaultTarget[], name: string) =>
    some.some(({ shard }) => shard === name);
  const emptied = joining.targets
    .flatMap(({ shard }) => shard ?? [])
    .find((name) => has(away, name) && !has(left, name));
  if (emptied !== undefined) {
    return `nothing would be left of ${emptied}; that is another fault (shard-delete)`;
  }
  const sentinels = [...world.sentinels.values()];
  const voting = sentinels.filter(({ uid, status }) => status === 'ok' && !gone.has(podUidOf(uid)));
  if (sentinels.length > 0 && voting.length * 2 <= sentinels.length) {
    return `of ${sentinels.length} Sentinels only ${voting.length} would be sure to vote, no majority`;
  }
  return noMajorityLeft(topology, world, shards, joining.targets, away);
}
