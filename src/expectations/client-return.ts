/** How long a client's pod may take to come back from an outage before its budgets begin. */

/** Client libraries double their pause between two attempts, commonly up to this, ms. */
export const longestRetryMs = 30_000;

/** The kubelet's longest back-off, and time for a slow start after it, ms. */
export const longestReturnMs = 600_000;

/** A client's pod, some time after Redis has begun to accept it again. */
export interface ReturningPod {
  readonly isInBackOff: boolean;
  /** Whether the kubelet has started one of its containers since the healing. */
  readonly wasRestarted: boolean;
  /** The pod is ready and, if its workload was connected before the fault, connected again. */
  readonly isBack: boolean;
  /** Since the first such start, or else since the healing. */
  readonly waitedMs: number;
}

/** Whether the pod has not had its chance yet: one start against Redis, and time to connect. */
export function isStillReturning(pod: ReturningPod, allowedMs: number): boolean {
  return pod.isInBackOff ? !pod.wasRestarted : !pod.isBack && pod.waitedMs < allowedMs;
}
