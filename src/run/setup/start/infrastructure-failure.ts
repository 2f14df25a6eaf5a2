import { formatMs } from '../../../model/duration.ts';
import { InfrastructureError, podSubjects } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { liveServerPods } from '../../../topology/state.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { imageBeingPulled, type KubeEvent, listEvents } from './kube-events.ts';
import { throwRefusedPods } from './refused-pods.ts';
import { cannotPull, cannotStart } from './start-failure.ts';

/** The scheduler decides within a second, but provisioning a new volume may take this long. */
const schedulingTimeoutMs = 30_000;

/**
 * Call after a wait for pods has failed, before the set-up is blamed.
 * @throws InfrastructureError when Kubernetes is the cause: the API server is down or refuses the
 * pod, an image pull fails or is still running, a volume or node is pending, or the pod is neither
 * scheduled nor rejected. The scheduler is silent while it waits for a provisioner (kube-scheduler,
 * plugins/volumebinding).
 */
export async function throwIfInfrastructureFailed(
  context: Pick<RunContext, 'provider' | 'recorder' | 'signal' | 'setup'>,
  awaited: readonly PodState[] = liveServerPods(context.recorder.world),
  workloads: readonly KubeObject[] = workloadsOf(context.setup),
): Promise<void> {
  const { provider, recorder, signal } = context;
  await provider.list('Pod', null, signal);
  const events = await listEvents(context);
  const ageMs = ({ uid }: PodState) => {
    const first = recorder.events.find((event) => event.kind === 'pod' && event.pod.uid === uid);
    return (recorder.nowUs() - (first?.atUs ?? 0)) / 1000;
  };
  for (const pod of awaited) {
    const pull = pod.containers.flatMap((one) => cannotPull(one, provider.name, pod) ?? [])[0];
    if (pull) throw cannotStart(pod, pull);
    const delay = clusterDelay(pod, events);
    if (delay !== null) {
      throw new InfrastructureError(
        `pod ${pod.name} has not started after ${formatMs(ageMs(pod))}: ${delay}`,
        { subjects: podSubjects(pod) },
      );
    }
    if (pod.nodeName !== null || pod.reason !== null || ageMs(pod) < schedulingTimeoutMs) continue;
    throw new InfrastructureError(
      `pod ${pod.name} cannot start: for ${formatMs(ageMs(pod))} the scheduler has neither given it a node nor refused it; check the provisioner of its claim's storage class, and the scheduler (kubectl describe pod ${pod.name})`,
      { subjects: podSubjects(pod) },
    );
  }
  await throwRefusedPods(context, workloads).catch((error: unknown) => {
    // Refusals caused by the manifests are left to the caller's verdict.
    if (!(error instanceof SetupBroken)) throw error;
  });
}

/** What the cluster has yet to do for the pod; null when the pod does not wait for the cluster. */
export function clusterDelay(pod: PodState, events: readonly KubeEvent[] | null): string | null {
  if (events === null) {
    // Without Events a slow pull looks like a missing ConfigMap or a hook that hangs.
    return isBeingCreated(pod)
      ? 'its containers are still being created, and only its Events tell whether an image is being pulled; grant the right to list events'
      : null;
  }
  const image = imageBeingPulled(pod, events);
  if (image !== null) {
    return `image ${image} is still being pulled; pull it on the nodes beforehand (on kind: --load-image), or map it to a nearer registry with --image`;
  }
  const last = (...reasons: readonly string[]) =>
    events.findLast(({ uid, reason }) => uid === pod.uid && reasons.includes(reason));
  if (pod.nodeName === null) {
    const scaleUp = last('TriggeredScaleUp');
    return scaleUp ? `the cluster is still adding a node for it (${scaleUp.message})` : null;
  }
  const attach = last('FailedAttachVolume', 'SuccessfulAttachVolume');
  return isBeingCreated(pod) && attach?.reason === 'FailedAttachVolume'
    ? `its volume is not attached to node ${pod.nodeName} yet (${attach.message})`
    : null;
}

function isBeingCreated({ containers }: PodState): boolean {
  const reasons = ['ContainerCreating', 'PodInitializing'];
  const unfinished = containers.filter(({ exitCode }) => exitCode !== 0);
  return unfinished.length > 0 && unfinished.every(({ reason }) => reasons.includes(reason ?? ''));
}
