/** The evidence of the faults that act on a server's data volume. */
export type DiskEvent = DurabilityEvent | UnsyncedBytesEvent | DiskRecoveryEvent;

/** How a running server keeps its data, by INFO and CONFIG GET. Null: it did not say. */
export interface Durability {
  readonly appendOnly: boolean;
  readonly appendfsync: string | null;
  readonly save: string | null;
  /** A child process was saving, and `no-appendfsync-on-rewrite` stops every sync meanwhile. */
  readonly syncSuspended: boolean;
}

/** What a master said right before it lost its power, or a lone server before its crash. */
export interface DurabilityEvent extends Durability {
  readonly kind: 'durability';
  readonly faultId: string;
  readonly uid: string;
  /**
   * When the snapshot or rewrite began that the run waited for, µs since run start.
   * Null for a server that syncs by itself.
   */
  readonly savedUs: number | null;
  /** The server reported that it failed, which excuses no loss of older writes. */
  readonly saveFailed?: boolean;
}

/** Whether a master's disk kept a synced file over a power loss, and dropped an unsynced one. */
interface UnsyncedBytesEvent {
  readonly kind: 'unsynced-bytes';
  readonly faultId: string;
  readonly uid: string;
  readonly dropped: boolean;
  readonly detail: string;
}

/** A time after a full disk in which the server's absence is not the set-up's doing. */
interface DiskRecoveryEvent {
  readonly kind: 'disk-recovery';
  readonly faultId: string;
  /**
   * `back-off`: the server had exited, and waited for the kubelet. `restart`: the run stopped it, to
   * see that its files load.
   */
  readonly wait: 'back-off' | 'restart';
  /** µs since run start. It lasted until this event. */
  readonly fromUs: number;
  /** From then until the restart, Redis was healthy and the run watched the user's application. */
  readonly watchedFromUs?: number;
}
