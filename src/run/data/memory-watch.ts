import { intoReserve, type Memory, type ShardMemory } from '../../expectations/capacity.ts';
import type { TopologyContext } from '../context.ts';
import { memoryOf } from './read-memory.ts';

/**
 * Why the fill of a shard must stop now; null when it may go on. The size was admitted by an
 * estimate, and the user's own data may grow meanwhile.
 * @param before the shard's memory before the fill
 */
export async function reasonToStop(
  context: TopologyContext,
  before: ShardMemory,
): Promise<string | null> {
  const { existing } = context.plan.setup;
  // Only a server with a maxmemory evicts, and a replica by default only once it is promoted.
  const watched = before.filter(
    ({ master, maxmemoryBytes }) => existing || (master && maxmemoryBytes > 0),
  );
  for (const earlier of watched) {
    const now = await memoryOf(context, earlier.server, earlier.master);
    if (now === null && existing) return `${earlier.server.pod} no longer reports its memory`;
    const reason = now && (evictions(earlier, now) ?? (existing ? intoReserve(now) : null));
    if (reason) return reason;
  }
  return null;
}

function evictions(earlier: Memory, now: Memory): string | null {
  const count = now.evictedKeys - earlier.evictedKeys;
  return count > 0
    ? `${now.server.pod} evicted ${count.toLocaleString('en')} keys meanwhile`
    : null;
}
