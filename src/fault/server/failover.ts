import { InfrastructureError, UnfitTargetError } from '../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import { systemClock } from '../../platform/clock.ts';
import type { WorldState } from '../../topology/state.ts';
import type { Fault, Injection, Servers } from '../fault.ts';
import { sentinelTargets } from '../sentinel-targets.ts';
import { aimedMaster, replicasOf } from '../targets.ts';

/**
 * Refusals that pass: a Sentinel is still finishing the previous failover, or has not yet refreshed
 * what it knows of the replicas, which it does every 10 s (sentinel.c).
 */
const passingRefusal = /\b(INPROG|NOGOODSLAVE)\b/;
const retryEveryMs = 500;
const maxRetries = 30;

/**
 * Commands a failover while the master is healthy, as an administrator or a script does before
 * maintenance. `CLUSTER FAILOVER` pauses the master's clients until the replica has caught up.
 * `SENTINEL FAILOVER` does not tell the old master, which takes writes until it is demoted.
 */
export const failover: Fault = {
  name: 'failover',
  victimWas: 'replaced on command',
  summary:
    'Commands a failover with `SENTINEL FAILOVER` or `CLUSTER FAILOVER`: the old master keeps running and becomes a replica',
  class: 'one-pod',
  ends: 'never',
  losses: 'commanded',
  takeover: 'commanded',
  refusesWrites: false,
  shownBy: 'new-master',
  needs: () => [],
  only: 'failover-capable',
  choose(choice) {
    const master = aimedMaster(choice, 'failover');
    if (recipientOf(choice, master)) return [master];
    const lacks =
      replicasOf(choice, master).length === 0
        ? 'replica'
        : 'Sentinel that watches it and is not in cluster mode, so this tool has no way to command a failover';
    throw new UnfitTargetError(`failover: ${master.pod} has no ${lacks}`);
  },
  async inject(injection) {
    for (const master of injection.targets) await command(injection, master);
    return [];
  },
  lastsMs: null,
};

/** Who gets the command: a replica in a cluster, and otherwise a Sentinel of the master. */
function recipientOf(servers: Servers, master: FaultTarget): FaultTarget | undefined {
  const { world } = servers;
  const replicas = replicasOf(servers, master);
  if (replicas.length === 0) return undefined;
  if (master.nodeId !== null) return replicas.find((one) => isInSync(world, one)) ?? replicas[0];
  const watchers = sentinelTargets(world).flatMap((target) => {
    const view = world.sentinels.get(target.server ?? '')?.sentinel;
    const watches = view?.masters.some(({ name }) => name === masteredShard(master));
    return watches ? [{ target, isTilted: view?.tilt === true }] : [];
  });
  // A Sentinel in TILT mode accepts the command and does nothing until that ends.
  return (watchers.find(({ isTilted }) => !isTilted) ?? watchers[0])?.target;
}

function isInSync({ views }: WorldState, { uid }: FaultTarget): boolean {
  return views.get(uid)?.server?.replication.masterLink === 'up';
}

/** @throws InfrastructureError with the server's own words when it keeps refusing */
async function command(injection: Injection, master: FaultTarget): Promise<void> {
  const recipient = recipientOf(injection.servers(), master);
  if (!recipient)
    throw new InfrastructureError(`failover: no replica can replace ${master.pod} now`);
  const argv =
    recipient.role === 'sentinel'
      ? ['SENTINEL', 'FAILOVER', masteredShard(master) ?? '']
      : ['CLUSTER', 'FAILOVER'];
  for (let retries = 0; ; retries++) {
    try {
      await injection.ask(recipient, argv);
      return;
    } catch (error) {
      const mayPass = error instanceof InfrastructureError && passingRefusal.test(error.message);
      if (!mayPass || retries === maxRetries) throw error;
    }
    await systemClock.sleep(retryEveryMs, injection.signal);
  }
}
