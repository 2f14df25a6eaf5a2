import type { GeneratorEvent, HostEvent } from '../model/event/harness.ts';
import type { PollCoverageEvent } from '../model/event/servers.ts';
import type { RunEvent } from '../model/event.ts';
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

/**
 * The load generator or our own event loop was late by more than this in a sample, ms: then nothing
 * ran.
 */
const lateMs = 250;
/** The share of all CPU time that the hypervisor gave to others. */
const stolenShare = 0.2;
/**
 * The share of a second in which one of our processes was ready to run and waited for a CPU
 * (/proc/self/schedstat, second number). Measured on two cores: 0.01 to 0.2 once the pods are up,
 * even next to builds and other runs that keep PSI `some` at 0.9 to 1; 0.3 to 0.6 in the first
 * seconds, when all pods start at once; 0.65 to 0.85 next to eight busy loops. Values between the
 * two limits count in part.
 */
const queuedFrom = 0.25;
const queuedAll = 0.5;
/**
 * PSI `some` says that some process waited, which is normal on a busy machine with two CPUs; it
 * does not say that Redis or we did. So it counts only in a second in which our own loop was late
 * too. In reports that lack our own waiting time, it counts when it lasted.
 */
const pressedShare = 0.9;
const pressedLagMs = 100;
const pressedSamples = 10;
/** The length of the period that the first sample speaks of, µs. */
const sampleUs = 1_000_000;

/**
 * The stalls of a run; ascending and without overlap. The TILT that a stall of the host causes
 * belongs to it, because it costs a Sentinel's vote and perhaps the quorum.
 */
export function hostStalls(events: readonly RunEvent[]): readonly HostStall[] {
  const stalls = measured(events);
  const ofHost = tiltsGiven(events, stalls).filter(({ selfInflicted }) => !selfInflicted);
  return merged([...stalls, ...ofHost.map(({ fromUs, toUs }) => ({ fromUs, toUs, share: 1 }))]);
}

/** The TILT periods that the host did not cause. */
export function selfInflictedTilts(events: readonly RunEvent[]): readonly Tilt[] {
  return tiltsGiven(events, measured(events)).filter(({ selfInflicted }) => selfInflicted);
}

function tiltsGiven(events: readonly RunEvent[], stalls: readonly HostStall[]): readonly Tilt[] {
  return tilts(
    events,
    ({ fromUs, toUs }) =>
      stalledUs(stalls, fromUs, toUs) < mostlyStill * (toUs - fromUs) &&
      events.some(({ kind, atUs }) => kind === 'host' && atUs > fromUs && atUs <= toUs),
  );
}

/** The stalls that the run's own samples show. */
function measured(events: readonly RunEvent[]): readonly HostStall[] {
  const hosts: (HostEvent & { atUs: number })[] = [];
  const generators: (GeneratorEvent & { atUs: number })[] = [];
  const observers: (PollCoverageEvent & { atUs: number })[] = [];
  for (const event of events) {
    if (event.kind === 'host') hosts.push(event);
    else if (event.kind === 'generator') generators.push(event);
    else if (event.kind === 'looks') observers.push(event);
  }
  const pressed = lastingPressure(hosts);
  return merged([
    ...spans(hosts, (host, index) => shareOfHost(host, pressed[index] ?? false)),
    ...spans(generators, ({ maxLagUs }) => (maxLagUs > lateMs * 1000 ? 1 : 0)),
    ...spans(observers, ({ runDelay }) => queued(runDelay)),
  ]);
}

/** How much of a period was lost, µs. */
export function stalledUs(stills: readonly HostStall[], fromUs: number, toUs: number): number {
  let sum = 0;
  for (const still of stills) {
    const overlap = Math.min(toUs, still.toUs) - Math.max(fromUs, still.fromUs);
    if (overlap > 0) sum += overlap * still.share;
  }
  return Math.round(sum);
}

/** From this share on, programs got less than half of the CPU that they asked for. */
const mostlyStill = 0.5;

/** The longest unbroken time within [fromUs, toUs] in which the machine mostly stood still, µs. */
export function longestStallUs(stills: readonly HostStall[], fromUs: number, toUs: number): number {
  let longest = 0;
  let beganUs = fromUs;
  let endedUs = Number.NEGATIVE_INFINITY;
  for (const still of stills) {
    const [begin, end] = [Math.max(fromUs, still.fromUs), Math.min(toUs, still.toUs)];
    if (still.share < mostlyStill || end <= begin) continue;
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
export function afterUs(stills: readonly HostStall[], fromUs: number, lengthUs: number): number {
  let atUs = fromUs;
  let leftUs = lengthUs;
  for (const { fromUs: begin, toUs, share } of stills) {
    if (toUs <= atUs) continue;
    const clearUs = Math.max(0, begin - atUs);
    if (clearUs >= leftUs) break;
    leftUs -= clearUs;
    atUs += clearUs;
    const gainUs = (toUs - atUs) * (1 - share);
    if (gainUs >= leftUs) return Math.round(atUs + leftUs / (1 - share));
    leftUs -= gainUs;
    atUs = toUs;
  }
  return Math.round(atUs + leftUs);
}

function shareOfHost(host: HostEvent, pressed: boolean): number {
  const { loopLagMs, steal, cpuPressure, runDelay } = host;
  const still =
    loopLagMs > lateMs ||
    (steal ?? 0) > stolenShare ||
    ((cpuPressure ?? 0) > pressedShare && loopLagMs > pressedLagMs);
  if (still) return 1;
  return runDelay === undefined || runDelay === null ? (pressed ? 1 : 0) : queued(runDelay);
}

function queued(delay: number | null | undefined): number {
  return Math.min(1, Math.max(0, ((delay ?? 0) - queuedFrom) / (queuedAll - queuedFrom)));
}

/** Which samples belong to a series of ten whose average pressure is high. */
function lastingPressure(hosts: readonly HostEvent[]): readonly boolean[] {
  const pressed = hosts.map(() => false);
  let sum = 0;
  for (const [index, { cpuPressure }] of hosts.entries()) {
    sum += cpuPressure ?? 0;
    sum -= hosts[index - pressedSamples]?.cpuPressure ?? 0;
    if (index + 1 < pressedSamples || sum / pressedSamples <= pressedShare) continue;
    pressed.fill(true, index + 1 - pressedSamples, index + 1);
  }
  return pressed;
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
export function merged(spans: readonly HostStall[]): readonly HostStall[] {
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
