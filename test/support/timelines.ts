import { expect } from 'vitest';
import type { FaultTimeline } from '../../src/model/fault.ts';
import { starvation, worstLagMs } from './machine/run-for-verdict.ts';
import type { StoredReport } from './run-tool.ts';

/**
 * Every fail-over of a run has all its moments, but for those that it may lack, and its promotion
 * came when it was predicted, as exactly as the machine let anybody look.
 */
export function expectWholeFailovers(
  { report, events }: StoredReport,
  mayLack: readonly (keyof FaultTimeline)[] = [],
): void {
  const failovers = report.faults.filter(({ target }) => target.role === 'master');
  expect(failovers.length).toBeGreaterThan(0);
  const lateMs = worstLagMs(events);
  for (const { id, timeline, predictedMs } of failovers) {
    const moments = Object.keys(timeline) as (keyof FaultTimeline)[];
    const missing = moments.filter((name) => timeline[name] === null && !mayLack.includes(name));
    expect(missing, id).toEqual([]);
    const { lowMs = Number.NaN, highMs = Number.NaN } = predictedMs ?? {};
    const afterMs = (timeline.promotedMs ?? Number.NaN) - (timeline.stoppedMs ?? Number.NaN);
    expect(afterMs, id).toBeGreaterThanOrEqual(lowMs - lateMs);
    expect(afterMs, id).toBeLessThanOrEqual(latestMs(events, highMs));
  }
}

/** The upper end of a prediction on this machine: servers that wait for a processor are late by more than we can tell. */
export function latestMs(events: StoredReport['events'], highMs: number): number {
  return highMs + worstLagMs(events) + (starvation(events) === null ? 0 : highMs / 2);
}
