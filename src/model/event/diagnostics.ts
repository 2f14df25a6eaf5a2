/**
 * What containers and Kubernetes said about trouble. It is shown beside failures. It makes no check
 * fail, but can rule out that a slow host did.
 */
export type DiagnosticEvent = LogExcerptEvent | KubeWarningEvent | LivenessRestartsEvent;

/** How often a liveness probe has had a container restarted in this run so far. */
interface LivenessRestartsEvent {
  readonly kind: 'liveness-restarts';
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly count: number;
}

/** The decisive lines of a container's log, the oldest first, without secrets. */
interface LogExcerptEvent {
  readonly kind: 'log-excerpt';
  /** `exit`: why it ended or is not ready. `sync`: failed syncs since the fault. */
  readonly about: 'exit' | 'sync';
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
