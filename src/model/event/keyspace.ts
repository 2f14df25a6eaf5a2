/** What one server holds right before or after a fault. It has counts only, never names or values. */
export interface KeyspaceEvent {
  readonly kind: 'keyspace';
  readonly stage: 'before' | 'after';
  readonly faultId: string;
  readonly shard: string;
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
  /** For a master after the fault: keys without a TTL that were sampled before it and read again. */
  readonly sample?: { readonly read: number; readonly missing: number };
}
