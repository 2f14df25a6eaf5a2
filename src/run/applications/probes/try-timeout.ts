import { traitsOf } from '../../../fault/catalogue.ts';
import type { ProbePlan } from '../../../model/application/probes/probe.ts';
import type { RunEvent } from '../../../model/event.ts';

/** A default timeout leaves room for this many delayed round trips to Redis. */
const roundTrips = 100;

/**
 * The timeout of a try that starts after these events, ms. A try that hangs hides a recovery, so a
 * default grows only while the one fault in force is a delay through which the app must serve.
 */
export function tryTimeoutMs(probe: ProbePlan, events: readonly RunEvent[]): number {
  if (!probe.defaultTimeout) return probe.timeoutMs;
  const stages = events.filter((event) => event.kind === 'fault');
  const released = new Set(
    stages.filter(({ stage }) => stage === 'released').map(({ faultId }) => faultId),
  );
  const fault = stages.findLast(({ stage }) => stage === 'inject');
  const isAnyHeld = stages.some(({ held, faultId }) => held && !released.has(faultId));
  if (!fault || released.has(fault.faultId) || isAnyHeld) return probe.timeoutMs;
  const { delaysPackets, budgetsFromHealing } = traitsOf(fault);
  const delayMs = delaysPackets && !budgetsFromHealing ? (fault.dose?.strength ?? 0) : 0;
  return probe.timeoutMs + Math.round(roundTrips * delayMs);
}
