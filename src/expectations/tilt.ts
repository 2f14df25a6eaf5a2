import type { Span } from '../model/duration.ts';
import type { RunEvent } from '../model/event.ts';

/**
 * A period in which a Sentinel was in TILT mode. It enters that when its timer is 2 s late or its
 * clock goes back, and starts no failover for the next 30 s (sentinel.c).
 */
export interface Tilt extends Span {
  readonly uid: string;
  readonly pod: string;
  /** What blocked it: a fault of the run, its own work such as a slow DNS lookup, or the host. */
  readonly origin: 'fault' | 'sentinel' | 'host';
}

/** The observer reports a timeout after this long without an answer, µs. */
const blockedUs = 2_000_000;
/** A Sentinel shows TILT with its next timer tick, but may block again before that, µs. */
const shownWithinUs = 10_000_000;
/**
 * A Sentinel that blocks twice within this time of a TILT caused the TILT. A single block may be an
 * unmeasured pause of the node.
 */
const repeatedWithinUs = 60_000_000;

/**
 * The TILT periods of all Sentinels. The Sentinel itself is the origin when it repeatedly stopped
 * answering and was in TILT afterwards, while no fault targeted it and `hostRan` in that time.
 */
export function tilts(
  events: readonly RunEvent[],
  hostRan: (span: Span) => boolean,
): readonly Tilt[] {
  const { periods, timeouts } = readViews(events);
  const blocks = timeouts.filter(
    ({ uid, atUs }) =>
      periods.some(
        (one) => one.uid === uid && one.fromUs >= atUs && one.fromUs <= atUs + shownWithinUs,
      ) && hostRan({ fromUs: atUs - blockedUs, toUs: atUs }),
  );
  const faults = events.filter((event) => event.kind === 'fault');
  return periods.map((period): Tilt => {
    if (isByFault(faults, period)) return { ...period, origin: 'fault' };
    const nearbyBlocks = blocks.filter(
      ({ uid, atUs }) => uid === period.uid && Math.abs(atUs - period.fromUs) <= repeatedWithinUs,
    );
    return { ...period, origin: nearbyBlocks.length >= 2 ? 'sentinel' : 'host' };
  });
}

/** A lookup that began before the healing can block a Sentinel for this long after it, µs. */
const lingersUs = 30_000_000;

/** Whether the TILT began under a fault that blocks this Sentinel, or in its wake. */
function isByFault(
  faults: readonly Extract<RunEvent, { kind: 'fault' }>[],
  { uid, pod, fromUs }: Omit<Tilt, 'origin'>,
): boolean {
  return faults.some(({ faultId, stage, atUs, targets, traits }) => {
    if (stage !== 'inject' || atUs > fromUs) return false;
    const stages = faults.filter((event) => event.faultId === faultId);
    // A kill is neither held nor released, and leaves no process that it could have blocked.
    const isActive = traits !== undefined || stages.some(({ held }) => held);
    const healedUs =
      stages.find((event) => event.stage === 'released')?.atUs ?? (isActive ? Infinity : -Infinity);
    return traits?.blocksSentinels
      ? fromUs <= healedUs + lingersUs && targets.some((target) => target.pod === pod)
      : fromUs <= healedUs + shownWithinUs && targets.some(({ server }) => server === uid);
  });
}

function readViews(events: readonly RunEvent[]) {
  const periods: Omit<Tilt, 'origin'>[] = [];
  const timeouts: { readonly uid: string; readonly atUs: number }[] = [];
  const open = new Map<string, { readonly pod: string; readonly fromUs: number }>();
  const answering = new Set<string>();
  const targeted = new Map<string, readonly string[]>();
  const end = (uid: string, toUs: number) => {
    const since = open.get(uid);
    if (since && toUs > since.fromUs) periods.push({ uid, ...since, toUs });
    open.delete(uid);
  };
  for (const event of events) {
    if (event.kind === 'fault' && event.stage === 'inject') {
      targeted.set(
        event.faultId,
        event.targets.map(({ pod }) => pod),
      );
    }
    if (event.kind === 'phase' && event.name === 'recover') targeted.clear();
    if (event.kind !== 'view' || event.view.kind !== 'sentinel') continue;
    const { uid, pod, sentinel, error } = event.view;
    if (sentinel?.tilt) open.set(uid, open.get(uid) ?? { pod, fromUs: event.atUs });
    else end(uid, event.atUs);
    if (sentinel) answering.add(uid);
    else if (answering.delete(uid) && error === 'timeout') {
      if (![...targeted.values()].flat().includes(pod)) timeouts.push({ uid, atUs: event.atUs });
    }
  }
  for (const uid of [...open.keys()]) end(uid, events.at(-1)?.atUs ?? 0);
  return { periods, timeouts };
}
