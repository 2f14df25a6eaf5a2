import type { WorldState } from '../state.ts';
import { ownerText } from '../successor.ts';
import type { Expectation, ReportedShard, Shard } from '../topology.ts';
import { countInSync } from './replication.ts';
import { formatRanges, parseRanges, shardName } from './slot-ranges.ts';
import { clusterSnapshot } from './snapshot.ts';

/** Taken right before a fault, when the set-up is known to be healthy. */
export function expectationOf(world: WorldState): Expectation {
  const snapshot = clusterSnapshot(world, null);
  const ids = new Map<string, string>();
  const owners = new Map<string, string>();
  for (const { pod, id } of snapshot.seen) {
    if (id) ids.set(pod.name, id);
    const owner = ownerText(pod);
    if (owner !== null) owners.set(pod.name, owner);
  }
  return { ids, owners, nodeCount: snapshot.live.length, shards: shardsOf(world) };
}

/**
 * The shards as their masters describe them, sorted by first slot. Masters without slots do not
 * count.
 */
export function shardsOf(world: WorldState): readonly Shard[] {
  const snapshot = clusterSnapshot(world, null);
  const inSync = countInSync(snapshot);
  const shards: (Shard & { readonly first: number })[] = [];
  for (const { id, myself } of snapshot.seen) {
    if (!id || !myself?.flags.includes('master')) continue;
    const slots = parseRanges(myself.slots);
    if (slots.length === 0) continue;
    const replicas = snapshot.seen.filter((other) => other.myself?.masterId === id);
    shards.push({
      name: shardName(slots),
      first: slots[0]?.from ?? 0,
      masterId: id,
      replicas: inSync.get(id) ?? 0,
      members: [id, ...replicas.map((other) => other.id ?? '')].sort(),
    });
  }
  return shards.sort((a, b) => a.first - b.first).map(({ first: _, ...shard }) => shard);
}

export function reportedShards(world: WorldState): readonly ReportedShard[] {
  const { seen, unseen } = clusterSnapshot(world, null);
  const all = seen.flatMap(({ server }) => server.nodes);
  return [...Map.groupBy(all, ({ id }) => id)].flatMap(([key, lines]) => {
    const own = seen.find(({ id }) => id === key);
    // A node knows its own slots best. Otherwise one peer that has seen the node lose them decides.
    const line = own?.myself ?? lines.find(({ slots }) => slots.length === 0) ?? lines[0];
    const slots = parseRanges(line?.slots ?? []);
    if (!line || slots.length === 0) return [];
    const master = (own ?? unseen.find(({ pod }) => pod.ips.includes(line.ip)))?.pod;
    return {
      key,
      role: `the master of slots ${formatRanges(slots)}`,
      name: master?.name ?? (line.ip || key),
      masterUid: master?.uid ?? null,
      hasFailed: lines.some(({ flags }) => flags.includes('fail')),
      replicaUids: seen.flatMap(({ pod, myself }) => (myself?.masterId === key ? pod.uid : [])),
    };
  });
}
