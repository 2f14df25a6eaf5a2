import type { FaultPlan } from './fault-step.ts';
import type { CheckId } from './finding.ts';

export type ProviderName = 'embedded' | 'kind' | 'kubeconfig';
export const providerNames: readonly ProviderName[] = ['embedded', 'kind', 'kubeconfig'];

export type TopologyName =
  | 'cluster'
  | 'cluster-auth'
  | 'cluster-dns'
  | 'cluster-tls'
  | 'standalone'
  | 'sentinel'
  | 'sentinel-claims'
  | 'sentinel-proxy';
export const topologyNames: readonly TopologyName[] = [
  'cluster',
  'cluster-auth',
  'cluster-dns',
  'cluster-tls',
  'standalone',
  'sentinel',
  'sentinel-claims',
  'sentinel-proxy',
];

/** What a run should do, with all defaults filled in and all durations parsed. */
export interface Plan {
  readonly provider: ProviderPlan;
  readonly setup: SetupPlan;
  readonly faults: FaultPlan;
  readonly load: LoadPlan;
  readonly assert: AssertPlan;
  readonly seed: number;
  readonly reportDir: string;
  readonly keep: 'always' | 'on-failure' | 'never';
}

export interface ProviderPlan {
  /** `auto` is embedded where it can run, otherwise kind. */
  readonly name: ProviderName | 'auto';
  readonly nodes: number;
  /**
   * How long Kubernetes waits before it gives up a lost node and deletes its pods, ms; null as on a
   * real cluster.
   */
  readonly notReadyAfterMs: number | null;
  readonly evictAfterMs: number | null;
  readonly nodeImage: string | null;
  readonly kindVersion: string | null;
  readonly kubeconfig: string | null;
  readonly context: string | null;
  readonly allowContext: string | null;
  readonly namespace: string | null;
  /** Local images to load into the nodes of a kind cluster. */
  readonly loadImages: readonly string[];
  /** On kubeconfig: what gets a LoadBalancer although it would otherwise stay internal. */
  readonly expose?: readonly Exposable[];
  /** The address ranges (CIDR) that the LoadBalancers which we add admit; left out for all. */
  readonly sourceRanges?: readonly string[];
  /** `KEY=VALUE` annotations of those LoadBalancers. */
  readonly serviceAnnotations?: readonly string[];
}

/** `app` is the user's internal app, and `redis` the Services of a shipped topology. */
export const exposables = ['app', 'redis'] as const;
export type Exposable = (typeof exposables)[number];

/** Where to find a password. */
type PasswordSource =
  | { readonly kind: 'env'; readonly variable: string }
  | { readonly kind: 'secret'; readonly name: string; readonly key: string };

/**
 * Where to find a certificate: in a Secret that the servers mount (`auto`), a key in one of the
 * manifests' Secrets, or a file.
 */
export type CertificateSource =
  | { readonly kind: 'auto' }
  | { readonly kind: 'secret'; readonly name: string; readonly key: string }
  | { readonly kind: 'file'; readonly path: string };

/** Where to find a certificate and its private key: two keys in a Secret, or two files. */
export type KeyPairSource =
  | {
      readonly kind: 'secret';
      readonly name: string;
      readonly certificate: string;
      readonly key: string;
    }
  | { readonly kind: 'file'; readonly certificate: string; readonly key: string };

export interface SetupPlan {
  /** Null when the servers' answers should tell. */
  readonly topology: TopologyName | null;
  /** The user's file, folder or kustomization; null for the shipped manifests of the topology. */
  readonly manifests: string | null;
  /** The user's Helm chart instead of manifests: a folder or a packed file. */
  readonly chart: string | null;
  /** Values files of the chart. Reports of old versions have null or a single text here. */
  readonly values: readonly string[];
  /** `KEY=VALUE`, as for helm's `--set`. Old versions left it out. */
  readonly set?: readonly string[];
  /** The chart's release; left out for the name of its folder or file. */
  readonly releaseName?: string;
  /** Pairs for `NAME=NAME`, to run the same manifests with other images. */
  readonly images: readonly { readonly from: string; readonly to: string }[];
  /**
   * The node timeout (Sentinel: down-after-milliseconds) of the shipped manifests; null for the
   * user's own.
   */
  readonly nodeTimeoutMs: number | null;
  /** The StorageClass of the shipped manifests' claims; left out: the cluster's default. */
  readonly storageClass?: string;
  readonly form: 'auto' | 'tool' | 'self';
  readonly auth: PasswordSource | null;
  /** The ACL user whose password that is; null, and left out by old versions: the default user. */
  readonly authUser?: string | null;
  /**
   * The Sentinels' own password; null, or left out by old versions, when it is the servers'
   * password or none.
   */
  readonly sentinelAuth?: PasswordSource | null;
  /**
   * The CA of the servers' certificates; null, or left out by old versions, when they do not use
   * TLS.
   */
  readonly tls?: CertificateSource | null;
  /** Our client certificate; null, or left out by old versions, when the servers ask for none. */
  readonly tlsClient?: KeyPairSource | null;
  /** The label selector of the Redis pods; null when they should be found by what runs in them. */
  readonly selector: string | null;
  /** The container of these pods that runs the server; null, or left out, when it should be found. */
  readonly container?: string | null;
  /** The server's port; null, or left out, when it should be found. */
  readonly port?: number | null;
  /**
   * True when the set-up already runs in the namespace, so that nothing of it is created. Old
   * versions left it out, meaning false.
   */
  readonly existing?: boolean;
  /** What is done before the set-up is created. Old versions left it out. */
  readonly steps?: readonly SetupStep[];
}

/** Whether the set-up consists of our shipped manifests. */
export function isShipped({
  manifests,
  chart,
  existing = false,
}: Pick<SetupPlan, 'manifests' | 'chart' | 'existing'>): boolean {
  return manifests === null && chart === null && !existing;
}

/** Whether the set-up, or a step before it, is a Helm chart. */
export function hasChart({ chart, steps = [] }: Pick<SetupPlan, 'chart' | 'steps'>): boolean {
  return chart !== null || steps.some((step) => step.chart !== undefined);
}

/**
 * Something that must exist before the set-up is created, usually an operator. One of the first
 * three fields is set.
 */
export interface SetupStep {
  readonly manifests?: string;
  readonly chart?: string;
  /** A shell command for this host, run with `KUBECONFIG` and `NAMESPACE` set. */
  readonly command?: string;
  /** Values files of the chart. */
  readonly values?: readonly string[];
  /** `KEY=VALUE`, as helm's `--set`. */
  readonly set?: readonly string[];
  /** Objects to wait for, besides the step's own CustomResourceDefinitions and Deployments. */
  readonly waitFor?: readonly AwaitedObject[];
}

/** An object and the status condition that must be True. */
export interface AwaitedObject {
  readonly kind: string;
  readonly name: string;
  readonly condition: string;
}

export interface LoadPlan {
  /**
   * Requests per second over all keys, sent on schedule whether or not earlier ones were answered.
   */
  readonly rate: number;
  readonly requestTimeoutMs: number;
  readonly maxInFlight: number;
  /** The name of the user's LoadBalancer Service; null means `hit-counter-lb`. */
  readonly service: string | null;
  /**
   * A regular expression whose first group is the number on the user's page; null for our own app.
   */
  readonly pattern: string | null;
  /**
   * The name or number of the Service's port that serves the page; null when it should be found.
   */
  readonly port: string | null;
  /** The path of the user's page; null means `/`. */
  readonly path: string | null;
  /** The key in which the user's page counts; null when it should be found, trying `hits` first. */
  readonly key: string | null;
  /** The Service at which our own app is a plain client; left out: as the topology has it. */
  readonly through?: string;
  /** How many replicas must have a write before our own app acknowledges it; left out: none. */
  readonly waitReplicas?: number;
  /** How many pods of our own app carry the load; left out: two. */
  readonly pods?: number;
}

export interface AssertPlan {
  /** Null means the upper end of the prediction + 3 s. */
  readonly outageBudgetMs: number | null;
  /** Null, or left out by old versions, means 60 s plus what the pods' own probes allow. */
  readonly greenWithinMs?: number | null;
  readonly loss: 'strict' | 'window';
  /**
   * Checks that must fail for the run to pass; empty, or left out by old versions, when none may
   * fail.
   */
  readonly mustFail?: readonly CheckId[];
}
