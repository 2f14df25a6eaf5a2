/** The rule by which the run stops waiting for the user's workloads. */

import {
  isDown,
  isInBackOff,
  isJob,
  isUnproven,
  missedDeadline,
  type WorkloadTimeline,
} from '../../../checker/applications/workloads/timeline.ts';
import { readinessProvenMs } from '../../../expectations/liveness.ts';
import type { RunContext } from '../../context.ts';
import type { ErrorCounts } from '../../profile/error-counts.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';

export interface WorkloadContext
  extends Pick<RunContext, 'recorder' | 'clock' | 'signal' | 'progress' | 'redact'> {
  readonly provider: Pick<RunContext['provider'], 'list' | 'logs' | 'environment'>;
  readonly countErrors: () => Promise<ErrorCounts>;
}

interface Wait {
  readonly faultId: string;
  /** When Redis had recovered; null when it did not, and nothing is awaited. */
  readonly recoveredUs: number | null;
  /** How long a workload may stay down. */
  readonly waitMs: number;
  /** How long a Job may take to finish. Only the last wait has it, so that a Job meets every fault. */
  readonly jobsMs?: number;
  /** Brings the evidence up to date, and returns why the Jobs could not be listed. */
  readonly look: () => Promise<string | null>;
  readonly timelines: () => readonly WorkloadTimeline[];
  /** The workloads that have had their time already. */
  readonly overdue: ReadonlySet<string>;
}

export const everyMs = 500;
const requestTimeoutMs = 5000;
/** How long after the deadline a workload that is ready may take to show that it stays so. */
const maxProofUs = 300_000_000;

/** Waits until each workload was shown to work or has missed its deadline, and returns the latter. */
export async function awaitProof(
  context: WorkloadContext,
  wait: Wait,
): Promise<readonly WorkloadTimeline[]> {
  const { recorder, clock, signal, progress } = context;
  const { faultId, recoveredUs, waitMs, jobsMs, overdue } = wait;
  const startUs = recorder.nowUs();
  const stalledMs = stallExtension(context, waitMs);
  let deadlineUs = startUs + waitMs * 1000;
  using shown = showWait(context);
  for (;;) {
    const failure = await wait.look();
    const isProbed = wait.timelines().every(isJob)
      ? () => false
      : await readinessProof(context, recoveredUs ?? startUs, startUs, stalledMs());
    const atUs = recorder.nowUs();
    if (atUs - deadlineUs < everyMs * 2000) deadlineUs = startUs + (waitMs + stalledMs()) * 1000;
    const works = (timeline: WorkloadTimeline): boolean =>
      !isDown(timeline) && !isUnproven(timeline, atUs) && (isJob(timeline) || isProbed(timeline));
    const timelines = wait.timelines();
    const missed = timelines.filter((timeline) => missedDeadline(timeline, { deadlineUs, atUs }));
    const untilUs = (timeline: WorkloadTimeline): number => {
      if (isDown(timeline)) return deadlineUs;
      if (!works(timeline)) return deadlineUs + maxProofUs;
      return isJob(timeline) ? startUs + (jobsMs ?? 0) * 1000 : atUs;
    };
    const awaited = timelines.filter((timeline) => {
      if (timeline.job !== null && timeline.job.state !== 'running') return false;
      if (timeline.job?.deleted) return false;
      if (missed.includes(timeline) || overdue.has(timeline.name)) return false;
      return atUs < untilUs(timeline);
    });
    if (awaited.length === 0 || recoveredUs === null) {
      const working = namesOf(timelines.filter(works));
      recorder.record({
        kind: 'workloads-watched',
        faultId,
        deadlineUs,
        working,
        ...(failure !== null && { failure }),
        ...(jobsMs !== undefined && { final: true }),
      });
      return missed;
    }
    progress.status(`waiting for ${namesOf(awaited).join(', ')}`);
    shown.update({
      what: namesOf(awaited).join(', '),
      leftMs: () => (Math.max(...awaited.map(untilUs)) - atUs) / 1000,
    });
    await clock.sleep(everyMs, signal);
  }
}

/** The kubelet's longest back-off, and time to start. */
const maxBackOffUs = 315_000_000;

/** Waits until each workload that is in a back-off has been started once against a healthy Redis. */
export async function awaitBackOff(
  context: WorkloadContext,
  timelines: Wait['timelines'],
  recoveredUs: number,
): Promise<void> {
  const { recorder, clock, signal, progress } = context;
  const deadlineUs = recorder.nowUs() + maxBackOffUs;
  using shown = showWait(context);
  while (recorder.nowUs() < deadlineUs) {
    const awaited = timelines().filter(
      (one) =>
        isDown(one) &&
        one.pods.some(isInBackOff) &&
        one.exits.every(({ startedUs }) => startedUs < recoveredUs),
    );
    if (awaited.length === 0) return;
    const what = `the kubelet to restart ${namesOf(awaited).join(', ')}`;
    progress.status(`waiting for ${what}`);
    shown.update({ what, leftMs: () => (deadlineUs - recorder.nowUs()) / 1000 });
    await clock.sleep(everyMs, signal);
  }
}

function namesOf(timelines: readonly WorkloadTimeline[]): readonly string[] {
  return [...new Set(timelines.map(({ name }) => name))];
}

/** Tells whether the readiness probes of a workload's ready pods have passed since the recovery. */
async function readinessProof(
  { provider, recorder, clock, signal }: WorkloadContext,
  recoveredUs: number,
  startUs: number,
  stalledMs: number,
): Promise<(timeline: WorkloadTimeline) => boolean> {
  const askedMs = clock.wallMs();
  const zeroMs = askedMs - recorder.nowUs() / 1000;
  const list = (kind: 'Pod' | 'Event') =>
    provider.list(kind, null, withTimeout(signal)).catch(() => null);
  const [pods, events] = await Promise.all([list('Pod'), list('Event')]);
  signal.throwIfAborted();
  const isProven = (uid: string): boolean => {
    const pod = pods?.find(({ metadata }) => metadata.uid === uid);
    if (pod === undefined) return false;
    const provenMs = readinessProvenMs(
      pod,
      events,
      zeroMs + recoveredUs / 1000,
      zeroMs + startUs / 1000,
    );
    // A kubelet that stalled has reported no failures meanwhile.
    return askedMs - stalledMs >= provenMs;
  };
  return (timeline) => timeline.pods.every(({ ready, uid }) => !ready || isProven(uid));
}

export function withTimeout(signal: AbortSignal): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(requestTimeoutMs)]);
}
