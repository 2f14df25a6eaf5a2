/** How one fault went over time, as its chart shows it. */

import type { Span } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { RunIndex } from '../run-index.ts';
import { type Failures, failuresOf } from './failure-lanes.ts';
import { longestOutage, type ShownOutage } from './longest-outage.ts';
import { lastProbeTroubleUs, probeLanesOf } from './probe-lanes.ts';
import { routeLanesOf } from './route-lanes.ts';

export interface FaultCourse {
  readonly failures: Failures;
  /** The longest time without a surviving write; null when clients noticed next to nothing. */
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
