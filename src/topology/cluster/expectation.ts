import type { WorldState } from '../state.ts';
import { ownerText } from '../successor.ts';
import type { Expectation, Shard } from '../topology.ts';
import { countInSync } from './replication.ts';
import { parseRanges, shardName } from './slot-ranges.ts';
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
