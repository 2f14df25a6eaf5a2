/** The periods in which the observer was not served on a route. */

import {
  type RouteTiming,
  routeTimeoutMs,
  stateOf,
  type TriedClient,
} from '../model/application/routes.ts';
import type { Span } from '../model/duration.ts';
import type { ClientEvent } from '../model/event/servers.ts';

/** The time between two successes, or from the last success to the end of the watch. */
export interface RouteGap extends Span {
  readonly recovered: boolean;
  /** The class of the last error; null if no try was seen to fail. */
  readonly error: string | null;
  /** The parts in which no try was reported. */
  readonly unobserved: readonly Span[];
}

export interface RouteGaps {
  readonly gaps: readonly RouteGap[];
  /** The last success of the shard that was served longest ago. */
  readonly servedUs: number;
}

type Answers = ClientEvent & { readonly atUs: number };

/** Series of answers that reach into a fault end at most this long before or after it. */
export const answersAroundUs = 30e6;

/** A try may wait at a seed and at the master, and its answer is reported a second later. */
const reportedWithinMs = 4000;

/** By how much a gap may exceed the outage: the pause before a failed try, and the last one's wait. */
export function gapMarginMs({ everyMs }: RouteTiming): number {
  return everyMs + Math.max(everyMs, routeTimeoutMs);
}

/**
 * Null unless the route served every shard just before the period.
 * @param answers each client's in the order of time, from `answersAroundUs` before the period on
 */
export function routeGaps(
  answers: readonly Answers[],
  { id, everyMs }: RouteTiming,
  stays: boolean,
  period: Span,
): RouteGaps | null {
  const silentUs = 1000 * (2 * everyMs + reportedWithinMs);
  const own = answers.filter((one) => one.route === id && one.stays === stays);
  const gaps: RouteGap[] = [];
  const served: number[] = [];
  for (const all of Map.groupBy(own, ({ key }) => key).values()) {
    const start = all.findLastIndex((one) => !one.error && one.atUs - one.forUs <= period.fromUs);
    let okUs = all[start]?.atUs ?? Number.NEGATIVE_INFINITY;
    if (okUs < period.fromUs - silentUs) return null;
    let [heardUs, error, unobserved]: [number, string | null, Span[]] = [okUs, null, []];
    const hear = (toUs: number): void => {
      if (toUs - heardUs > silentUs) unobserved.push({ fromUs: heardUs, toUs });
    };
    const close = (toUs: number, recovered: boolean): void => {
      if (error || unobserved.length > 0)
        gaps.push({ fromUs: okUs, toUs, recovered, error, unobserved });
    };
    for (const one of all.slice(start + 1)) {
      const firstUs = one.atUs - one.forUs;
      if (firstUs > period.toUs) break;
      hear(firstUs);
      if (one.error === null) {
        close(firstUs, true);
        [okUs, unobserved] = [one.atUs, []];
      }
      [heardUs, error] = [one.atUs, one.error];
    }
    hear(period.toUs);
    close(period.toUs, false);
    served.push(okUs);
  }
  return served.length === 0 ? null : { gaps, servedUs: Math.min(...served) };
}

/** One timing for each distinct route. */
export function timingsOf(clients: readonly TriedClient[]): readonly RouteTiming[] {
  const all = clients.flatMap(({ routes }) => routes).flatMap(({ timing }) => timing ?? []);
  return [...new Map(all.map((one) => [one.id, one])).values()];
}

/**
 * The clients while the routes with these ids take no writes, for `routeChanges` and its exceptions.
 * A route with a single seed stays, because a running library may have learnt the other servers.
 */
export function withRoutesOut(
  clients: readonly TriedClient[],
  ids: readonly number[],
): readonly TriedClient[] {
  return clients.map((client) => ({
    ...client,
    routes: client.routes.map((route) => {
      const { timing } = route;
      const isOut = timing && ids.includes(timing.id) && timing.pods?.length !== 1;
      return isOut && stateOf(route) === 'writes' ? { ...route, outcome: 'replica' } : route;
    }),
  }));
}
