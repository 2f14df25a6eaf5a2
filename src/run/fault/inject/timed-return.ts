/** When a killed container restarts, where the provider lets the run decide that. */
import { kubeletRestart } from '../../../expectations/kubelet-restart.ts';
import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { DeadlineError } from '../../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { NoFaultTarget, type TopologyContext } from '../../context.ts';
import type { AimedFault, InjectedFault } from '../../injected-fault.ts';
import { waitShown } from '../../watch/stall-aware-wait.ts';

function waitsForElection({ step }: AimedFault): boolean {
  return step.return !== undefined && step.return !== 'before-election';
}

/**
 * The latest restart of a killed container, ms; undefined leaves the time to the kubelet.
 * @throws NoFaultTarget when the step waits for an election that cannot come
 */
export function restartAfterMs({ plan }: TopologyContext, fault: AimedFault): number | undefined {
  const { step, predicted } = fault;
  if (!waitsForElection(fault))
    return step.return || plan.faults.crash ? kubeletRestart.shortestMs : undefined;
  if (predicted !== null) return predicted.highMs + budgetSlackMs;
  throw new NoFaultTarget(
    `return: ${step.return} needs a master that Sentinels or a Redis Cluster replace; leave it out`,
  );
}

/**
 * Restarts the target's container once the election has reached the step's stage.
 * @returns how long the container was kept down, ms; 0 when the step waits for no election
 */
export async function restartOnElection(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
): Promise<number> {
  if (!waitsForElection(injected)) return 0;
  const { provider, recorder, signal } = context;
  const timeoutMs = restartAfterMs(context, injected) ?? 0;
  await waitShown(context, { what: 'the election', timeoutMs, everyMs: 10 }, () =>
    isDue(context, injected, target)
      ? { done: true, value: null }
      : { done: false, seen: `${target.pod} is kept down` },
  ).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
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
