import { type PodState, workloadOf } from '../kube/pod.ts';
import type { TypeOf } from '../schema/nodes.ts';
import type { workloadResult } from '../schema/workload-results.ts';
import type { CheckExemption } from '../verdict/exemption.ts';
import type { Place } from '../verdict/fix.ts';

/** One row of the table "Your workloads". */
export type WorkloadResult = TypeOf<typeof workloadResult>;

/** What was recorded about the user's workloads, besides the states of their pods. */
export type WorkloadEvent =
  | WorkloadsEvent
  | JobEvent
  | WorkloadsWatchedEvent
  | WorkloadLogEvent
  | WorkloadRefusedEvent
  | WorkloadRepeatsEvent
  | UnwatchedEvent;

/** A workload of the user's that runs no Redis server, as its manifest describes it. */
export interface DeclaredWorkload {
  /** `KIND/NAME`, as `workloadNameOf` gives it. */
  readonly name: string;
  /**
   * Where the workload's route leads, as `Service redis`; null without one. Old versions also named
   * a Secret.
   */
  readonly names: string | null;
  /**
   * The workload is a part of the set-up: a proxy, an operator, an exporter, or a Job that forms or
   * repairs Redis.
   */
  readonly supportsRedis?: true;
  /** It addresses this Redis and may change Services or pods. It is still watched as a client. */
  readonly steersTraffic?: true;
  /** The plan's upgrade replaces or removes its pods. */
  readonly upgraded?: true;
  /**
   * The plan's upgrade adds the workload or replaces its pods, and the run waits for the new ones.
   */
  readonly deployedByUpgrade?: true;
  readonly place?: Place;
}

/** The user's workloads right before a fault; left out when there are none. */
interface WorkloadsEvent {
  readonly kind: 'workloads';
  readonly faultId: string;
  readonly workloads: readonly DeclaredWorkload[];
  /** Announces that the last wait includes the exempt clients, which earlier releases left out. */
  readonly awaitsExempt?: true;
  /** Announces that the run looks for proof that each client works, which earlier releases did not. */
  readonly needsProof?: true;
}

/** A Job was seen for the first time, or its state changed. */
export interface JobEvent {
  readonly kind: 'job';
  readonly name: string;
  /** `running` includes the back-off between two of its pods. */
  readonly state: 'running' | 'suspended' | 'complete' | 'failed';
  /** Why the Job failed, such as `BackoffLimitExceeded`; otherwise null. */
  readonly reason: string | null;
  /** The CronJob that created the Job. */
  readonly cronJob?: string;
  /**
   * The Job was deleted before its end was seen. It stays `running` unless an Event gave its
   * result.
   */
  readonly deleted?: true;
}

/** The end of a wait for the workloads: after a fault, and again before the next one or the drain. */
interface WorkloadsWatchedEvent {
  readonly kind: 'workloads-watched';
  readonly faultId: string;
  /** By when the workloads had to be ready again, µs since run start. */
  readonly deadlineUs: number;
  /** Why the Jobs could not be listed at this moment; left out when they were. */
  readonly failure?: string;
  /** The workloads that were shown to work. Releases that did not wait for that proof left it out. */
  readonly working?: readonly string[];
  /** This was the last wait of the run. */
  readonly final?: true;
}

/** The last lines of a container that ended or was not ready after a fault, without secrets. */
interface WorkloadLogEvent {
  readonly kind: 'workload-log';
  readonly faultId: string;
  readonly pod: string;
  readonly container: string;
  readonly lines: readonly string[];
  /** The container's run, if it ended with code 0, no Redis error and no failed liveness probe. */
  readonly orderlyRun?: string;
}

/** A running pod kept logging a refusal by Redis, from the recovery until after the deadline. */
interface WorkloadRefusedEvent {
  readonly kind: 'workload-refused';
  readonly faultId: string;
  readonly workload: string;
  readonly pod: string;
  /** The reply's code, such as `READONLY`, or `noConnection` for a pod that reaches no master. */
  readonly error: string;
  /** The log has only words that other services use too. */
  readonly isBare?: true;
  readonly lines: readonly string[];
  /** When the watch began, µs since run start. */
  readonly sinceUs: number;
  /** The rise of that code in INFO errorstats, for all clients; null when the servers did not tell. */
  readonly counted: number | null;
}

/** At the last deadline a client lacked its connections, and a pod repeated a line that its baseline lacked. */
interface WorkloadRepeatsEvent {
  readonly kind: 'workload-repeats';
  /**
   * The line comes from one final log read of all clients. Its only effect is that a connection
   * does not count as proof of work.
   */
  readonly isBrief?: true;
  readonly faultId: string;
  readonly workload: string;
  readonly pod: string;
  readonly lines: readonly string[];
}

/** The run could not watch a part of the application. */
interface UnwatchedEvent extends Omit<CheckExemption, 'type'> {
  readonly kind: 'unwatched';
}

/** A workload did not survive a fault. */
export interface WorkloadSymptom {
  readonly kind: 'workload-down';
  /**
   * `back-off`: the workload has not been started again since Redis recovered. `crashing`: it has
   * exited since then too. `not-ready`: it runs and is not ready. `refused`: Redis still refuses
   * its commands.
   */
  readonly how: 'job-failed' | 'back-off' | 'crashing' | 'not-ready' | 'refused';
  /** With `refused`: the reply's code, such as `NOAUTH`. */
  readonly error?: string;
  readonly workload: string;
  readonly place?: Place;
}

/** `KIND/NAME` of the workload that a pod belongs to: `Deployment/web`, `Job/test`, `Pod/debug`. */
export function workloadNameOf(pod: PodState): string {
  const name = workloadOf(pod);
  if (pod.owner === null) return `Pod/${pod.name}`;
  const isOfDeployment = pod.owner.kind === 'ReplicaSet' && name !== pod.owner.name;
  return `${isOfDeployment ? 'Deployment' : pod.owner.kind}/${name}`;
}
