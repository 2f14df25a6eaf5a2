import type { ClusterViolation, ReplicaViolation } from '../../model/verdict/violation.ts';
import type { CheckViolation } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { contains, formatRanges, parseRanges, rangesOf } from './slot-ranges.ts';
import {
  type ClusterSnapshot,
  mayBeUnobservedPod,
  nodeName,
  type ObservedPod,
} from './snapshot.ts';

type ReplicaProblem = ClusterViolation | ReplicaViolation;

/**
 * As many replicas in sync as before, every link up, and each `master_host` the master's present
 * address. CLUSTER NODES is not enough: there a replica may show its master's new address and yet
 * keep connecting to the old one (stock Redis, when a master and its replica go down together). A
 * pod that cannot be asked may be a replica in sync, so it counts as unknown and not as missing.
 */
export function replicationViolations(
  snapshot: ClusterSnapshot,
  expectation: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  for (const replica of snapshot.seen) {
    const problem = replicaProblem(snapshot, replica);
    if (problem) found.push(replicationViolation(replica.pod.name, problem));
  }
  const inSync = countInSync(snapshot);
  const expectedCount = expectation.shards.reduce((sum, shard) => sum + shard.replicas, 0);
  const owners = snapshot.seen.filter(({ myself }) => myself?.slots.length).length;
  const others = snapshot.seen.length + snapshot.unseen.length - owners;
  const lack =
    owners > expectation.shards.length && others < expectedCount && ({ lacksNodes: true } as const);
  for (const { pod, id, myself } of snapshot.seen) {
    if (!id || !myself?.flags.includes('master')) continue;
    const slots = parseRanges(myself.slots);
    const first = slots[0]?.from;
    if (first === undefined) continue;
    const before =
      expectation.shards.find(({ name }) => contains(rangesOf(name), first))?.replicas ?? 0;
    if (before > 0 && (inSync.get(id) ?? 0) === 0 && snapshot.unseen.length === 0) {
      const node = nodeName(snapshot, id);
      const violation = { kind: 'unreplicated', node, slots: formatRanges(slots), before } as const;
      found.push(replicationViolation(pod.name, { ...violation, ...lack }));
    }
  }
  const inSyncCount = [...inSync.values()].reduce((sum, count) => sum + count, 0);
  if (inSyncCount + snapshot.unseen.length < expectedCount) {
    found.push(
      replicationViolation(null, {
        kind: 'too-few-replicas',
        now: inSyncCount,
        before: expectedCount,
        ...lack,
      }),
    );
  }
  return found;
}

/** The number of replicas in sync, by the node id of their master. */
export function countInSync(snapshot: ClusterSnapshot): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const replica of snapshot.seen) {
    const masterId = replica.myself?.masterId;
    if (!masterId || replica.server.replication.role !== 'slave') continue;
    if (replicaProblem(snapshot, replica)) continue;
    counts.set(masterId, (counts.get(masterId) ?? 0) + 1);
  }
  return counts;
}

/** Why this pod is not in sync with its master; null when it is, or when it is no replica. */
function replicaProblem(
  snapshot: ClusterSnapshot,
  { pod: { name: pod }, server, myself }: ObservedPod,
): ReplicaProblem | null {
  const { role, masterHost, masterPort, masterLink } = server.replication;
  const isListedAsReplica = myself?.flags.includes('slave') ?? false;
  if (role !== 'slave') {
    return isListedAsReplica ? { kind: 'listed-replica-only', pod } : null;
  }
  const masterId = myself?.masterId;
  if (!masterId) return { kind: 'unlisted-replica', pod };
  const node = nodeName(snapshot, masterId);
  const master = snapshot.ownerOf.get(masterId);
  const configuredMaster = `${masterHost}:${masterPort}`;
  if (!master && !mayBeUnobservedPod(snapshot, configuredMaster))
    return { kind: 'follows-nobody', pod, node };
  const validAddresses = master && snapshot.addressesOf.get(master.name);
  if (master && !validAddresses?.has(configuredMaster)) {
    return {
      kind: 'dials-elsewhere',
      pod,
      dialled: configuredMaster,
      node,
      right: [...(validAddresses ?? [])],
    };
  }
  if (masterLink !== 'up') return { kind: 'link-down', pod, master: node, link: masterLink };
  const seenMaster = snapshot.seen.find((candidate) => candidate.pod.uid === master?.uid);
  if (seenMaster && seenMaster.server.replication.role !== 'master') {
    return { kind: 'follows-no-master', pod, master: node };
  }
  return null;
}

function replicationViolation(pod: string | null, violation: ReplicaProblem): CheckViolation {
  return { check: 'replication-restored', code: 'replication', pod, violation };
}
