import { asMap, asText } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import type { PodState } from '../../../model/pod.ts';
import type { Stage } from '../../stage.ts';

/** A Kubernetes Event: what a pod's or workload's status does not show. */
export interface KubeEvent {
  /** The uid of the object that it is about. */
  readonly uid: string;
  /** `spec.containers{NAME}`; empty when it is about the whole object. */
  readonly fieldPath: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}

/** The namespace's Events, oldest first; null when we may not read them. */
export async function listEvents({
  provider,
  signal,
}: Pick<Stage, 'provider' | 'signal'>): Promise<readonly KubeEvent[] | null> {
  const found = await provider.list('Event', null, signal).catch(() => null);
  signal.throwIfAborted();
  const time = (event: KubeObject) => asText(event.lastTimestamp) ?? '';
  return found?.toSorted((a, b) => time(a).localeCompare(time(b))).map(kubeEvent) ?? null;
}

function kubeEvent(event: KubeObject): KubeEvent {
  const about = asMap(event.involvedObject);
  return {
    uid: asText(about.uid) ?? '',
    fieldPath: asText(about.fieldPath) ?? '',
    reason: asText(event.reason) ?? '',
    message: asText(event.message) ?? '',
    count: typeof event.count === 'number' ? event.count : 1,
  };
}

/**
 * The image that the node is pulling for the pod, or has queued; null when there is none. The
 * status does not tell: it is ContainerCreating, or still the error of the previous attempt.
 */
export function imageBeingPulled(pod: PodState, events: readonly KubeEvent[]): string | null {
  const pulling = pod.containers.find(({ name, state }) => {
    if (state !== 'waiting') return false;
    const own = events.filter(
      ({ uid, fieldPath }) => uid === pod.uid && fieldPath.endsWith(`{${name}}`),
    );
    const count = (matches: (event: KubeEvent) => boolean) =>
      own.filter(matches).reduce((sum, event) => sum + event.count, 0);
    const begun = count(({ reason }) => reason === 'Pulling');
    const failed = count(({ message }) => message.startsWith('Failed to pull image'));
    return begun > failed && count(({ reason }) => reason === 'Pulled') === 0;
  });
  return pulling?.image ?? null;
}

/** Whether a pull for the pod is known to be under way. */
export async function isPulling(
  stage: Pick<Stage, 'provider' | 'signal'>,
  pod: PodState,
): Promise<boolean> {
  return imageBeingPulled(pod, (await listEvents(stage)) ?? []) !== null;
}
