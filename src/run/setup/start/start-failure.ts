import { crashSymptom } from '../../../expectations/start-symptoms.ts';
import {
  isRateLimited,
  kubeletRetryMs,
  pullFailure,
  pullRefusal,
  reportedFailureKind,
} from '../../../expectations/start-timeouts.ts';
import { isWithdrawn, originalOf } from '../../../kube/original-image.ts';
import { ImageGoneError, InfrastructureError, podSubjects } from '../../../model/errors.ts';
import type { SetupFailure } from '../../../model/event/lifecycle.ts';
import type { ContainerState, PodState } from '../../../model/kube/pod.ts';
import type { ProviderName } from '../../../model/plan.ts';
import { providerTraits } from '../../../model/provider-traits.ts';
import { quantity } from '../../../model/text/quantity.ts';

/** Why a pod does not start. */
export interface StartFailure {
  readonly kind: 'infrastructure' | 'configuration' | 'crash';
  readonly text: string;
  /** The remedy, as the rest of the sentence; empty when `text` includes it. */
  readonly next: string;
  /** How long it must last before it counts, ms. */
  readonly lastsMs: number;
  /** Set for a failed pull whose retry may be under way and may succeed. */
  readonly transientPull?: boolean;
  /** The image that its registry refuses or lacks, or whose registry no longer exists. */
  readonly goneImage?: string;
  /** Set where the set-up is to blame. */
  readonly ofSetup?: SetupFailure;
}

export function cannotStart(pod: PodState, failure: StartFailure, cause?: Error): Error {
  const message = `pod ${pod.name} cannot start: ${failure.text}${failure.next}`;
  const options = { cause, subjects: podSubjects(pod) };
  return failure.goneImage === undefined
    ? new InfrastructureError(message, options)
    : new ImageGoneError(failure.goneImage, message, options);
}

/** A wrong configuration: a ConfigMap, Secret or command that the manifests name does not exist. */
const configFailures: ReadonlySet<string> = new Set([
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
]);
/** Two restarts are a crash loop; a single crash at the start is not. */
const crashLoopRestarts = 2;
/**
 * How long the third instance may run before it is ready, ms. It is the first to start after a
 * back-off, so it may find what the other two lacked.
 */
const thirdStartMs = 30_000;
/**
 * How long an unbound claim may last, ms. The scheduler reports only its last attempt and does not
 * try again while it waits for volumes. So a pod that was created before its claim still shows
 * `persistentvolumeclaim not found` while the provisioner works, which takes 10 s and more on a new
 * or busy cluster (kube-scheduler, plugins/volumebinding: the condition is written only when an
 * attempt fails).
 */
const claimTimeoutMs = 90_000;
const claimPattern = /persistentvolume|\bvolumes?\b/i;

/** What keeps a pod from starting according to its status; null when nothing does. */
export function startFailureOf(pod: PodState, provider: ProviderName): StartFailure | null {
  for (const container of pod.containers) {
    const failure = cannotPull(container, provider, pod) ?? containerFailure(container);
    if (failure) return failure;
  }
  if (pod.nodeName !== null || pod.reason === null) return null;
  return claimPattern.test(pod.reason)
    ? {
        kind: 'infrastructure',
        text: pod.reason,
        next: '; check that its claim exists and that its storage class has a provisioner',
        lastsMs: Math.max(claimTimeoutMs, providerTraits[provider].unschedulableMs),
      }
    : {
        kind: 'infrastructure',
        text: pod.reason,
        next: providerTraits[provider].isUsersCluster
          ? '; add capacity to the cluster'
          : '; add capacity with --nodes N, which gives N - 1 workers',
        lastsMs: providerTraits[provider].unschedulableMs,
      };
}

function waitingText({ name, reason, message }: ContainerState): string {
  return `${name}: ${reason ?? ''} ${message ?? ''}`.trim();
}

/** The failure to pull a container's image; null when its status shows none. */
export function cannotPull(
  container: ContainerState,
  provider: ProviderName,
  pod?: PodState,
): StartFailure | null {
  const failure = pullFailure(container, provider);
  if (failure === null) return null;
  const isGone = !failure.transient || pullRefusal(container.message) !== null;
  return {
    kind: 'infrastructure',
    text: `image ${container.image} cannot be pulled (${waitingText(container)})`,
    next: isRateLimited(container.message)
      ? '; the registry limits the rate of pulls: give the pod an imagePullSecret, or map the image to a mirror with --image. On kind, a login on this host is enough, unless the image has a digest or the pull policy Always'
      : pullAdvice(container, provider, pod),
    lastsMs: failure.lastsMs,
    transientPull: failure.transient,
    ...(isGone && { goneImage: container.image }),
  };
}

/** What to do about an image that the run has not replaced. */
function pullAdvice({ image }: ContainerState, provider: ProviderName, pod?: PodState): string {
  const general = '; check its name, load it into the nodes, or map it to another with --image';
  const { runsImages, isUsersCluster } = providerTraits[provider];
  if (!runsImages) return general;
  const original = originalOf(image);
  if (isWithdrawn(image) && original === null)
    return '; Bitnami has withdrawn this tag, and kept no copy for Debian 10 and older, so a new node in production cannot pull it either. Move to a maintained image, or name your own copy with --image';
  if (!isUsersCluster)
    return `; check its name. If it needs a login, pull it on this machine and add --load-image ${image}, which needs imagePullPolicy: IfNotPresent; or map it to another with --image`;
  if (original === null) return general;
  // The pod's other images would fail one by one.
  const pairs = [image, ...(pod?.containers ?? []).map((container) => container.image)]
    .filter((name) => originalOf(name) !== null)
    .map((name) => `--image ${name}=${originalOf(name)}`);
  const why = isWithdrawn(image)
    ? '. Bitnami moved its version tags to bitnamilegacy, which gets no security updates, so a new node in production may fail to pull this image too'
    : '';
  return `${general}${why}. To test the public original, add ${[...new Set(pairs)].join(' ')}`;
}

function containerFailure(container: ContainerState): StartFailure | null {
  if (container.reason !== null && configFailures.has(container.reason)) {
    return {
      kind: 'configuration',
      text: waitingText(container),
      next: '',
      lastsMs: kubeletRetryMs,
      ofSetup: { kind: reportedFailureKind(container.message ?? ''), symptoms: [] },
    };
  }
  if (container.restarts >= crashLoopRestarts && !container.ready) {
    const crashed = `${container.name} crashed: ${exitText(container)}`;
    const mayGetReady = container.state === 'running' && container.restarts === crashLoopRestarts;
    return {
      kind: 'crash',
      text: crashed,
      next: '',
      lastsMs: mayGetReady ? thirdStartMs : 0,
      ofSetup: crashFailure(container),
    };
  }
  return null;
}

/**
 * Whether a container has crashed in an instance that started after the state `first`. An app may
 * crash until its servers are up, so only later attempts count, and the kubelet's backoff may delay
 * those.
 */
export function crashedSince(first: PodState, now: PodState): boolean {
  return now.containers.some(({ name, restarts, state, ready }) => {
    const before = first.containers.find((container) => container.name === name)?.restarts ?? 0;
    if (before === 0) return !ready && restarts >= crashLoopRestarts;
    return !ready && restarts - before >= (state === 'running' ? 2 : 1);
  });
}

/**
 * Says which server in a pod that was ready is down now, and why; null when all run. A server that
 * was restarted and runs again is not to blame for what failed meanwhile.
 */
export function endedServer(pod: PodState): Pick<StartFailure, 'text' | 'ofSetup'> | null {
  const ended = pod.containers.find(
    // An init container that did its work has ended too.
    ({ state, exitCode, restarts }) =>
      state === 'waiting' || (state === 'terminated' && (exitCode !== 0 || restarts > 0)),
  );
  if (!ended) return null;
  const text = `${ended.name} crashed after it had been ready: ${exitText(ended)}`;
  return { text, ofSetup: crashFailure(ended) };
}

/** The exit that `exitText` describes. */
export function crashFailure(container: ContainerState): SetupFailure {
  const { reason, exitCode } = container;
  const lastExit =
    container.lastExit ?? (exitCode === null ? null : { reason: reason ?? '', exitCode });
  return { kind: 'defect', symptoms: [crashSymptom({ ...container, reason: null, lastExit })] };
}

export function exitText(container: ContainerState): string {
  const { lastExit } = container;
  const reason = lastExit?.reason ?? container.reason ?? 'unknown';
  return `${reason}, exit code ${lastExit?.exitCode ?? container.exitCode ?? 'unknown'}, ${quantity(container.restarts, 'restart')}`;
}
