import type { FaultTarget } from '../model/fault.ts';
import type { FaultStep } from '../model/fault-step.ts';
import { majorityOf } from '../model/server-facts.ts';
import { quantity } from '../model/text/quantity.ts';
import { livePods, podUidOf, type WorldState } from '../topology/state.ts';
import type { Timing, Topology } from '../topology/topology.ts';
import { findFault } from './catalogue.ts';
import { resolveDose } from './dose.ts';
import type { FaultTraits } from './fault.ts';
import { majorityRefusal } from './majority.ts';

/** A fault with its victims. */
interface ActiveFault {
  readonly fault: Pick<FaultTraits, 'name' | 'takeover' | 'silencesDns' | 'joint'>;
  readonly targets: readonly FaultTarget[];
}

/** A loss of DNS hits every pod, so another fault must be free to hit one of them too. */
export function keepsVictimsToItself({ fault }: ActiveFault): boolean {
  return !fault.silencesDns;
}

/** The servers that these faults take away. A fault whose victims keep their role takes none. */
export function victimsOf(faults: readonly ActiveFault[]): readonly FaultTarget[] {
  return faults.flatMap(({ fault, targets }) => (fault.takeover === 'none' ? [] : targets));
}

/** Whether a server that is no victim has taken over from this master. */
export function isReplaced(
  topology: Topology,
  world: WorldState,
  master: FaultTarget,
  victims: readonly FaultTarget[],
): boolean {
  return topology
    .owners(world)
    .some(
      ({ view }) =>
        topology.claim(view, master) && !victims.some((one) => topology.isTarget(view, one)),
    );
}

/**
 * Whether overlapping steps are a joint group, which is released together and judged once: one of
 * them has a trigger, or they hit the pods of half the Sentinels.
 */
export function isJoint(steps: readonly FaultStep[], world: WorldState, timing: Timing): boolean {
  if (steps.some(({ when }) => when)) return true;
  const sentinels = [...world.sentinels.keys()].map(podUidOf);
  const areBeside = livePods(world).every(({ uid }) => sentinels.includes(uid));
  const hits = steps.filter((step) => {
    const fault = findFault(step.fault);
    const { takeover } = resolveDose(fault, step, timing).traits ?? fault;
    return (
      takeover !== 'none' &&
      fault.aims !== 'itself' &&
      (areBeside || step.target?.kind === 'sentinel')
    );
  });
  return hits.length > 1 && sentinels.length - hits.length < majorityOf(sentinels.length);
}

/**
 * Why a fault may not overlap the active ones: it hits the same server, or together they remove a
 * whole shard or the voting majority. Null when it may. `before` is the state before the first of
 * them, because a replica whose master is gone belongs to no shard.
 */
export function overlapRefusal(
  topology: Topology,
  world: WorldState,
  shards: readonly string[],
  active: readonly ActiveFault[],
  joining: ActiveFault,
  before: WorldState = world,
): string | null {
  for (const { fault, targets } of active.filter(keepsVictimsToItself)) {
    const shared = targets.find(({ uid }) => joining.targets.some((target) => target.uid === uid));
    if (shared) return `${fault.name} has hit ${shared.pod} already`;
  }
  const down = victimsOf(active);
  if (victimsOf([joining]).length === 0 || down.length === 0) return null;
  const gone = new Set([...down, ...joining.targets].map(({ uid }) => uid));
  const all = topology.targets(before);
  const remaining = all.filter(({ uid }) => !gone.has(uid));
  const hasShard = (servers: readonly FaultTarget[], name: string) =>
    servers.some(({ shard }) => shard === name);
  const emptied = all
    .filter(({ uid }) => joining.targets.some((target) => target.uid === uid))
    .flatMap(({ shard }) => shard ?? [])
    .find((name) => hasShard(down, name) && !hasShard(remaining, name));
  if (emptied !== undefined) {
    return `nothing would be left of ${emptied}; that is another fault (shard-delete)`;
  }
  const sentinels = [...world.sentinels.values()];
  const voting = sentinels.filter(({ uid, status }) => status === 'ok' && !gone.has(podUidOf(uid)));
  if (
    !joining.fault.joint &&
    sentinels.length > 0 &&
    voting.length < majorityOf(sentinels.length)
  ) {
    return `of ${quantity(sentinels.length, 'Sentinel')} only ${voting.length} would be sure to vote, no majority`;
  }
  const missing = down.filter((one) => !isReplaced(topology, world, one, down));
  return majorityRefusal(topology, world, shards, joining.targets, missing);
}
