import type { Placement } from '../kube/placement.ts';
import type { PodState } from '../kube/pod.ts';

/** What Kubernetes said about pods and Services, and what their manifests ask for. */
export type KubeEvent =
  | ConfinementEvent
  | ClosedServicesEvent
  | PodEvent
  | PodGoneEvent
  | ListedEvent
  | AllowanceEvent
  | StandInSecretsEvent
  | SnapshotChangesEvent
  | PlacementEvent
  | PreStopEvent
  | HookFailedEvent
  | UnprobedEvent
  | EndpointEvent
  | PodLogEvent;

/** A pod was seen for the first time or its state changed, according to Kubernetes. */
export interface PodEvent {
  readonly kind: 'pod';
  readonly pod: PodState;
  /**
   * `redis`: a pod under test with a data server. `sentinel`: one with only a Sentinel. `app`,
   * `observer`: ours, or the user's app.
   */
  readonly part: 'redis' | 'sentinel' | 'app' | 'observer' | 'other';
  /** The sequence number among the pod's events, from 1 without gaps. Absent in old versions. */
  readonly turn?: number;
}

interface PodGoneEvent {
  readonly kind: 'pod-gone';
  readonly name: string;
  readonly uid: string;
  readonly turn?: number;
}

/**
 * Proof that the pods were polled, recorded every second: Kubernetes has just listed them, and each
 * is as its event (PodEvent) with this `turn` says.
 */
interface ListedEvent {
  readonly kind: 'listed';
  readonly pods: readonly { readonly uid: string; readonly turn: number }[];
  /**
   * Set if every pod and EndpointSlice has the uid and resourceVersion of the previous such event.
   * It is when this list was requested, µs since run start, because its answer may have been read
   * much later. Old versions did not record it.
   */
  readonly unchangedUntilUs?: number;
  /** The run waited for this list, and then injected a fault. */
  readonly beforeFault?: true;
}

/**
 * How long healthy Redis pods may take to be ready according to their manifests; recorded once, at
 * the start.
 */
export interface AllowanceEvent {
  readonly kind: 'allowance';
  /** For one pod, from the start of its containers, ms. */
  readonly podMs: number;
  /** The same for a pod that runs only a Sentinel. Old versions did not record it. */
  readonly sentinelMs?: number;
  /** For all pods together, ms. */
  readonly allMs: number;
  /** The next pod is created only when the one before it is ready. */
  readonly ordered: boolean;
}

/** The Secrets that `--only-redis` made up, if any. Old versions did not record it. */
interface StandInSecretsEvent {
  readonly kind: 'stand-in-secrets';
  readonly names: readonly string[];
}

/** Recorded only for a snapshot whose own changes may make the set-up fail. */
interface SnapshotChangesEvent {
  readonly kind: 'snapshot-changes';
  /** The changes, and what would decide. */
  readonly message: string;
}

/** Recorded once the set-up has formed, and only where there are several nodes. */
interface PlacementEvent extends Placement {
  readonly kind: 'placement';
}

/** The preStop hook of a fault's target failed, or on embedded did not finish. */
interface HookFailedEvent {
  readonly kind: 'hook-failed';
  readonly faultId: string;
  readonly pod: string;
  /** Null when Kubernetes does not tell. */
  readonly container: string | null;
  /** The end of the hook's output, without secrets; empty when that is not available. */
  readonly lines: readonly string[];
}

/**
 * The containers of Redis pods with a preStop hook; recorded at the start, and before a fault those
 * that only the running pods show.
 */
interface PreStopEvent {
  readonly kind: 'pre-stop';
  readonly containers: readonly string[];
  /** The running containers whose hook has a failover command, as `PODUID/CONTAINER`. */
  readonly withFailover?: readonly string[];
}

/**
 * Liveness probes that could not be waited for, so their reaction to this fault is unknown;
 * recorded before the fault, or after it for servers that came back.
 */
interface UnprobedEvent {
  readonly kind: 'unprobed';
  readonly faultId: string;
  readonly probes: readonly {
    readonly pod: string;
    readonly container: string;
    /**
     * `delayed`: the probe had not begun. `failing`: it had neither passed again nor killed.
     * `unreported`: its Events may have been missing.
     */
    readonly state: 'delayed' | 'failing' | 'unreported';
    /** When the probe would have answered, ms after this event. */
    readonly inMs: number;
  }[];
}

/** The ready addresses in a Service's EndpointSlices changed. */
interface EndpointEvent {
  readonly kind: 'endpoint';
  readonly service: string;
  readonly addresses: readonly string[];
  /** Set when the Service selects Redis pods by a role label that changes at run time. */
  readonly byRole?: true;
}

/**
 * The last lines of a pod that crashes or never becomes ready, the oldest first, without secrets.
 */
interface PodLogEvent {
  readonly kind: 'pod-log';
  readonly pod: string;
  readonly container: string;
  readonly lines: readonly string[];
}

/** The user's LoadBalancers and NodePorts that the run deployed as ClusterIP, except the load's. */
interface ClosedServicesEvent {
  readonly kind: 'closed-services';
  readonly names: readonly string[];
}

/** One reading of a run that was to be confined. */
interface ConfinementEvent {
  readonly kind: 'confinement';
  /** All that was seen so far to get past the confinement. */
  readonly gaps: readonly string[];
  readonly refused: readonly Refusal[];
  /** On the first reading: NetworkPolicies confine the pods, so no refusal is seen. */
  readonly byPolicy?: true;
}

/** A connection to the outside that a node refused. */
export interface Refusal {
  readonly host: string;
  readonly port: number;
  /** Null for a pod that is gone. `runs`: it has succeeded, or is ready and never restarted. */
  readonly pod: {
    readonly name: string;
    readonly uid: string;
    readonly workload: string;
    readonly runs: boolean;
  } | null;
}
