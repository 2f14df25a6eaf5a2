import type { ClientName } from '../client/library.ts';
import type { PodState } from '../kube/pod.ts';

/** The connections from one of the user's workloads to one server. */
export interface WorkloadConnections {
  /** `KIND/NAME`. */
  readonly workload: string;
  /** How many of its pods have one. */
  readonly pods: number;
  /** How many of those pods are not shown to be logged in; left out when all are. */
  readonly unconfirmedPods?: number;
  readonly connections: number;
  /** The known client libraries that they name; left out without any, as before Redis 7.2. */
  readonly libraries?: readonly ClientName[];
}

/** Who is connected to one server, according to its CLIENT LIST. It has only counts. */
export interface ServerConnections {
  readonly pod: string;
  readonly role: 'master' | 'replica' | 'sentinel';
  readonly workloads: readonly WorkloadConnections[];
  /** How many client addresses belong to no known pod, or to several. */
  readonly unknownAddresses: number;
  /** Why the server gave no list. The counts then say nothing. */
  readonly failure?: string;
}

export type ConnectionsEvent =
  | ConnectionsBeforeEvent
  | ConnectionsAfterEvent
  | ClientPodEvent
  | ConnectionsRecoveredEvent
  | UsageEvent;

/** What the user's workloads take of the servers, sampled under load. Only warnings read it. */
interface UsageEvent {
  readonly kind: 'usage';
  readonly servers: readonly ServerUsage[];
}

export interface ServerUsage extends Pick<ServerConnections, 'pod' | 'workloads'> {
  /** The server's `run_id`, which changes at each restart. */
  readonly runId: string;
  /** The count includes the run's own keys. It is null unless a master told it. */
  readonly keysWithoutExpiry: number | null;
}

/** The servers' connections, listed repeatedly between a recovery and the next fault. */
interface ConnectionsRecoveredEvent {
  readonly kind: 'connections-recovered';
  readonly servers: readonly ServerConnections[];
}

/**
 * With `--existing`: a pod of a workload that was seen connected to this Redis, when it is first seen
 * or has changed. One that is gone is `terminating`.
 */
interface ClientPodEvent {
  readonly kind: 'client-pod';
  readonly pod: PodState;
}

/** The last look at every server before a fault; left out when the user has no running pod. */
interface ConnectionsBeforeEvent {
  readonly kind: 'connections-before';
  readonly faultId: string;
  readonly servers: readonly ServerConnections[];
}

/**
 * A poll of a promoted replica's clients. Polling ends once all workloads of the old master have
 * connected.
 */
interface ConnectionsAfterEvent {
  readonly kind: 'connections-after';
  readonly faultId: string;
  /** The pod of the master that it replaced. */
  readonly oldMaster: string;
  /** The list is from between this moment and the event's own, µs since run start. */
  readonly askedUs: number;
  readonly server: ServerConnections;
}

/** How many pods of a workload are shown to be logged in at a server. */
export function loggedInPods({ workloads }: ServerConnections, workload: string): number {
  const { pods = 0, unconfirmedPods = 0 } =
    workloads.find((one) => one.workload === workload) ?? {};
  return pods - unconfirmedPods;
}

/** How many pods of a workload are connected to a server. */
export function connectedPods(
  server: Pick<ServerConnections, 'workloads'> | undefined,
  workload: string,
): number {
  return server?.workloads.find((one) => one.workload === workload)?.pods ?? 0;
}
