import type { RouteGap } from '../../expectations/route-gaps.ts';
import { lengthMs, type Span } from '../../model/duration.ts';
import type { LaneStretch } from '../../model/lane.ts';
import {
  hangOf,
  type MeasuredRoute,
  measureRoutes,
  timedClients,
} from '../applications/route-outages.ts';
import type { RunIndex } from '../run-index.ts';

/** The table of routes has the others. */
const maxRoutes = 4;

export interface RouteLanes {
  /** When the last outage ended; 0 without one. */
  readonly lastTroubleUs: number;
  within(span: Span): ReadonlyMap<string, readonly LaneStretch[]>;
}

/** A lane for each of the routes that were out longest, and one for a kept connection that hung. */
export function routeLanesOf(run: RunIndex, faultId: string): RouteLanes {
  const fault = run.faults.find(({ id }) => id === faultId);
  if (!fault) return { lastTroubleUs: 0, within: () => new Map() };
  const worstMs = ({ gaps, keptGaps }: MeasuredRoute): number =>
    Math.max(lengthMs(gaps?.[0] ?? null), lengthMs(keptGaps?.[0] ?? null));
  const lanes = new Map<string, readonly RouteGap[]>();
  const worst = measureRoutes(run, fault).toSorted((a, b) => worstMs(b) - worstMs(a));
  for (const route of worst.slice(0, maxRoutes)) {
    const { id } = route.timing;
    const [first = '', ...more] = timedClients(run, fault)
      .filter(({ routes }) => routes.some(({ timing }) => timing?.id === id))
      .map(({ workload }) => workload.slice(workload.lastIndexOf('/') + 1));
    const plain = `route of ${first}${more.length > 0 ? ` +${more.length}` : ''}`;
    const name = lanes.has(plain) ? `${plain} (${id})` : plain;
    if (route.gaps) lanes.set(name, route.gaps);
    if (route.keptGaps && hangOf(route)) lanes.set(`${name}, kept`, route.keptGaps);
  }
  return {
    lastTroubleUs: Math.max(0, ...[...lanes.values()].flat().map(({ toUs }) => toUs)),
    within: ({ fromUs, toUs }) => {
      const span = { fromUs, toUs: Math.min(toUs, fault.endUs) };
      return new Map([...lanes].map(([lane, gaps]) => [lane, stretchesOf(lane, gaps, span)]));
    },
  };
}

function stretchesOf(lane: string, gaps: readonly RouteGap[], span: Span): readonly LaneStretch[] {
  const stretches: LaneStretch[] = [];
  const extend = (untilUs: number, state: LaneStretch['state']): void => {
    const [fromUs, toUs] = [stretches.at(-1)?.toUs ?? span.fromUs, Math.min(untilUs, span.toUs)];
    if (toUs > fromUs) stretches.push({ lane, fromUs, toUs, state, address: '' });
  };
  for (const { fromUs, toUs, error } of gaps.toSorted((a, b) => a.fromUs - b.fromUs)) {
    extend(fromUs, 'succeeds');
    extend(toUs, error === null ? 'untried' : error === 'timeout' ? 'hangs' : 'fails');
  }
  extend(span.toUs, 'succeeds');
  return stretches;
}
