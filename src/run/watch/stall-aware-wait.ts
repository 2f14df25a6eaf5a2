import {
  type HostStall,
  hostStalls,
  type StallScope,
  stalledUs,
} from '../../expectations/host-stall.ts';
import { transferMs } from '../../expectations/transfer.ts';
import type { RunEvent } from '../../model/event.ts';
import { type PollResult, type WaitOptions, waitFor } from '../../platform/wait.ts';
import type { RunContext } from '../context.ts';
import { showWait } from './shown-wait.ts';

/** However long the host stalls, a wait takes at most this many times its deadline. */
const maxDeadlineFactor = 2;

/** `moreMs` is for other reasons than stalls. */
type StallAwareWait = Omit<WaitOptions, 'signal' | 'clock'>;

type WaitContext = Pick<RunContext, 'recorder' | 'clock' | 'signal'> &
  Partial<Pick<RunContext, 'progress'>>;

/**
 * Like `waitFor`, but neither stalls of the machine nor the progress of a sync or a load count
 * towards the deadline, and the user sees what is awaited.
 * @throws DeadlineError naming what was awaited and what was seen last; the signal's reason when
 * aborted
 */
export async function waitExcludingStalls<T>(
  context: WaitContext,
  wait: StallAwareWait,
  poll: () => PollResult<T> | Promise<PollResult<T>>,
): Promise<T> {
  const extension = stallExtension(context, wait.timeoutMs);
  const transfers = transferExtension(context);
  const moreMs = () => extension() + transfers() + (wait.moreMs?.() ?? 0);
  return await waitShown(context, { ...wait, moreMs }, poll);
}

/** Like `waitFor`, but the user sees what is awaited, what is still wrong and the deadline. */
export async function waitShown<T>(
  context: WaitContext,
  wait: StallAwareWait,
  poll: () => PollResult<T> | Promise<PollResult<T>>,
): Promise<T> {
  const { signal, clock } = context;
  const { what, timeoutMs, moreMs } = wait;
  const startUs = clock.nowUs();
  const leftMs = () => timeoutMs + (moreMs?.() ?? 0) - (clock.nowUs() - startUs) / 1000;
  using shown = showWait(context);
  shown.update({ what, leftMs: () => timeoutMs });
  return await waitFor({ ...wait, signal, clock }, async () => {
    const result = await poll();
    if (!result.done) shown.update({ what, seen: result.seen, leftMs });
    return result;
  });
}

/**
 * Returns a function that gives the ms by which host stalls have extended a deadline that starts
 * at `startUs`. It counts at least what the checker will, or the run would end before its deadline:
 * a Sentinel's TILT may have begun earlier, and the time since the last host sample may be a stall.
 * Stalls count until `toUs`, which is now by default.
 */
export function stallExtension(
  { recorder }: Pick<RunContext, 'recorder'>,
  timeoutMs: number,
  startUs: number = recorder.nowUs(),
  scope: StallScope = 'votes',
): (toUs?: number) => number {
  let scanned = 0;
  let sampledUs: number | null = null;
  const samples: RunEvent[] = [];
  // Waits ask far more often than samples arrive.
  let stalls: readonly HostStall[] | null = null;
  return (toUs = recorder.nowUs()) => {
    for (; scanned < recorder.events.length; scanned++) {
      const event = recorder.events[scanned];
      if (!event || !(isTilt(event) || (isSample(event) && event.atUs > startUs))) continue;
      samples.push(event);
      stalls = null;
      if (event.kind === 'host') sampledUs = event.atUs;
    }
    stalls ??= hostStalls(samples, scope);
    const unsampledUs = sampledUs === null ? 0 : Math.max(0, toUs - sampledUs);
    const stalledMs = (stalledUs(stalls, startUs, toUs - unsampledUs) + unsampledUs) / 1000;
    return Math.min(stalledMs, (maxDeadlineFactor - 1) * timeoutMs);
  };
}

/** Returns a function that gives the ms for which a sync or a load has advanced from now on. */
export function transferExtension({ recorder }: Pick<RunContext, 'recorder'>): () => number {
  const startUs = recorder.nowUs();
  const first = recorder.events.length;
  return () => transferMs(recorder.events.slice(first), startUs, recorder.nowUs());
}

function isSample({ kind }: RunEvent): boolean {
  return kind === 'host' || kind === 'generator' || kind === 'looks';
}

function isTilt(event: RunEvent): boolean {
  return event.kind === 'view' && event.view.kind === 'sentinel';
}
