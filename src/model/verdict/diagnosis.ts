import type { RepeatedLine } from '../event/diagnostics.ts';
import type { PodEvent } from '../event/kube.ts';

/** What Redis and Kubernetes themselves said during the start or after one fault. */
export interface Diagnosis {
  /** Sentinels first, since servers may wait for them. The fault's own kill is left out. */
  readonly exits: readonly ContainerExit[];
  readonly blocked: readonly BlockedStart[];
  readonly syncs: readonly FailedSync[];
  /** The most frequent first. The run's own probes cause a few too. */
  readonly errors: readonly CountedError[];
  readonly addresses: readonly ForeignAddress[];
  readonly repeats?: readonly RepeatedError[];
  /** The warnings of servers while they loaded their files. */
  readonly loads?: readonly PodLines[];
  /** What the managers of the servers logged since the fault. */
  readonly managers?: readonly PodLines[];
  /** What the servers' ACLs denied since the fault, a sentence each. */
  readonly denials?: readonly string[];
  /** The Sentinels that have refused a peer's certificate. */
  readonly refusedPeers?: readonly PodLines[];
  /** The pods whose servers have denied the Sentinels their channel. */
  readonly deniesHello?: readonly string[];
}

export interface PodLines {
  readonly pod: string;
  readonly lines: readonly string[];
}

/** An error line that one container logged again and again. */
export interface RepeatedError extends RepeatedLine {
  readonly pod: string;
  readonly container: string;
  readonly part: PodEvent['part'];
  readonly workload: string;
}

export interface ContainerExit {
  readonly pod: string;
  readonly container: string;
  readonly part: PodEvent['part'];
  readonly workload: string;
  readonly exitCode: number;
  /** `Error`, `OOMKilled`, `Completed`… */
  readonly reason: string;
  readonly restarts: number;
  /**
   * The container was ready at the end. A crash-looping container without a probe is also briefly
   * ready.
   */
  readonly runsAgain: boolean;
  /** Its decisive log lines. */
  readonly lines: readonly string[];
  /** Kubernetes Events, as `REASON: MESSAGE`. */
  readonly warnings: readonly string[];
}

/** A container that never exited and does not serve, or a pod or workload that has none yet. */
export interface BlockedStart {
  /** The name of the pod or the workload. */
  readonly object: string;
  readonly container: string | null;
  readonly workload: string;
  /** Absent for a workload without pods. */
  readonly part?: PodEvent['part'];
  readonly state: 'no-pod' | 'not-started' | 'initializing' | 'not-ready' | 'no-answer';
  /** From the pod's status and Kubernetes Events, as `REASON: MESSAGE`. */
  readonly reasons: readonly string[];
  readonly lines: readonly string[];
}

/** A replica without a link to its master, or that master. */
export interface FailedSync {
  readonly pod: string;
  readonly role: 'replica' | 'master';
  readonly lines: readonly string[];
}

/** One kind of error reply, by INFO errorstats. */
export interface CountedError {
  /** `NOSCRIPT`, `READONLY`… */
  readonly name: string;
  readonly count: number;
  readonly pods: readonly string[];
}

/**
 * The error replies that come from a server's role, limits or logins, however fast the host is.
 * MOVED and NOSCRIPT are normal, and a slow host can cause NOREPLICAS, LOADING and CLUSTERDOWN.
 */
const refusals = ['READONLY', 'OOM', 'MISCONF', 'WRONGPASS', 'NOAUTH', 'NOPERM'];

export function isRefusal(error: string): boolean {
  return refusals.includes(error);
}

export function quotesRefusal(text: string): boolean {
  return text.split(/\W+/).some(isRefusal);
}

/** An address to which servers send clients, and which is no pod's. */
export interface ForeignAddress {
  readonly address: string;
  /** The pods that announce it. */
  readonly by: readonly string[];
  /** Why the run could not connect there; null when it did not try, or something answered. */
  readonly error: string | null;
}
