import { DeadlineError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import type { TopologyContext } from '../context.ts';
import type { InjectedFault } from '../fault/injected.ts';
import { waitExcludingStalls } from './stall-aware-wait.ts';
import { redisServers } from './world.ts';

/** How old the latest view of each server may be when a fault is injected, µs. */
const freshUs = 1_500_000;
/** Events arrive late by less than this, so older ones need not be searched, µs. */
const tellingUs = 10_000_000;
const freshTimeoutMs = 10_000;

/**
 * Waits until every server was looked at just now, because the effects of a fault are told by
 * comparison with the state right before it, and on a busy machine views are sometimes late. Goes
 * on if that does not happen; the checker then says what nobody looked at. Does not wait for the
 * victims of faults in force, which may be unable to answer.
 */
export async function awaitFreshPolls(
  context: TopologyContext,
  inForce: readonly Pick<InjectedFault, 'targets'>[],
): Promise<void> {
  const { recorder } = context;
  const struck = new Set(inForce.flatMap(({ targets }) => targets.map(({ uid }) => uid)));
  const wait = { what: 'a fresh look at every server', timeoutMs: freshTimeoutMs, everyMs: 50 };
  await waitExcludingStalls(context, wait, () => {
    const seen = latestPollTimes(recorder.events, recorder.nowUs() - tellingUs);
    const stale = redisServers(context).filter(
      ({ uid }) =>
        !struck.has(uid) &&
        recorder.nowUs() - (seen.get(uid) ?? Number.NEGATIVE_INFINITY) > freshUs,
    );
    return stale.length === 0
      ? { done: true, value: undefined }
      : { done: false, seen: `${stale.map(({ pod }) => pod).join(', ')} not looked at just now` };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

/** When the latest view of each server ended, by uid, µs since run start. */
export function latestPollTimes(
  events: readonly RunEvent[],
  sinceUs: number,
): ReadonlyMap<string, number> {
  const newest = new Map<string, number>();
  const saw = (uid: string, atUs: number) =>
    newest.set(uid, Math.max(atUs, newest.get(uid) ?? Number.NEGATIVE_INFINITY));
  for (let at = events.length - 1; at >= 0; at--) {
    const event = events[at];
    if (!event || event.atUs < sinceUs) break;
    if (event.kind === 'view') saw(event.view.uid, event.atUs);
    if (event.kind !== 'looks') continue;
    for (const { uid, agoUs } of event.looks) saw(uid, event.atUs - agoUs);
  }
  return newest;
}
