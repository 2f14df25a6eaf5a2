/** When a killed or deleted master comes back, where its step chooses that. */

import { kubeletRestart } from '../../../expectations/kubelet-restart.ts';
import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { aimedHoldMs, podStartMs } from '../../../expectations/pod-start.ts';
import { DeadlineError } from '../../../model/errors.ts';
import { defaultFault, type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { type FaultStep, isAimed, moveStep } from '../../../model/fault-step.ts';
import type { Plan } from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';
import { NoFaultTarget, type TopologyContext } from '../../context.ts';
import type { AimedFault, InjectedFault } from '../../injected-fault.ts';
import { waitShown } from '../../watch/stall-aware-wait.ts';
import { releaseHolds } from './release.ts';

function waitsForElection({ step }: AimedFault): boolean {
  return step.return !== undefined && step.return !== 'before-election';
}

/** A written budget is for the rollout, which keeps no pod down. A hold needs rights of its own. */
function mayHoldMove({ faults, assert, probes = [], provider }: Plan): boolean {
  const hasBudget = [assert, ...probes].some(({ outageBudgetMs }) => outageBudgetMs !== null);
  return faults.hold !== 'none' && !hasBudget && !isUsersCluster(provider.name);
}

/** The default faults hold no pod that cannot be held, such as a Deployment's beside a StatefulSet. */
export function stepForTargets(
  { plan, recorder }: TopologyContext,
  step: FaultStep,
  targets: readonly FaultTarget[],
): FaultStep {
  if (step === moveStep) return mayHoldMove(plan) ? step : { ...step, hold: 'none' };
  const owners = targets.map(({ uid }) => recorder.world.pods.get(uid)?.pod.owner?.kind);
  const isUsualHold =
    step.fault === defaultFault &&
    step.hold !== 'none' &&
    step.awayMs === null &&
    (step.byDefault || !plan.faults.steps?.length) &&
    !plan.setup.existing;
  const mustBePlain = isAimed(step)
    ? step.byDefault && owners.some((kind) => kind !== 'StatefulSet')
    : isUsualHold && owners.includes('ReplicaSet');
  if (!mustBePlain) return step;
  const { return: _, ...plain } = step;
  return { ...plain, hold: 'none' };
}

/**
 * The latest restart of a killed container, ms; undefined leaves the time to the kubelet.
 * @throws NoFaultTarget when the step waits for an election that cannot come
 */
export function restartAfterMs(fault: AimedFault): number | undefined {
  const { step, predicted } = fault;
  if (!waitsForElection(fault))
    return step.return || step.crash ? kubeletRestart.shortestMs : undefined;
  if (predicted !== null) return predicted.highMs + budgetSlackMs;
  throw new NoFaultTarget(
    `return: ${step.return} needs a master that Sentinels or a Redis Cluster replace; leave it out`,
  );
}

/**
 * Brings the target back for the stage of the election that its step names.
 * @returns how long that kept the server down, ms; 0 when the step waits for no election
 */
export async function returnOnElection(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
): Promise<number> {
  if (isAimed(injected.step)) return releaseForElection(context, injected, target);
  const isKilled = injected.fault.racesElection && waitsForElection(injected);
  return isKilled ? restartOnElection(context, injected, target) : 0;
}

/** Releases the pod so early that its successor answers right after the first suspicion. */
async function releaseForElection(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
): Promise<number> {
  const { recorder, topology } = context;
  const startMs = podStartMs(recorder.events, context.provider.traits.replacementDelayMs);
  const holdMs = aimedHoldMs(injected.timing, startMs);
  let silentUs: number | null = null;
  let stoppedUs: number | null = null;
  const timeoutMs = restartAfterMs(injected) ?? 0;
  const podOfTarget = () => recorder.world.pods.get(target.uid)?.pod;
  // The server may go on answering for the whole of its grace period.
  const moreMs = () => (podOfTarget()?.graceSeconds ?? 0) * 1000;
  await waitShown(context, { what: 'the election', timeoutMs, everyMs: 10, moreMs }, () => {
    const nowUs = recorder.nowUs();
    const { views, sentinels } = recorder.world;
    const hasStopped = podOfTarget()?.containers.every(({ state }) => state === 'terminated');
    if (hasStopped) stoppedUs ??= nowUs;
    silentUs = views.get(target.uid)?.status === 'ok' && !hasStopped ? null : (silentUs ?? nowUs);
    const hasBegun = [...views.values(), ...sentinels.values()].some(
      (view) =>
        !topology.isTarget(view, target) &&
        (topology.claim(view, target) ?? topology.failureState(view, target, injected.before)),
    );
    return hasBegun || (silentUs !== null && nowUs >= silentUs + holdMs * 1000)
      ? { done: true, value: null }
      : { done: false, seen: `${target.pod} is kept down` };
  }).catch(unlessDeadline);
  await releaseHolds(context, injected);
  // A pod that is still stopping would not have returned without the hold either.
  return stoppedUs === null ? 0 : Math.round((recorder.nowUs() - stoppedUs) / 1000);
}

function unlessDeadline(error: unknown): void {
  if (!(error instanceof DeadlineError)) throw error;
}

async function restartOnElection(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
): Promise<number> {
  const { provider, recorder, signal } = context;
  const timeoutMs = restartAfterMs(injected) ?? 0;
  await waitShown(context, { what: 'the election', timeoutMs, everyMs: 10 }, () =>
    isDue(context, injected, target)
      ? { done: true, value: null }
      : { done: false, seen: `${target.pod} is kept down` },
  ).catch(unlessDeadline);
  await provider.endRestartDelay?.({ name: target.pod, uid: target.uid }, signal);
  return Math.min(timeoutMs, Math.round((recorder.nowUs() - injected.injectedUs) / 1000));
}

function isDue(
  { topology, recorder: { world } }: TopologyContext,
  { step, before }: InjectedFault,
  target: FaultTarget,
): boolean {
  const views = [...world.views.values(), ...world.sentinels.values()];
  const isPromoted = views.some(
    (view) => !topology.isTarget(view, target) && topology.claim(view, target) !== null,
  );
  const shard = masteredShard(target) ?? '';
  return step.return === 'during-election'
    ? isPromoted || views.some((view) => topology.failureState(view, target, before) === 'failed')
    : isPromoted && views.every((view) => topology.namedMaster(view, shard, before) !== target.uid);
}
