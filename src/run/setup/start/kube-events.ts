import { asMap, asText } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { RunContext } from '../../context.ts';

/** A Kubernetes Event: what a pod's or workload's status does not show. */
export interface KubeEvent {
  /** The uid of the object that it is about. */
  readonly uid: string;
  readonly kind: string;
  readonly name: string;
  readonly isWarning: boolean;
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
}: {
  readonly provider: Pick<RunContext['provider'], 'list'>;
  readonly signal: AbortSignal;
}): Promise<readonly KubeEvent[] | null> {
  const found = await provider.list('Event', null, signal).catch(() => null);
  signal.throwIfAborted();
  const time = (event: KubeObject) => asText(event.lastTimestamp) ?? '';
  return found?.toSorted((a, b) => time(a).localeCompare(time(b))).map(kubeEvent) ?? null;
}

function kubeEvent(event: KubeObject): KubeEvent {
  const about = asMap(event.involvedObject);
  return {
    uid: asText(about.uid) ?? '',
    kind: asText(about.kind) ?? '',
    name: asText(about.name) ?? '',
    isWarning: event.type === 'Warning',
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
  const pulling = pod.containers.find(
    ({ name, state }) => state === 'waiting' && lastPull(pod, name, events) === 'under-way',
  );
  return pulling?.image ?? null;
}

/**
 * Whether the pull error in the pod's status is out of date, because a retry is under way or has
 * succeeded. The kubelet updates the status only after it has started the container.
 */
export async function isPullErrorStale(
  context: Pick<RunContext, 'provider' | 'signal'>,
  pod: PodState,
): Promise<boolean> {
  const events = (await listEvents(context)) ?? [];
  const pulls = pod.containers
    .filter(({ state }) => state === 'waiting')
    .map(({ name }) => lastPull(pod, name, events));
  if (pulls.includes('under-way')) return true;
  return pulls.includes('done') && !pulls.includes('failed');
}

function lastPull(
  pod: PodState,
  container: string,
  events: readonly KubeEvent[],
): 'under-way' | 'done' | 'failed' | null {
  const own = events.filter(
    ({ uid, fieldPath }) => uid === pod.uid && fieldPath.endsWith(`{${container}}`),
  );
  const count = (matches: (event: KubeEvent) => boolean) =>
    own.filter(matches).reduce((sum, event) => sum + event.count, 0);
  if (count(({ reason }) => reason === 'Pulled') > 0) return 'done';
  const failed = count(({ message }) => message.startsWith('Failed to pull image'));
  if (count(({ reason }) => reason === 'Pulling') > failed) return 'under-way';
  return failed > 0 ? 'failed' : null;
}
