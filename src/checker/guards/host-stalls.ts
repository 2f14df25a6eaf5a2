import {
  hostStalls,
  longestStallUs,
  slowShare,
  stalledUs,
  tiltsOf,
} from '../../expectations/host-stall.ts';
import { formatMs, type Span } from '../../model/duration.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** The part of the evidence that records stalls. */
export type StallEvidence = Pick<RunIndex, 'stalls'>;

/** The stalls that can have slowed a server or its probe: all but the TILT that follows one. */
export function processStalls({
  events,
  stalls,
}: Pick<RunIndex, 'events' | 'stalls'>): StallEvidence {
  return { stalls: tiltsOf(events, 'host').length > 0 ? hostStalls(events, 'processes') : stalls };
}

/** How long the host stalled within a period, ms. */
export function stalledMs({ stalls }: StallEvidence, fromUs: number, toUs: number): number {
  return stalledUs(stalls, fromUs, toUs) / 1000;
}

/**
 * Explains that a stall makes a result inconclusive, and what to do about it, as the end of a
 * sentence. `period` is what it is a part of, where the sentence has not just named it.
 * Flags depend on the plan, so `busyHostAdvice` names them.
 */
export function stallText(ms: number, period = 'it'): string {
  return `the generator or the host stalled for ${formatMs(ms)} of ${period}; give the machine more CPU`;
}

/**
 * Whether the host stalled for so much of a period that this may explain whatever was slow.
 */
export function stalledDuring(
  run: StallEvidence,
  fromUs: number,
  toUs: number,
  share = slowShare,
): boolean {
  return toUs > fromUs && stalledUs(run.stalls, fromUs, toUs) >= share * (toUs - fromUs);
}

/**
 * The part of an outage that stalls do not explain, ms. A stall as long as the node timeout is a
 * fault of its own, after which replicas hold an election and clients reconnect, so it explains a
 * whole budget more.
 */
export function unexplainedOutageMs(
  host: Pick<RunIndex, 'stalls' | 'timing'>,
  { fromUs, toUs }: Span,
  budgetMs: number,
): number {
  const exceedsNodeTimeout =
    longestStallUs(host.stalls, fromUs, toUs) >= host.timing.silenceMs * 1000;
  return (
    (toUs - fromUs) / 1000 - stalledMs(host, fromUs, toUs) - (exceedsNodeTimeout ? budgetMs : 0)
  );
}

/** Share of the time in which some process on the host waited for a CPU (PSI `some`). */
const pressedShare = 0.9;

/** Whether programs on this machine waited for a CPU nearly all of a time. */
export function isUnderCpuPressure(
  { events }: Pick<RunIndex, 'events'>,
  { fromUs, toUs }: Span,
): boolean {
  // A sample describes the second before it.
  const samples = ofKind(events, 'host').filter(({ atUs }) => atUs > fromUs && atUs <= toUs + 1e6);
  const sum = samples.reduce((all, { cpuPressure }) => all + (cpuPressure ?? 0), 0);
  return samples.length > 0 && sum >= pressedShare * samples.length;
}
