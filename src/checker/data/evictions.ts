import type { KeyspaceEvent } from '../../model/event/keyspace.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { isFull, type KeyspaceChange, keyspaceChanges } from './keyspace-changes.ts';

/** A shard that may evict keys without a TTL, and so any key of the run. */
export interface Cache {
  /** Its last reading as a full master. */
  readonly master: KeyspaceEvent;
  /** Whether a full master had counted evictions. */
  readonly hasEvicted: boolean;
  /** Whether a fault left it less than half of its keys, which eviction does not do. */
  readonly wasEmptied: boolean;
  /** Whether every master was a process that had run before its fault. */
  readonly survived: boolean;
}

/** The cache that holds a key; null when the key's shard was never seen full with `allkeys-*`. */
export function cacheOf(run: Pick<RunIndex, 'events' | 'covers'>, key: string): Cache | null {
  const masters = ofKind(run.events, 'keyspace').filter(
    (server) => server.master && run.covers(server.shard, key),
  );
  const full = masters.filter(isFull);
  const master = full.at(-1);
  // If only the new master evicts keys without a TTL, the failover is what costs them.
  if (!master || !masters.every(evictsAnyKey)) return null;
  const changes = keyspaceChanges(run).filter(({ shard }) => run.covers(shard, key));
  return {
    master,
    hasEvicted: full.some(({ evictedKeys }) => evictedKeys > 0),
    wasEmptied: changes.some(isEmptied),
    survived: changes.every(({ survived }) => survived),
  };
}

/** Whether a server's policy lets it evict keys without a TTL too. */
export function evictsAnyKey({ maxmemoryPolicy }: KeyspaceEvent): boolean {
  return maxmemoryPolicy.startsWith('allkeys-');
}

function isEmptied({ before, after }: KeyspaceChange): boolean {
  return after !== null && 2 * after.keys < before.keys;
}

/**
 * How many keys the masters evicted in these readings of one shard, at most. Their counters are
 * never read at the start of the run, so earlier evictions are included.
 */
export function evictedByMasters(readings: readonly KeyspaceEvent[]): number {
  const masters = readings.filter(({ master }) => master);
  let total = 0;
  for (const ofProcess of Map.groupBy(masters, ({ runId }) => runId).values()) {
    let last = 0;
    for (const { evictedKeys } of ofProcess) {
      total += evictedKeys >= last ? evictedKeys - last : evictedKeys;
      last = evictedKeys;
    }
  }
  return total;
}

/**
 * How many keys the old master evicted between its last reading and its end, at most. Its replica
 * got each as a deletion. Infinite when no server witnessed them.
 */
export function evictedUnseen({ before, after, deleted }: KeyspaceChange): number {
  if (after?.runId === before.runId || before.maxmemoryPolicy === 'noeviction') return 0;
  // A master that evicts stays full, and so does a copy of its data.
  const isStillFull =
    after === null
      ? isFull(before)
      : isFull(after) || isFull({ ...before, usedMemoryBytes: after.usedMemoryBytes });
  return isStillFull ? (deleted ?? Number.POSITIVE_INFINITY) : 0;
}
