/** The data set that the run writes before the load, and servers that copy or load data. */
export type DataEvent =
  | DataFilledEvent
  | DataChurnedEvent
  | DataVerifiedEvent
  | TransferEvent
  | DrillJobEvent
  | DrillRestartEvent;

/** The plan's backup before a fault, or its restore after that fault, from `fromUs` until this event. */
export interface DrillJobEvent {
  readonly kind: 'drill-job';
  readonly faultId: string;
  readonly task: 'backup' | 'restore';
  /** `KIND NAME` in the manifests. */
  readonly object: string;
  readonly fromUs: number;
  /** `running`: the Job had not ended by its deadline. */
  readonly outcome: 'complete' | 'failed' | 'running';
  /** For a backup: the longest time between two runs of its schedule; null if it never runs. */
  readonly longestGapMs?: number | null;
  /** For a backup: the rewrites of append-only files that the run started meanwhile, if any. */
  readonly rewrites?: number;
  /** The end of its log. */
  readonly lines: readonly string[];
}

/** The restart of all servers that ends a drill. Older releases made none. */
export interface DrillRestartEvent {
  readonly kind: 'drill-restart';
  /** `skipped`: the set-up was not healthy beforehand. */
  readonly outcome: 'recovered' | 'unrecovered' | 'skipped';
  readonly canaries: readonly RestartedCanary[];
}

/** A restored canary that got a new value before that restart. */
export interface RestartedCanary {
  /** Its master after the restart. */
  readonly pod: string | null;
  /** Whether that pod had saved the new value to a claim; null when unknown. */
  readonly wasOnClaim: boolean | null;
  /** `reverted`: the canary has the backup's value again. */
  readonly value: 'kept' | 'reverted' | 'lost' | 'unread';
}

/** What was written before the load. */
export interface DataFilledEvent {
  readonly kind: 'data-filled';
  /** False for the default set, which is written only as far as that is cheap and safe. */
  readonly requested: boolean;
  readonly keys: number;
  /** At the nominal 1 KiB a key. */
  readonly bytes: number;
  readonly tookMs: number;
  /** Why there is no data, or less than the default. */
  readonly reason?: string;
}

/** How many rewrites of `--data-churn` were acknowledged in the whole run. */
interface DataChurnedEvent {
  readonly kind: 'data-churned';
  readonly keys: number;
}

/** One shard's part of the data set as one server has it after a fault. */
export interface DataVerifiedEvent {
  readonly kind: 'data-verified';
  readonly faultId: string;
  /** The shard to which these keys were written. */
  readonly shard: string;
  /** The shard that has them now, if slots have moved. A shard's keys may then take several events. */
  readonly movedTo?: string;
  /** Null when the shard had no master. */
  readonly pod: string | null;
  readonly master: boolean;
  /** Whether the set-up had recovered from the fault. */
  readonly recovered: boolean;
  /** The keys that the server should have. */
  readonly keys: number;
  readonly missing: number;
  /** Keys with a wrong value or type. */
  readonly changed: number;
  /** Churned keys that have an older value than the last acknowledged one. */
  readonly stale: readonly StaleKeys[];
  /** Why the server could not be read; the counts are 0 then. */
  readonly error: string | null;
}

/** Keys whose first lost rewrite was sent at `fromUs` and acknowledged at `toUs`. */
export interface StaleKeys {
  readonly keys: number;
  readonly fromUs: number;
  readonly toUs: number;
}

/** A server advanced in a full sync or in loading its data, from `fromUs` until this event. */
export interface TransferEvent {
  readonly kind: 'transfer';
  readonly pod: string;
  readonly stage: 'save' | 'sync' | 'load';
  readonly fromUs: number;
  /** Keys for `save`, otherwise bytes. */
  readonly done: number;
}
