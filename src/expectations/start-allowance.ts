import type { AllowanceEvent } from '../model/event/kube.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { replicasOf } from '../model/kube/workload.ts';

/** How long healthy pods may take to be ready according to their manifests, ms. */
export type StartAllowance = Omit<AllowanceEvent, 'kind'>;

/** How long this many pods may take to be ready again after a simultaneous restart, ms. */
export function restartMs({ podMs, ordered }: StartAllowance, pods: number): number {
  return podMs * (ordered ? Math.max(1, pods) : 1);
}

interface Probe {
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly failureThreshold?: number;
  readonly successThreshold?: number;
  readonly timeoutSeconds?: number;
}

interface Workload {
  readonly minReadySeconds?: number;
  readonly podManagementPolicy?: string;
  readonly template?: { readonly spec?: PodSpec };
}

interface PodSpec {
  readonly containers?: readonly {
    readonly startupProbe?: Probe;
    readonly readinessProbe?: Probe;
  }[];
}

/**
 * Uses the API's defaults (core/v1 Probe: period 10 s, timeout 1 s, 3 failures, 1 success; apps/v1
 * StatefulSet: OrderedReady, one pod after the other, each available for minReadySeconds before the
 * next). The caller adds its own estimate for the program's start.
 */
export function startAllowance(workloads: readonly KubeObject[]): StartAllowance {
  const allowances = workloads.map((object) => {
    const spec = (object.spec ?? {}) as Workload;
    const ordered = object.kind === 'StatefulSet' && spec.podManagementPolicy !== 'Parallel';
    const podMs = podReadyMs(spec.template?.spec) + 1000 * (spec.minReadySeconds ?? 0);
    return { podMs, allMs: podMs * (ordered ? Math.max(1, replicasOf(object)) : 1), ordered };
  });
  return {
    podMs: Math.max(0, ...allowances.map(({ podMs }) => podMs)),
    allMs: Math.max(0, ...allowances.map(({ allMs }) => allMs)),
    ordered: allowances.some(({ ordered }) => ordered),
  };
}

/**
 * How much longer startup probes allow before they give up, ms. This is room for programs that load
 * for long; healthy ones rarely need it, so it extends only the deadline of the first start.
 */
export function loadAllowanceMs(workloads: readonly KubeObject[]): number {
  const allowances = workloads.flatMap((object) => {
    const { template } = (object.spec ?? {}) as Workload;
    return (template?.spec?.containers ?? []).map(({ startupProbe }) =>
      startupProbe ? periodOf(startupProbe) * ((startupProbe.failureThreshold || 3) - 1) : 0,
    );
  });
  return 1000 * Math.max(0, ...allowances);
}

/**
 * A healthy pod passes its startup probe at the first try; then the readiness probe runs on its own
 * schedule.
 */
function podReadyMs(spec: PodSpec | undefined): number {
  const seconds = (spec?.containers ?? []).map(({ startupProbe, readinessProbe }) => {
    const startupSeconds = startupProbe ? delayOf(startupProbe) + periodOf(startupProbe) : 0;
    if (!readinessProbe) return startupSeconds;
    const { successThreshold = 1, timeoutSeconds = 1 } = readinessProbe;
    const readinessSeconds = periodOf(readinessProbe) * (successThreshold + 1) + timeoutSeconds;
    return Math.max(startupSeconds, delayOf(readinessProbe)) + readinessSeconds;
  });
  return 1000 * Math.max(0, ...seconds);
}

function delayOf({ initialDelaySeconds = 0 }: Probe): number {
  return initialDelaySeconds;
}

function periodOf({ periodSeconds }: Probe): number {
  return periodSeconds || 10;
}
