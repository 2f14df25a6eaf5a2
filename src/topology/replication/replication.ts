import type { SnapshotEvent } from '../../model/event/fault.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { NodeView } from '../../model/view.ts';
import { keyOfMaster, masterNameOf } from '../../redis/master-name.ts';
import { podUidOf, type WorldState } from '../state.ts';
import type { FaultObservation, Formed, Topology } from '../topology.ts';
import { violationText } from '../violation-text/violation-text.ts';
import { replicationChecks, singleChecks } from './checks.ts';
import { violations } from './invariants.ts';
import {
  expectationOf,
  masterNameOfKey,
  ownersOf,
  reportedShards,
  seedsOf,
  shardsOf,
  targetsOf,
} from './shards.ts';
import { foreignAddresses, replicationSnapshot } from './snapshot.ts';
import {
  sentinelDefaults,
  sentinelSettings,
  sentinelTiming,
  singleDefaults,
  singleTiming,
} from './timing.ts';

/**
 * What all set-ups outside cluster mode share: one shard holds every key, and one server takes its
 * writes.
 */
const replication = {
  hasReplicas: (world: WorldState) => replicationSnapshot(world, null).replicas.length > 0,
  expect: expectationOf,
  violations,
  shards: shardsOf,
  reportedShards,

  keyFor: keyOfMaster,
  // A key that is not ours may belong to any master.
  covers: (shard: string, key: string) => (masterNameOf(key) ?? shard) === shard,
  served: (world: WorldState, shard: string) => shardsOf(world).some(({ name }) => name === shard),
  ownerOf: (world: WorldState, key: string) =>
    ownersOf(world, masterNameOfKey(world, key))[0] ?? null,
  owners: (world: WorldState) => ownersOf(world),
  targets: targetsOf,

  // Outside cluster mode a server has no lasting id, but a StatefulSet keeps the pod's name.
  identityOf: ({ pod, server }: NodeView) => (server === null ? null : pod),
  isTarget: ({ pod }: NodeView, target: FaultTarget) => pod === target.pod,
  claim: ({ pod, server }: NodeView, target: FaultTarget) =>
    server?.replication.role === 'master' && (target.members?.includes(pod) ?? true)
      ? masteredShard(target)
      : null,
  serves: ({ server }: NodeView) => server?.replication.role === 'master',
  roleText: ({ server }: NodeView) => server?.replication.role ?? 'unknown',
  contradiction,
  failureState,
  namedMaster({ sentinel }: NodeView, shard: string, before: WorldState) {
    const entry = sentinel?.masters.find(({ name }) => name === shard);
    return (entry && replicationSnapshot(before, null).podAt(entry)?.uid) ?? null;
  },
  electionEpoch: ({ sentinel }: NodeView) =>
    sentinel?.masters.length
      ? Math.max(...sentinel.masters.map(({ configEpoch }) => configEpoch))
      : null,
  epochLagMs: 5000,
  storage,

  announced: {
    addresses: (world: WorldState) => foreignAddresses(world),
    ask: ['INFO', 'server'],
    identity: (reply: unknown) => /^run_id:(\w+)/m.exec(String(reply))?.[1] ?? null,
  },
  snapshot: { asks: [{ file: 'replication.txt', argv: ['INFO', 'replication'] }], disk: null },
  seeds: seedsOf,
  refine: <T>(finding: T) => finding,
  missingEvidence: () => [],
} satisfies Partial<Topology>;

/**
 * One master, with or without replicas, and no automatic failover. It is down for as long as its
 * pod is; then its data must come back, and its replicas must find it again.
 */
export const standaloneTopology: Topology = {
  ...replication,
  names: ['standalone'],
  displayName: 'standalone set-up',
  failovers: 1,
  checks: singleChecks,
  assertOnlyChecks: singleChecks.map(({ id }) => id),
  recognise: (world) =>
    world.sentinels.size === 0 &&
    replicationSnapshot(world, null).masters.length === 1 &&
    [...world.views.values()].every(({ server }) => server?.clusterEnabled !== true),
  formed(world) {
    const { masters } = replicationSnapshot(world, null);
    const names = masters.map(({ pod }) => pod.name).join(', ');
    return { done: masters.length === 1, seen: `masters: ${names || 'none'}` };
  },
  unmetPreconditions: (world) => (shardsOf(world).length > 0 ? [] : [{ kind: 'no-master' }]),
  readSettings: () => singleDefaults,
  defaults: singleDefaults,
  timing: singleTiming,
};

/** A master, its replicas, and Sentinels that promote one of them when the master fails. */
export const sentinelTopology: Topology = {
  ...replication,
  names: [
    'sentinel',
    'sentinel-claims',
    'sentinel-handover',
    'sentinel-hardened',
    'sentinel-proxy',
  ],
  displayName: 'Sentinel set-up',
  // In practice it is the second failover that fails, because stale entries from the first one
  // count in its election.
  failovers: 3,
  checks: replicationChecks,
  assertOnlyChecks: replicationChecks.map(({ id }) => id),
  recognise: (world) => world.sentinels.size > 0,
  formed: sentinelFormed,
  unmetPreconditions(world) {
    const shards = shardsOf(world);
    if (shards.length === 0) return [{ kind: 'no-master' }];
    return shards
      .filter(({ replicas }) => replicas === 0)
      .map(({ name, masterId }) => ({ kind: 'lonely-master', master: masterId, name }));
  },
  readSettings: (events, world) => sentinelSettings(events, world),
  defaults: sentinelDefaults,
  timing: sentinelTiming,
};

/**
 * Formed when one master has its replicas in sync and every Sentinel watches it and knows the
 * others.
 */
function sentinelFormed(world: WorldState): Formed {
  const expectation = expectationOf(world);
  const wrong = violations(world, expectation).filter(({ check }) =>
    ['single-master', 'sentinels-agree', 'replication-restored'].includes(check),
  );
  const sentinels = expectation.sentinels?.length ?? 0;
  const done = sentinels > 0 && expectation.shards.length > 0 && wrong.length === 0;
  const seen = `${quantity(sentinels, 'Sentinel')}, masters: ${expectation.shards.map(({ masterId }) => masterId).join(', ') || 'none'}`;
  return {
    done,
    seen: wrong[0] === undefined ? seen : `${seen}; ${violationText(wrong[0].violation)}`,
  };
}

function contradiction({ pod, server }: NodeView, target: FaultTarget): string | null {
  if (!server) return null;
  const { role } = server.replication;
  if (role !== target.role) return `${pod} is a ${role}, but the fault targeted a ${target.role}`;
  return target.runId !== undefined && server.runId !== target.runId
    ? `${pod} is another process (run_id ${server.runId.slice(0, 8)}) than the fault targeted (${target.runId.slice(0, 8)})`
    : null;
}

/** +sdown and +odown of the target, read from a Sentinel's flags. */
function failureState(
  { sentinel }: NodeView,
  target: FaultTarget,
  before: WorldState,
): 'suspected' | 'failed' | null {
  const down = (sentinel?.masters ?? [])
    .flatMap((master) => [master, ...master.replicas])
    // During a commanded failover, Valkey's Sentinel briefly marks the master that has stepped down.
    .filter(
      ({ flags }) =>
        flags.includes('o_down') || (flags.includes('s_down') && !flags.includes('force_failover')),
    );
  if (down.length === 0) return null;
  const { podAt } = replicationSnapshot(before, null);
  const flags = down
    .filter((entry) => podAt(entry)?.uid === podUidOf(target.uid))
    .flatMap((entry) => entry.flags);
  if (flags.includes('o_down')) return 'failed';
  return flags.includes('s_down') ? 'suspected' : null;
}

/**
 * Without persistence no data comes back. With persistence, the record does not tell whether the
 * volume is the same.
 */
function storage(
  _: FaultObservation,
  __: FaultTarget,
  before: SnapshotEvent | null,
): 'yes' | 'no' | 'unknown' {
  return before?.persists === false ? 'no' : 'unknown';
}
