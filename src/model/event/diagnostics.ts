/**
 * What containers and Kubernetes said about trouble. It is shown beside failures. It makes no check
 * fail, but can rule out that a slow host did.
 */
export type DiagnosticEvent =
  | LogExcerptEvent
  | KubeWarningEvent
  | LivenessRestartsEvent
  | RepeatedErrorsEvent
  | HelloDeniedEvent;

/** A server's ACL LOG shows that it has denied the channel through which Sentinels find each other. */
interface HelloDeniedEvent {
  readonly kind: 'hello-denied';
  readonly pod: string;
}

/** How often a liveness probe has had a container restarted in this run so far. */
interface LivenessRestartsEvent {
  readonly kind: 'liveness-restarts';
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly count: number;
  /**
   * Set if a data server's container ended only by this probe, every failed attempt was refused at
   * one port of the pod itself, and no other program there may open that port. `lingerMs` is how
   * long the server may have run on after the last attempt.
   */
  readonly refused?: { readonly port: number; readonly lingerMs: number };
}

/** The error lines that a container has repeated since its last such event, without secrets. */
interface RepeatedErrorsEvent {
  readonly kind: 'repeated-errors';
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  /** The instance whose log was read, and how long that log was. */
  readonly restarts: number;
  readonly logChars: number;
  /** The most frequent first. */
  readonly errors: readonly RepeatedLine[];
}

export interface RepeatedLine {
  readonly text: string;
  readonly count: number;
  /** The line kept coming until the end of the log. */
  readonly isOngoing?: true;
}

/** The decisive lines of a container's log, the oldest first, without secrets. */
interface LogExcerptEvent {
  readonly kind: 'log-excerpt';
  /**
   * `exit`: why it ended or is not ready. `sync`: failed syncs since the fault.
   * `own-exit`: why it failed at the event's time, for a pod that may be gone by the end.
   * `other-exit`: its last lines when another container of the pod exited, at the event's time.
   * `load`: warnings while it loaded its files. `identity`: a Sentinel refused a peer's certificate.
   * `manager`: what a manager of the servers logged since its log was last read.
   */
  readonly about: 'exit' | 'sync' | 'load' | 'identity' | 'manager' | 'own-exit' | 'other-exit';
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly lines: readonly string[];
}

/** A Kubernetes Event of type Warning about a pod in trouble, or a workload that lacks pods. */
interface KubeWarningEvent {
  readonly kind: 'kube-warning';
  /** The name of the pod or the workload. */
  readonly object: string;
  /** The pod's; null for a workload. */
  readonly uid: string | null;
  /** Null when it is about the whole pod, or Kubernetes does not tell. */
  readonly container: string | null;
  /** `FailedMount`, `Unhealthy`, `FailedCreate`… */
  readonly reason: string;
  readonly message: string;
}
