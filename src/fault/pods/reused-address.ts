import { UnfitTargetError } from '../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import { asMap } from '../../model/json-value.ts';
import { replicasOf as podsOf } from '../../model/kube/workload.ts';
import type { WorldState } from '../../topology/state.ts';
import type { Choice, Fault } from '../fault.ts';
import { allTargets, everyServer, replicasOf } from '../targets.ts';
import { lateMaster } from './late-master.ts';

/** `late-master` in which a server of another shard starts with that master's old address. */
export const reusedAddress: Fault = {
  ...lateMaster,
  name: 'reused-address',
  summary:
    "Deletes every Redis pod, gives a master's old address to a server of another shard, and lets that master return late",
  only: 'cluster',
  reusesAddress: true,
  needs: () => ['hold', 'address-reuse'],
  unmetRequirement(given) {
    const ordered = given.workloads.find(
      ({ kind, spec }) =>
        kind === 'StatefulSet' &&
        asMap(spec).podManagementPolicy !== 'Parallel' &&
        podsOf({ spec }) !== 1,
    );
    return ordered
      ? `needs podManagementPolicy Parallel, because StatefulSet ${ordered.metadata.name} starts no pod after one that is kept down`
      : (lateMaster.unmetRequirement?.(given) ?? null);
  },
  choose,
  whileHeld: (run) => run.reuseAddress(),
};

/**
 * The server that gets the master's address. An address belongs to a node's range. A replica is
 * best, because the cluster keeps all its other voters without it.
 */
export function neighbourOf(
  { pods }: WorldState,
  targets: readonly FaultTarget[],
  master: FaultTarget,
): FaultTarget | undefined {
  const nodeOf = ({ uid }: FaultTarget) => pods.get(uid)?.pod.nodeName;
  const others = targets.filter(
    (one) => one.shard && one.shard !== master.shard && nodeOf(one) === nodeOf(master),
  );
  return others.find(({ role }) => role === 'slave') ?? others[0];
}

/** Every server, and first a master that has both a replica and a neighbour. */
function choose(choice: Choice): readonly FaultTarget[] {
  const all = everyServer(choice, 'reused-address');
  const masters = all.filter((one) => masteredShard(one) !== null && one.slots !== null);
  const replicated = masters.filter((one) => replicasOf(choice, one).length > 0);
  const roleBeside = (one: FaultTarget) => neighbourOf(choice.world, allTargets(choice), one)?.role;
  const first =
    replicated.find((one) => roleBeside(one) === 'slave') ?? replicated.find(roleBeside);
  if (first) return [first, ...all.filter((one) => one !== first)];
  const why =
    masters.length < 2
      ? 'needs a Redis Cluster with several shards'
      : replicated.length === 0
        ? 'needs a master with a replica, and the cluster has none'
        : "needs a server of another shard on a master's node, because an address belongs to its node; run it with fewer --nodes";
  throw new UnfitTargetError(`fault reused-address ${why}`);
}
