/** One line of CLUSTER NODES, without the ping and pong times, which change all the time. */
export interface ClusterNode {
  readonly id: string;
  /** The announced address without its port; `''` when the line has none. */
  readonly ip: string;
  readonly port: number;
  readonly busPort: number;
  /** For example `['myself', 'master']`, `['slave', 'fail?']`, `['handshake']`, `['noaddr']`. */
  readonly flags: readonly string[];
  /** The node id of its master; null for a master. */
  readonly masterId: string | null;
  readonly epoch: number;
  readonly linkState: 'connected' | 'disconnected';
  /** Slot ranges as printed, e.g. `0-5460`, `7`; migrating ones as `[93-<-ID]`. */
  readonly slots: readonly string[];
}

/**
 * One entry of CLUSTER SLOTS: a range of slots with the servers that serve it, the master first.
 */
export interface SlotRange {
  readonly from: number;
  readonly to: number;
  readonly nodes: readonly {
    readonly ip: string;
    readonly port: number;
    readonly id: string;
    /** Clients get `?`, because host names are preferred and this node announces none. */
    readonly lacksHostname?: true;
  }[];
}

/** INFO replication of one server, without the counters that change all the time. */
export interface ReplicationInfo {
  readonly role: 'master' | 'slave';
  readonly masterHost: string | null;
  readonly masterPort: number | null;
  readonly masterLink: 'up' | 'down' | null;
  readonly connectedReplicas: readonly {
    readonly ip: string;
    readonly port: number;
    readonly state: string;
  }[];
  /** A replica with `replica-announced no`: the Sentinels watch it but do not list it. */
  readonly unannounced?: true;
  /** A replica with priority 0. Left out by old versions. */
  readonly barred?: true;
}

/**
 * One master as one Sentinel describes it, without what changes all the time (ping times, offsets).
 */
export interface SentinelMaster {
  /** For example `mymaster`. */
  readonly name: string;
  /** An address, or a host name where those are announced. */
  readonly ip: string;
  readonly port: number;
  /**
   * Sorted; for example `['master']` or `['master', 'o_down', 's_down']`, perhaps with
   * `failover_in_progress` or `disconnected`.
   */
  readonly flags: readonly string[];
  readonly configEpoch: number;
  readonly quorum: number;
  readonly downAfterMs: number;
  readonly failoverTimeoutMs: number;
  readonly replicas: readonly {
    readonly ip: string;
    readonly port: number;
    readonly flags: readonly string[];
    /** The master that the replica last reported to this Sentinel; null before its first report. */
    readonly masterHost: string | null;
    readonly masterPort: number | null;
    /** `ok` or `err`. */
    readonly masterLinkStatus: string | null;
    /** Its priority is 0: no Sentinel ever promotes it. */
    readonly barred?: true;
  }[];
  /** The other Sentinels that this one knows. */
  readonly sentinels: readonly {
    readonly ip: string;
    readonly port: number;
    readonly runId: string;
    readonly flags: readonly string[];
  }[];
}

/** What one Sentinel says. */
export interface SentinelView {
  readonly version: string;
  /** SENTINEL MYID; null before version 6.2, which lacks it. */
  readonly myId: string | null;
  /** Sorted by name. */
  readonly masters: readonly SentinelMaster[];
  /**
   * The Sentinel's clock jumped or its host stalled, so it starts no failover for 30 s. Left out
   * otherwise.
   */
  readonly tilt?: true;
}

/**
 * What one Redis server says about itself and the others at one moment, asked at its pod's address.
 */
export interface NodeView {
  readonly pod: string;
  /** The pod's uid; for a Sentinel in a pod with other servers `PODUID/CONTAINER`. */
  readonly uid: string;
  /** The `IP:PORT` at which it was asked, which is the pod's real address. */
  readonly address: string;
  /**
   * `ok`: it answered. `loading`: it answers LOADING. `unreachable`: no connection or no answer,
   * which does not prove it wrong. `refused`: NOAUTH or another refusal, see `error`. `unreadable`:
   * this tool does not understand its answer. `unproven`: set by the checker when no poll is on
   * record.
   */
  readonly status: 'ok' | 'loading' | 'unreachable' | 'refused' | 'unreadable' | 'unproven';
  readonly error: string | null;
  /** Null unless `status` is `ok`, and always for a Sentinel. */
  readonly server: ServerView | null;
  /** Left out for data servers. */
  readonly kind?: 'sentinel';
  /** A Sentinel's answer, in place of `server`; left out unless `status` is `ok`. */
  readonly sentinel?: SentinelView;
}

export interface ServerView {
  /** From INFO server: `redis_version`, or `valkey_version` for Valkey (`valkey 8.1.1`). */
  readonly version: string;
  readonly runId: string;
  readonly clusterEnabled: boolean;
  /** CLUSTER MYID; null outside cluster mode. */
  readonly myId: string | null;
  readonly nodes: readonly ClusterNode[];
  readonly slots: readonly SlotRange[];
  /** `cluster_state` of CLUSTER INFO; null outside cluster mode. */
  readonly clusterState: string | null;
  readonly currentEpoch: number | null;
  readonly replication: ReplicationInfo;
}
