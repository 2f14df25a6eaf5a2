import { podState } from '../../../kube/pod-state.ts';
import { describeError, InfrastructureError, podSubjects } from '../../../model/errors.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { partOf } from '../../../source/parts/part.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { clusterDelay } from '../start/infrastructure-failure.ts';
import { isPullErrorStale, listEvents } from '../start/kube-events.ts';
import { throwRefusedPods } from '../start/refused-pods.ts';
import { cannotStart, type StartFailure, startFailureOf } from '../start/start-failure.ts';

/**
 * Watches the pods of the plan's steps during a wait.
 * @returns a function that polls once. It throws when a pod has been stuck for too long:
 * SetupBroken with a line of its log, or InfrastructureError for a missing image or node
 */
export function watchStuckPods({
  provider,
  recorder,
  signal,
}: Pick<RunContext, 'provider' | 'recorder' | 'signal'>): () => Promise<void> {
  const since = new Map<string, number>();
  return async () => {
    for (const object of await provider.list('Pod', null, signal)) {
      const pod = podState(object);
      const failure = pod.terminating ? null : startFailureOf(pod, provider.name);
      // Sentinels that start together with their master crash until its name can be resolved.
      const mayCrash = failure?.kind === 'crash' && partOf(object, null) === 'sentinel';
      if (failure === null || mayCrash) {
        since.delete(pod.uid);
        continue;
      }
      const sinceUs = since.get(pod.uid) ?? recorder.nowUs();
      since.set(pod.uid, sinceUs);
      if ((recorder.nowUs() - sinceUs) / 1000 < failure.lastsMs) continue;
      if (failure.transientPull && (await isPullErrorStale({ provider, signal }, pod))) continue;
      if (failure.kind === 'infrastructure') throw cannotStart(pod, failure);
      throw await brokenPod({ provider, signal }, pod, failure);
    }
  };
}

async function brokenPod(
  { provider, signal }: Pick<RunContext, 'provider' | 'signal'>,
  pod: PodState,
  failure: StartFailure,
): Promise<SetupBroken> {
  const container =
    pod.containers.find(({ ready, restarts }) => !ready && restarts > 0) ?? pod.containers[0];
  const log = await provider
    .logs(pod.name, container?.name ?? '', { previous: true }, signal)
    .catch(describeError);
  return new SetupBroken(`pod ${pod.name} cannot start: ${failure.text}; log: ${errorLine(log)}`, {
    ...failure.ofSetup,
    subjects: podSubjects(pod),
  });
}

/**
 * To be called when a wait for a step has failed, before the set-up is blamed for it. An operator
 * names its own workloads, so all of the namespace count.
 * @throws InfrastructureError when the cluster delays or refuses a pod; SetupBroken when the API
 * server refuses one because of its manifest
 */
export async function throwIfStepBlocked(
  context: Pick<RunContext, 'provider' | 'signal'>,
): Promise<void> {
  const { provider, signal } = context;
  const events = await listEvents(context);
  for (const pod of (await provider.list('Pod', null, signal)).map(podState)) {
    const failure = pod.terminating ? null : startFailureOf(pod, provider.name);
    const stuck = failure?.kind === 'infrastructure' ? failure.text + failure.next : null;
    const delay = pod.terminating ? null : (stuck ?? clusterDelay(pod, events));
    if (delay !== null)
      throw new InfrastructureError(`pod ${pod.name} has not started: ${delay}`, {
        subjects: podSubjects(pod),
      });
  }
  // Our Role may not cover a kind that the manifests do not use.
  const lists = await Promise.all(
    ['StatefulSet', 'Deployment'].map((kind) => provider.list(kind, null, signal).catch(() => [])),
  );
  await throwRefusedPods(context, lists.flat());
}

/** For the deadline of a wait, until which `watchStuckPods` excuses a Sentinel's crashes. */
export async function throwIfStillCrashing(
  context: Pick<RunContext, 'provider' | 'signal'>,
): Promise<void> {
  const { provider, signal } = context;
  for (const pod of (await provider.list('Pod', null, signal)).map(podState)) {
    const failure = pod.terminating ? null : startFailureOf(pod, provider.name);
    if (failure?.kind === 'crash') throw await brokenPod(context, pod, failure);
  }
}

/** The line that names the error, even if a stack trace follows it; otherwise the last line. */
function errorLine(log: string): string {
  const lines = log.split('\n').filter((line) => line.trim() !== '');
  return (
    lines.find((line) => /error|fatal|panic/i.test(line)) ??
    lines.at(-1) ??
    'nothing'
  ).trim();
}
