import { formedWithinMs } from '../../../expectations/green-within.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { findFault } from '../../../fault/catalogue.ts';
import { restartAnnotation } from '../../../fault/pods/rolling-restart.ts';
import { podState } from '../../../kube/pod-state.ts';
import type { FirstStepEvent } from '../../../model/event/fault.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isPodOf, type PodState, restartsOf } from '../../../model/kube/pod.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import type { TopologyContext } from '../../context.ts';
import { providerFor } from '../../context.ts';
import { among } from '../../setup/chart/release-steps.ts';
import { lateObjects } from '../../setup/upgrade/sync-waves.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { appliedUpgrade, currentObjects } from './applied-upgrade.ts';
import { RolloutProgress } from './rollout-progress.ts';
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
  const deployed = setup.before ?? currentObjects(context);
  for (const workload of deployed.filter((one) => rolled.includes(nameOf(one)))) {
    const pods = await livePodsOf(context, workload);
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
  const { recorder } = context;
  if (appliedUpgrade(context)?.faultId !== faultId) return;
  await Promise.all(
    readyBefore(context, faultId).map(async (workload) => {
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

/**
 * Waits until those that one step of an upgrade rolls have only new pods, or stall. `late-waves` is
 * the part of step 1 that follows its hooks.
 */
export async function awaitWorkloadsOfStep(
  context: TopologyContext,
  faultId: string,
  step: 1 | 'late-waves' | 2,
): Promise<void> {
  const { objects = [], restarted = [], rolledOthers = [], chart } = context.setup.upgrade ?? {};
  const late = chart?.isLive ? [] : lateObjects(objects).map(nameOf);
  const stepOf = (one: KubeObject) => {
    if (restarted.includes(nameOf(one))) return 2;
    return late.includes(nameOf(one)) ? 'late-waves' : 1;
  };
  await awaitReplacedWorkloads(
    context,
    faultId,
    rolledOthers.filter((one) => stepOf(one) === step),
  );
}

/** The same for these workloads. */
export async function awaitReplacedWorkloads(
  context: TopologyContext,
  faultId: string,
  workloads: readonly KubeObject[],
): Promise<void> {
  const { clock, signal } = context;
  const rolled = among(readyBefore(context, faultId), workloads);
  await Promise.all(
    rolled.map(async (workload) => {
      if (!(await awaitNewPods(context, workload, faultId)).ready) return;
      // An old pod serves its open connections until it ends, which would hide a broken new one.
      const progress = progressOf(context, workload);
      for (;;) {
        const pods = await podsOf(context, workload);
        if (pods.every((pod) => isNew(pod, faultId))) return;
        if (await progress.isStalled(pods.map(podState))) return;
        await clock.sleep(confirmAfterMs, signal);
      }
    }),
  );
}

/** The present state of those that were ready before the upgrade, whichever step rolls them. */
export function workloadsAfterFirstStep(
  context: TopologyContext,
  faultId: string,
): Promise<FirstStepEvent['workloads']> {
  return Promise.all(
    readyBefore(context, faultId).map(async (workload) => {
      const pods = await livePodsOf(context, workload);
      return { workload: nameOf(workload), pods, ready: areReady(workload, pods) };
    }),
  );
}

function readyBefore({ setup, recorder }: TopologyContext, faultId: string): readonly KubeObject[] {
  const wereReady = recorder.events.flatMap((event) =>
    event.kind === 'workload-rollout' && event.faultId === faultId && event.ready
      ? event.workload
      : [],
  );
  return setup.upgrade?.rolledOthers.filter((one) => wereReady.includes(nameOf(one))) ?? [];
}

function progressOf(context: TopologyContext, workload: KubeObject): RolloutProgress {
  return new RolloutProgress(
    context,
    formedWithinMs(context.plan.assert, startAllowance([workload])),
  );
}

function isNew({ metadata }: KubeObject, faultId: string): boolean {
  return metadata.annotations?.[restartAnnotation] === faultId;
}

async function awaitNewPods(
  context: TopologyContext,
  workload: KubeObject,
  faultId: string,
): Promise<{ readonly pods: readonly PodState[]; readonly ready: boolean }> {
  const progress = progressOf(context, workload);
  let previous: readonly PodState[] = [];
  using shown = showWait(context);
  for (;;) {
    const all = await podsOf(context, workload);
    const pods = livePods(all.filter((pod) => isNew(pod, faultId)));
    const isSteady = areReady(workload, previous) && restartsIn(previous) === restartsIn(pods);
    if (isSteady && areReady(workload, pods)) return { pods, ready: true };
    if (await progress.isStalled(all.map(podState))) return { pods, ready: false };
    context.progress.status(`waiting for ${nameOf(workload)} to roll out`);
    shown.update({ what: `${nameOf(workload)} to roll out`, leftMs: () => progress.leftMs() });
    previous = pods;
    await context.clock.sleep(confirmAfterMs, context.signal);
  }
}

async function podsOf(
  context: TopologyContext,
  workload: KubeObject,
): Promise<readonly KubeObject[]> {
  const provider = providerFor(context, workload.metadata.namespace);
  return (await provider.list('Pod', null, context.signal)).filter((pod) =>
    isPodOf(workload, podState(pod)),
  );
}

export async function livePodsOf(
  context: TopologyContext,
  workload: KubeObject,
): Promise<readonly PodState[]> {
  return livePods(await podsOf(context, workload));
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
