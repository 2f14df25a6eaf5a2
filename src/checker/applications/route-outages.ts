/** Measures each route's outage in a fault, and holds that of new connections against the budget. */

import { budgetSlackMs } from '../../expectations/outage-budget.ts';
import {
  answersAroundUs,
  gapMarginMs,
  type RouteGap,
  routeGaps,
  timingsOf,
} from '../../expectations/route-gaps.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import type { RouteTiming, TriedClient } from '../../model/application/routes.ts';
import { lengthMs } from '../../model/duration.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import {
  judgeOutages,
  type Outage,
  type OutageJudgement,
} from '../availability/outage/judge-outages.ts';
import { readinessDelay } from '../availability/outage/readiness-delay.ts';
import { victimDowntimeOf } from '../availability/outage/victim-downtime.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { allowanceOf, outageContextOf, redisOutageOf } from './probes/redis-outage.ts';

export interface MeasuredRoute {
  readonly timing: RouteTiming;
  /** Those of new connections, the longest first; null if the route did not work before the fault. */
  readonly gaps: readonly RouteGap[] | null;
  /** The same for the kept connection. */
  readonly keptGaps: readonly RouteGap[] | null;
}

export interface JudgedRoute extends MeasuredRoute, OutageJudgement<Outage & { gap: RouteGap }> {
  /** Null where the outage is only a figure. */
  readonly budgetMs: number | null;
  /** Whether new connections were out clearly longer than Redis. */
  readonly outlastsRedis: boolean;
  /** Whether the load's own outage took the budget away. */
  readonly isLoadLate: boolean;
}

/** The clients with the routes that the observer was using when the fault began. */
export function timedClients(
  { events }: Pick<RunIndex, 'events'>,
  { beginUs }: IndexedFault,
): readonly TriedClient[] {
  return (
    ofKind(events, 'routes').findLast((one) => one.isTimed && one.atUs < beginUs)?.clients ?? []
  );
}

export function measureRoutes(run: RunIndex, fault: IndexedFault): readonly MeasuredRoute[] {
  // These faults spare the observer, so its figure would not be a client's.
  const faults = concurrentFaults(run, fault).map(traitsOf);
  if (faults.some(({ refusesClients, silencesDns }) => refusesClients || silencesDns)) return [];
  const { beginUs, endUs } = fault;
  const around = { beginUs: beginUs - answersAroundUs, endUs: endUs + answersAroundUs };
  const answers = during(ofKind(run.events, 'client'), around);
  // A client does not stay on a route that an upgrade has changed.
  const next = during(ofKind(run.events, 'routes'), fault).find(({ isTimed }) => isTimed);
  return timingsOf(timedClients(run, fault))
    .filter(({ id }) => !next || timingsOf(next.clients).some((one) => one.id === id))
    .map((timing) => {
      const gapsOf = (stays: boolean) =>
        routeGaps(answers, timing, stays, { fromUs: beginUs, toUs: endUs })?.gaps.toSorted(
          (a, b) => lengthMs(b) - lengthMs(a),
        ) ?? null;
      return { timing, gaps: gapsOf(false), keptGaps: gapsOf(true) };
    });
}

export function judgeRouteOutages(run: RunIndex, account: FaultAccount): readonly JudgedRoute[] {
  const { fault, findings, victims } = account;
  const measured = measureRoutes(run, fault);
  if (measured.length === 0) return [];
  const redis = redisOutageOf(run, account);
  const common = allowanceOf(run, account, redis, { outageBudgetMs: null });
  const isLoadLate = findings.some(
    ({ id, verdict }) => id === 'outage-within-budget' && verdict !== 'pass',
  );
  const hasBudget =
    common.kind === 'whole' &&
    // Where the load was late too, its own check reports that.
    findings.some(({ id, verdict }) => id === 'outage-within-budget' && verdict === 'pass') &&
    // A delay may exceed the observer's timeout, which is not the app's.
    !concurrentFaults(run, fault).some((one) => traitsOf(one).delaysPackets);
  // Only a pod that starts gets time to become ready, and a promoted replica was running already.
  const isReplaced = victims.some(({ moments }) => victimDowntimeOf(run, fault, moments));
  const startMs = isReplaced ? lengthMs(readinessDelay(run, redis.writableUs)) : 0;
  return measured.map((one) => {
    const { timing, gaps } = one;
    const outlastsRedis = lengthMs(longestFailure(gaps)) > redis.longestMs + budgetSlackMs;
    const route = { ...one, outlastsRedis, isLoadLate };
    if (!hasBudget) return { ...route, budgetMs: null, overrun: null, doubts: [] };
    // A budget of the user's covers the route's own intervals.
    const ownMs = run.plan.assert.outageBudgetMs === null ? timing.followMs - startMs : 0;
    const budgetMs = common.budgetMs + ownMs;
    const outages = (gaps ?? []).map((gap) => {
      const { fromUs, toUs, recovered, unobserved, error } = gap;
      const bound = { fromUs, toUs, marginMs: gapMarginMs(timing) };
      return { gap, atLeast: error ? bound : null, atMost: bound, recovered, unobserved };
    });
    const context = outageContextOf({ account, redis, allowance: { ...common, budgetMs } });
    return { ...route, budgetMs, ...judgeOutages(run, context, outages) };
  });
}

/** The longest gap in which a try was seen to fail. */
export function longestFailure(gaps: readonly RouteGap[] | null): RouteGap | null {
  return gaps?.find(({ error }) => error !== null) ?? null;
}

/** A gap of the kept connection in which new ones were served for long, so that no stall explains it. */
export function hangOf({ gaps, keptGaps }: MeasuredRoute): RouteGap | undefined {
  if (!gaps) return undefined;
  const servedMs = (kept: RouteGap): number =>
    gaps.reduce((ms, { fromUs, toUs }) => {
      const sharedUs = Math.min(toUs, kept.toUs) - Math.max(fromUs, kept.fromUs);
      return ms - Math.max(0, sharedUs) / 1000;
    }, lengthMs(kept));
  return keptGaps?.find((kept) => kept.error !== null && servedMs(kept) > budgetSlackMs);
}
