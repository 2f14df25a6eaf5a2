import { formatMs } from '../../../model/duration.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { PodState } from '../../../model/pod.ts';
import { liveServerPods } from '../../../topology/state.ts';
import type { Stage } from '../../stage.ts';
import { cannotPull } from './start-trouble.ts';

/** A scheduler places a pod or says why not within a second; a new volume may take this long, ms. */
const placedMs = 30_000;

/**
 * To be called when a wait for the pods has failed, before the set-up is blamed for it.
 * @throws InfrastructureError when it is the cluster that keeps a pod away: its API server is gone,
 * an image cannot be pulled, or the pod got neither a node nor a refusal. The scheduler says nothing
 * while it waits for a provisioner (kube-scheduler, plugins/volumebinding).
 */
export async function throwClusterTrouble(
  { provider, recorder, signal }: Pick<Stage, 'provider' | 'recorder' | 'signal'>,
  awaited: readonly PodState[] = liveServerPods(recorder.world),
): Promise<void> {
  await provider.list('Pod', null, signal);
  const ageMs = ({ uid }: PodState) => {
    const first = recorder.events.find((event) => event.kind === 'pod' && event.pod.uid === uid);
    return (recorder.nowUs() - (first?.atUs ?? 0)) / 1000;
  };
  for (const pod of awaited) {
    const pull = pod.containers.flatMap((container) => cannotPull(container) ?? [])[0];
    if (pull)
      throw new InfrastructureError(`pod ${pod.name} cannot start: ${pull.text}${pull.next}`);
    if (pod.nodeName !== null || pod.reason !== null || ageMs(pod) < placedMs) continue;
    throw new InfrastructureError(
      `pod ${pod.name} cannot start: for ${formatMs(ageMs(pod))} the scheduler has neither given it a node nor refused it; check the provisioner of its claim's storage class, and the scheduler (kubectl describe pod ${pod.name})`,
    );
  }
}
