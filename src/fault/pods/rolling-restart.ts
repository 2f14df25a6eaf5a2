import type { KubeObject } from '../../model/kube/kube-object.ts';
import { companionTargets } from '../companions.ts';
import type { Fault } from '../fault.ts';
import { everyServer } from '../targets.ts';

/**
 * An annotation on the pod template; a new value makes the controller roll, as `kubectl rollout
 * restart` does.
 */
export const restartAnnotation = 'redis-k8s-chaos/restarted';

interface WorkloadSpec {
  readonly paused?: boolean;
  readonly podManagementPolicy?: string;
  readonly updateStrategy?: {
    readonly type?: string;
    readonly rollingUpdate?: { readonly partition?: number };
  };
  readonly template?: {
    readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  };
}

/**
 * Restarts every Redis pod as an update does: the StatefulSet deletes the highest ordinal first, and
 * goes on when that pod is ready again. It does not spare an old pod that is unready. Every master shuts down gracefully
 * once, and the server that took over may be the next. A Deployment follows its strategy, which by
 * default starts a new pod before it stops the old one. Nothing is held or undone, because the
 * rollout ends by itself. Proxies and Sentinels in pods of their own roll at the same time.
 */
export const rollingRestart: Fault = {
  name: 'rolling-restart',
  victimWas: 'restarted',
  summary: 'Restarts every Redis pod, as an update of the set-up does',
  class: 'one-pod',
  ends: 'exit',
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'uid-gone',
  aims: 'itself',
  changesWorkloads: true,
  rollsTo: 'same-images',
  needs: () => [],
  unmetRequirement: ({ workloads }) =>
    workloads.map(rolloutObstacle).find((why) => why !== null) ?? null,
  choose: (choice) => [
    ...everyServer(choice, 'rolling-restart'),
    ...companionTargets(choice.world, choice.companions?.filter(isRestartable)),
  ],
  async inject({ provider, workloads, companions = [], faultId, signal }) {
    const rolled = [...workloads, ...companions.filter(isRestartable)];
    await provider.apply(
      rolled.map((workload) => withRestartAnnotation(workload, faultId)),
      signal,
    );
    return [];
  },
  lastsMs: null,
};

/** Whether a restart takes this workload of Sentinels or proxies. An operator would undo it. */
export function isRestartable(workload: KubeObject): boolean {
  return rolloutObstacle(workload) === null && !workload.metadata.ownerReferences?.length;
}

/** Whether a rollout of this workload deletes every old pod that is unready, from Kubernetes 1.37 on. */
export function rollsInParallel({ spec }: KubeObject): boolean {
  const { podManagementPolicy, updateStrategy } = (spec ?? {}) as WorkloadSpec;
  return podManagementPolicy === 'Parallel' && updateStrategy?.type !== 'OnDelete';
}

/** Why a new pod template would not replace all pods; null when it would. */
export function rolloutObstacle({ kind, metadata: { name }, spec }: KubeObject): string | null {
  const { paused, updateStrategy } = (spec ?? {}) as WorkloadSpec;
  if (kind === 'Deployment') {
    return paused ? `waits for Deployment ${name} to roll, which is paused` : null;
  }
  if (kind !== 'StatefulSet') {
    return `rolls the pods of a StatefulSet or a Deployment, and ${kind} ${name} is neither`;
  }
  if (updateStrategy?.type === 'OnDelete') {
    return `waits for StatefulSet ${name} to roll, which its updateStrategy OnDelete leaves to you`;
  }
  const partition = updateStrategy?.rollingUpdate?.partition ?? 0;
  return partition === 0
    ? null
    : `waits for StatefulSet ${name} to roll, which its partition ${partition} keeps pods out of`;
}

/** The workload with a pod template that no other fault has given it. */
export function withRestartAnnotation(workload: KubeObject, value: string): KubeObject {
  const { template, ...spec } = (workload.spec ?? {}) as WorkloadSpec;
  const metadata = {
    ...template?.metadata,
    annotations: { ...template?.metadata?.annotations, [restartAnnotation]: value },
  };
  return { ...workload, spec: { ...spec, template: { ...template, metadata } } };
}
