import { generatorPort } from '../../../generator/generator-protocol.ts';
import { podState } from '../../../kube/pod-state.ts';
import { describeError, InfrastructureError } from '../../../model/errors.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { waitFor } from '../../../platform/wait.ts';
import { authorityOf } from '../../../redis/address.ts';
import { generatorPart, partLabel } from '../../../source/parts/part.ts';
import type { RunContext } from '../../context.ts';
import { generatorJob } from '../harness/generator-job.ts';
import { isPullErrorStale } from './kube-events.ts';
import { watchRefusedPods } from './refused-pods.ts';
import { startFailureOf } from './start-failure.ts';

/** The pod of one index of the generators' Job. */
interface GeneratorPod {
  readonly index: number;
  readonly name: string;
  readonly uid: string;
  /** Where this host reaches that one pod, and never a replacement. */
  readonly origin: string;
}

/** Disposal saves the pods' logs, deletes the Job and waits until no pod can send any more. */
export interface GeneratorPods extends AsyncDisposable {
  /** In the order of their indexes. */
  readonly pods: readonly GeneratorPod[];
}

type PodsContext = Pick<
  RunContext,
  'plan' | 'setup' | 'provider' | 'recorder' | 'progress' | 'folder' | 'redact' | 'clock' | 'signal'
>;

const selector = `${partLabel}=${generatorPart}`;
const indexAnnotation = 'batch.kubernetes.io/job-completion-index';
const everyMs = 100;
const stopTimeoutMs = 15_000;

/**
 * Creates the generators' Job and waits until each of its pods is ready.
 * @throws InfrastructureError, never SetupBroken: the generators are not part of the user's set-up
 */
export async function startGeneratorPods(
  context: PodsContext,
  count: number,
): Promise<GeneratorPods> {
  const { provider, signal } = context;
  const { forward } = provider;
  if (!forward) throw new InfrastructureError(`provider ${provider.name} cannot reach a pod`);
  try {
    const ready = await startJob(context, count);
    const pods = await Promise.all(
      ready.map(async ({ name, uid }, index) => {
        const origin = `http://${authorityOf(await forward(name, generatorPort, signal))}`;
        return { index, name, uid, origin };
      }),
    );
    return { pods, [Symbol.asyncDispose]: () => stopJob(context) };
  } catch (cause) {
    await stopJob(context);
    signal.throwIfAborted();
    const message = `the load generators do not start: ${describeError(cause)}`;
    throw new InfrastructureError(message, { cause });
  }
}

async function startJob(context: PodsContext, count: number): Promise<readonly PodState[]> {
  const { provider, clock, signal } = context;
  const job = generatorJob(context.setup, context.plan, count, provider.environment().kubernetes);
  await provider.apply([job], signal);
  const throwIfRefused = watchRefusedPods(context, [job]);
  const failingSinceUs = new Map<string, number>();
  const timeoutMs = provider.traits.podStartOnNewNodeMs;
  const what = `${count} generator ${count === 1 ? 'pod' : 'pods'} to be ready`;
  const created = new Map<string, string>();
  return waitFor({ what, timeoutMs, everyMs, signal, clock }, async () => {
    const pods = (await provider.list('Pod', selector, signal))
      .map((pod) => ({ index: Number(pod.metadata.annotations?.[indexAnnotation]), pod }))
      .sort((a, b) => a.index - b.index)
      .map(({ pod }) => podState(pod));
    for (const { uid, name } of pods) created.set(uid, name);
    for (const [uid, name] of created) {
      const pod = pods.find((one) => one.uid === uid);
      if (!pod || pod.terminating) throw new InfrastructureError(`pod ${name} was deleted`);
      await throwIfFailed(context, pod, failingSinceUs);
    }
    const waiting = pods.find(({ ready }) => !ready);
    if (pods.length === count && !waiting) return { done: true, value: pods };
    await throwIfRefused();
    const state = `${pods.filter(({ ready }) => ready).length} of ${count} generators ready`;
    context.progress.status(state);
    const why = waiting && (startFailureOf(waiting, provider.name)?.text ?? waiting.phase);
    return { done: false, seen: waiting ? `${state}; ${waiting.name}: ${why}` : state };
  });
}

async function throwIfFailed(
  context: PodsContext,
  pod: PodState,
  failingSinceUs: Map<string, number>,
): Promise<void> {
  const { provider, clock, signal } = context;
  if (pod.phase === 'Failed' || pod.phase === 'Succeeded') {
    const last = (await logOf(context, pod, signal)).trim().split('\n').slice(-3).join('; ');
    const why = pod.reason ?? `exit code ${pod.containers[0]?.exitCode ?? 'unknown'}`;
    throw new InfrastructureError(`pod ${pod.name} ended (${why})${last ? `: ${last}` : ''}`);
  }
  const failure = startFailureOf(pod, provider.name);
  // The wait for a node does not count against the pull.
  const key = `${pod.uid} ${pod.nodeName}`;
  const sinceUs = failingSinceUs.get(key) ?? clock.nowUs();
  failingSinceUs.delete(key);
  if (failure === null) return;
  if (clock.nowUs() - sinceUs < failure.lastsMs * 1000) {
    failingSinceUs.set(key, sinceUs);
  } else if (!(failure.transientPull && (await isPullErrorStale(context, pod)))) {
    throw new InfrastructureError(`pod ${pod.name}: ${failure.text}${failure.next}`);
  }
}

function logOf({ provider, redact }: PodsContext, { name }: PodState, signal: AbortSignal) {
  return provider.logs(name, 'generator', {}, signal).then(redact, () => '');
}

/** Never throws: whatever is left goes with the rest of the run's objects. */
async function stopJob(context: PodsContext): Promise<void> {
  const { provider, clock } = context;
  const signal = AbortSignal.timeout(stopTimeoutMs);
  const pods = async () => (await provider.list('Pod', selector, signal)).map(podState);
  try {
    for (const pod of await pods()) {
      const log = await logOf(context, pod, signal);
      if (log !== '') context.folder.write(`logs/${pod.name}.generator.log`, log);
    }
    await provider.remove(selector, signal);
    const what = 'the generator pods to end';
    await waitFor({ what, timeoutMs: stopTimeoutMs, everyMs, signal, clock }, async () => {
      const left = (await pods()).filter(({ phase }) => phase === 'Running');
      return left.length === 0
        ? { done: true, value: undefined }
        : { done: false, seen: `${left.length} running` };
    });
  } catch (error) {
    context.recorder.record({
      kind: 'note',
      text: `stopping the load generators: ${describeError(error)}`,
    });
  }
}
