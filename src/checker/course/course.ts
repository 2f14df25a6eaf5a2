/** How one fault went over time, as its chart shows it. */

import type { Span } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { longestGaps, outageSpan, type WriteGap } from '../availability/outage/longest-gaps.ts';
import type { RunIndex } from '../run-index.ts';
import { type Failures, failuresOf } from './failure-lanes.ts';
import { lastProbeTroubleUs, probeLanesOf } from './probe-lanes.ts';
import { routeLanesOf } from './route-lanes.ts';

export interface FaultCourse {
  readonly failures: Failures;
  readonly outage: ShownOutage | null;
  /** The last moment of the recovery, or at which a check, a probe or a route was in trouble. */
  readonly lastUs: number;
  within(span: Span): Readonly<Record<'routes' | 'probes', Failures['lanes']>>;
}

export function courseOf(
  run: RunIndex,
  fault: FaultRecord,
  findings: readonly Finding[],
): FaultCourse {
  const failures = failuresOf(run, fault.id, findings);
  const violated = [...failures.lanes.values()].flat().filter(({ state }) => state !== 'holds');
  const routes = routeLanesOf(run, fault.id);
  return {
    failures,
    outage: longestOutage(run, fault),
    lastUs: Math.max(
      ...Object.values(fault.timeline).map((ms) => (ms ?? 0) * 1000),
      ...violated.map(({ toUs }) => toUs),
      lastProbeTroubleUs(run, fault.id),
      routes.lastTroubleUs,
    ),
    within: (span) => ({ routes: routes.within(span), probes: probeLanesOf(run, span) }),
  };
}

type ShownOutage = WriteGap & { readonly hasLostWrites?: true };

/** An outage that is shorter than this is not worth a mark in a chart, µs. */
const minOutageUs = 500_000;

/**
 * The longest time without a surviving write that belongs to a fault: the one that the first
 * screen shows. Null when clients noticed next to nothing.
 */
export function longestOutage(run: RunIndex, record: FaultRecord): ShownOutage | null {
  if (record.survivingGap && record.survivingGap.ms * 1000 >= minOutageUs) {
    const { key, fromMs, ms } = record.survivingGap;
    return { key, fromUs: fromMs * 1000, toUs: (fromMs + ms) * 1000, hasLostWrites: true };
  }
  const fault = run.faults.find(({ id }) => id === record.id);
  const span = fault === undefined ? null : outageSpan(run, fault);
  if (span === null) return null;
  const lengthUs = ({ fromUs, toUs }: WriteGap) => toUs - fromUs;
  const [longest] = longestGaps(run, span.fromUs, span.toUs).toSorted(
    (a, b) => lengthUs(b) - lengthUs(a),
  );
  return longest && lengthUs(longest) >= minOutageUs ? longest : null;
}
