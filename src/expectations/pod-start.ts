import type { RunEvent } from '../model/event.ts';

/** No kubelet starts a pod and its server sooner, whatever a run that watched late has seen, ms. */
const shortestStartMs = 600;

interface Start {
  readonly scheduledUs: number;
  /** The pod replaces one that a fault deleted. */
  readonly isReplacement: boolean;
  runningUs?: number;
  wasSilent?: true;
  ms?: number;
}

/**
 * How long a data server's pod takes from its node to its first answer, ms: the lower median of this
 * run's pods. The first pods may have pulled an image, so replacements count alone once there are any.
 */
export function podStartMs(events: readonly RunEvent[], replacementDelayMs = 0): number {
  const starts = new Map<string, Start>();
  let isReplacement = false;
  for (const event of events) {
    isReplacement ||= event.kind === 'fault';
    if (event.kind === 'pod' && event.pod.nodeName !== null) {
      const start = starts.get(event.pod.uid) ?? { scheduledUs: event.atUs, isReplacement };
      if (event.pod.phase === 'Running') start.runningUs ??= event.atUs;
      starts.set(event.pod.uid, start);
    }
    if (event.kind !== 'view' || event.view.kind === 'sentinel') continue;
    const start = starts.get(event.view.uid);
    if (!start) continue;
    if (event.view.status === 'unreachable') start.wasSilent = true;
    else {
      // The observer may have started long after a server that answers its first poll.
      const isWatched = start.wasSilent ?? start.isReplacement;
      const upUs = isWatched ? event.atUs : (start.runningUs ?? event.atUs);
      start.ms ??= (upUs - start.scheduledUs) / 1000;
    }
  }
  const measured = [...starts.values()].filter(({ ms }) => ms !== undefined);
  const replacements = measured.filter((start) => start.isReplacement);
  const times = (replacements.length > 0 ? replacements : measured)
    .map(({ ms = 0, isReplacement }) => ms + (isReplacement ? 0 : replacementDelayMs))
    .sort((a, b) => a - b);
  return Math.max(shortestStartMs, times[Math.floor((times.length - 1) / 2)] ?? 0);
}

/** A server that answers just before the first suspicion may prevent the election, ms. */
const afterSuspicionMs = 250;

/** How long to hold a silent master whose successor must answer right after the first suspicion, ms. */
export function aimedHoldMs(
  { silenceMs, spreadMs = 0 }: { readonly silenceMs: number; readonly spreadMs?: number },
  startMs: number,
): number {
  return silenceMs - spreadMs + afterSuspicionMs - startMs;
}
