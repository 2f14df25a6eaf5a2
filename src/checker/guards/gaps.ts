/** The periods in which nothing proves that the run was watching. */
import type { Span } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';
import { isLasting, podUidOf } from '../../topology/state.ts';

/**
 * The periods for which nothing proves that the observer was polling. A view of a server or pod stays valid
 * only while polling goes on, and the evidence has a line that proves this every second
 * (PollCoverageEvent, ListedEvent).
 */
export interface Gaps {
  /**
   * By uid, from the first view of a server on: no poll of it was completed, or a view is missing.
   */
  readonly servers: ReadonlyMap<string, readonly Span[]>;
  /** The Redis pods were not listed, or an event about one is missing. */
  readonly pods: readonly Span[];
  /** No poll of any server was completed. */
  readonly observer: readonly Span[];
}

/**
 * The reason given for evidence of an old version, which kept no proof although its observer was
 * polling.
 */
export const noProofOfPolls =
  'nothing proves that the observer polled all the time, because the evidence comes from an older version';

/**
 * How long after one poll the next may end, µs. A poll may take 2 s before the server counts as
 * unreachable, and the next begins 0.1 s later; the rest allows for a busy machine.
 */
export const maxPollGapUs = 2_500_000;
/**
 * Kubernetes is listed five times a second, but an API server on a busy machine may be slow, µs.
 */
const maxListGapUs = 5_000_000;
/** A list that was made for an injection shows the pods at that injection, if so recent, µs. */
const maxListAgeUs = 1_000_000;

/**
 * The periods without proof up to `endUs`; null for evidence of an old version without such lines.
 * The events must be sorted by time.
 */
export function gapsOf(events: readonly RunEvent[], endUs: number): Gaps | null {
  const hasProof = events.some(
    (event) =>
      event.kind === 'looks' ||
      event.kind === 'listed' ||
      (event.kind === 'view' && event.turn !== undefined),
  );
  if (!hasProof) return null;
  return {
    servers: unseenServers(events, endUs),
    pods: unlisted(events, endUs),
    observer: unobserved(events, endUs),
  };
}

/** The period that contains a moment; null when there is none. */
export function spanAt(spans: readonly Span[], atUs: number): Span | null {
  return spans.find(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs) ?? null;
}

/** The periods that overlap [fromUs, toUs]. */
export function spansWithin(spans: readonly Span[], fromUs: number, toUs: number): readonly Span[] {
  return spans.filter((span) => span.toUs > fromUs && span.fromUs < toUs);
}

/** A moment at which a server was as the view with this number says. */
interface Sighting {
  readonly atUs: number;
  readonly turn: number;
}

function unseenServers(
  events: readonly RunEvent[],
  endUs: number,
): ReadonlyMap<string, readonly Span[]> {
  const recordedTurns = new Map<string, Set<number>>();
  const sightings = new Map<string, Sighting[]>();
  const saw = (uid: string, sighting: Sighting) => {
    const known = sightings.get(uid);
    if (known) known.push(sighting);
    else sightings.set(uid, [sighting]);
  };
  for (const event of events) {
    if (event.kind !== 'view' || event.turn === undefined) continue;
    const { uid } = event.view;
    recordedTurns.set(uid, (recordedTurns.get(uid) ?? new Set()).add(event.turn));
    saw(uid, { atUs: event.atUs, turn: event.turn });
  }
  for (const event of events) {
    if (event.kind !== 'looks') continue;
    for (const { uid, turn, agoUs } of event.looks) {
      // A poll that confirms a missing view confirms nothing.
      if (recordedTurns.get(uid)?.has(turn)) saw(uid, { atUs: event.atUs - agoUs, turn });
    }
  }
  // A view without a number was not written by the same version as the others.
  for (const event of events) {
    if (event.kind === 'view' && !sightings.has(event.view.uid)) sightings.set(event.view.uid, []);
  }
  const terminated = terminationTimes(events);
  return new Map(
    [...sightings].map(([uid, of]) => {
      const requiredUntilUs = Math.min(terminated.get(podUidOf(uid)) ?? endUs, endUs);
      return [uid, betweenSightings(sorted(of), requiredUntilUs, endUs)] as const;
    }),
  );
}

/** When each pod began to terminate or was gone, by uid. From then on it need not be polled. */
function terminationTimes(events: readonly RunEvent[]): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const event of events) {
    if (event.kind === 'pod-gone') times.set(event.uid, times.get(event.uid) ?? event.atUs);
    if (event.kind !== 'pod') continue;
    const { uid } = event.pod;
    if (isLasting(event.pod)) times.delete(uid);
    else if (!times.has(uid)) times.set(uid, event.atUs);
  }
  return times;
}

function betweenSightings(
  sightings: readonly Sighting[],
  requiredUntilUs: number,
  endUs: number,
): readonly Span[] {
  const [first] = sightings;
  if (!first) return [{ fromUs: 0, toUs: endUs }];
  const spans: Span[] = [];
  let last = first;
  for (const next of sightings) {
    const missing = next.turn > last.turn + 1;
    if (missing || next.atUs - last.atUs > maxPollGapUs) {
      spans.push({ fromUs: last.atUs, toUs: next.atUs });
    }
    last = next;
  }
  if (requiredUntilUs - last.atUs > maxPollGapUs)
    spans.push({ fromUs: last.atUs, toUs: endUs + 1 });
  return spans;
}

/** Two clocks may differ by some µs, so at the same moment the lower number comes first. */
function sorted(sightings: readonly Sighting[]): readonly Sighting[] {
  return [...sightings].sort((a, b) => a.atUs - b.atUs || a.turn - b.turn);
}

function unlisted(events: readonly RunEvent[], endUs: number): readonly Span[] {
  const turns = new Map<string, number>();
  const spans: Span[] = [];
  let provenUs = 0;
  let missing = false;
  let isBeforeFault = false;
  /** The last span is only the wait for an unchanged list, so the next such list proves it empty. */
  let wasSlowAnswer = false;
  for (const event of events) {
    if (event.kind === 'pod' && event.part === 'redis') {
      const { uid } = event.pod;
      missing ||= event.turn !== (turns.get(uid) ?? 0) + 1;
      turns.set(uid, event.turn ?? 0);
    } else if (event.kind === 'pod-gone') {
      turns.delete(event.uid);
    } else if (event.kind === 'fault' && event.stage === 'inject') {
      if (isBeforeFault && !missing && event.atUs - provenUs <= maxListAgeUs)
        provenUs = event.atUs + 1;
      isBeforeFault = false;
    } else if (event.kind === 'listed') {
      const matchesEvents =
        event.pods.length === turns.size &&
        event.pods.every(({ uid, turn }) => turns.get(uid) === turn);
      if (!matchesEvents) {
        missing = true;
        continue;
      }
      const unchangedUntilUs = missing ? undefined : event.unchangedUntilUs;
      if (unchangedUntilUs !== undefined && wasSlowAnswer) spans.pop();
      const fromUs = Math.max(provenUs, unchangedUntilUs ?? 0);
      const isGap = missing || event.atUs - fromUs > maxListGapUs;
      if (isGap) spans.push({ fromUs, toUs: event.atUs });
      wasSlowAnswer = isGap && unchangedUntilUs !== undefined;
      isBeforeFault = event.beforeFault === true;
      provenUs = event.atUs;
      missing = false;
    }
  }
  if (missing || endUs - provenUs > maxListGapUs) {
    spans.push({ fromUs: provenUs, toUs: endUs + 1 });
  }
  return spans;
}

function unobserved(events: readonly RunEvent[], endUs: number): readonly Span[] {
  const spans: Span[] = [];
  const withoutServers = periodsWithoutServers(events, endUs);
  const watchedUs = (fromUs: number, toUs: number) =>
    spansWithin(withoutServers, fromUs, toUs).reduce(
      (us, span) => us - Math.min(span.toUs, toUs) + Math.max(span.fromUs, fromUs),
      toUs - fromUs,
    );
  let lastUs: number | null = null;
  let atOnce = 0;
  for (const event of events) {
    if (event.kind !== 'looks' || event.looks.length === 0) continue;
    atOnce = Math.max(atOnce, event.looks.length);
    // A poll of a server that is gone takes 2 s. If there is only one server left, the next poll
    // may therefore come twice as late.
    const maxGapUs = atOnce === 1 ? 2 * maxPollGapUs : maxPollGapUs;
    const newestUs = event.atUs - Math.min(...event.looks.map(({ agoUs }) => agoUs));
    if (lastUs !== null && watchedUs(lastUs, newestUs) > maxGapUs) {
      spans.push({ fromUs: lastUs, toUs: newestUs });
    }
    lastUs = Math.max(lastUs ?? newestUs, newestUs);
  }
  const sinceUs = lastUs ?? 0;
  if (watchedUs(sinceUs, endUs) > maxPollGapUs) {
    spans.push({ fromUs: sinceUs, toUs: endUs + 1 });
  }
  return spans;
}

/**
 * The times in which there was no server to poll: all Redis pods were terminating, gone or without
 * an address, as after their node's restart, and no new one was ready or seen yet.
 */
function periodsWithoutServers(events: readonly RunEvent[], endUs: number): readonly Span[] {
  const spans: Span[] = [];
  const lasting = new Set<string>();
  const pollable = new Set<string>();
  let emptyUs: number | null = null;
  for (const event of events) {
    const before = pollable.size;
    if (event.kind === 'pod' && event.part === 'redis') {
      const { uid, ready, ips } = event.pod;
      if (isLasting(event.pod) && ips.length > 0) lasting.add(uid);
      else lasting.delete(uid);
      if (!lasting.has(uid)) pollable.delete(uid);
      else if (ready) pollable.add(uid);
    } else if (event.kind === 'pod-gone') {
      lasting.delete(event.uid);
      pollable.delete(event.uid);
    } else if (event.kind === 'view') {
      const uid = podUidOf(event.view.uid);
      if (lasting.has(uid)) pollable.add(uid);
    }
    if (before > 0 && pollable.size === 0) emptyUs = event.atUs;
    if (emptyUs === null || pollable.size === 0) continue;
    spans.push({ fromUs: emptyUs, toUs: event.atUs });
    emptyUs = null;
  }
  return emptyUs === null ? spans : [...spans, { fromUs: emptyUs, toUs: endUs }];
}
