import type { SettingFinding } from '../setting-rules.ts';
import type { NodeView } from '../view.ts';

/** What the observer saw of the servers. */
export type ServerEvent =
  | ViewEvent
  | PollCoverageEvent
  | OffsetEvent
  | TargetGoneEvent
  | ProbeEvent
  | ClientEvent
  | AnnouncedEvent
  | SettingFindingEvent;

/** A lint rule that the reported settings break. Old versions did not record it. */
interface SettingFindingEvent {
  readonly kind: 'setting-finding';
  readonly finding: SettingFinding;
  /** Lint gives this finding too, so only the comparison with a base reads it. */
  readonly isLinted?: true;
}

/** The observer's first or changed view of one server. */
interface ViewEvent {
  readonly kind: 'view';
  readonly view: NodeView;
  /** The sequence number among the server's views, from 1 without gaps. Absent in old versions. */
  readonly turn?: number;
}

/**
 * Proof of polling, recorded every second and after each late poll: the servers polled since the
 * last such event. A server that is absent for longer than a poll may take is unobserved, whatever
 * its last view says.
 */
export interface PollCoverageEvent {
  readonly kind: 'looks';
  readonly looks: readonly {
    readonly uid: string;
    /** The number of the view (ViewEvent) that the poll confirmed. */
    readonly turn: number;
    /** How long before `atUs` the newest of these polls ended, µs. */
    readonly agoUs: number;
  }[];
  /** Like HostEvent's, for the observer's own process. Old versions left it out. */
  readonly runDelay?: number | null;
}

/**
 * How much data a server had, in bytes of the replication stream (INFO replication:
 * `master_repl_offset`, or a replica's `slave_repl_offset`). Recorded every second, and at once
 * when the server's view changes or it goes away. `atUs` is when it was asked.
 */
interface OffsetEvent {
  readonly kind: 'offset';
  readonly uid: string;
  readonly role: 'master' | 'slave';
  readonly offset: number;
  /** `master_replid`: the stream that the offset counts. Old versions left it out. */
  readonly replicationId?: string;
}

/** The observer stopped polling this server because its pod is gone. */
interface TargetGoneEvent {
  readonly kind: 'target-gone';
  readonly pod: string;
  readonly uid: string;
}

/**
 * The observer writes (INCR) every 100 ms to one key in each shard, at the key's present owner, and
 * never retries. This event is the first such write, or a change between success and failure.
 */
export interface ProbeEvent {
  readonly kind: 'probe';
  readonly key: string;
  /** Only for a cluster; it has no meaning elsewhere. */
  readonly slot: number;
  readonly ok: boolean;
  /** The server that answered, as `NODE_ID@ADDRESS`; null when none did. */
  readonly node: string | null;
  readonly error: string | null;
  /** The last success before this write, µs since run start; null when there was none. */
  readonly lastOkUs: number | null;
}

/**
 * A series of equal answers that one of the observer's clients got. A plain client knows only one
 * address, of a proxy or of a Service that leads to the master. The others go the route of a user's
 * client. `atUs` is the time of the last answer.
 */
export interface ClientEvent {
  readonly kind: 'client';
  /** `HOST:PORT`, where the host is the Service's name. */
  readonly address: string;
  readonly key: string;
  /** True when the client keeps its connection; false when it connects anew for each write. */
  readonly stays: boolean;
  /** The id in the route's `timing`; left out for a plain client. */
  readonly route?: number;
  /** The run_id of the server that answered; null when none did, and on a route. */
  readonly server: string | null;
  /** Null when the write was acknowledged. */
  readonly error: string | null;
  readonly count: number;
  /** The time from the first answer to the last, µs. */
  readonly forUs: number;
}

/**
 * The servers know a pod by an address that is not its own: in its `myself` line of CLUSTER NODES,
 * or as a host name in CLUSTER SLOTS. The run connected there from inside the cluster, and the
 * address is right if this pod answers. Recorded once for each (uid, address), and again when the
 * answer changes.
 */
export interface AnnouncedEvent {
  readonly kind: 'announced';
  readonly pod: string;
  readonly uid: string;
  /** `IP:PORT` or `NAME:PORT`; IPv6 without brackets, as in CLUSTER NODES. */
  readonly announced: string;
  /** The CLUSTER MYID of the server that answered there; null when none did. */
  readonly answeredId: string | null;
  readonly error: string | null;
}
