import type { Span } from '../model/duration.ts';
import type { GeneratorEvent, HostEvent } from '../model/event/harness.ts';
import type { PollCoverageEvent } from '../model/event/servers.ts';
import type { RunEvent } from '../model/event.ts';
import type { AssertPlan } from '../model/plan.ts';
import { type Tilt, tilts } from './tilt.ts';

/**
 * A period in which programs on this machine did not get the CPU that they asked for; µs since run
 * start.
 */
export interface HostStall {
  readonly fromUs: number;
  readonly toUs: number;
  /** The share of the period that was lost; 1 means all of it. */
  readonly share: number;
}

/** If the host stalled for a fifth of a period, that explains what was slow in it. */
export const slowShare = 0.2;

/** A sample counts as fully stalled when the load generator or our event loop lagged more, ms. */
export const maxLagMs = 250;
/** The share of all CPU time that the hypervisor gave to others. */
const maxStealShare = 0.2;
/**
 * The share of a second in which one of our processes was ready to run and waited for a CPU
 * (/proc/self/schedstat, second number). Measured on two cores: 0.01 to 0.2 once the pods are up,
 * even next to builds and other runs that keep PSI `some` at 0.9 to 1; 0.3 to 0.6 in the first
 * seconds, when all pods start at once; 0.65 to 0.85 next to eight busy loops. Values between the
 * two limits count in part.
 */
const runDelayLow = 0.25;
const runDelayHigh = 0.5;
/**
 * PSI `some` says that some process waited, which is normal on a busy machine with two CPUs; it
 * does not say that Redis or we did. So it counts only in a second in which our own loop was late
 * too. In reports that lack our own waiting time, it counts when it lasted.
 */
const highPressure = 0.9;
const pressureLagMs = 100;
const pressureSamples = 10;
/** The period that the first sample covers, µs. */
const sampleUs = 1_000_000;

/**
 * What a stall held up. `processes`: anything on the machine. `votes`: also the Sentinels' votes,
 * for the half minute of TILT that follows a stall. TILT delays a failover, but it starts none and
 * slows no server. `set-up`: as `votes`, without what held up only our own process.
 */
export type StallScope = 'processes' | 'votes' | 'set-up';

/** The stalls of a run whose origin is the host; ascending and without overlap. */
export function hostStalls(
  events: readonly RunEvent[],
  scope: StallScope = 'votes',
): readonly HostStall[] {
  const stalls = measuredStalls(events);
  if (scope === 'processes') return stalls;
  const hostCaused = classifyTilts(events, stalls).filter(({ origin }) => origin === 'host');
  return mergeStalls([
    ...(scope === 'set-up' ? measuredStalls(withoutOwnDelays(events)) : stalls),
    ...hostCaused.map(({ fromUs, toUs }) => ({ fromUs, toUs, share: 1 })),
  ]);
}

/**
 * The observer runs beside the servers, so in a second in which it was on time, only our process was late.
 * Our wait for a CPU still counts, because a starved machine favours a process as idle as the observer.
 */
function withoutOwnDelays(events: readonly RunEvent[]): readonly RunEvent[] {
  const reports = events.filter((one) => one.kind === 'looks' && one.runDelay != null);
  const isOnTime = (atUs: number, before = Number.NEGATIVE_INFINITY): boolean =>
    atUs - before <= sampleUs + maxLagMs * 1000;
  const onTime = mergeStalls(
    spans(reports, ({ atUs }, at) => Number(isOnTime(atUs, reports[at - 1]?.atUs))),
  );
  const lastUs = new Map<string, number>();
  return events.map((event) => {
    if (event.kind !== 'host' && (event.kind !== 'generator' || event.generator !== undefined))
      return event;
    const sinceUs = lastUs.get(event.kind) ?? event.atUs - sampleUs;
    lastUs.set(event.kind, event.atUs);
    if (!onTime.some(({ fromUs, toUs }) => fromUs <= sinceUs && event.atUs <= toUs)) return event;
    return event.kind === 'host' ? { ...event, loopLagMs: 0 } : { ...event, maxLagUs: 0 };
  });
}

/** What moves a recovery's deadline. The plan's own may have no time to spare, so every stall does. */
export function scopeOfDeadline({ greenWithinMs }: Pick<AssertPlan, 'greenWithinMs'>): StallScope {
  return greenWithinMs == null ? 'set-up' : 'votes';
}

/** The TILT periods of one origin. */
export function tiltsOf(events: readonly RunEvent[], origin: Tilt['origin']): readonly Tilt[] {
  return classifyTilts(events, measuredStalls(events)).filter((tilt) => tilt.origin === origin);
}

function classifyTilts(events: readonly RunEvent[], stalls: readonly HostStall[]): readonly Tilt[] {
  return tilts(
    events,
    ({ fromUs, toUs }) =>
      stalledUs(stalls, fromUs, toUs) < severeShare * (toUs - fromUs) &&
      events.some(({ kind, atUs }) => kind === 'host' && atUs > fromUs && atUs <= toUs),
  );
}

/** The seconds in which one load generator was late, by its samples. */
export function lagStalls(
  samples: readonly (GeneratorEvent & { atUs: number })[],
): readonly HostStall[] {
  return spans(samples, ({ maxLagUs }) => (maxLagUs > maxLagMs * 1000 ? 1 : 0));
}

/** The stalls that the run's own samples show. A generator pod's say nothing about this host. */
function measuredStalls(events: readonly RunEvent[]): readonly HostStall[] {
  const hosts: (HostEvent & { atUs: number })[] = [];
  const generators: (GeneratorEvent & { atUs: number })[] = [];
  const observers: (PollCoverageEvent & { atUs: number })[] = [];
  for (const event of events) {
    if (event.kind === 'host') hosts.push(event);
    else if (event.kind === 'generator' && event.generator === undefined) generators.push(event);
    else if (event.kind === 'looks') observers.push(event);
  }
  const underPressure = sustainedPressure(hosts);
  return mergeStalls([
    ...spans(hosts, (host, index) => shareOfHost(host, underPressure[index] ?? false)),
    ...lagStalls(generators),
    ...spans(observers, ({ runDelay }) => runDelayShare(runDelay)),
  ]);
}

/** How much of a period was lost, µs. */
export function stalledUs(stalls: readonly HostStall[], fromUs: number, toUs: number): number {
  let sum = 0;
  for (const stall of stalls) {
    const overlap = Math.min(toUs, stall.toUs) - Math.max(fromUs, stall.fromUs);
    if (overlap > 0) sum += overlap * stall.share;
  }
  return Math.round(sum);
}

/** From this share on, programs got less than half of the CPU that they asked for. */
const severeShare = 0.5;

/** The longest unbroken time within [fromUs, toUs] in which the host was severely stalled, µs. */
export function longestStallUs(stalls: readonly HostStall[], fromUs: number, toUs: number): number {
  let longest = 0;
  let beganUs = fromUs;
  let endedUs = Number.NEGATIVE_INFINITY;
  for (const stall of stalls) {
    const [begin, end] = [Math.max(fromUs, stall.fromUs), Math.min(toUs, stall.toUs)];
    if (stall.share < severeShare || end <= begin) continue;
    if (begin > endedUs) beganUs = begin;
    endedUs = end;
    longest = Math.max(longest, endedUs - beganUs);
  }
  return longest;
}

/**
 * The moment at which `lengthUs` of usable time has passed, so that stalls do not count
 * towards a deadline.
 */
export function deadlineAfterStallsUs(
  stalls: readonly HostStall[],
  fromUs: number,
  lengthUs: number,
): number {
  let atUs = fromUs;
  let remainingUs = lengthUs;
  for (const { fromUs: begin, toUs, share } of stalls) {
    if (toUs <= atUs) continue;
    const clearUs = Math.max(0, begin - atUs);
    if (clearUs >= remainingUs) break;
    remainingUs -= clearUs;
    atUs += clearUs;
    const gainUs = (toUs - atUs) * (1 - share);
    if (gainUs >= remainingUs) return Math.round(atUs + remainingUs / (1 - share));
    remainingUs -= gainUs;
    atUs = toUs;
  }
  return Math.round(atUs + remainingUs);
}

function shareOfHost(host: HostEvent, underPressure: boolean): number {
  const { loopLagMs, steal, cpuPressure, runDelay } = host;
  const isStalled =
    loopLagMs > maxLagMs ||
    (steal ?? 0) > maxStealShare ||
    ((cpuPressure ?? 0) > highPressure && loopLagMs > pressureLagMs);
  if (isStalled) return 1;
  return runDelay === undefined || runDelay === null
    ? underPressure
      ? 1
      : 0
    : runDelayShare(runDelay);
}

function runDelayShare(delay: number | null | undefined): number {
  return Math.min(1, Math.max(0, ((delay ?? 0) - runDelayLow) / (runDelayHigh - runDelayLow)));
}

/** Which samples belong to a series of ten whose average pressure is high. */
function sustainedPressure(hosts: readonly HostEvent[]): readonly boolean[] {
  const underPressure = hosts.map(() => false);
  let sum = 0;
  for (const [index, { cpuPressure }] of hosts.entries()) {
    sum += cpuPressure ?? 0;
    sum -= hosts[index - pressureSamples]?.cpuPressure ?? 0;
    if (index + 1 < pressureSamples || sum / pressureSamples <= highPressure) continue;
    underPressure.fill(true, index + 1 - pressureSamples, index + 1);
  }
  return underPressure;
}

/** Pairs each sample with the time since the one before. */
function spans<T extends { readonly atUs: number }>(
  samples: readonly T[],
  shareOf: (sample: T, index: number) => number,
): readonly HostStall[] {
  return samples.flatMap((sample, index) => {
    const share = shareOf(sample, index);
    const fromUs = samples[index - 1]?.atUs ?? sample.atUs - sampleUs;
    return share > 0 && sample.atUs > fromUs ? [{ fromUs, toUs: sample.atUs, share }] : [];
  });
}

/** Sorted and without overlap; where several periods overlap, the worst share counts. */
export function mergeStalls(spans: readonly HostStall[]): readonly HostStall[] {
  const cuts = [...new Set(spans.flatMap(({ fromUs, toUs }) => [fromUs, toUs]))].sort(
    (a, b) => a - b,
  );
  const byBegin = [...spans].sort((a, b) => a.fromUs - b.fromUs);
  const result: HostStall[] = [];
  let open: HostStall[] = [];
  let next = 0;
  for (const [index, fromUs] of cuts.entries()) {
    const toUs = cuts[index + 1];
    if (toUs === undefined) break;
    open = open.filter((span) => span.toUs > fromUs);
    for (let span = byBegin[next]; span && span.fromUs <= fromUs; span = byBegin[++next]) {
      open.push(span);
    }
    const share = open.reduce((worst, span) => Math.max(worst, span.share), 0);
    const last = result.at(-1);
    if (share === 0) continue;
    if (last && last.toUs === fromUs && last.share === share) {
      result[result.length - 1] = { ...last, toUs };
    } else result.push({ fromUs, toUs, share });
  }
  return result;
}

/** A host that stalled for more than this share of a watch may have caused the failures. */
const maxStalledShare = 0.5;

export function isMostlyStalled(lostUs: number, { fromUs, toUs }: Span): boolean {
  return lostUs / (toUs - fromUs) > maxStalledShare;
}
