import { DeadlineError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import type { TopologyContext } from '../context.ts';
import type { InjectedFault } from '../injected-fault.ts';
import { waitExcludingStalls } from './stall-aware-wait.ts';
import { redisServers } from './world.ts';

/** How old the latest view of each server may be when a fault is injected. */
const maxAgeUs = 1_500_000;
/** Events arrive less late than this, so older ones need not be searched. */
const lookbackUs = 10_000_000;
const freshTimeoutMs = 10_000;

/**
 * Waits until every server has a recent poll, because a fault's effects are measured against the
 * state right before it and a busy host delays polls. On timeout the run continues and the checker
 * reports the coverage gap. Victims of active faults are skipped, since they may be unable to
 * answer.
 */
export async function awaitFreshPolls(
  context: TopologyContext,
  activeFaults: readonly Pick<InjectedFault, 'targets'>[],
): Promise<void> {
  const wait = { what: 'a fresh poll of every server', timeoutMs: freshTimeoutMs, everyMs: 50 };
  await waitExcludingStalls(context, wait, () => {
    const seen = stalePolls(context, activeFaults);
    return seen === null ? { done: true, value: undefined } : { done: false, seen };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

/** Names the servers without a recent poll, but for the victims; null when there is none. */
export function stalePolls(
  context: TopologyContext,
  activeFaults: readonly Pick<InjectedFault, 'targets'>[] = [],
): string | null {
  const { recorder } = context;
  const victims = new Set(activeFaults.flatMap(({ targets }) => targets.map(({ uid }) => uid)));
  const seen = latestPollTimes(recorder.events, recorder.nowUs() - lookbackUs);
  const stale = redisServers(context).filter(
    ({ uid }) =>
      !victims.has(uid) &&
      recorder.nowUs() - (seen.get(uid) ?? Number.NEGATIVE_INFINITY) > maxAgeUs,
  );
  return stale.length === 0
    ? null
    : `${stale.map(({ pod }) => pod).join(', ')} not polled recently`;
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
