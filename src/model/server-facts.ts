/**
 * What the manifests say of a server or a Sentinel, as far as a snippet needs it. Lint and a run
 * write their snippets from the same facts. They hold no secret, and every name and path in them is
 * safe in a shell and in YAML without quotes. Old versions did not record the optional ones.
 */
export interface ServerFacts {
  readonly kind: 'data' | 'sentinel';
  readonly workload: {
    readonly kind: string;
    readonly name: string;
    readonly namespace: string | null;
  };
  /** Null for a DaemonSet. */
  readonly replicas: number | null;
  /** The labels that select the server's pods. */
  readonly labels: Readonly<Record<string, string>>;
  /** The `serviceName` of a StatefulSet, and whether a headless Service has that name. */
  readonly podDomain: {
    readonly name: string;
    readonly isHeadless: boolean;
    readonly publishesUnready: boolean;
  } | null;
  /** A Service that leads to the server's port. */
  readonly service: string | null;
  /** The Services through which a Sentinel finds its first master. */
  readonly monitoredServices?: readonly string[];
  /** All Services that select the server's pods. */
  readonly services?: readonly string[];
  readonly container: string;
  /** The fields that exist, such as `container.env` and `pod.securityContext`. */
  readonly fields: readonly string[];
  readonly port: number;
  /** The command-line client in the server's image, with the options for TLS. It needs a shell. */
  readonly cli: string;
  readonly login?: LoginKind;
  /** Null if the server requires no password. */
  readonly password: PasswordFacts | null;
  /** The variable with status.podIP. */
  readonly podIpVariable: string | null;
  readonly announcesPodIp: boolean;
  /** Null when the image or several commands start it. */
  readonly start: StartFacts | null;
  /** The path of the configuration that it is started with. */
  readonly configPath: string | null;
  /** The mounted file to add a directive to: `redis.conf of ConfigMap redis`. */
  readonly configFile: string | null;
  /** The `recordedSettings` that differ from their defaults. */
  readonly settings: Readonly<Record<string, SettingFacts>>;
  /** The name by which a Sentinel knows its master. */
  readonly masterName: string | null;
  readonly data: DataFacts | null;
  readonly nodesConf: {
    readonly path: string;
    readonly isPersistent: boolean;
    readonly isRewritten: boolean;
  } | null;
  readonly memoryLimitBytes: number | null;
  /** Null when `maxmemory` is not set or not known. */
  readonly maxmemoryBytes: number | null;
  readonly runAs: { readonly user: number | null; readonly group: number | null };
  /** The topology keys of the pod's spread constraints and anti-affinity terms. */
  readonly spreadKeys: readonly string[];
  readonly gracePeriodSeconds: number;
  /** The pod's dnsConfig sets `ndots`. */
  readonly setsNdots: boolean;
  /** The pod has a required anti-affinity term. */
  readonly mustBeApart: boolean;
  readonly probes: {
    readonly readinessWaitsForSync: boolean;
    readonly readinessNeedsMaster?: boolean;
    readonly livenessAcceptsLoading: boolean;
    readonly startupSeconds: number;
    /** Whether each probe also looks at a file or runs another program, by its field. */
    readonly checksMore?: Readonly<Record<string, boolean>>;
    /** At least one probe sends a write. */
    readonly writes?: boolean;
    /** The numbers of each probe, by the probe's field. */
    readonly timing?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  };
  /** The newest version that the image's tag can stand for; absent while the tag still moves. */
  readonly newestVersion?: { readonly family: 'redis' | 'valkey'; readonly version: string };
  /** The PodDisruptionBudgets with `minAvailable` that select the pods. */
  readonly budgets?: readonly { readonly name: string; readonly minAvailable: string }[];
  /** The HorizontalPodAutoscaler of the workload. */
  readonly autoscaler?: string;
  /** The image does not rule out Redis 6.0 or older. */
  readonly mayPredate62?: boolean;
  /** The server has no arguments, and adding any may turn off its default snapshots. */
  readonly needsSaveFlags?: boolean;
  /** An ACL or a hidden configuration may ask for a login that `password` does not show. */
  readonly mayHideLogin?: boolean;
  /** The server's probes name a user or a socket, which `cli` lacks. */
  readonly hasOwnLogin?: boolean;
  /** Neither the image nor the commands show that the container has a shell. */
  readonly mayLackShell?: boolean;
  /** PING or INFO has another name, or none. */
  readonly renamesChecks?: boolean;
  /** The server does not listen on the loopback address. */
  readonly needsHost?: boolean;
  /** Some of the configuration is not visible in the manifests. */
  readonly hidesSettings?: boolean;
  /** The server may evict any key, and takes no snapshots. */
  readonly isCache?: boolean;
  /** The pods have a claim, which may hold the data even if `data` is null. */
  readonly hasClaim?: boolean;
  /** The manifests have a LimitRange or a ResourceQuota. */
  readonly hasResourceCaps?: boolean;
  /** The StatefulSet creates a pod only when the preceding pods are ready. */
  readonly startsInOrder?: boolean;
  readonly script?: ScriptFacts;
  readonly exporter: {
    readonly container: string;
    readonly hasEnv: boolean;
    readonly hasPassword: boolean;
  } | null;
}

/** What a remedy must know before it adds commands to the start. */
export interface ScriptFacts {
  /** Something may ask for the master before the server starts. */
  readonly asksPeers: boolean;
  /** Something in the server's pod sends CLUSTER MEET. */
  readonly meetsPeers: boolean;
  readonly isConfigReadOnly: boolean;
  readonly isInBackground: boolean;
  /** HOSTNAME is the name of the server's pod. */
  readonly hasPodHostName: boolean;
  /** As a replica, the server gives its master an IP address, as far as its scripts show. */
  readonly isKnownByIp: boolean;
  /** The words of a Sentinel's only monitor line. A computed one is null, and one may be `$NAME`. */
  readonly monitor: readonly (string | null)[] | null;
}

/** What makes a server ask for a password; `unknown` where a Secret, a script or an image hides that. */
export type LoginKind = 'requirepass' | 'user' | 'aclfile' | 'none' | 'unknown';

/** Whether the server surely asks for a password. */
export function asksForPassword({ by }: { readonly by: LoginKind }): boolean {
  return by !== 'none' && by !== 'unknown';
}

export interface PasswordFacts {
  /** The environment variable that holds the password. */
  readonly variable: string | null;
  /** Without `variable`: the variable that holds the path of the password file. */
  readonly fileVariable?: string;
  readonly secret: { readonly name: string; readonly key: string } | null;
}

export type StartFacts =
  /** The container's command is the server. `command` is null when it may hold a secret. */
  | {
      readonly form: 'arguments';
      /** The command with all arguments, for a shell; null if a word may be a secret. */
      readonly line?: string | null;
      readonly command: readonly string[] | null;
    }
  | {
      readonly form: 'script';
      /** `start.sh of ConfigMap redis` */
      readonly script: string;
      /** The command that starts the server, without `exec`; null when it may hold a secret. */
      readonly line: string | null;
      /** The shell does not replace itself with the server. */
      readonly staysAsParent: boolean;
      /** Further arguments of the container reach the server. */
      readonly passesArguments: boolean;
    };

export interface SettingFacts {
  /** Null for a password, and for what is only known at run time. */
  readonly value: string | null;
  /** A line of the mounted file decides it: no argument and no script overrides that. */
  readonly isInFile: boolean;
}

export interface DataFacts {
  readonly folder: string;
  readonly isPersistent: boolean;
  /** The volume that the folder is on, and the sizeLimit of an emptyDir. */
  readonly volume: { readonly name: string; readonly size: string | null } | null;
  /** The claims that only the server writes to, and those that no container mounts. */
  readonly claims?: readonly string[];
  /** A command before the start may remove the data files. */
  readonly mayBeCleared?: boolean;
  /** A command before the start may put a snapshot into the folder. */
  readonly mayBeRestored?: boolean;
}

/** Redis's default snapshots. Before 6.2 any argument ends them, and a line takes only one. */
export const defaultSaveLines = ['save 3600 1', 'save 300 100', 'save 60 10000'];

/** Settings whose presence is recorded, but never their value. */
export const secretSettings: readonly string[] = [
  'requirepass',
  'masterauth',
  'sentinel auth-pass',
];

/** The settings that snippets propose. */
export const recordedSettings: readonly string[] = [
  'appendfsync',
  'appendonly',
  'bind',
  'cluster-announce-ip',
  'cluster-config-file',
  'cluster-node-timeout',
  'cluster-preferred-endpoint-type',
  'cluster-replica-no-failover',
  'cluster-require-full-coverage',
  'daemonize',
  'dir',
  'masterauth',
  'masteruser',
  'maxclients',
  'maxmemory',
  'maxmemory-policy',
  'min-replicas-max-lag',
  'min-replicas-to-write',
  'no-appendfsync-on-rewrite',
  'port',
  'repl-backlog-size',
  'repl-timeout',
  'replica-announce-ip',
  'replica-ignore-maxmemory',
  'replica-priority',
  'replica-read-only',
  'replicaof',
  'requirepass',
  'sentinel announce-hostnames',
  'sentinel announce-ip',
  'sentinel auth-pass',
  'sentinel down-after-milliseconds',
  'sentinel monitor',
  'sentinel myid',
  'sentinel resolve-hostnames',
  'tls-port',
];

/** Goes with all advice to set min-replicas-to-write. */
export const writeFenceCost = 'writes then fail with NOREPLICAS while no replica is in sync';

/** With a single replica, min-replicas-to-write stops all writes after every failover. */
export function hasSpareReplica(podsOfShard: number): boolean {
  return podsOfShard >= 3;
}

/** Kubernetes rounds a percentage up. */
export function allowsNoEviction(minAvailable: string, pods: number): boolean {
  const number = Number.parseInt(minAvailable, 10);
  return (minAvailable.endsWith('%') ? Math.ceil((number * pods) / 100) : number) >= pods;
}

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** An election needs the quorum, and the majority of the Sentinels that are known. */
export function votesNeeded(sentinels: number, quorum: number): number {
  return Math.max(majorityOf(sentinels), quorum);
}

/** A shorter timeout takes a slow reply for a failure; a longer one is not needed. */
const [minTimeoutMs, maxTimeoutMs] = [2000, 5000];
/** What the election and the clients may need after the failure is detected. */
const afterDetectionMs = 5000;

/** The failure timeout to propose; null when no sound one fits the outage budget. */
export function fittingTimeoutMs(outageBudgetMs: number | null): number | null {
  if (outageBudgetMs === null) return maxTimeoutMs;
  const timeoutMs = Math.min(maxTimeoutMs, outageBudgetMs - afterDetectionMs);
  return timeoutMs < minTimeoutMs ? null : timeoutMs;
}
