import { formatMs } from '../../../model/duration.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { isPodOf } from '../../../model/kube/pod.ts';
import type { Expectation } from '../../../topology/topology.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { watchForGivingUp } from '../../setup/start/give-up.ts';
import { awaitHealthy, summarise } from '../../setup/start/settle.ts';
import { recoveryTimeoutMs } from '../../watch/fault-timing.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { recoveryDeadline } from '../recovery/recovery-deadline.ts';
import { RolloutProgress } from './rollout-progress.ts';

const pollMs = 20;

/** How the wait for a rollout ended. */
interface Outcome {
  readonly lastUs: number;
  /** Why the run stopped waiting; null when it did not have to. */
  readonly stall: string | null;
}

/** Waits until a rollout has replaced every target, or stalls. Records the answer for each. */
export async function awaitReplacedPods(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  const withinMs = recoveryTimeoutMs(context, injected);
  let left = injected.targets;
  const areAllGone = () => {
    left = recordGonePods(context, injected, left);
    const all = injected.targets.length;
    context.progress.status(`${all - left.length} of ${all} old pods are gone`);
    return left.length === 0;
  };
  const expectation = context.topology.expect(context.recorder.world);
  const outcome = await follow(context, expectation, withinMs, areAllGone);
  if (outcome.stall === null) return;
  for (const [index, target] of left.entries()) {
    const detail = `${target.pod}: not replaced${index === 0 ? `, because ${outcome.stall}` : ''}`;
    recordFault(context, { ...injected, targets: [target] }, 'missed', detail);
  }
  recordOutcome(context, injected.id, outcome);
}

/** Records that the fault has hit those of the targets whose pods are gone, and returns the others. */
export function recordGonePods(
  context: TopologyContext,
  injected: InjectedFault,
  targets: InjectedFault['targets'],
): InjectedFault['targets'] {
  const gone = targets.filter(({ uid }) => !context.recorder.world.pods.has(uid));
  for (const target of gone) {
    recordFault(context, { ...injected, targets: [target] }, 'landed', `${target.pod}: UID gone`);
  }
  return targets.filter((target) => !gone.includes(target));
}

/**
 * Waits until the first step of an upgrade has replaced its targets, or stalls.
 * @returns the uids of the unready pods at which it stalled
 */
export async function awaitFirstServers(
  context: TopologyContext,
  injected: InjectedFault,
  deferred: readonly KubeObject[],
): Promise<readonly string[]> {
  const { topology, recorder } = context;
  const isDone = () =>
    injected.targets.every(({ uid }) => {
      const pod = recorder.world.pods.get(uid)?.pod;
      return !pod || deferred.some((workload) => isPodOf(workload, pod));
    });
  const { stall } = await follow(
    context,
    topology.expect(recorder.world),
    recoveryTimeoutMs(context, injected),
    isDone,
  );
  return stall === null ? [] : serverPods(context).flatMap(({ uid, ready }) => (ready ? [] : uid));
}

/**
 * Returns a poll that says whether to stop waiting for Helm: the rollout has stalled at a server,
 * for which a hook may wait until Helm's own deadline.
 */
export function stalledAtServer(
  context: TopologyContext,
  injected: InjectedFault,
): () => Promise<boolean> {
  const withinMs = recoveryTimeoutMs(context, injected);
  const progress = new RolloutProgress(context, withinMs);
  return async () => {
    const pods = serverPods(context);
    const isStalled = hasStalled(context, injected.id) || (await progress.isStalled(pods));
    if (!isStalled || pods.every(({ ready }) => ready)) return false;
    if (!hasStalled(context, injected.id)) {
      const stall = stallText(context, noProgress(withinMs));
      recordOutcome(context, injected.id, { lastUs: progress.lastUs, stall });
    }
    return true;
  };
}

/**
 * Waits until the set-up is healthy after a fault. After a rollout the deadline counts from its last
 * progress, which the checker is told.
 * @returns false when the deadline passed first
 */
export async function awaitRecovery(
  context: TopologyContext,
  { id, fault }: Pick<InjectedFault, 'id' | 'fault'>,
  expectation: Expectation,
  withinMs: number,
): Promise<boolean> {
  if (fault.rollsTo === undefined) {
    return awaitHealthy(context, expectation, 0, withinMs, recoveryDeadline(context, withinMs));
  }
  const { recorder, topology } = context;
  if (!hasStalled(context, id)) {
    const isHealthy = () => topology.violations(recorder.world, expectation).length === 0;
    const outcome = await follow(context, expectation, withinMs, isHealthy);
    recordOutcome(context, id, outcome);
    if (outcome.stall === null) return true;
  }
  return awaitHealthy(context, expectation, 0, 0); // says which checks are failing
}

async function follow(
  context: TopologyContext,
  expectation: Expectation,
  withinMs: number,
  isDone: () => boolean,
): Promise<Outcome> {
  const { topology, recorder, clock, signal } = context;
  const progress = new RolloutProgress(context, withinMs);
  const givesUp = watchForGivingUp(context);
  using shown = showWait(context);
  for (;;) {
    signal.throwIfAborted();
    const done = isDone();
    const isStalled = await progress.isStalled(serverPods(context));
    const { lastUs } = progress;
    if (done) return { lastUs, stall: null };
    if (isStalled) return { lastUs, stall: stallText(context, noProgress(withinMs)) };
    const violations = topology.violations(recorder.world, expectation);
    if (givesUp(violations)) {
      return { lastUs, stall: stallText(context, 'a server can never start') };
    }
    const seen = violations.length > 0 ? summarise(violations) : '';
    shown.update({ what: 'the rollout to make progress', seen, leftMs: () => progress.leftMs() });
    await clock.sleep(pollMs, signal);
  }
}

function serverPods({ recorder }: TopologyContext): readonly PodState[] {
  return [...recorder.world.pods.values()].flatMap(({ part, pod }) =>
    part === 'redis' || part === 'sentinel' ? pod : [],
  );
}

function hasStalled({ recorder }: TopologyContext, faultId: string): boolean {
  return recorder.events.some(
    (event) => event.kind === 'rollout-progress' && event.faultId === faultId && event.stalled,
  );
}

export function recordOutcome(
  context: TopologyContext,
  faultId: string,
  { lastUs, stall }: Outcome,
): void {
  context.recorder.record({ kind: 'rollout-progress', faultId, lastUs, stalled: stall !== null });
  if (stall !== null) context.progress.say(stall, 'bad');
}

function noProgress(withinMs: number): string {
  return `no progress within --green-within, ${formatMs(withinMs)}`;
}

export function stallText(context: TopologyContext, why: string): string {
  const unready = serverPods(context).filter(({ ready, terminating }) => !ready || terminating);
  const where = unready.length === 0 ? '' : ` at ${unready.map(({ name }) => name).join(', ')}`;
  return `the rollout stopped${where} (${why})`;
}
