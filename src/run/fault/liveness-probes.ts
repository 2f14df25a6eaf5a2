import { asMap } from '../../model/json-value.ts';
import { type PendingProbe, pendingLiveness } from '../../rules/liveness.ts';
import type { RunContext } from '../context.ts';

/** The longest wait for a liveness probe to begin, ms. */
const mostDelayMs = 60_000;
/** A probe that keeps failing is watched for this long: six looks, ten seconds apart, and a start. */
const mostWaitMs = 90_000;
const lookEveryMs = 500;

type Answering = Pick<RunContext, 'provider' | 'clock' | 'signal' | 'recorder' | 'progress'>;

/**
 * Waits until every liveness probe has looked, and until one whose last look failed has passed or
 * has had its container killed. One that kills healthy servers during a fail-over, or a while after
 * their start, is then seen at work. Probes that begin too late to be waited for are recorded.
 * `victims` are the uids of pods whose probes failed because of a fault that is over.
 */
export async function awaitLivenessProbes(
  context: Answering,
  faultId: string,
  victims: readonly string[] = [],
): Promise<void> {
  const { clock, signal, recorder, progress } = context;
  const startMs = clock.wallMs();
  let tooLate: readonly PendingProbe[] = [];
  for (;;) {
    const pending = await pendingNow(context, victims);
    const nowMs = clock.wallMs();
    tooLate = pending.filter(
      ({ state, untilMs }) =>
        (state === 'delayed' && untilMs - startMs > mostDelayMs) || nowMs - startMs > mostWaitMs,
    );
    const [next] = pending.filter((probe) => !tooLate.includes(probe));
    if (next === undefined) break;
    const what = next.state === 'delayed' ? 'begins' : 'fails; it passes or kills';
    progress.status(`the liveness probe of ${next.pod} ${what} soon`);
    await clock.sleep(lookEveryMs, signal);
  }
  if (tooLate.length === 0) return;
  const probes = tooLate.map(({ pod, container, state, untilMs }) => ({
    ...{ pod, container, state },
    inMs: untilMs - clock.wallMs(),
  }));
  recorder.record({ kind: 'unprobed', faultId, probes });
}

async function pendingNow(
  { provider, clock, signal }: Answering,
  victims: readonly string[],
): Promise<readonly PendingProbe[]> {
  const [pods, events] = await Promise.all([
    provider.list('Pod', null, signal),
    // Somebody's cluster may keep its Events from us.
    provider.list('Event', null, signal).catch(() => []),
  ]);
  signal.throwIfAborted();
  const told = events.filter(
    ({ involvedObject }) => !victims.includes(String(asMap(involvedObject).uid)),
  );
  return pendingLiveness(pods, told, clock.wallMs());
}
