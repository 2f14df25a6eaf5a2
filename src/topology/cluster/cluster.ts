import {
  defaultNodeTimeoutMs,
  failedElectionMs,
  hasShortElectionDelay,
  leastHoldMs,
  predictPromotion,
  recoveryDeadlineMs,
  stableMs,
} from '../../expectations/prediction.ts';
import type { SnapshotEvent } from '../../model/event/fault.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import type { Violation } from '../../model/verdict/violation.ts';
import type { NodeView } from '../../model/view.ts';
import { keyOfCounter } from '../../redis/counter.ts';
import { keyForRange, keySlot, slotCount } from '../../redis/slot.ts';
import { livePods, type WorldState } from '../state.ts';
import type { FaultObservation, Formed, Settings, Timing, Topology } from '../topology.ts';
import { foreignAddresses } from './announced.ts';
import { clusterChecks } from './checks.ts';
import { disksUnread, withAddressNote, withDisk, withStaleAddressRisk } from './disk.ts';
import { expectationOf, reportedShards, shardsOf } from './expectation.ts';
import { violations } from './invariants.ts';
import {
  clusterTargets,
  isNode,
  nodeIdOf,
  ownerOfMaster,
  ownLine,
  slotMasters,
  slotOwner,
} from './owner.ts';
import { contains, formatRanges, overlap, parseRanges, rangesOf, sizeOf } from './slot-ranges.ts';
import { withoutDuplicateHandshakes } from './snapshot.ts';

/** Redis Cluster: shards are ranges of hash slots, and the servers elect new masters themselves. */
export const clusterTopology: Topology = {
  names: [
    'cluster',
    'cluster-auth',
    'cluster-dns',
    'cluster-handover',
    'cluster-hardened',
    'cluster-tls',
  ],
  displayName: 'cluster',
  failovers: 1,
  checks: clusterChecks,
  assertOnlyChecks: ['ip-rewrite', 'topology-converged', 'slots-covered', 'replication-restored'],

  recognise: (world) =>
    [...world.views.values()].some(({ server }) => server?.clusterEnabled === true),
  formed,
  hasReplicas: (world) =>
    [...world.views.values()].some(({ server }) =>
      server?.nodes.some(({ masterId }) => masterId !== null),
    ),
  unmetPreconditions,
  expect: expectationOf,
  violations,
  shards: shardsOf,
  reportedShards,

  keyFor: (prefix, shard) => keyForRange(prefix, rangesOf(shard)),
  covers: (shard, key, slot = keySlot(keyOfCounter(key))) => contains(rangesOf(shard), slot),
  served(world, shard) {
    const all = slotMasters(world).flatMap(({ ranges }) => ranges);
    return sizeOf(overlap(rangesOf(shard), all)) >= sizeOf(rangesOf(shard));
  },
  ownerOf: (world, key) => slotOwner(world, keySlot(keyOfCounter(key))),
  owners: (world) => slotMasters(world).map(ownerOfMaster),
  targets: clusterTargets,

  identityOf: nodeIdOf,
  isTarget: isNode,
  claim({ server }, target) {
    const shard = masteredShard(target);
    const own = server ? ownLine(server) : null;
    if (shard === null || !own?.flags.includes('master') || server?.replication.role !== 'master')
      return null;
    const common = overlap(parseRanges(own.slots), rangesOf(shard));
    return common.length > 0 ? formatRanges(common) : null;
  },
  serves: ({ server }) => server !== null && (ownLine(server)?.slots.length ?? 0) > 0,
  roleText({ server }) {
    const slots = server ? (ownLine(server)?.slots ?? []) : [];
    return `${server?.replication.role ?? 'unknown'}${slots.length > 0 ? ` of ${slots.join(' ')}` : ''}`;
  },
  contradiction,
  namedMaster: () => null,
  failureState({ server }, { nodeId }) {
    const line = server?.nodes.find(({ id }) => id === nodeId);
    if (!line || server?.myId === nodeId) return null;
    if (line.flags.includes('fail')) return 'failed';
    return line.flags.includes('fail?') ? 'suspected' : null;
  },
  electionEpoch: ({ server }) => server?.currentEpoch ?? null,
  epochLagMs: 0, // voters learn the epoch before the promotion
  storage,

  announced: {
    addresses: foreignAddresses,
    ask: ['CLUSTER', 'MYID'],
    identity: (reply) => (typeof reply === 'string' ? reply : null),
  },
  snapshot: {
    asks: [{ file: 'cluster-nodes.txt', argv: ['CLUSTER', 'NODES'] }],
    disk: { setting: 'cluster-config-file', name: 'nodes.conf' },
  },

  seeds: (world) =>
    livePods(world).map(({ name, uid }) => ({
      name,
      address: world.views.get(uid)?.address ?? null,
    })),
  readSettings: (events, world, uids) => {
    const reported = events.filter(
      (event): event is SnapshotEvent & { readonly atUs: number } =>
        event.kind === 'snapshot' && event.nodeTimeoutMs !== null,
    );
    const relevant = uids?.length ? reported.filter(({ uid }) => uids.includes(uid)) : reported;
    const silenceMs = relevant.at(uids === undefined ? 0 : -1)?.nodeTimeoutMs ?? null;
    if (silenceMs === null) return null;
    const atOnce = [...world.views.values()].some(
      ({ server }) => server !== null && hasShortElectionDelay(server.version),
    );
    return { silenceMs, known: true, ...(atOnce ? { electsAtOnce: true } : {}) };
  },
  timing,
  defaults: { silenceMs: defaultNodeTimeoutMs, known: false },

  refine: (finding, observation, snapshots) =>
    finding.id === 'ip-rewrite'
      ? withDisk(
          observation,
          snapshots,
          withStaleAddressRisk(observation, withAddressNote(observation, finding)),
        )
      : finding,
  missingEvidence: (id, observation, snapshots) =>
    id === 'ip-rewrite' ? disksUnread(observation, snapshots) : [],
};

function formed(world: WorldState): Formed {
  const pods = livePods(world);
  const knownNodes = (uid: string) =>
    withoutDuplicateHandshakes(world.views.get(uid)?.server?.nodes ?? []).length;
  const served = sizeOf(slotMasters(world).flatMap(({ ranges }) => ranges));
  const counts = pods.map(({ name, uid }) => `${name} knows ${knownNodes(uid)}`).join(', ');
  return {
    done: served === slotCount && pods.every(({ uid }) => knownNodes(uid) === pods.length),
    seen: `${served} slots served; ${counts}`,
  };
}

function unmetPreconditions(world: WorldState): readonly Violation[] {
  const { ids, shards } = expectationOf(world);
  if (shards.length === 0) return [{ kind: 'no-slots-owned' }];
  const names = new Map([...ids].map(([pod, id]) => [id, pod]));
  return shards
    .filter(({ replicas }) => replicas === 0)
    .map(({ masterId, name }) => ({
      kind: 'lonely-slots',
      pod: names.get(masterId) ?? masterId,
      slots: formatRanges(rangesOf(name)),
    }));
}

function contradiction({ pod, server }: NodeView, target: FaultTarget): string | null {
  if (!server) return null;
  const { role } = server.replication;
  if (role !== target.role) return `${pod} is a ${role}, but the fault targeted a ${target.role}`;
  const own = parseRanges(ownLine(server)?.slots ?? []);
  const shard = masteredShard(target);
  const targetSlots = shard === null ? [] : rangesOf(shard);
  if (role === 'master' && own.length > 0 && overlap(own, targetSlots).length === 0) {
    return `${pod} serves ${formatRanges(own)}, but the fault targeted ${formatRanges(targetSlots)}`;
  }
  return server.myId !== null && server.myId !== target.nodeId
    ? `${pod} is node ${server.myId}, but the fault targeted ${target.nodeId}`
    : null;
}

/**
 * nodes.conf is in the same directory (`dir` in redis.conf) as the append-only file and the
 * snapshot. A node that kept its id therefore kept that directory, and with it the data if it
 * persists any.
 */
function storage(
  { after }: FaultObservation,
  { pod, nodeId }: FaultTarget,
  before: SnapshotEvent | null,
): 'yes' | 'no' | 'unknown' {
  const ids = [...after.views.values()].flatMap((view) =>
    view.pod === pod && view.server?.myId ? [view.server.myId] : [],
  );
  if (nodeId === null || !ids.includes(nodeId)) return ids.length > 0 ? 'no' : 'unknown';
  const persists = before?.persists ?? null;
  return persists === null ? 'unknown' : persists ? 'yes' : 'no';
}

function timing({ silenceMs, electsAtOnce }: Settings): Timing {
  return {
    silenceMs,
    promotion: predictPromotion(silenceMs, electsAtOnce),
    failedElectionMs: failedElectionMs(silenceMs),
    leastHoldMs: leastHoldMs(silenceMs),
    recoveryMs: recoveryDeadlineMs(silenceMs),
    stableMs: stableMs(silenceMs),
  };
}
