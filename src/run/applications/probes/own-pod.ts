import { runLabel } from '../../../kube/labels.ts';
import { podState } from '../../../kube/pod-state.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { Provider } from '../../../provider/provider.ts';
import { probeLabel } from '../../../source/parts/part.ts';
import { startFailureOf } from '../../setup/start/start-failure.ts';
import type { TryResult } from './try-loop.ts';

export interface OwnPodContext {
  readonly runId: string;
  readonly provider: Pick<Provider, 'name' | 'list'>;
}

/** The ready pod that we added for a probe, or why there is none. */
export async function findOwnPod(
  { provider, runId }: OwnPodContext,
  id: string,
  signal: AbortSignal,
): Promise<PodState | TryResult> {
  const all = await provider.list('Pod', `${runLabel}=${runId},${probeLabel}=${id}`, signal);
  const pods = all.map(podState).filter(({ terminating }) => !terminating);
  const pod = pods.find(({ ready }) => ready) ?? pods.at(-1);
  if (pod?.ready) return pod;
  if (!pod) return { outcome: 'untried', reason: `Deployment rkc-probe-${id} has no pod` };
  const failure = startFailureOf(pod, provider.name);
  if (failure === null) {
    return { outcome: 'untried', reason: `pod ${pod.name} is starting`, isStarting: true };
  }
  const needs = failure.kind === 'crash' && id !== 'urls' ? '; its image needs sh and sleep' : '';
  return {
    outcome: 'untried',
    reason: `pod ${pod.name} cannot start: ${failure.text}${failure.next}${needs}`,
    isStarting: failure.transientPull === true,
  };
}
