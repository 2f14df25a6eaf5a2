import type { FaultTarget } from '../model/fault.ts';
import { quantity } from '../model/text/quantity.ts';
import { podUidOf, type WorldState } from '../topology/state.ts';
import type { Topology } from '../topology/topology.ts';
import type { FaultTraits } from './fault.ts';
import { majorityRefusal } from './majority.ts';

/** A fault with its victims. */
interface ActiveFault {
  readonly fault: Pick<FaultTraits, 'name' | 'takeover' | 'silencesDns'>;
  readonly targets: readonly FaultTarget[];
}

/** A loss of DNS hits every pod, so another fault must be free to hit one of them too. */
export function keepsVictimsToItself({ fault }: ActiveFault): boolean {
  return !fault.silencesDns;
}

/**
 * Why a fault may not overlap the active ones: it hits the same server, or together they remove a
 * whole shard or the voting majority. Null when it may.
 */
export function overlapRefusal(
  topology: Topology,
  world: WorldState,
  shards: readonly string[],
  active: readonly ActiveFault[],
  joining: ActiveFault,
): string | null {
  for (const { fault, targets } of active.filter(keepsVictimsToItself)) {
    const shared = targets.find(({ uid }) => joining.targets.some((target) => target.uid === uid));
    if (shared) return `${fault.name} has hit ${shared.pod} already`;
  }
  // A fault whose victims keep their role removes no server.
  const removesServers = ({ fault }: ActiveFault) => fault.takeover !== 'none';
  const down = active.filter(removesServers).flatMap(({ targets }) => targets);
  if (!removesServers(joining) || down.length === 0) return null;
  const gone = new Set([...down, ...joining.targets].map(({ uid }) => uid));
  const remaining = topology.targets(world).filter(({ uid }) => !gone.has(uid));
  const hasShard = (servers: readonly FaultTarget[], name: string) =>
    servers.some(({ shard }) => shard === name);
  const emptied = joining.targets
    .flatMap(({ shard }) => shard ?? [])
    .find((name) => hasShard(down, name) && !hasShard(remaining, name));
  if (emptied !== undefined) {
    return `nothing would be left of ${emptied}; that is another fault (shard-delete)`;
  }
  const sentinels = [...world.sentinels.values()];
  const voting = sentinels.filter(({ uid, status }) => status === 'ok' && !gone.has(podUidOf(uid)));
  if (sentinels.length > 0 && voting.length * 2 <= sentinels.length) {
    return `of ${quantity(sentinels.length, 'Sentinel')} only ${voting.length} would be sure to vote, no majority`;
  }
  return majorityRefusal(topology, world, shards, joining.targets, down);
}
