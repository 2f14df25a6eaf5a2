/** The interface through which a run reaches Kubernetes. */
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { LogReader } from '../model/kube/log-read.ts';
import type { ProbeCount } from '../model/kube/pod.ts';
import type { ProviderName } from '../model/plan.ts';
import type { ProviderTraits } from '../model/provider-traits.ts';
import type { PullRefusal, ReplacedImage } from '../model/report.ts';
import type { ProcessResult } from '../platform/process.ts';
import type { StalledDisk } from './disk-stall.ts';
import type { Disturbance, DisturbanceProof, Disturbed, PodRef } from './disturbance.ts';
import type { RefusedDns } from './dns-refusal.ts';

/**
 * Things that only some providers can do. A fault names those that it needs, and is refused before
 * the start if one is missing.
 */
export type Capability =
  | 'hold'
  | 'address-reuse'
  | 'claim-delete'
  | 'own-data'
  | 'process-signal'
  | 'restart-timing'
  | 'node-access'
  | 'packet-delay'
  | 'node-power'
  | 'disk-space'
  | 'disk-power'
  | 'eviction'
  | 'workload-scale';

/**
 * Keeps the successor of a deleted pod from starting until it is released. It can be serialised,
 * because it goes into the journal.
 */
export interface HoldRef {
  readonly pod: string;
  readonly uid: string;
  readonly finalizer: string;
}

/** The address that a stopped pod had on a node, for the next pod of this name. */
export interface AddressOffer {
  readonly ip: string;
  readonly node: string;
  readonly pod: string;
}

/** A Deployment whose number of pods was changed. */
export interface Scaled {
  readonly before: number;
  /**
   * Restores the previous number. Idempotent.
   * @returns what was not as expected at that moment, or null
   */
  restore(signal: AbortSignal): Promise<string | null>;
}

/** Whether the API evicted the pod; `reason` is its own message about the disruption budget. */
export type EvictionAnswer =
  { readonly evicted: true } | { readonly evicted: false; readonly reason: string };

/**
 * How to undo an action, written to the journal before it. Plain JSON, where `kind` names its
 * handler, for example `{kind: 'kind-cluster', name}`, `{kind: 'hold', provider, pod, uid,
 * finalizer, kubeconfig}`, `{kind: 'process', pid, startTicks}`.
 */
export interface Undo {
  readonly kind: string;
  readonly [field: string]: unknown;
}

/** Where undos are kept. `record` resolves once the entry is on disk; `done` marks it as done. */
export interface UndoLog {
  record(undo: Undo): Promise<string>;
  done(id: string): Promise<void>;
}

export interface ProviderEnvironment {
  readonly provider: ProviderName;
  readonly kubernetes: string;
  /**
   * Ignored fields, images replaced by local programs, and other differences from a real cluster.
   */
  readonly fidelity: readonly string[];
  /** The differences that leave a part of the set-up untested. */
  readonly gaps?: readonly string[];
  /** Which requests were lowered, in one line. */
  readonly loweredRequests?: string;
  readonly replacedImages?: readonly ReplacedImage[];
}

/** Finds out whether our own nodes can have an image, before a pod needs it. */
export interface ImagePulls {
  /**
   * Has a node pull the image, unless the node has it.
   * @param logins pull secrets
   * @returns null if the node has it now, is rate-limited, or gives no answer in time
   */
  refusalOf(
    image: string,
    logins: readonly KubeObject[],
    signal: AbortSignal,
  ): Promise<PullRefusal | null>;
  /** Copies the image to the nodes, if this host has it or can pull it with the user's login. */
  loadFromHost(image: string, signal: AbortSignal): Promise<boolean>;
}

/** What Helm needs to install charts on a real API server. */
export interface Releases {
  readonly target: { readonly kubeconfig: string | null; readonly context: string };
  /** The rights that Helm lacks for a release of these objects, as `VERB RESOURCE`. */
  missingRights(objects: readonly KubeObject[], signal: AbortSignal): Promise<readonly string[]>;
  /**
   * To be called before Helm changes anything. Refuses what `apply` would refuse to touch, and
   * records the release's undo.
   */
  admit(release: string, objects: readonly KubeObject[], signal: AbortSignal): Promise<void>;
}

/** The bounded file system that each claim gets in a run with a disk fault. */
export interface DiskOptions {
  readonly sizeBytes: number;
  /** The disk must be able to drop unsynced bytes, which takes a block device. */
  readonly losesPower: boolean;
}

/** What every provider is opened with. */
export interface ProviderOptions {
  /** The only namespace that the run works in. */
  readonly namespace: string;
  readonly undo: UndoLog;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
  /** What will be applied, so that our rights can be checked before anything is created. */
  readonly applied?: readonly KubeObject[];
  /** What Helm would install, hooks included; left out without a chart. */
  readonly released?: readonly KubeObject[];
  /** Only for an existing set-up: which pods belong to it, and whether they may be broken. */
  readonly adopted?: {
    readonly has: (pod: KubeObject) => boolean;
    readonly breakable: boolean;
  };
}

/**
 * A place to run manifests, with the objects of the Kubernetes API. All calls work in one
 * namespace. Every call has its own deadline and takes an AbortSignal. It fails with an
 * InfrastructureError, or with a UsageError for an object that the API would refuse as invalid.
 */
export interface Provider extends LogReader {
  readonly name: ProviderName;
  readonly namespace: string;
  readonly capabilities: ReadonlySet<Capability>;
  readonly traits: ProviderTraits;
  /** Set where `apply` changes objects, as to lower requests. What Helm installs must go through it too. */
  readonly fitRequests?: (object: KubeObject) => KubeObject;
  /** Left out where the nodes are not ours, or pull nothing. */
  readonly pulls?: ImagePulls;
  /** Set where `apply` replaces images. What Helm installs must go through it too. */
  readonly replaceImages?: (
    objects: readonly KubeObject[],
    signal: AbortSignal,
  ) => Promise<readonly KubeObject[]>;
  /**
   * The kubeconfig with which programs on this host reach the API server; left out when they
   * cannot.
   */
  readonly kubeconfig?: string | null;
  /** Left out where Helm cannot reach an API server. */
  readonly releases?: Releases;
  environment(): ProviderEnvironment;
  /**
   * Server-side apply in order. Resolves when every object is accepted, which is before it is
   * ready.
   */
  apply(objects: readonly KubeObject[], signal: AbortSignal): Promise<void>;
  /**
   * Deletes everything in our namespace that matches the label selector, of all kinds that this
   * interface knows.
   */
  remove(selector: string, signal: AbortSignal): Promise<void>;
  /** `kind` as in YAML: `Pod`, `Service`, `StatefulSet`, `EndpointSlice`, `Event`, `Node`, `Job`… */
  list(kind: string, selector: string | null, signal: AbortSignal): Promise<readonly KubeObject[]>;
  /**
   * Every pod in the namespace, including the foreign pods that `list` hides. Absent if `list`
   * hides none.
   */
  allPods?(signal: AbortSignal): Promise<readonly KubeObject[]>;
  /** The objects of a kind in all namespaces. Left out where Kubernetes is imitated. */
  listEverywhere?(kind: string, signal: AbortSignal): Promise<readonly KubeObject[]>;
  /**
   * Runs a command in a container, without a shell. A non-zero exit code is a result and not an
   * error. After `timeoutMs` it fails with a DeadlineError, and the remote process is killed where
   * that is possible. With `tailBytes`, only so much of the end of each output is kept. Kubernetes
   * before 1.30 cannot close `stdin`, so there it is refused without `stdinMayStayOpen`.
   */
  exec(
    pod: string,
    container: string,
    argv: readonly string[],
    options: {
      readonly stdin?: Buffer;
      readonly stdinMayStayOpen?: boolean;
      readonly timeoutMs: number;
      readonly tailBytes?: number;
    },
    signal: AbortSignal,
  ): Promise<ProcessResult>;
  /** The container's stdout and stderr together; `''` when it never started. */
  logs(
    pod: string,
    container: string,
    options: { readonly previous?: boolean },
    signal: AbortSignal,
  ): Promise<string>;
  /**
   * Deletes the pod with this uid. With `graceSeconds` null, the pod's own grace period applies.
   * With `hold`, the pod first gets a finalizer (whose undo is recorded before that), and the
   * HoldRef is returned; this needs a StatefulSet as owner. Resolves when the API has accepted the
   * deletion.
   */
  deletePod(
    pod: { readonly name: string; readonly uid: string },
    options: {
      readonly graceSeconds: number | null;
      readonly hold: boolean;
      /** The operator that owns the pod is scaled down, so nobody creates another. */
      readonly ownerAway?: boolean;
      /** Allows a second hold in an ordered StatefulSet: no pod is awaited until both have ended. */
      readonly besideOthers?: boolean;
    },
    signal: AbortSignal,
  ): Promise<HoldRef | null>;
  /**
   * Evicts the pod with this uid, as a drain does. This is a graceful delete that a
   * PodDisruptionBudget may refuse, which is an answer and not an error.
   */
  evictPod(
    pod: { readonly name: string; readonly uid: string },
    signal: AbortSignal,
  ): Promise<EvictionAnswer>;
  /**
   * Deletes the `claimsOfDisk` with their data. They disappear with the pod, and a StatefulSet
   * then creates empty ones. Needs the capability `claim-delete`.
   * @returns the claims' names
   */
  deleteClaims?(
    pod: { readonly name: string; readonly uid: string; readonly container?: string | undefined },
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  /**
   * Sends a signal to the container's first process from outside its PID namespace, because inside
   * the kernel ignores a SIGKILL for PID 1 (pid_namespaces(7)). Needs `process-signal`.
   */
  signalProcess?(
    pod: { readonly name: string; readonly uid: string },
    container: string,
    name: 'SIGKILL' | 'SIGTERM',
    signal: AbortSignal,
  ): Promise<void>;
  /** Makes the container's next restart wait this long, in place of any back-off. Needs `restart-timing`. */
  delayRestart?(
    pod: PodRef,
    container: string,
    delayMs: number,
    signal: AbortSignal,
  ): Promise<void>;
  /** Ends that wait now. */
  endRestartDelay?(pod: PodRef, signal: AbortSignal): Promise<void>;
  /**
   * Disturbs the pod from its node. Before that, records the undo and sets a timer on the node,
   * which heals the pod after `healAfterMs` even if this process dies. Needs `node-access`.
   */
  disturb?(
    pod: PodRef,
    disturbance: Disturbance,
    options: { readonly faultId: string; readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<Disturbed>;
  /** Refuses the lookups of every pod that is created from now on. It heals as `disturb` does. */
  refuseDns?(
    options: { readonly name: string; readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<RefusedDns>;
  /**
   * Breaks a worker node with all its pods. `stop` is a power failure. `cut` disconnects the node,
   * while its pods go on and reach each other (embedded only). The node comes back after
   * `healAfterMs`, even if this process is gone; on embedded the node then ends too. Only with
   * `node-power`.
   */
  breakNode?(
    node: string,
    how: 'stop' | 'cut',
    options: { readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Gives every claim that is created from now on a disk: a bounded file system of its own. Needs
   * `disk-space`, and `disk-power` for `losesPower`.
   */
  provideDisks?(options: DiskOptions, signal: AbortSignal): Promise<void>;
  /**
   * Syncs every disk. A set-up that is seconds old has unsynced files from its first start, which
   * the kernel would long have written in production.
   */
  syncDisks?(signal: AbortSignal): Promise<void>;
  /** Freezes a claim's disk, so that every write to it waits. Needs `disk-power`. */
  stallDisk?(
    disk: { readonly node: string; readonly claim: string; readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<StalledDisk>;
  /**
   * Like `breakNode` with `stop`, and the disks on the node also lose every byte that was not
   * synced. `healNode` ends it. Needs `disk-power`.
   */
  cutPower?(
    node: string,
    options: { readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Whether the last `cutPower` kept a synced file on the claim's disk and dropped an unsynced one.
   * It can be asked once `healNode` has resolved.
   */
  powerLossProof?(claim: string, signal: AbortSignal): Promise<DisturbanceProof>;
  /**
   * Adds labels to a node, which the next run on this cluster does not find. Left out where the
   * nodes are not ours.
   */
  labelNode?(
    node: string,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void>;
  /** The counters of our namespace's probes on a node; left out where no Event is dropped. */
  probeCounts?(node: string, signal: AbortSignal): Promise<readonly ProbeCount[]>;
  /** Has the kubelet update the pod's mounted files now. Left out where it does, or is not ours. */
  refreshPod?(pod: string, signal: AbortSignal): Promise<void>;
  /** The latest lines of the kubelet's own log on a node; left out without access to nodes. */
  kubeletLog?(node: string, signal: AbortSignal): Promise<string>;
  /**
   * From now on no pod in the pod network reaches an address outside the cluster, even on a node
   * that restarts. On the user's cluster this holds for the pods from their files, which stay inside
   * the run. Left out where that cannot be ensured.
   * @throws InfrastructureError if the user's cluster would let them out
   */
  confine?(signal: AbortSignal): Promise<void>;
  /** What was refused and created since `confine`. Left out where no connection can leave at all. */
  readConfinement?(signal: AbortSignal): Promise<{
    readonly refused: readonly RefusedConnection[];
    readonly pods: readonly KubeObject[];
    readonly volumes: readonly KubeObject[];
    /** What the provider itself has seen to get past it. */
    readonly gaps?: readonly string[];
  }>;
  /**
   * Until the result is disposed of, an address that a Service declares as its own leads the pods
   * to that Service. The addresses in `declared` never lead outside, even before their Service exists.
   */
  routeOwnAddresses?(
    declared: readonly KubeObject[],
    signal: AbortSignal,
  ): Promise<AsyncDisposable | null>;
  /**
   * Until the result is disposed of, the pod gets this address when it starts on that node. On kind
   * any pod that starts there first takes it. Needs `address-reuse`.
   * @throws InfrastructureError when the address stays in use
   */
  offerAddress?(offer: AddressOffer, signal: AbortSignal): Promise<AsyncDisposable>;
  /** Brings the node back. Idempotent. */
  healNode?(node: string, signal: AbortSignal): Promise<void>;
  /**
   * Changes the number of pods of a Deployment, whoever applied it, and nothing else; the undo is
   * recorded first. Needs `workload-scale`.
   */
  scale?(deployment: string, replicas: number, signal: AbortSignal): Promise<Scaled>;
  /** Removes the finalizer; no error when the pod is already gone. */
  release(hold: HoldRef, signal: AbortSignal): Promise<void>;
  /**
   * Waits until a LoadBalancer Service has an address that this host can reach, and returns it.
   * `servicePort` is the number of one of its ports, by default the first. On kubeconfig a Service of
   * another type is reached by port-forward.
   */
  endpoint(
    service: string,
    signal: AbortSignal,
    servicePort?: number,
  ): Promise<{ readonly host: string; readonly port: number }>;
  /**
   * Opens a port on this host that leads to one of our pods, on a real cluster through the API
   * server and once the pod is ready. It is for connections that are not measured and need no
   * address of their own. Missing where pods cannot be reached like this.
   */
  forward?(
    pod: string,
    port: number,
    signal: AbortSignal,
  ): Promise<{ readonly host: string; readonly port: number }>;
  /**
   * Like `endpoint`, but by port-forward whatever the Service's type. Left out where every
   * LoadBalancer gets an address that this host reaches.
   */
  readonly forwardService?: Provider['endpoint'];
  /**
   * From now on `dispose` heals and closes, but leaves what was created to the user. Its undo stays
   * in the journal, so that `clean` finds it. Has no effect where everything ends with the tool.
   */
  keep(): void;
  /**
   * Releases all holds and ends everything that was started. Idempotent; never throws because
   * something is already gone.
   */
  dispose(): Promise<void>;
}

export interface RefusedConnection {
  /** The address of the pod. */
  readonly source: string;
  readonly host: string;
  readonly port: number;
}
