import type { KeyspaceEvent } from '../../model/event/keyspace.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** One shard's master right before a fault and after it. */
export interface KeyspaceChange {
  readonly shard: string;
  readonly before: KeyspaceEvent;
  /** Null when no master of the shard answered. */
  readonly after: KeyspaceEvent | null;
  /** Whether the master after the fault is a process that already ran before it. */
  readonly survived: boolean;
  /** How many keys that master evicted in between. */
  readonly evicted: number;
  /** How many deletions that master got in between; null when it restarted or does not tell. */
  readonly deleted: number | null;
  /** Whether no write but those of our load reached the shard in between; false when unknown. */
  readonly quiet: boolean;
}

/** From this share of `maxmemory` on, any write may make a server evict. */
const fullShare = 0.9;

/** Empty for evidence that has no keyspace events. */
export function keyspaceChanges({ events }: Pick<RunIndex, 'events'>): readonly KeyspaceChange[] {
  const groups = Map.groupBy(
    ofKind(events, 'keyspace'),
    (one) => `${one.faultId} ${one.formerly ?? one.shard}`,
  );
  return [...groups.values()].flatMap((group) => {
    const earlier = group.filter(({ stage }) => stage === 'before');
    const later = group.filter(({ stage }) => stage === 'after');
    const before = earlier.find(({ master }) => master);
    if (!before) return [];
    const after = later.find(({ master }) => master) ?? null;
    const startOf = ({ runId }: KeyspaceEvent) => earlier.find((one) => one.runId === runId);
    const start = after ? startOf(after) : undefined;
    const evicted = after ? growth(start?.evictedKeys ?? 0, after.evictedKeys) : 0;
    // Replicas get their master's evictions as DEL.
    const witnesses = evicted > 0 ? later.filter(({ master }) => master) : later;
    const sawNoWrite = (one: KeyspaceEvent) =>
      one.otherWrites !== null && growth(startOf(one)?.otherWrites ?? 0, one.otherWrites) === 0;
    return {
      shard: before.shard,
      before,
      after,
      survived: start !== undefined,
      evicted,
      deleted:
        start?.deletes === undefined || after?.deletes === undefined
          ? null
          : growth(start.deletes, after.deletes),
      // A server that restarted does not remember the writes that came before.
      quiet: start !== undefined && witnesses.every(sawNoWrite),
    };
  });
}

/** A counter that fell was reset (CONFIG RESETSTAT), so all of it is new. */
function growth(from: number, to: number): number {
  return to >= from ? to - from : to;
}

export function isFull({ maxmemoryBytes, usedMemoryBytes }: KeyspaceEvent): boolean {
  return maxmemoryBytes > 0 && usedMemoryBytes >= fullShare * maxmemoryBytes;
}

/** A cache at its limit, for which evictions are normal. */
export function isEvicting(server: KeyspaceEvent): boolean {
  return server.evictedKeys > 0 && isFull(server);
}
