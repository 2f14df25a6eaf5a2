import type { RunEvent } from '../../model/event.ts';
import { type Look, type WaitOptions, waitFor } from '../../platform/wait.ts';
import { hostStalls, stalledUs } from '../../rules/host-stall.ts';
import type { RunContext } from '../context.ts';

/** However long the machine stands still, a wait takes at most this many times its deadline. */
const mostTimes = 2;

/** `moreMs` is for other reasons than stalls. */
type PatientWait = Omit<WaitOptions, 'signal' | 'clock'>;

type Waiting = Pick<RunContext, 'recorder' | 'clock' | 'signal'>;

/**
 * Like `waitFor`, but stalls of the machine do not count towards the deadline.
 * @throws DeadlineError naming what was awaited and what was seen last; the signal's reason when
 * aborted
 */
export async function waitExcludingStalls<T>(
  context: Waiting,
  wait: PatientWait,
  look: () => Look<T> | Promise<Look<T>>,
): Promise<T> {
  const { signal, clock } = context;
  const more = stallExtension(context, wait.timeoutMs);
  const moreMs = () => more() + (wait.moreMs?.() ?? 0);
  return waitFor({ ...wait, signal, clock, moreMs }, look);
}

/**
 * Returns a function that tells how much later a deadline that starts now has become through
 * stalls, ms. It counts what the checker will count, or the run would end before its deadline: a
 * Sentinel's TILT may have begun earlier, and what happened since the last sample is known with the next
 * one.
 */
export function stallExtension(
  { recorder }: Pick<RunContext, 'recorder'>,
  timeoutMs: number,
): () => number {
  const startUs = recorder.nowUs();
  let scanned = 0;
  let sampledUs: number | null = null;
  const samples: RunEvent[] = [];
  return () => {
    for (; scanned < recorder.events.length; scanned++) {
      const event = recorder.events[scanned];
      if (!event || !(isTilt(event) || (isSample(event) && event.atUs > startUs))) continue;
      samples.push(event);
      if (event.kind === 'host') sampledUs = event.atUs;
    }
    const nowUs = recorder.nowUs();
    const untoldUs = sampledUs === null ? 0 : Math.max(0, nowUs - sampledUs);
    const lostMs = (stalledUs(hostStalls(samples), startUs, nowUs - untoldUs) + untoldUs) / 1000;
    return Math.min(lostMs, (mostTimes - 1) * timeoutMs);
  };
}

function isSample({ kind }: RunEvent): boolean {
  return kind === 'host' || kind === 'generator' || kind === 'looks';
}

function isTilt(event: RunEvent): boolean {
  return event.kind === 'view' && event.view.kind === 'sentinel';
}
