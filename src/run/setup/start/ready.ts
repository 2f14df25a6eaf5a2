import { DeadlineError, describeError, InfrastructureError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import type { ContainerState, PodState } from '../../../model/pod.ts';
import { type Look, waitFor } from '../../../platform/wait.ts';
import { loadAllowanceMs, startAllowance } from '../../../rules/start-allowance.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { podsOf, serverOf } from '../../watch/world.ts';
import { partOf } from '../servers/part.ts';
import { wantedPods, workloadsOf } from '../servers/wanted-pods.ts';
import { throwIfInfrastructureFailed } from './infrastructure-failure.ts';
import { isPullErrorStale } from './kube-events.ts';
import { missingPackage } from './packages.ts';
import { watchRefusedPods } from './refused-pods.ts';
import { crashedSince, type StartFailure, startFailureOf } from './start-failure.ts';

/** The pods that a wait is for; `others` includes the observer. */
type Part = 'redis' | 'others' | 'observer';
const partNames = { redis: 'Redis', others: 'app', observer: 'observer' } as const;

/**
 * How much longer a program may need than its probes say, ms; on a real cluster images may have to
 * be pulled first.
 */
function programMs(context: RunContext): number {
  return context.provider.name === 'embedded' ? 90_000 : 300_000;
}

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
  await podsThat(context, 'redis', 'started', (pod) => pod.ready || runs(pod));
}

/** Waits until the app and the observer are ready. They may need a formed cluster first. */
export async function awaitOtherPods(context: RunContext): Promise<void> {
  await podsThat(context, 'others', 'ready', (pod) => pod.ready);
}

/**
 * Waits until the observer's container runs, which may take a pull of its own.
 * @throws InfrastructureError, never SetupBroken: the observer is not part of the user's set-up
 */
export async function observerStarted(context: RunContext): Promise<void> {
  const runs = (pod: PodState) => pod.containers.some(({ state }) => state === 'running');
  await podsThat(context, 'observer', 'started', runs).catch((cause: unknown) => {
    if (!(cause instanceof SetupBroken)) throw cause;
    throw new InfrastructureError(`our observer does not start: ${cause.message}`, { cause });
  });
}

async function podsThat(
  context: RunContext,
  part: Part,
  state: 'started' | 'ready',
  isThere: (pod: PodState) => boolean,
): Promise<void> {
  const { objects, applied, selector } = context.setup;
  const deployed = { objects: part === 'redis' ? objects : applied, selector };
  const wanted = part === 'observer' ? 1 : wantedPods(deployed, part);
  const starting = watchStarts(context, part);
  const look = async (): Promise<Look<undefined>> => {
    const pods = startingPods(context, part);
    const there = pods.filter(isThere).length;
    const delayed = pods
      .map((pod) => startFailureOf(pod, context.provider.name))
      .find((trouble) => trouble?.kind === 'infrastructure');
    context.progress.status(`${there} of ${wanted} ${state}${delayed ? `; ${delayed.text}` : ''}`);
    if (pods.length >= wanted && there === pods.length) return { done: true, value: undefined };
    await starting.throwTrouble();
    return { done: false, seen: `${there} of ${wanted} ${state}; ${describe(pods)}` };
  };
  try {
    const { timeoutMs, moreMs } = starting;
    const what = `${wanted} ${partNames[part]} ${wanted === 1 ? 'pod' : 'pods'} to be ${state}`;
    const { signal, clock } = context;
    await waitFor({ what, timeoutMs, everyMs: 50, signal, clock, moreMs }, look);
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    for (const pod of podsIn(context, part)) {
      const trouble = startFailureOf(pod, context.provider.name);
      if (trouble?.kind === 'infrastructure') throw cannotStart(pod, trouble, error);
      if (!pod.ready) await recordLogs(context, pod);
    }
    await throwIfInfrastructureFailed(
      context,
      startingPods(context, part),
      workloadsIn(context, part),
    );
    throw new SetupBroken(error.message, { cause: error });
  }
}

/**
 * The pods to wait for. Those of Jobs are left out, because they are never ready for long and may
 * fail until the servers are up.
 */
function startingPods(context: RunContext, part: Part): readonly PodState[] {
  return podsIn(context, part).filter((pod) => !pod.terminating && pod.owner?.kind !== 'Job');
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
 * The longest loading time that is granted, ms. A startup probe that allows ten minutes is only
 * being patient, and nobody should wait that long for a failure.
 */
const mostLoadMs = 120_000;

/** How long a retried pull runs before its Events are read again. */
const pullRecheckMs = 5000;

/** Watches the pods of one part while they start. */
interface StartWatch {
  /**
   * How long a pod may go without progress, ms: what its manifest allows, plus time for the
   * program.
   */
  readonly timeoutMs: number;
  /**
   * How much later the deadline is by now, ms. Every step forward restarts it, and a standstill of
   * the machine delays it.
   */
  readonly moreMs: () => number;
  /** Throws when a pod is known never to start, however long one waits. */
  throwTrouble(): Promise<void>;
}

export function watchStarts(context: RunContext, part: Part): StartWatch {
  const workloads = workloadsIn(context, part);
  const throwRefused = watchRefusedPods(context, workloads);
  const loadMs = Math.min(loadAllowanceMs(workloads), mostLoadMs);
  const timeoutMs = programMs(context) + startAllowance(workloads).podMs + loadMs;
  const startMs = context.recorder.nowUs() / 1000;
  const stillMs = stallExtension(context, timeoutMs);
  const stuckSinceMs = new Map<string, number>();
  // The servers and the observer wait for nobody.
  const seen = part !== 'others' ? [] : startingPods(context, part);
  const first = new Map(seen.map((pod) => [pod.uid, pod]));
  const steps = new Set<string>();
  let lastStepMs = startMs;
  return {
    timeoutMs,
    moreMs: () => stillMs() + lastStepMs - startMs,
    async throwTrouble() {
      await throwRefused();
      const now = context.recorder.nowUs() / 1000;
      for (const pod of startingPods(context, part)) {
        const made = steps.size;
        for (const step of stepsOf(pod)) steps.add(step);
        if (steps.size > made) {
          lastStepMs = now;
          stuckSinceMs.delete(pod.uid); // the wait for a node does not count against the pull
        }
        const trouble = startFailureOf(pod, context.provider.name);
        const before = first.get(pod.uid);
        const isEarlier = trouble?.kind === 'crash' && before && !crashedSince(before, pod);
        if (trouble === null || isEarlier) {
          stuckSinceMs.delete(pod.uid);
          continue;
        }
        const since = stuckSinceMs.get(pod.uid) ?? now;
        stuckSinceMs.set(pod.uid, since);
        if (now - since < trouble.lastsMs) continue;
        if (trouble.transientPull && (await isPullErrorStale(context, pod))) {
          stuckSinceMs.set(pod.uid, now - trouble.lastsMs + pullRecheckMs);
          continue;
        }
        if (trouble.kind === 'infrastructure') throw cannotStart(pod, trouble);
        const lines = await recordLogs(context, pod);
        const lacking =
          trouble.kind === 'crash' ? missingPackage(lines, context.provider.name) : null;
        if (lacking !== null) throw new InfrastructureError(`pod ${pod.name}: ${lacking}`);
        throw new SetupBroken(`pod ${pod.name}: ${trouble.text}`);
      }
    },
  };
}

/**
 * Throws what keeps a Sentinel in a pod of its own from running. Call it only after a wait has
 * failed: Sentinels that start together with their master crash until its name can be resolved,
 * which is normal.
 */
export async function throwSentinelTrouble(context: RunContext): Promise<void> {
  for (const { part, pod } of context.recorder.world.pods.values()) {
    const trouble =
      part !== 'sentinel' || pod.terminating ? null : startFailureOf(pod, context.provider.name);
    if (trouble === null) continue;
    if (trouble.kind === 'infrastructure') throw cannotStart(pod, trouble);
    await recordLogs(context, pod);
    throw new SetupBroken(`pod ${pod.name}: ${trouble.text}`);
  }
}

/**
 * The steps that a pod has made so far. Each counts once, so that a pod in a loop cannot delay the
 * deadline for ever.
 */
function stepsOf(pod: PodState): readonly string[] {
  return [
    `${pod.uid} made`,
    ...(pod.nodeName === null ? [] : [`${pod.uid} scheduled`]),
    ...(pod.phase === 'Running' ? [`${pod.uid} running`] : []),
    ...(pod.ready ? [`${pod.uid} ready`] : []),
  ];
}

function cannotStart(pod: PodState, { text, next }: StartFailure, cause?: Error): Error {
  return new InfrastructureError(`pod ${pod.name} cannot start: ${text}${next}`, { cause });
}

/** The last lines that failing containers wrote, for the report too: they usually say why. */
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
  const startedAnew = container.state === 'running' && container.restarts > 0;
  let trouble = '';
  for (const previous of [startedAnew, !startedAnew]) {
    const text = await provider
      .logs(pod.name, container.name, { previous }, signal)
      .catch((error: unknown) => {
        trouble = `(no log: ${describeError(error)})`;
        return '';
      });
    const lines = text.trimEnd().split('\n').slice(-10);
    if (text.trim() !== '' && !removedInstance.test(text)) return lines;
  }
  return [trouble || '(it wrote nothing)'];
}

function describe(pods: readonly PodState[]): string {
  const waiting = pods.filter((pod) => !pod.ready);
  if (waiting.length === 0) return `${pods.length} pods exist`;
  return waiting
    .map((pod) => {
      const state = pod.containers.map(
        (c) => `${c.name} ${c.state}${c.reason ? ` (${c.reason})` : ''}`,
      );
      return `${pod.name} ${pod.phase}${pod.reason ? `, ${pod.reason}` : ''}${state.length ? `: ${state.join(', ')}` : ''}`;
    })
    .join('; ');
}
