import {
  livenessAttemptMs,
  maxLivenessDelayMs,
  type PendingProbe,
  type ProbedPeriod,
  pendingLiveness,
  unreportedLiveness,
} from '../../../expectations/liveness.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { RunContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { withoutPassed } from './probe-counters.ts';

/** How long a failing probe is watched: six attempts, ten seconds apart, and a restart. */
const maxWaitMs = 90_000;
const pollIntervalMs = 500;

type ProbeContext = Pick<
  RunContext,
  'provider' | 'clock' | 'signal' | 'recorder' | 'progress' | 'state'
>;

/** A fault that is in force during the wait. */
interface HeldFault {
  /** The uids of the pods whose disk it has filled. */
  readonly onFullDisk: readonly string[];
  readonly landedUs: number;
  readonly waitMs: number;
}

/** A server that cannot save ignores SIGTERM, so a kill also takes the whole grace period. */
const killOnFullDiskMs = 300_000;
/**
 * Together with the wait for the first attempt, long enough for a liveness probe with default
 * settings to kill the container.
 */
const killMs = 30_000;
/** The most that `outlastLivenessProbes` adds to a hold. */
export const longestProbeHoldMs = maxLivenessDelayMs + killOnFullDiskMs;

/** Waits until the targets' liveness probes have passed under the fault, or had them killed. */
export async function outlastLivenessProbes(
  context: ProbeContext,
  { id, targets, fault }: Pick<InjectedFault, 'id' | 'targets' | 'fault'>,
  landedUs: number,
): Promise<void> {
  const uids = targets.map(({ uid }) => uid);
  await awaitFirstAttempt(context, uids, landedUs);
  const held =
    fault.answersWith === 'MISCONF'
      ? { onFullDisk: uids, waitMs: killOnFullDiskMs }
      : { onFullDisk: [], waitMs: killMs };
  await awaitLivenessProbes(context, id, [], { ...held, landedUs });
}

/** Gives a liveness probe that needs the master the time to kill these pods' servers. */
export async function outlastFailingProbes(
  context: ProbeContext,
  uids: readonly string[],
  sinceUs: number,
): Promise<void> {
  const { provider, clock, signal } = context;
  await awaitFirstAttempt(context, uids, sinceUs);
  for (const untilMs = clock.wallMs() + maxWaitMs; clock.wallMs() < untilMs;) {
    const events = await provider.list('Event', null, signal).catch(() => []);
    const pending = pendingLiveness(await podsOf(context, uids), events, clock.wallMs());
    if (!pending.some(({ state }) => state === 'failing')) return;
    await clock.sleep(pollIntervalMs, signal);
  }
}

async function podsOf(
  { provider, signal }: ProbeContext,
  uids: readonly string[],
): Promise<readonly KubeObject[]> {
  const pods = await provider.list('Pod', null, signal);
  return pods.filter(({ metadata }) => uids.includes(String(metadata.uid)));
}

async function awaitFirstAttempt(
  context: ProbeContext,
  uids: readonly string[],
  sinceUs: number,
): Promise<void> {
  const { recorder, clock, signal } = context;
  const own = await podsOf(context, uids);
  const attemptMs = Math.min(maxLivenessDelayMs, Math.max(0, ...own.map(livenessAttemptMs)));
  await clock.sleep(Math.max(0, attemptMs - (recorder.nowUs() - sinceUs) / 1000), signal);
}

/**
 * Waits until every liveness probe has run, and every failing one has passed or had its container
 * killed. This exposes probes that kill healthy servers during a failover or some time after their
 * start. Probes that begin too late to wait for are recorded. `victims` are the uids of pods whose
 * probes failed because of a fault that is over.
 */
export async function awaitLivenessProbes(
  context: ProbeContext,
  faultId: string,
  victims: readonly string[] = [],
  held?: HeldFault,
): Promise<void> {
  const { clock, signal, recorder, progress } = context;
  const startMs = clock.wallMs();
  const { waitMs = maxWaitMs, onFullDisk = [] } = held ?? {};
  const recovery = recorder.events.findLast(
    (event) => event.kind === 'phase' && event.name === 'window' && event.edge === 'begin',
  );
  const sinceUs = held?.landedUs ?? recovery?.atUs ?? Number.NEGATIVE_INFINITY;
  const sinceMs = startMs - (recorder.nowUs() - sinceUs) / 1000;
  const period = { sinceMs, waitedFromMs: startMs, onFullDisk };
  let tooLate: readonly PendingProbe[] = [];
  using shown = showWait(context);
  for (;;) {
    const pending = await pendingNow(context, victims, period);
    const nowMs = clock.wallMs();
    tooLate = pending.filter(
      ({ state, untilMs }) =>
        (state === 'delayed' && untilMs - startMs > maxLivenessDelayMs) ||
        (state === 'unreported' && !held && untilMs - startMs > waitMs) ||
        nowMs - startMs > waitMs,
    );
    const [next] = pending.filter((probe) => !tooLate.includes(probe));
    if (next === undefined) break;
    const what = next.state === 'delayed' ? 'to start' : 'to pass or restart the container';
    progress.status(`waiting for the liveness probe of ${next.pod} ${what}`);
    shown.update({
      what: `the liveness probes ${what}`,
      seen: next.pod,
      leftMs: () => startMs + waitMs - nowMs,
    });
    await clock.sleep(pollIntervalMs, signal);
  }
  if (tooLate.length === 0) return;
  const probes = tooLate.map(({ pod, container, state, untilMs }) => ({
    pod,
    container,
    state,
    inMs: untilMs - clock.wallMs(),
  }));
  recorder.record({ kind: 'unprobed', faultId, probes });
}

/** Takes a first reading of the counters that the next wait will need, so that it need not start one. */
export async function beginProbeCounting(context: ProbeContext): Promise<void> {
  if (!context.provider.probeCounts) return;
  const nowMs = context.clock.wallMs();
  // The wait that follows reports an API server that does not answer.
  await pendingNow(context, [], { sinceMs: nowMs, waitedFromMs: nowMs, onFullDisk: [] }).catch(
    () => {},
  );
}

async function pendingNow(
  context: ProbeContext,
  victims: readonly string[],
  period: ProbedPeriod,
): Promise<readonly PendingProbe[]> {
  const { provider, clock, signal } = context;
  const [pods, events] = await Promise.all([
    provider.list('Pod', null, signal),
    // The user's cluster may deny listing Events.
    provider.list('Event', null, signal).catch(() => null),
  ]);
  signal.throwIfAborted();
  const relevant = (events ?? []).filter(
    ({ involvedObject }) => !victims.includes(String(asMap(involvedObject).uid)),
  );
  const others = pods.filter(({ metadata }) => !victims.includes(String(metadata.uid)));
  const nowMs = clock.wallMs();
  return [
    ...pendingLiveness(pods, relevant, nowMs),
    ...(await withoutPassed(context, unreportedLiveness(others, events, period, nowMs))),
  ];
}
