import type { SetupFailure } from '../model/event/lifecycle.ts';
import type { ContainerState } from '../model/kube/pod.ts';
import type { ProviderName } from '../model/plan.ts';
import { providerTraits } from '../model/provider-traits.ts';
import type { PullRefusal } from '../model/report.ts';
import { lineClass } from './line-classes.ts';

/** The kubelet retries after 10 s (images) or a second (objects), so an error must outlast that. */
export const kubeletRetryMs = 10_000;
/** The kubelet's back-off is 10, 20 and 40 s, so this allows four attempts. */
const transientPullMs = 90_000;

/** Waiting reasons that no retry changes (kubelet, images/types.go). */
const permanentReasons = ['InvalidImageName', 'ErrImageNeverPull'];
const retriedReasons = ['ErrImagePull', 'ImagePullBackOff', 'RegistryUnavailable'];
/** The registry answered that it has no such image. */
const isNoSuchImage = lineClass(
  'no-such-image',
  /code = NotFound|: not found|(manifest|name) unknown|no match for platform/i,
);
/** It refused access, which a pull secret that was created along with the pod may still grant. */
const isPullDenied = lineClass('pull-denied', /access denied|denied:|unauthorized|403 Forbidden/i);

/** Whether a failed pull's message is a registry's HTTP 429. */
export function isRateLimited(message: string | null): boolean {
  return /too ?many ?requests/i.test(message ?? '');
}

/** Null for a failed pull that says nothing about the image: a timeout, a rate limit, HTTP 5xx. */
export function pullRefusal(message: string | null): PullRefusal | null {
  if (message === null || isRateLimited(message)) return null;
  if (isPullDenied(message)) return 'denied';
  if (isNoSuchImage(message)) return 'not-found';
  return /no such host/.test(message) ? 'no-address' : null;
}

/** A failed image pull. */
export interface PullFailure {
  /** Whether the kubelet's next attempt may succeed: a reset, a timeout, HTTP 429 or 5xx. */
  readonly transient: boolean;
  /** How long it must last before the run gives up. */
  readonly lastsMs: number;
}

/** Null when the container does not wait because of a failed pull. */
export function pullFailure(
  { reason, message }: ContainerState,
  provider: ProviderName,
): PullFailure | null {
  if (reason === null || ![...permanentReasons, ...retriedReasons].includes(reason)) return null;
  // Local programs that stand in for images do not change during a run.
  const never = { transient: false, lastsMs: 0 };
  if (!providerTraits[provider].runsImages || permanentReasons.includes(reason)) return never;
  const refusal = pullRefusal(message);
  if (refusal === 'denied') return { transient: false, lastsMs: kubeletRetryMs };
  return refusal === 'not-found' ? never : { transient: true, lastsMs: transientPullMs };
}

/**
 * Why a node cannot have the container's image. Null if it has the image, and for a rate limit or
 * an invalid name, which the run must report and not work around.
 */
export function whyNotPulled(container: ContainerState): PullRefusal | null {
  const failure = pullFailure(container, 'kind');
  if (failure === null || isRateLimited(container.message)) return null;
  return pullRefusal(container.message) ?? (failure.transient ? 'no-address' : null);
}

/** The kind of failure that another program reports in these words: the kubelet, Helm, redis-cli. */
export function reportedFailureKind(words: string): SetupFailure['kind'] {
  return /time(d )?-?out|deadline exceeded/i.test(words) ? 'deadline' : 'defect';
}
