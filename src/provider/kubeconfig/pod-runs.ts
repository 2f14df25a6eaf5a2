import { kubeletRetryMs, pullFailure } from '../../expectations/start-timeouts.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource } from '../../kube/client/read.ts';
import { podState } from '../../kube/pod-state.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { type PodState, startingReasons } from '../../model/kube/pod.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { type Clock, systemClock } from '../../platform/clock.ts';
import { waitFor } from '../../platform/wait.ts';

/** A node may have to be added, and then an image pulled. */
const timeoutMs = providerTraits.kubeconfig.unschedulableMs + 300_000;

/**
 * Waits until one of our pods runs.
 * @throws InfrastructureError with the reason that prevents it, once that has lasted for a while
 */
export async function podRuns(
  connection: KubeConnection,
  namespace: string,
  name: string,
  signal: AbortSignal,
  clock: Clock = systemClock,
): Promise<void> {
  let stuck: { readonly node: string | null; readonly sinceUs: number } | null = null;
  const what = `pod ${name} in namespace ${namespace} to run`;
  await waitFor({ what, timeoutMs, everyMs: 200, signal, clock }, async () => {
    const found = await getObject(connection, namespace, knownResource('Pod'), name, signal);
    if (found === null)
      throw new InfrastructureError(`pod ${name} is gone: it was deleted outside this run`);
    const pod = podState(found);
    if (pod.ready) return { done: true, value: undefined };
    const obstacle = obstacleOf(pod);
    if (obstacle === null) {
      stuck = null;
      const images = pod.containers.map(({ image }) => `, image ${image}`).join('');
      return { done: false, seen: pod.phase + images };
    }
    // The wait for a node does not count against the pull.
    if (stuck?.node !== pod.nodeName) stuck = { node: pod.nodeName, sinceUs: clock.nowUs() };
    if (clock.nowUs() - stuck.sinceUs > obstacle.lastsMs * 1000) {
      throw new InfrastructureError(`our own pod ${name} cannot start: ${obstacle.text}`);
    }
    return { done: false, seen: obstacle.text };
  });
}

function obstacleOf(pod: PodState): { readonly text: string; readonly lastsMs: number } | null {
  const waiting = pod.containers.find(
    ({ state, reason }) => state === 'waiting' && !startingReasons.includes(reason),
  );
  if (waiting) {
    const text = `${waiting.reason}: ${waiting.message ?? ''}`;
    const pull = pullFailure(waiting, 'kubeconfig');
    if (pull === null) return { text, lastsMs: kubeletRetryMs };
    const next = `map its image to one that can be pulled: --image ${waiting.image.replace(/^docker\.io\/library\//, '')}=YOUR.REGISTRY/IMAGE`;
    // The status keeps the error while a retry is downloading, so a transient one gets all the time.
    return { text: `${text}; ${next}`, lastsMs: pull.transient ? timeoutMs : pull.lastsMs };
  }
  if (pod.reason === null) return null;
  const lastsMs =
    pod.nodeName === null ? providerTraits.kubeconfig.unschedulableMs : kubeletRetryMs;
  return { text: pod.reason, lastsMs };
}
