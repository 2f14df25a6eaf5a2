import { shortenedToMs } from '../../../expectations/handover.ts';
import { holdAfterPromotionMs } from '../../../expectations/hold-after-promotion.ts';
import { firstFrom } from '../../../model/ascending.ts';
import { formatMs, type Span } from '../../../model/duration.ts';
import { masteredShards } from '../../../model/fault.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import { clockSlackUs, loadedUntilUs } from '../../generators.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import type { Moments } from '../timeline.ts';

/**
 * The time in which a victim was kept down although a replica had already taken over; µs since run
 * start.
 */
type Away = Span;

/** The moments that show how the set-up did while the victim was away. */
export type VictimDowntime = Pick<Moments, 'promotedUs' | 'lastAckUs' | 'firstAckUs'> &
  Partial<Pick<Moments, 'stoppedUs' | 'switchedUs'>>;

/**
 * How much shorter than planned this time may be, ms, because there are two clocks and a release
 * takes a moment.
 */
const slackMs = 250;

/**
 * Lasts until the release, or until the victim came back earlier. Null when nothing was held,
 * nothing was promoted before the release, or there was no release.
 */
export function victimDowntimeOf(
  { events }: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
  { promotedUs }: VictimDowntime,
): Away | null {
  if (!fault.held || promotedUs === null || fault.releaseUs === null) return null;
  if (promotedUs > fault.releaseUs) return null;
  const backUs = backBeforeUs(events, fault, fault.releaseUs);
  return { fromUs: promotedUs, toUs: Math.max(promotedUs, backUs ?? fault.releaseUs) };
}

/**
 * When a new pod with a victim's name answered although the run had not released it, because something
 * else removed the hold.
 */
export function backBeforeUs(
  events: RunIndex['events'],
  { beginUs, targets }: IndexedFault,
  releaseUs: number,
): number | null {
  const back = during(ofKind(events, 'view'), { beginUs, endUs: releaseUs }).find(
    ({ atUs, view }) =>
      atUs > beginUs &&
      atUs < releaseUs &&
      view.status === 'ok' &&
      targets.some(({ pod, uid }) => pod === view.pod && !isOfPod(view.uid, uid)),
  );
  return back?.atUs ?? null;
}

/**
 * A server's uid may have the container's name after the pod's uid, so a Sentinel in the same pod
 * is not a new pod.
 */
function isOfPod(server: string, pod: string): boolean {
  return server === pod || server.startsWith(`${pod}/`);
}

/**
 * Why the run cannot show what fails only while a server is missing: the victim came back sooner than
 * the plan says (an old report, an interrupted run). Null when it was away long enough.
 */
export function downtimeTooShort(
  { plan, faultList, timing, events }: Pick<RunIndex, 'plan' | 'faultList' | 'timing' | 'events'>,
  { id }: Pick<IndexedFault, 'id'>,
  away: Away,
): string | null {
  const neededMs =
    shortenedToMs(events, id, 'hold') ??
    holdAfterPromotionMs(stepOfFault(faultList, id) ?? plan.faults, timing.silenceMs);
  const wasMs = (away.toUs - away.fromUs) / 1000;
  return wasMs >= neededMs - slackMs
    ? null
    : `the target was let back ${formatMs(wasMs)} after its replica's promotion, so what fails only while it is away was not watched for the ${formatMs(neededMs)} of --away`;
}

/**
 * The victim's keys for which no write was acknowledged between promotion and release, while the
 * observer's own writes were refused too. Then the shard takes no writes while a server is missing
 * (`min-replicas-to-write` answers NOREPLICAS), and a slow client is not to blame. Empty otherwise.
 */
export function unwritableWhileDown(
  run: Pick<RunIndex, 'keys' | 'covers' | 'acknowledgedUs' | 'generators'>,
  fault: IndexedFault,
  { lastAckUs, firstAckUs }: VictimDowntime,
  away: Away,
): readonly string[] {
  const refused = lastAckUs !== null && (firstAckUs === null || firstAckUs >= away.toUs);
  return refused ? unwritableKeys(run, fault, away) : [];
}

/** The load's keys of the shards whose masters the fault hit. */
export function victimKeys(
  { keys, covers }: Pick<RunIndex, 'keys' | 'covers'>,
  { targets }: IndexedFault,
): readonly string[] {
  const shards = masteredShards(targets);
  return keys.filter((key) => shards.some((shard) => covers(shard, key)));
}

/**
 * The victim's keys if no write of any was acknowledged while it was away, otherwise none. Then
 * perhaps only its return ended the outage.
 */
export function unwritableKeys(
  run: Pick<RunIndex, 'keys' | 'covers' | 'acknowledgedUs' | 'generators'>,
  fault: IndexedFault,
  away: Away,
): readonly string[] {
  const keys = victimKeys(run, fault).filter((key) => loadedUntilUs(run, key) >= away.toUs);
  const toUs = away.toUs + clockSlackUs(run);
  const silent = (key: string) => {
    const ends = run.acknowledgedUs(key);
    return (ends[firstFrom(ends, away.fromUs)] ?? Number.POSITIVE_INFINITY) > toUs;
  };
  return keys.every(silent) ? keys : [];
}

/** This many refusals leave no doubt about what the new master answers. */
const enoughRefusals = 5;

/**
 * Whether the new master answered writes but refused them for lack of replicas. That comes from its
 * settings, however slow the machine was.
 */
export function refusesWithoutReplicas(
  { history }: Pick<RunIndex, 'history'>,
  keys: readonly string[],
  away: Away,
): boolean {
  const wanted = history.keys.map((key) => keys.includes(key));
  let refusals = 0;
  for (let index = firstFrom(history.startUs, away.fromUs); index < history.size; index++) {
    if ((history.startUs[index] ?? 0) > away.toUs) break;
    const error = history.errors[history.error[index] ?? 0];
    if (wanted[history.key[index] ?? 0] && error === 'NOREPLICAS') refusals++;
  }
  return refusals >= enoughRefusals;
}
