import { findFault } from '../../../fault/catalogue.ts';
import { restartAnnotation } from '../../../fault/pods/rolling-restart.ts';
import { podState } from '../../../kube/pod-state.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type PodState, restartsOf, workloadOf } from '../../../model/kube/pod.ts';
import { formedWithinMs } from '../../../rules/green-within.ts';
import { startAllowance } from '../../../rules/start-allowance.ts';
import { nameOf, replicasOf } from '../../../source/upgrade/rollout.ts';
import type { TopologyContext } from '../../context.ts';
import { RolloutProgress } from './rollout-progress.ts';
import { appliedUpgrade, currentObjects } from './upgrade.ts';
import { areServersReady } from './upgrade-services.ts';

/** A container without a readiness probe counts as ready until it crashes, so one poll is not enough. */
const confirmAfterMs = 1000;

/** Before an upgrade: records whether the workloads without a server that it rolls are ready. */
export async function recordOtherWorkloads(
  context: TopologyContext,
  faultId: string,
): Promise<void> {
  const { plan, setup, recorder } = context;
  const step = stepOfFault(plan.faults, faultId);
  if (!step || findFault(step.fault).rollsTo !== 'to-setup') return;
  const rolled = setup.upgrade?.rolledOthers.map(nameOf) ?? [];
  for (const workload of currentObjects(context).filter((one) => rolled.includes(nameOf(one)))) {
    const pods = livePods(await podsOf(context, workload));
    recorder.record({
      kind: 'workload-rollout',
      faultId,
      stage: 'before',
      workload: nameOf(workload),
      pods,
      ready: areReady(workload, pods),
    });
  }
}

/**
 * After an upgrade: waits for the new pods of those that were ready, and records them. A Deployment
 * keeps its old pods while the new ones crash, so neither the load nor a Service would show it.
 */
export async function awaitOtherWorkloads(
  context: TopologyContext,
  faultId: string,
): Promise<void> {
  const { setup, recorder } = context;
  if (appliedUpgrade(context)?.faultId !== faultId) return;
  const wereReady = recorder.events.flatMap((event) =>
    event.kind === 'workload-rollout' && event.faultId === faultId && event.ready
      ? event.workload
      : [],
  );
  const awaited = setup.upgrade?.rolledOthers.filter((one) => wereReady.includes(nameOf(one)));
  await Promise.all(
    (awaited ?? []).map(async (workload) => {
      const { pods, ready } = await awaitNewPods(context, workload, faultId);
      recorder.record({
        kind: 'workload-rollout',
        faultId,
        stage: 'after',
        workload: nameOf(workload),
        pods,
        ready,
        ...(!ready && !areServersReady(context) && { serversUnready: true }),
      });
    }),
  );
}

async function awaitNewPods(
  context: TopologyContext,
  workload: KubeObject,
  faultId: string,
): Promise<{ readonly pods: readonly PodState[]; readonly ready: boolean }> {
  const withinMs = formedWithinMs(context.plan.assert, startAllowance([workload]));
  const progress = new RolloutProgress(context, withinMs);
  let previous: readonly PodState[] = [];
  for (;;) {
    const all = await podsOf(context, workload);
    const pods = livePods(
      all.filter(({ metadata }) => metadata.annotations?.[restartAnnotation] === faultId),
    );
    const isSteady = areReady(workload, previous) && restartsIn(previous) === restartsIn(pods);
    if (isSteady && areReady(workload, pods)) return { pods, ready: true };
    if (await progress.isStalled(all.map(podState))) return { pods, ready: false };
    context.progress.status(`waiting for ${nameOf(workload)} to roll out`);
    previous = pods;
    await context.clock.sleep(confirmAfterMs, context.signal);
  }
}

async function podsOf(
  { provider, signal }: TopologyContext,
  { kind, metadata: { name } }: KubeObject,
): Promise<readonly KubeObject[]> {
  const ownerKind = kind === 'Deployment' ? 'ReplicaSet' : kind;
  return (await provider.list('Pod', null, signal)).filter((object) => {
    const pod = podState(object);
    return pod.owner?.kind === ownerKind && workloadOf(pod) === name;
  });
}

function livePods(pods: readonly KubeObject[]): readonly PodState[] {
  return pods.map(podState).filter(({ terminating }) => !terminating);
}

function areReady(workload: KubeObject, pods: readonly PodState[]): boolean {
  return pods.length >= replicasOf(workload) && pods.every(({ ready }) => ready);
}

function restartsIn(pods: readonly PodState[]): number {
  return pods.reduce((sum, pod) => sum + restartsOf(pod), 0);
}
