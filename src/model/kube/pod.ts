import type { KubeObject } from './kube-object.ts';

/** What Kubernetes says about one pod, reduced to what the run needs. */
export interface PodState {
  readonly name: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly owner: { readonly kind: string; readonly name: string } | null;
  readonly nodeName: string | null;
  readonly phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';
  /** `status.podIPs`; empty while the pod has no address. */
  readonly ips: readonly string[];
  readonly ready: boolean;
  /** `deletionTimestamp` is set. */
  readonly terminating: boolean;
  /** For a terminating pod: how long it may take to stop, s. */
  readonly graceSeconds?: number;
  readonly finalizers: readonly string[];
  readonly containers: readonly ContainerState[];
  /** For example `Unschedulable: 0/1 nodes are available: …`; null when there is none. */
  readonly reason: string | null;
}

export interface ContainerState {
  readonly name: string;
  readonly image: string;
  /** `sha256:…`, once the runtime has the image. It shows that a tag has moved. */
  readonly imageDigest?: string;
  /** An init container with `restartPolicy: Always`, which the kubelet stops after the others. */
  readonly sidecar?: true;
  readonly state: 'waiting' | 'running' | 'terminated';
  /** `CrashLoopBackOff`, `ErrImagePull`, `OOMKilled`, `Completed`…; null while it runs. */
  readonly reason: string | null;
  readonly message: string | null;
  readonly exitCode: number | null;
  readonly restarts: number;
  readonly ready: boolean;
  /** Reason and exit code of the previous instance; null when there was none. */
  readonly lastExit: { readonly reason: string; readonly exitCode: number } | null;
}

/** Kubernetes's own controllers, which always run and never change a server's identity. */
const builtInControllers: ReadonlySet<string> = new Set([
  ...['StatefulSet', 'ReplicaSet', 'ReplicationController', 'DaemonSet', 'Job', 'Node'],
]);

/**
 * Whether an operator controls the pod. An operator may replace a server and reconfigure the other
 * servers.
 */
export function isOperatorOwned(owner: { readonly kind: string } | null | undefined): boolean {
  return owner != null && !builtInControllers.has(owner.kind);
}

/**
 * The workload that created a pod. For a Deployment this is its ReplicaSet's name without the
 * template's hash.
 */
export function workloadOf({ owner, name, labels }: PodState): string {
  const hash = labels['pod-template-hash'];
  const own = owner?.name ?? name;
  return hash !== undefined && own.endsWith(`-${hash}`) ? own.slice(0, -hash.length - 1) : own;
}

/** The restarts of all its containers together. */
export function restartsOf(pod: PodState): number {
  return pod.containers.reduce((sum, { restarts }) => sum + restarts, 0);
}

/** The first container that has restarted since the pod was as `before` (undefined: since it began). */
export function restartedContainer(
  before: PodState | undefined,
  now: PodState,
): ContainerState | undefined {
  return now.containers.find(
    ({ name, restarts }) =>
      restarts > (before?.containers.find((one) => one.name === name)?.restarts ?? 0),
  );
}

/** The containers that have exited between two states of a pod. An init container's success is no exit. */
export function exitsSince(
  before: PodState | undefined,
  now: PodState,
): readonly { readonly container: string; readonly exitCode: number }[] {
  const count = ({ state, restarts, lastExit }: ContainerState): number =>
    restarts + Number(state === 'terminated' || (state === 'waiting' && lastExit !== null));
  return now.containers.flatMap((one) => {
    const earlier = before?.containers.find(({ name }) => name === one.name);
    const exitCode = one.exitCode ?? one.lastExit?.exitCode;
    const isDone =
      exitCode === 0 && one.state === 'terminated' && (one.ready || before?.phase === 'Pending');
    if (!earlier || count(one) <= count(earlier) || exitCode === undefined || isDone) return [];
    return { container: one.name, exitCode };
  });
}

/** How often the kubelet has run a container's probe, over all its restarts. */
export interface ProbeCount {
  /** The pod's uid. */
  readonly uid: string;
  readonly container: string;
  /** `Liveness`, `Readiness` or `Startup`. */
  readonly probe: string;
  readonly passed: number;
  /** The attempts that failed or had no result. */
  readonly other: number;
}

export function isPodOf({ kind, metadata: { name } }: KubeObject, pod: PodState): boolean {
  return (
    pod.owner?.kind === (kind === 'Deployment' ? 'ReplicaSet' : kind) && workloadOf(pod) === name
  );
}

/** Waiting reasons of every healthy start. */
export const startingReasons: readonly (string | null)[] = [
  'ContainerCreating',
  'PodInitializing',
  null,
];

/** The init container that the pod's other containers wait for. Its status may call it ready. */
export function runningInit({ phase, containers }: PodState): ContainerState | undefined {
  // A pod is also pending while one container runs and another lacks its image.
  const isInitializing =
    phase === 'Pending' &&
    containers.every(
      ({ state, reason }) => state !== 'waiting' || startingReasons.includes(reason),
    );
  return containers.find(({ state, sidecar }) => isInitializing && state === 'running' && !sidecar);
}

/** Whether the pod is among these addresses of a Service. */
export function isListed({ ips }: PodState, addresses: readonly string[]): boolean {
  return ips.some((ip) => addresses.includes(ip));
}
