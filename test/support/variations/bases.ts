/** The set-ups whose verdict is known (model-labelled), before any change. */
import type { CauseId } from '../../../src/checker/causes/catalogue.ts';
import type { CheckId } from '../../../src/model/verdict/finding.ts';

/** Everything from which a set-up's files and its command line are written. */
export interface Design {
  /** `replicated` is a fixed master with a replica, and nothing that promotes. */
  readonly topology: 'single' | 'replicated' | 'sentinel' | 'cluster';
  /** The id of a row of the suite, a fault that has none, or `crashRow`. */
  readonly row: string;
  readonly storage: 'claim' | 'unused-claim' | 'empty-dir';
  /** When a killed master returns; left out: as soon as the kubelet restarts it. */
  readonly returns?: 'before-election' | 'during-election' | 'after-election';
  /** Replaces settings of the servers; null removes one. */
  readonly settings?: Readonly<Record<string, string | null>>;
  readonly quorum?: number;
  /** Pod 0 always starts as the master, and the others as its replicas. */
  readonly hasFixedRoles?: true;
  /** A master's preStop hook asks the Sentinels for a failover, and pauses no writes. */
  readonly hasUnpausedHandover?: true;
  /** The server is a child of its script, which passes no signal on. */
  readonly lacksExec?: true;
  readonly hasWrongLivenessPort?: true;
  readonly isLossStrict?: true;
  readonly name: string;
  readonly labelKey: string;
  readonly port: number;
  readonly image: string;
  readonly settingsIn: 'arguments' | 'config-map' | 'init-container' | 'script';
  /** A shell expression. */
  readonly podName: string;
  readonly readiness: 'synced' | 'ping' | 'tcp' | 'none';
  readonly readinessDelaySeconds: number;
  readonly probePeriodSeconds: number;
  readonly failureTimeoutMs: number;
  readonly outageBudgetSeconds?: number;
  readonly servicePort?: number;
  /** The port of an HAProxy, through which the apps reach the Sentinels' master. */
  readonly proxyPort?: number;
  /** Another program runs beside the proxy, and no container declares a port. */
  readonly hasProxySidecar?: boolean;
  readonly passwordIn?: 'variable' | 'env-from' | 'file' | 'literal';
  readonly liveness?: 'ping' | 'tcp';
  readonly web?: 'reconnects' | 'connects-once';
  /** How the worker gets its address; left out: a variable each for host and port. */
  readonly addressIn?: 'url' | 'host-and-port' | 'env-from' | 'file';
  /** How the worker gets the password; left out: in `REDIS_PASSWORD`. */
  readonly loginIn?: 'url' | 'other-variable' | 'file';
  /** The worker asks no Sentinel, and its Service selects the first master's pod. */
  readonly hasPinnedService?: true;
  readonly hasPodRights?: true;
  /** The unrelated workload has its password in the Secret of Redis. */
  readonly hasSharedSecret?: true;
  readonly headlessSuffix?: string;
  readonly readSuffix?: string;
  readonly orderSeed?: number;
  /** The release's name, which makes the source a chart. */
  readonly release?: string;
  readonly isKustomized?: true;
  readonly isDeployment?: true;
  readonly hasRollingUpdate?: true;
  readonly hasWrongTargetPort?: true;
  readonly isPlainUser?: true;
  readonly isNonRootPod?: true;
  readonly isOnlyRedis?: true;
  readonly hasDefaultLength?: true;
  readonly hasScriptFile?: true;
  readonly hasStartupProbe?: true;
  readonly hasSidecarSentinels?: true;
  readonly hasReplicaWorkload?: true;
  readonly hasExporter?: true;
  readonly hasWorker?: true;
  readonly hasUnrelated?: true;
  readonly hasPolicy?: true;
}

export interface Base {
  readonly name: string;
  /** Its share of the draws. */
  readonly weight: number;
  /** For a base of weight 0: the probability that it replaces the drawn one, so that most seeds stay as they are. */
  readonly chance?: number;
  readonly design: Partial<Design>;
  /** Left out for a healthy set-up. */
  readonly failingCheck?: CheckId;
  /** The causes that name the flaw. */
  readonly causes?: readonly CauseId[];
  /** Causes that are true of it, but name only a consequence. */
  readonly consequences?: readonly CauseId[];
  /** The faults that must all lead to the same advice. Only `drawBroken` draws one. */
  readonly faults?: readonly [Partial<Design>, ...Partial<Design>[]];
  /** The rows that it survives besides the default one. A known-bad set-up keeps its own. */
  readonly otherRows?: readonly [string, ...string[]];
}

export const plainDesign: Design = {
  topology: 'single',
  row: 'held-delete',
  storage: 'claim',
  name: 'redis',
  labelKey: 'app',
  port: 6379,
  image: 'redis:7.0',
  settingsIn: 'arguments',
  podName: '$HOSTNAME',
  readiness: 'synced',
  readinessDelaySeconds: 0,
  probePeriodSeconds: 2,
  failureTimeoutMs: 5000,
};

export const heldDelete = { row: 'held-delete' };
export const plainDelete = { row: 'plain-delete' };
export const kill = { row: 'process-kill' };

const podRows = [
  'plain-delete',
  'rolling-restart',
  'long-outage',
  'process-kill',
  'container-restart',
  'stall',
  'delay',
  'dns',
  'busy-script',
] as const;
/** Their disks are loop devices. */
export const rootRows: readonly string[] = ['disk-stall', 'power-loss'];
const failoverRows = [...podRows, 'partition', 'process-pause', 'failover'] as const;

/**
 * Where a replica can take over, the disk rows and `all-delete` have no known verdict: it depends on
 * which server returns first. Only the Sentinel set-up is placed so that it survives a lost node.
 */
export const bases: readonly Base[] = [
  {
    name: 'single',
    weight: 11,
    design: {},
    otherRows: [...podRows, 'all-delete', 'disk-full', 'disk-stall', 'power-loss'],
  },
  {
    name: 'single-no-persistence',
    weight: 1,
    design: { storage: 'unused-claim' },
    failingCheck: 'data-kept',
    causes: ['only-copy-not-persisted'],
    faults: [heldDelete, plainDelete, kill],
  },
  {
    name: 'single-empty-dir',
    weight: 1,
    design: { storage: 'empty-dir' },
    failingCheck: 'data-kept',
    causes: ['only-copy-not-persisted'],
    faults: [heldDelete, plainDelete],
  },
  {
    name: 'single-ready-too-late',
    weight: 2,
    design: { row: 'plain-delete', readinessDelaySeconds: 20, outageBudgetSeconds: 10 },
    failingCheck: 'outage-within-budget',
    causes: ['slow-readiness'],
  },
  {
    name: 'single-app-connects-once',
    weight: 1,
    design: { web: 'connects-once' },
    failingCheck: 'probe-recovers',
    causes: ['probe-not-recovered'],
  },
  {
    name: 'single-rolling-update',
    weight: 0,
    chance: 0.025,
    design: { row: 'rolling-restart', isDeployment: true, hasRollingUpdate: true },
    failingCheck: 'counter-continuity',
    causes: ['writes-to-old-master', 'replacement-started-early'],
  },
  {
    name: 'single-wrong-target-port',
    weight: 0,
    chance: 0.025,
    design: { hasWrongTargetPort: true, hasWorker: true },
    failingCheck: 'topology-formed',
    causes: ['service-leads-nowhere'],
  },
  {
    name: 'replicated',
    weight: 4,
    design: { topology: 'replicated' },
    otherRows: [...podRows, 'partition', 'all-delete'],
  },
  {
    name: 'replicated-empty-dir',
    weight: 1,
    design: { topology: 'replicated', storage: 'empty-dir' },
    failingCheck: 'data-kept',
    causes: ['master-restarted-empty'],
    faults: [heldDelete, plainDelete],
  },
  {
    name: 'sentinel',
    weight: 6,
    design: { topology: 'sentinel' },
    otherRows: [...failoverRows, 'sentinel-delete', 'node-drain', 'node-stop', 'zone-outage'],
  },
  {
    name: 'sentinel-waits-too-long',
    weight: 1,
    design: { topology: 'sentinel', failureTimeoutMs: 15_000, outageBudgetSeconds: 8 },
    failingCheck: 'outage-within-budget',
    causes: ['slow-failure-detection'],
  },
  {
    name: 'sentinel-service-stays-behind',
    weight: 0,
    chance: 0.04,
    design: { topology: 'sentinel', hasPinnedService: true, hasWorker: true, isOnlyRedis: true },
    failingCheck: 'routes-kept',
    causes: ['route-leads-to-replica', 'service-not-updated'],
    consequences: ['workload-refused'],
  },
  { name: 'cluster', weight: 3, design: { topology: 'cluster' }, otherRows: failoverRows },
  {
    name: 'cluster-empty-dir',
    weight: 1,
    design: { topology: 'cluster', storage: 'empty-dir' },
    failingCheck: 'identity-kept',
    causes: ['nodes-conf-lost'],
    consequences: ['no-replicas', 'old-node-not-forgotten'],
  },
];

/** `run --crash`: the default deletions, and then a kill. */
export const crashRow = 'delete-and-crash';

export function canFailOver({ topology }: Design): boolean {
  return topology === 'sentinel' || topology === 'cluster';
}
