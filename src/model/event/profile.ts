/** How the data servers are configured, how much they hold, and how fast they save and load it. */
export type ProfileEvent = ServerProfileEvent | MeasuringEvent | TimingEvent;

/** One data server around a fault, or once in a run without faults. */
export interface ServerProfileEvent {
  readonly kind: 'server-profile';
  readonly stage: 'before' | 'after';
  readonly faultId: string | null;
  readonly shard: string;
  readonly pod: string;
  readonly master: boolean;
  /** Changes at a restart, when INFO's counters start again at 0. */
  readonly runId: string;
  readonly version: string;
  /** Values by CONFIG name. A setting that the server does not tell is left out. */
  readonly settings: Readonly<Partial<Record<SettingName, string>>>;
  /** Null here and in the next two lists means unknown: the command is renamed or denied. */
  readonly users: readonly AclUser[] | null;
  readonly modules: readonly string[] | null;
  readonly functionLibraries: readonly string[] | null;
  /** The users in ACL LOG. Only names that some server has, because a typo may be a password. */
  readonly rejectedUsers: readonly string[];
  /** The entries of ACL LOG, without the observer's. Left out when there are none, and by old versions. */
  readonly denials?: readonly { readonly text: string; readonly count: number }[];
  /** The full syncs that it has served since its start (INFO sync_full). Left out for none. */
  readonly fullSyncs?: number;
  /** Commands that it rejected with OOM since its start. */
  readonly oomErrors: number;
  /** INFO errorstats by error prefix. Left out when it has none, and by old versions. */
  readonly errorCounts?: Readonly<Record<string, number>>;
  /** KEYS and the commands in the slow log. Left out when there are none, and by old versions. */
  readonly commandTimes?: readonly CommandTimes[];
  /** The path of a snapshot with keys that this master neither loaded nor wrote. */
  readonly unloadedSnapshot?: string;
  /** Which of its last write, rewrite and save failed. Left out when none did, and by old versions. */
  readonly persistenceFailures?: readonly string[];
  readonly memory: ServerMemory;
  /** Null when the pod could not be read. */
  readonly container: ContainerLimits | null;
}

export const settingNames = [
  'maxmemory',
  'maxmemory-policy',
  'appendonly',
  'appendfsync',
  'save',
  'notify-keyspace-events',
  'repl-timeout',
  'repl-backlog-size',
  'repl-diskless-sync',
  'repl-diskless-sync-delay',
  'client-output-buffer-limit',
  'dir',
  'cluster-enabled',
  'cluster-require-full-coverage',
  'min-replicas-to-write',
  'min-replicas-max-lag',
  'maxclients',
  'timeout',
] as const;

export type SettingName = (typeof settingNames)[number];

/** The calls of one command since the server's start. It never has their arguments. */
export interface CommandTimes {
  readonly command: string;
  readonly calls: number;
  readonly totalUs: number;
  /** Its entries in the slow log, without the run's own. */
  readonly slowCalls: number;
  readonly slowestUs: number;
}

export interface AclUser {
  readonly name: string;
  /** A digest of its permissions. Passwords and their hashes are no part of it. */
  readonly permissions: string;
}

export interface ServerMemory {
  /** `used_memory` without what an empty server and its replication and AOF buffers take. */
  readonly dataBytes: number;
  readonly residentBytes: number;
  /** Without shared pages. It is read only on embedded, where the resident size is over the limit. */
  readonly privateBytes?: number;
  /** Of its latest forks. */
  readonly copyOnWriteBytes: number;
  /** Since its start; 0 when the server does not tell. */
  readonly forks: number;
}

/** What Kubernetes allows the server's container. */
export interface ContainerLimits {
  /** True on the embedded provider, which enforces only the probes and the grace period. */
  readonly simulated: boolean;
  readonly memoryLimitBytes: number | null;
  readonly graceMs: number;
  readonly startupProbe: ProbeLimit | null;
  readonly livenessProbe: ProbeLimit | null;
  /** The claim that holds the data directory; null when there is none or it is not known. */
  readonly dataClaim: string | null;
  /** The size of that claim. It is read only for `--data` and `--project-to`. */
  readonly dataClaimBytes?: number;
  /** It runs without root, and neither fsGroup nor an init container can give it that claim. */
  readonly needsWritableClaim: boolean;
}

export interface ProbeLimit {
  readonly delayMs: number;
  /** How long it may fail until the container is killed. */
  readonly failingMs: number;
  /** The shortest silence of the server that can have it killed. Old versions left it out. */
  readonly silenceMs?: number;
  /** Its result while Redis answers LOADING. */
  readonly whileLoading: 'passes' | 'fails' | 'unknown';
}

/** The run provokes a measurement. Nothing that is observed from here on counts for the verdict. */
interface MeasuringEvent {
  readonly kind: 'measuring';
}

/** How long a server took for something whose duration grows with its data. */
export interface TimingEvent {
  readonly kind: 'timing';
  readonly pod: string;
  /** `load` is from disk at a start; `sync-load` is the part of a full sync that answers LOADING. */
  readonly activity: 'save' | 'load' | 'sync-load' | 'full-sync';
  readonly dataBytes: number;
  readonly durationMs: number;
}

/** Below this much data on a server, fixed costs outweigh the rate. */
export const minDataBytes = 8 * 2 ** 20;
