/** What one server holds right before or after a fault. It has counts only, never names or values. */
export interface KeyspaceEvent {
  readonly kind: 'keyspace';
  /** `verified`: once more after the data set was read, because a cache goes on evicting. */
  readonly stage: 'before' | 'after' | 'verified';
  readonly faultId: string;
  readonly shard: string;
  /** The shard's name before this fault, if it has gained or lost slots since. */
  readonly formerly?: string;
  readonly pod: string;
  readonly master: boolean;
  /** Changes at a restart, when INFO's counters start again at 0. */
  readonly runId: string;
  /** In all databases. */
  readonly keys: number;
  readonly evictedKeys: number;
  readonly usedMemoryBytes: number;
  /** 0 means no limit. */
  readonly maxmemoryBytes: number;
  readonly maxmemoryPolicy: string;
  /**
   * Calls of write commands other than those of our load, replicated ones included; null when the
   * server does not tell.
   */
  readonly otherWrites: number | null;
  /** Calls of DEL and UNLINK, which is how a replica gets evictions; left out when unknown. */
  readonly deletes?: number;
  /** For a master after the fault: keys without a TTL that were sampled before it and read again. */
  readonly sample?: SampleCounts & {
    /** The same by database number; left out by earlier versions. */
    readonly databases?: Readonly<Record<string, DatabaseSample>>;
  };
}

export interface SampleCounts {
  readonly read: number;
  readonly missing: number;
}

/** A handful of keys, such as locks and the lists of a queue, all come and go in a healthy app. */
export const minSampleKeys = 20;

export function isMostlyGone({ read, missing }: SampleCounts): boolean {
  return read >= minSampleKeys && 2 * missing > read;
}

export interface DatabaseSample extends SampleCounts {
  /** Those of the keys that are named like keys that went without a fault, such as waiting jobs. */
  readonly transient?: SampleCounts & {
    /** How many such keys the database had before and after the fault, estimated from samples. */
    readonly keysBefore: number;
    readonly keysAfter: number;
  };
}
