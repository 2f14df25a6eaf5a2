import { neverStarts } from '../../../expectations/never-starts.ts';
import { loadAllowanceMs, startAllowance } from '../../../expectations/start-allowance.ts';
import { unreadySymptoms } from '../../../expectations/start-symptoms.ts';
import {
  DeadlineError,
  describeError,
  InfrastructureError,
  podSubjects,
} from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type ContainerState, type PodState, workloadOf } from '../../../model/kube/pod.ts';
import { quantity } from '../../../model/text/quantity.ts';
import type { PollResult } from '../../../platform/wait.ts';
import { partOf } from '../../../source/parts/part.ts';
import { wantedPods, workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { supportersIn } from '../../../source/select/select-redis.ts';
import { liveServerPods } from '../../../topology/state.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { stallExtension, waitShown } from '../../watch/stall-aware-wait.ts';
import { podsOf, serverOf } from '../../watch/world.ts';
import { throwIfInfrastructureFailed } from './infrastructure-failure.ts';
import { isPullErrorStale } from './kube-events.ts';
import { missingPackage } from './packages.ts';
import { watchRefusedPods } from './refused-pods.ts';
import {
  cannotStart,
  crashedSince,
  crashFailure,
  exitText,
  type StartFailure,
  startFailureOf,
} from './start-failure.ts';

/** The pods that a wait is for; `others` includes the observer. */
type Part = 'redis' | 'others' | 'observer';
const partNames = { redis: 'Redis', others: 'app', observer: 'observer' } as const;

/**
 * Waits until as many Redis pods exist as the manifests ask for and each runs its server. They need
 * not be ready, because a readiness probe may wait for the cluster that is still to be formed.
 * @throws InfrastructureError when an image cannot be pulled or no node has room for a pod
 * @throws SetupBroken when pods crash, are wrongly configured or never start, which is the set-up's
 * fault
 */
export async function awaitRedisPods(context: RunContext): Promise<void> {
  const { redisPorts } = context.setup;
  const runs = (pod: PodState) => {
    const server = serverOf(pod, redisPorts);
    return pod.containers.some(
      ({ name, state }) => name === server?.container && state === 'running',
    );
  };
  await awaitPods(context, 'redis', 'started', (pod) => pod.ready || runs(pod));
}

/** Waits until the app and the observer are ready. They may need a formed cluster first. */
export async function awaitOtherPods(context: RunContext): Promise<void> {
  await awaitPods(context, 'others', 'ready', (pod) => pod.ready);
}

/**
 * Waits until the observer's container runs, which may take a pull of its own.
 * @throws InfrastructureError, never SetupBroken: the observer is not part of the user's set-up
 */
export async function observerStarted(context: RunContext): Promise<void> {
  const runs = (pod: PodState) => pod.containers.some(({ state }) => state === 'running');
  await awaitPods(context, 'observer', 'started', runs).catch((cause: unknown) => {
    if (!(cause instanceof SetupBroken)) throw cause;
    throw new InfrastructureError(`the observer pod does not start: ${cause.message}`, { cause });
  });
}

async function awaitPods(
  context: RunContext,
  part: Part,
  state: 'started' | 'ready',
  isUp: (pod: PodState) => boolean,
): Promise<void> {
  const { objects, applied, selector } = context.setup;
  const deployed = { objects: part === 'redis' ? objects : applied, selector };
  const wanted = part === 'observer' ? 1 : wantedPods(deployed, part);
  const starting = watchStarts(context, part);
  const poll = async (): Promise<PollResult<undefined>> => {
    const pods = startingPods(context, part);
    const up = pods.filter(isUp).length;
    const delayed = pods
      .map((pod) => startFailureOf(pod, context.provider.name))
      .find((failure) => failure?.kind === 'infrastructure');
    context.progress.status(`${up} of ${wanted} ${state}${delayed ? `; ${delayed.text}` : ''}`);
    if (pods.length >= wanted && up === pods.length) return { done: true, value: undefined };
    await starting.throwIfFailed();
    return { done: false, seen: `${up} of ${wanted} ${state}; ${describe(pods)}` };
  };
  try {
    const { timeoutMs, moreMs } = starting;
    const what = `${wanted} ${partNames[part]} ${wanted === 1 ? 'pod' : 'pods'} to be ${state}`;
    await waitShown(context, { what, timeoutMs, everyMs: 50, moreMs }, poll);
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    for (const pod of podsIn(context, part)) {
      const failure = startFailureOf(pod, context.provider.name);
      if (failure?.kind === 'infrastructure') throw cannotStart(pod, failure, error);
      if (!pod.ready) await recordLogs(context, pod);
    }
    await throwIfInfrastructureFailed(
      context,
      startingPods(context, part),
      workloadsIn(context, part),
    );
    const unready = startingPods(context, part).filter(({ ready }) => !ready);
    const symptoms = unready
      .flatMap(({ containers }) => containers)
      .flatMap(({ reason }) => unreadySymptoms(reason));
    throw new SetupBroken(error.message, {
      cause: error,
      symptoms,
      subjects: podSubjects(...unready),
    });
  }
}

/**
 * The pods to wait for. Those of Jobs are left out, because they are never ready for long and may
 * fail until the servers are up. So is a bare pod whose work is done.
 */
function startingPods(context: RunContext, part: Part): readonly PodState[] {
  return podsIn(context, part).filter(
    ({ terminating, owner, phase }) =>
      !terminating && owner?.kind !== 'Job' && (part !== 'others' || phase !== 'Succeeded'),
  );
}

function podsIn({ recorder: { world } }: RunContext, part: Part): readonly PodState[] {
  if (part !== 'observer') return podsOf(world, part);
  return [...world.pods.values()].filter((entry) => entry.part === part).map(({ pod }) => pod);
}

function workloadsIn({ setup }: RunContext, part: Part): readonly KubeObject[] {
  if (part !== 'observer') return workloadsOf(setup, part);
  return workloadsOf(setup, 'others').filter(
    ({ spec }) => partOf((spec as { template: KubeObject }).template, null) === part,
  );
}

/**
 * Caps the time granted for loading data. A startup probe may allow ten minutes, which is too long
 * to wait for a failure.
 */
const maxLoadMs = 120_000;

/** How long a retried pull runs before its Events are read again. */
const pullRecheckMs = 5000;

/** Watches the pods of one part while they start. */
interface StartWatch {
  /** How long a pod may go without progress: what its probes allow, plus a margin. */
  readonly timeoutMs: number;
  /** The deadline's extension so far: progress restarts the deadline, and host stalls delay it. */
  readonly moreMs: () => number;
  /** Throws when a pod is known never to start. */
  throwIfFailed(): Promise<void>;
}

export function watchStarts(context: RunContext, part: Part): StartWatch {
  const workloads = workloadsIn(context, part);
  const throwRefused = watchRefusedPods(context, workloads);
  const loadMs = Math.min(loadAllowanceMs(workloads), maxLoadMs);
  const timeoutMs = context.provider.traits.podStartMs + startAllowance(workloads).podMs + loadMs;
  const startMs = context.recorder.nowUs() / 1000;
  const stalledMs = stallExtension(context, timeoutMs);
  const stuckSinceMs = new Map<string, number>();
  // Only apps may have crashed earlier for lack of servers; those crashes are ignored.
  const seen = part !== 'others' ? [] : startingPods(context, part);
  const first = new Map(seen.map((pod) => [pod.uid, pod]));
  const steps = new Set<string>();
  let lastStepMs = startMs;
  return {
    timeoutMs,
    moreMs: () => stalledMs() + lastStepMs - startMs,
    async throwIfFailed() {
      await throwRefused();
      if (part === 'redis') await throwIfNeverStarts(context);
      const now = context.recorder.nowUs() / 1000;
      for (const pod of startingPods(context, part)) {
        const stepsBefore = steps.size;
        for (const step of milestonesOf(pod)) steps.add(step);
        if (steps.size > stepsBefore) {
          lastStepMs = now;
          stuckSinceMs.delete(pod.uid); // the wait for a node does not count against the pull
        }
        const failure = startFailureOf(pod, context.provider.name);
        const before = first.get(pod.uid);
        const isEarlier = failure?.kind === 'crash' && before && !crashedSince(before, pod);
        if (failure === null || isEarlier) {
          stuckSinceMs.delete(pod.uid);
          continue;
        }
        const since = stuckSinceMs.get(pod.uid) ?? now;
        stuckSinceMs.set(pod.uid, since);
        if (now - since < failure.lastsMs) continue;
        if (failure.transientPull && (await isPullErrorStale(context, pod))) {
          stuckSinceMs.set(pod.uid, now - failure.lastsMs + pullRecheckMs);
          continue;
        }
        if (failure.kind === 'infrastructure') throw cannotStart(pod, failure);
        throw await failedStart(context, pod, failure);
      }
    },
  };
}

/** Records the pod's logs, and blames the set-up unless they show that this machine lacks a package. */
async function failedStart(
  context: RunContext,
  pod: PodState,
  { kind, text, ofSetup }: Pick<StartFailure, 'kind' | 'text' | 'ofSetup'>,
): Promise<Error> {
  const lines = await recordLogs(context, pod);
  const packageError = kind === 'crash' ? missingPackage(lines, context.provider.name) : null;
  const subjects = podSubjects(pod);
  return packageError === null
    ? new SetupBroken(`pod ${pod.name}: ${text}`, { ...ofSetup, subjects })
    : new InfrastructureError(`pod ${pod.name}: ${packageError}`, { subjects });
}

/** Throws when the log of a server or Sentinel has shown twice that it can never start. */
export async function throwIfNeverStarts(context: RunContext): Promise<void> {
  const { events, world } = context.recorder;
  for (const pod of liveServerPods(world)) {
    const proof = neverStarts(events, pod);
    const container = pod.containers.find(({ name }) => name === proof?.container);
    if (!container) continue;
    const text = `${container.name} crashed: ${exitText(container)}; its log says that it can never start`;
    throw await failedStart(context, pod, {
      kind: 'crash',
      text,
      ofSetup: crashFailure(container),
    });
  }
}

/**
 * Throws when a standalone Sentinel pod cannot start, or when the cluster cannot run a pod that
 * forms the set-up. Call it only after a wait has failed: Sentinels that start with their master
 * normally crash until its name resolves.
 */
export async function throwIfFormingPodFailed(context: RunContext): Promise<void> {
  const supporters = supportersIn(context.setup.objects).map(({ metadata }) => metadata.name);
  for (const { part, pod } of context.recorder.world.pods.values()) {
    const isNeeded = part === 'sentinel' || supporters.includes(workloadOf(pod));
    const failure =
      !isNeeded || pod.terminating ? null : startFailureOf(pod, context.provider.name);
    if (failure === null) continue;
    if (failure.kind === 'infrastructure') throw cannotStart(pod, failure);
    if (part !== 'sentinel') continue;
    await recordLogs(context, pod);
    throw new SetupBroken(`pod ${pod.name}: ${failure.text}`, failure.ofSetup);
  }
}

/**
 * The milestones that a pod has reached. Each counts once, so that a crash loop cannot extend the
 * deadline for ever.
 */
function milestonesOf(pod: PodState): readonly string[] {
  return [
    `${pod.uid} created`,
    ...(pod.nodeName === null ? [] : [`${pod.uid} scheduled`]),
    ...(pod.phase === 'Running' ? [`${pod.uid} running`] : []),
    ...(pod.ready ? [`${pod.uid} ready`] : []),
  ];
}

/** Records and returns the last log lines of failing containers, which usually show the cause. */
export async function recordLogs(context: RunContext, pod: PodState): Promise<readonly string[]> {
  const all: string[] = [];
  for (const container of pod.containers) {
    const { state, exitCode, restarts } = container;
    const isDone = state === 'terminated' && exitCode === 0 && restarts === 0;
    if (container.ready || isDone) continue;
    const lines = await lastLines(context, pod, container);
    context.recorder.record({ kind: 'pod-log', pod: pod.name, container: container.name, lines });
    all.push(...lines);
  }
  return all;
}

/** What the kubelet answers instead of a log when it has removed the container. */
const removedInstance = /^unable to retrieve container logs/;

/**
 * The last lines of the instance that ended last. That is the present instance, unless the
 * container was just restarted. The kubelet often has no log of the one before it, because it keeps
 * only one ended instance of each container.
 */
async function lastLines(
  { provider, signal }: RunContext,
  pod: PodState,
  container: ContainerState,
): Promise<readonly string[]> {
  const wasRestarted = container.state === 'running' && container.restarts > 0;
  let failure = '';
  for (const previous of [wasRestarted, !wasRestarted]) {
    const text = await provider
      .logs(pod.name, container.name, { previous }, signal)
      .catch((error: unknown) => {
        failure = `(no log: ${describeError(error)})`;
        return '';
      });
    const lines = text.trimEnd().split('\n').slice(-10);
    if (text.trim() !== '' && !removedInstance.test(text)) return lines;
  }
  return [failure || '(empty log)'];
}

function describe(pods: readonly PodState[]): string {
  const waiting = pods.filter((pod) => !pod.ready);
  if (waiting.length === 0)
    return `${quantity(pods.length, 'pod')} ${pods.length === 1 ? 'exists' : 'exist'}`;
  return waiting
    .map((pod) => {
      const state = pod.containers.map(
        (c) => `${c.name} ${c.state}${c.reason ? ` (${c.reason})` : ''}`,
      );
      return `${pod.name} ${pod.phase}${pod.reason ? `, ${pod.reason}` : ''}${state.length ? `: ${state.join(', ')}` : ''}`;
    })
    .join('; ');
}
