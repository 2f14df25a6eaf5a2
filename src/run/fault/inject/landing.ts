import type { Hold } from '../../../fault/fault.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { type PollResult, waitFor } from '../../../platform/wait.ts';
import { witnessTimeoutMs } from '../../../provider/disturbance.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { serverIn } from '../../watch/world.ts';
import { awaitReplacedPods } from '../rollout/await-rollout.ts';
import { awaitOperatorRollout } from '../rollout/operator-rollout.ts';
import { podAt, runningContainers, survivingContainers } from './container-restarts.ts';
import { incarnationOf } from './incarnation.ts';
import { returnOnElection } from './timed-return.ts';

/** A held pod must have no successor for this long (`fault-landed`). */
const noSuccessorMs = 2000;
const landTimeoutMs = 60_000;
/** How long to wait for a restarted container's new run_id, which is the better proof. */
const firstAnswerMs = 10_000;
const maxGraceMs = 600_000;
/** The kubelet's longest restart backoff (kubelet.go), plus the time to start. */
export const maxBackOffMs = 300_000 + 10_000;

/** Whether the fault hit a target, as the target itself or Kubernetes shows it. */
interface Landing {
  readonly landed: boolean;
  readonly detail: string;
}

/** Checks for every target whether the fault hit it, and records each answer. */
export async function confirmLanded(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  const { rollsTo } = injected.fault;
  if (rollsTo === 'to-setup' && context.setup.upgrade?.byOperator) {
    return awaitOperatorRollout(context, injected);
  }
  if (rollsTo !== undefined) return awaitReplacedPods(context, injected);
  await Promise.all(
    injected.targets.map(async (target, index) => {
      const keptDownMs = await returnOnElection(context, injected, target);
      const { landed, detail } = await landing(context, injected, target, injected.holds[index]);
      const one = { ...injected, targets: [target] };
      const more = keptDownMs > 0 ? { keptDownMs } : {};
      recordFault(context, one, landed ? 'landed' : 'missed', `${target.pod}: ${detail}`, more);
    }),
  );
}

/** @throws DeadlineError when a container of a deleted pod outlasts its grace period */
export async function awaitStopped(context: TopologyContext, target: FaultTarget): Promise<void> {
  const moreMs = extraTimeOf(context, target);
  const wait = { what: `${target.pod} to stop`, timeoutMs: landTimeoutMs, everyMs: 20, moreMs };
  const { container: _, ...wholePod } = target;
  await waitExcludingStalls(context, wait, () => stoppedAndHeld(context, wholePod));
}

async function landing(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
  hold: Hold | undefined,
): Promise<Landing> {
  const { signal } = context;
  if (hold?.answer) return { landed: hold.answer.hit, detail: hold.answer.detail };
  const { held } = injected;
  const poll = landingChecks(context, injected, target, hold)[held ? 'held' : 'plain'];
  const what = `${injected.fault.name} to take effect on ${target.pod}`;
  const wait = {
    what,
    timeoutMs: landTimeoutMs,
    everyMs: 20,
    moreMs: extraTimeOf(context, target),
  };
  const seen = await waitExcludingStalls(context, wait, poll).catch((error: unknown): Landing => {
    signal.throwIfAborted();
    return { landed: false, detail: error instanceof Error ? error.message : String(error) };
  });
  const kept = held && injected.fault.lastsMs === null; // other faults do not delete the pod
  const successor = kept && seen.landed ? await successorWithin(context, target) : null;
  return successor === null
    ? seen
    : { landed: false, detail: `${seen.detail}, but a new pod ${target.pod} appeared` };
}

/**
 * Extra time for the fault to take effect. A container that a campaign has killed several times is
 * restarted only after minutes.
 */
function extraTimeOf(context: TopologyContext, target: FaultTarget): () => number {
  let hasBackedOff = false;
  return () => {
    const pod = context.recorder.world.pods.get(target.uid)?.pod;
    // The kubelet names a back-off only at its next sync of the pod, and shows the exit until then.
    hasBackedOff ||= (pod?.containers ?? []).some(
      ({ name, state, reason, restarts }) =>
        reason === 'CrashLoopBackOff' ||
        (name === target.container && state === 'terminated' && restarts > 0 && !pod?.terminating),
    );
    return Math.max(graceMs(context, target), hasBackedOff ? maxBackOffMs : 0);
  };
}

/** How long the pod may take to stop, including its preStop hook; capped. */
function graceMs({ recorder }: TopologyContext, { uid }: FaultTarget): number {
  const seconds = recorder.world.pods.get(uid)?.pod.graceSeconds ?? 0;
  return Math.min(seconds * 1000, maxGraceMs);
}

/** The proof that the target was hit, which depends on whether it is held. */
function landingChecks(
  context: TopologyContext,
  { fault, runIds, injectedUs }: InjectedFault,
  target: FaultTarget,
  hold: Hold | undefined,
): Readonly<Record<'held' | 'plain', () => PollResult<Landing> | Promise<PollResult<Landing>>>> {
  const byKubelet = killedByStatus(context, target, injectedUs);
  const hasRestarted = () => {
    const poll = restarted(context, target, runIds.get(target.uid) ?? null);
    return poll.done ? poll : (byKubelet() ?? poll);
  };
  switch (fault.shownBy) {
    case 'uid-gone':
      return { held: () => stoppedAndHeld(context, target), plain: () => gone(context, target) };
    case 'new-run-id':
      return { held: hasRestarted, plain: hasRestarted };
    case 'all-restarted': {
      const before = podAt(context.recorder.events, target.uid, injectedUs);
      const withAll = () => allRestarted(context, before, hasRestarted());
      return { held: withAll, plain: withAll };
    }
    case 'new-master':
      return { held: () => replaced(context, target), plain: () => replaced(context, target) };
    case 'powered-off':
      return { held: () => unreachable(context, target), plain: hasRestarted };
    case 'stopped':
    case 'cut-off': {
      const onItsNode = () => disturbed(context, target, hold, fault.shownBy === 'cut-off');
      return { held: onItsNode, plain: onItsNode };
    }
    case 'silent': {
      const toEverybody = () => silent(context, target, hold);
      return { held: toEverybody, plain: toEverybody };
    }
    case 'its-proof':
    case 'its-hold': {
      const inForce = () => disturbed(context, target, hold, fault.shownBy === 'its-hold');
      return { held: inForce, plain: inForce };
    }
    default:
      return fault.shownBy satisfies never;
  }
}

/** Confirms the fault on the target's node. With `reachable`, it must still answer a client. */
async function disturbed(
  context: TopologyContext,
  target: FaultTarget,
  hold: Hold | undefined,
  reachable: boolean,
): Promise<PollResult<Landing>> {
  if (!hold?.proof) return { done: false, seen: 'the fault is not active' };
  const until = AbortSignal.any([context.signal, AbortSignal.timeout(20_000)]);
  const { hit, detail } = await hold.proof(until);
  if (!hit) return { done: false, seen: detail };
  // A Sentinel that waits for a lookup answers nobody, and a proxy has no server to ask.
  if (!reachable || target.role === 'sentinel' || target.role === 'proxy')
    return { done: true, value: { landed: true, detail } };
  const server = serverIn(context, target);
  const answer =
    server && (await context.observer.ask(server.address, ['PING'], {}).catch(() => null));
  return answer?.ok
    ? { done: true, value: { landed: true, detail: `${detail}, a client does` } }
    : { done: false, seen: `${detail}, nor does a client` };
}

/** Confirms the fault on the target's node, and that a client's connection times out too. */
async function silent(
  context: TopologyContext,
  target: FaultTarget,
  hold: Hold | undefined,
): Promise<PollResult<Landing>> {
  const server = serverIn(context, target);
  const options = { timeoutMs: witnessTimeoutMs };
  const [onItsNode, answer] = await Promise.all([
    disturbed(context, target, hold, false),
    server && context.observer.ask(server.address, ['PING'], options).catch(() => null),
  ]);
  if (!onItsNode.done) return onItsNode;
  const { detail } = onItsNode.value;
  if (!answer) return { done: false, seen: `${detail}, but no client could try` };
  const heard = answer.ok ? 'an answer' : answer.error.class;
  return heard === 'connect-timeout'
    ? { done: true, value: { landed: true, detail: `${detail}, nor does a client` } }
    : { done: false, seen: `${detail}, but a client gets ${heard}` };
}

/** For a node without power: the server is unreachable, although no exit was reported. */
function unreachable({ recorder }: TopologyContext, target: FaultTarget): PollResult<Landing> {
  const status = recorder.world.views.get(target.uid)?.status;
  const terminating = recorder.world.pods.get(target.uid)?.pod.terminating ?? true;
  return status === 'unreachable'
    ? {
        done: true,
        value: {
          landed: true,
          detail: `out of reach, its pod ${terminating ? 'being deleted' : 'still counted as running'}`,
        },
      }
    : { done: false, seen: `it is ${status ?? 'not polled yet'}` };
}

/** For a plain delete: Kubernetes has no pod with that UID any more. */
function gone({ recorder }: TopologyContext, target: FaultTarget): PollResult<Landing> {
  const pod = recorder.world.pods.get(target.uid)?.pod;
  return pod === undefined
    ? { done: true, value: { landed: true, detail: 'UID gone' } }
    : { done: false, seen: `phase ${pod.phase}, terminating ${pod.terminating}` };
}

/**
 * For a held pod: its server has ended and the pod is still there. A sidecar without an open port
 * may go on running.
 */
function stoppedAndHeld({ recorder }: TopologyContext, target: FaultTarget): PollResult<Landing> {
  const pod = recorder.world.pods.get(target.uid)?.pod;
  if (pod === undefined) {
    return { done: true, value: { landed: false, detail: 'gone although it was held' } };
  }
  const own = pod.containers.filter(({ name }) => name === target.container);
  const stopped = (own.length > 0 ? own : pod.containers).every(
    ({ state }) => state === 'terminated',
  );
  if (!pod.terminating || !stopped) {
    return { done: false, seen: `phase ${pod.phase}, terminating ${pod.terminating}` };
  }
  const running = pod.containers.filter(({ state }) => state === 'running').map(({ name }) => name);
  const detail =
    running.length === 0
      ? 'held: containers stopped, UID kept'
      : `held: ${target.container} stopped, ${running.join(', ')} not yet, UID kept`;
  return { done: true, value: { landed: true, detail } };
}

/** For a kill: another process runs in the same pod. */
function restarted(
  { recorder }: TopologyContext,
  target: FaultTarget,
  before: string | null,
): PollResult<Landing> {
  const now = incarnationOf(recorder.world, target) ?? null;
  const what = target.role === 'sentinel' ? 'number of restarts' : 'run_id';
  if (before === null) {
    return { done: true, value: { landed: false, detail: `its ${what} was not known before` } };
  }
  return now !== null && now !== before
    ? { done: true, value: { landed: true, detail: `${what} changed` } }
    : { done: false, seen: now === null ? 'it does not answer' : `its ${what} is the same` };
}

/**
 * Confirms a kill of all containers: the server by its own evidence, the other containers by pod
 * status.
 */
function allRestarted(
  { recorder }: TopologyContext,
  before: PodState | null,
  server: PollResult<Landing>,
): PollResult<Landing> {
  if (!server.done || !server.value.landed) return server;
  const now = before && recorder.world.pods.get(before.uid)?.pod;
  if (!before || !now) return { done: true, value: { landed: false, detail: 'its pod is gone' } };
  const surviving = survivingContainers(before, now);
  if (surviving.length > 0) return { done: false, seen: `still running: ${surviving.join(', ')}` };
  const detail = `${server.value.detail}; containers ended: ${runningContainers(before).join(', ')}`;
  return { done: true, value: { landed: true, detail } };
}

/** For a commanded failover: an accepted command proves nothing, because it may be aborted. */
function replaced(
  { topology, recorder }: TopologyContext,
  target: FaultTarget,
): PollResult<Landing> {
  const successor = [...recorder.world.views.values()].find(
    (view) => !topology.isTarget(view, target) && topology.claim(view, target) !== null,
  );
  return successor
    ? { done: true, value: { landed: true, detail: `${successor.pod} is master in its place` } }
    : { done: false, seen: 'the command was accepted, but no replica says that it is master' };
}

/**
 * For a killed server that does not answer again: its container's status proves the kill. Whether it
 * recovers is then for the checks to say, within their deadline. Null while nothing proves it.
 */
function killedByStatus(
  { recorder }: TopologyContext,
  { uid, container }: FaultTarget,
  injectedUs: number,
): () => PollResult<Landing> | null {
  const containerIn = (pod: PodState | null | undefined) =>
    pod?.containers.find(({ name }) => name === container);
  const before = containerIn(podAt(recorder.events, uid, injectedUs))?.restarts;
  let restartedUs: number | null = null;
  return () => {
    const pod = recorder.world.pods.get(uid)?.pod;
    if (pod?.phase === 'Failed') {
      return { done: true, value: { landed: true, detail: 'its pod is in phase Failed' } };
    }
    const now = containerIn(pod);
    if (before === undefined || now === undefined || now.restarts <= before) return null;
    restartedUs ??= recorder.nowUs();
    const isStarting = recorder.nowUs() - restartedUs < firstAnswerMs * 1000;
    if (now.state === 'running' && isStarting) return null;
    const detail = 'its container was restarted, and the server does not answer yet';
    return { done: true, value: { landed: true, detail } };
  };
}

async function successorWithin(
  context: TopologyContext,
  target: FaultTarget,
): Promise<string | null> {
  const { recorder, clock, signal } = context;
  const startUs = clock.nowUs();
  return waitFor(
    { what: 'no successor', timeoutMs: noSuccessorMs + 1000, everyMs: 50, signal, clock },
    () => {
      const other = [...recorder.world.pods.values()].find(
        ({ pod }) => pod.name === target.pod && pod.uid !== target.uid,
      );
      if (other) return { done: true, value: other.pod.uid };
      return clock.nowUs() - startUs >= noSuccessorMs * 1000
        ? { done: true, value: null }
        : { done: false, seen: 'none yet' };
    },
  );
}
