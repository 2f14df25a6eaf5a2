import type { Resize } from '../model/event/fault.ts';
import type { Expectation, Shard, Topology } from './topology.ts';

/**
 * What must hold after a change of replica counts. Pods that are already there or already gone
 * change nothing, so it may be applied twice.
 */
export function resized(
  topology: Pick<Topology, 'names'>,
  expectation: Expectation,
  resize: Resize | undefined,
): Expectation {
  if (resize === undefined) return expectation;
  const { ids, nodeCount, shards } = expectation;
  const added = resize.addedServers.filter((pod) => !ids.has(pod));
  const removed = resize.removed.filter((pod) => ids.has(pod));
  const removedIds = removed.map((pod) => ids.get(pod));
  // A new cluster node has an id that nobody knows yet, and may join without slots. Elsewhere a
  // server is known by its pod's name, and a new one must be a replica.
  const isCluster = topology.names.includes('cluster');
  const resizedShard = (shard: Shard, index: number): Shard => {
    const staying = shard.members.filter((id) => !removedIds.includes(id));
    // Replicas are counted over all shards, so it does not matter which shard gets the new ones.
    const joining = !isCluster && index === 0 ? added : [];
    const replicas = shard.replicas + joining.length - (shard.members.length - staying.length);
    const members = shards.length === 1 ? [...staying, ...joining].sort() : staying;
    return { ...shard, members, replicas: Math.max(0, replicas) };
  };
  const sentinels = resizedSentinels(expectation.sentinels ?? [], resize);
  return {
    ...expectation,
    ids: new Map([
      ...[...ids].filter(([pod]) => !removed.includes(pod)),
      ...added.map((pod) => [pod, isCluster ? '' : pod] as const),
    ]),
    nodeCount: nodeCount + added.length - removed.length,
    shards: shards.map(resizedShard),
    ...((expectation.sentinels || sentinels.length > 0) && { sentinels }),
  };
}

function resizedSentinels(
  sentinels: readonly string[],
  { addedSentinels, removed }: Resize,
): readonly string[] {
  const podOf = (sentinel: string) => sentinel.split('/')[0] ?? sentinel;
  const pods = sentinels.map(podOf);
  return [
    ...sentinels.filter((sentinel) => !removed.includes(podOf(sentinel))),
    ...addedSentinels.filter((pod) => !pods.includes(pod)),
  ];
}
