import { findFault } from '../../fault/catalogue.ts';
import { restartAnnotation } from '../../fault/pods/rolling-restart.ts';
import { podState } from '../../kube/pod-state.ts';
import { DeadlineError } from '../../model/errors.ts';
import { stepOfFault } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { type PodState, restartsOf, workloadOf } from '../../model/pod.ts';
import { formedWithinMs } from '../../rules/green-within.ts';
import { startAllowance } from '../../rules/start-allowance.ts';
import type { TopologyContext } from '../context.ts';
import { nameOf, replicasOf } from '../setup/upgrade/rollout.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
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
    const pods = await podsOf(context, workload, null);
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
  const wait = {
    what: `${nameOf(workload)} to roll out`,
    timeoutMs: formedWithinMs(context.plan.assert, startAllowance([workload])),
    everyMs: confirmAfterMs,
  };
  let pods: readonly PodState[] = [];
  try {
    await waitExcludingStalls(context, wait, async () => {
      const previous = pods;
      pods = await podsOf(context, workload, faultId);
      const isSteady = areReady(workload, previous) && restartsIn(previous) === restartsIn(pods);
      return isSteady && areReady(workload, pods)
        ? { done: true, value: null }
        : { done: false, seen: `${pods.filter(({ ready }) => ready).length} new pods ready` };
    });
    return { pods, ready: true };
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    return { pods, ready: false };
  }
}

/** With `faultId`, only the pods that this fault's rollout made. */
async function podsOf(
  { provider, signal }: TopologyContext,
  { kind, metadata: { name } }: KubeObject,
  faultId: string | null,
): Promise<readonly PodState[]> {
  const ownerKind = kind === 'Deployment' ? 'ReplicaSet' : kind;
  return (await provider.list('Pod', null, signal))
    .filter(
      ({ metadata }) => faultId === null || metadata.annotations?.[restartAnnotation] === faultId,
    )
    .map(podState)
    .filter((pod) => !pod.terminating && pod.owner?.kind === ownerKind && workloadOf(pod) === name);
}

function areReady(workload: KubeObject, pods: readonly PodState[]): boolean {
  return pods.length >= replicasOf(workload) && pods.every(({ ready }) => ready);
}

function restartsIn(pods: readonly PodState[]): number {
  return pods.reduce((sum, pod) => sum + restartsOf(pod), 0);
}
