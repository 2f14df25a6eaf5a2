/** Turns the tries of the clients' routes into the report's rows. */
import { sameRoute } from '../../expectations/route-changes.ts';
import {
  isForWrites,
  policyDoubt,
  type RouteResult,
  type RouteState,
  stateOf,
  stateRank,
  type TriedClient,
  type TriedRoute,
} from '../../model/application/routes.ts';
import { lengthMs } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { ofKind } from '../run-index.ts';
import { hangOf, longestFailure } from './route-outages.ts';
import { type FaultOutages, triedClients } from './routes.ts';

/** The rows of the report; undefined when no routes were tried. */
export function routeResults(
  events: readonly RunEvent[],
  outages: readonly FaultOutages[] = [],
  superseded: readonly Finding[] = [],
): readonly RouteResult[] | undefined {
  const counted = outages.map((one) => withoutSuperseded(one, superseded));
  const later = ofKind(events, 'routes').flatMap((one) =>
    one.faultId === null ? [] : one.clients,
  );
  return triedClients(events)?.flatMap((first) =>
    first.routes.map((route) => {
      const { workload } = first;
      const [worst] = later
        .flatMap((client) => (client.workload === workload && sameRoute(route, client)) || [])
        .sort((a, b) => stateRank(a) - stateRank(b));
      const { service, isPlain, text } = worst ?? route;
      const unreadPolicies = worst?.unreadPolicies ?? route.unreadPolicies;
      return {
        workload,
        setting: route.name,
        service,
        isPlain,
        isLoginAssumed: route.login === 'assumed',
        ...((route.needsClusterClient || worst?.needsClusterClient) && {
          needsClusterClient: true,
        }),
        ...(unreadPolicies && { unreadPolicies }),
        before: shownState(route),
        after: worst ? shownState(worst) : null,
        detail: text,
        ...figuresOf(first, route, counted),
      };
    }),
  );
}

/** A try with the run's own login, or past a policy, does not show what the client can do. */
function shownState(route: TriedRoute): RouteState {
  if (policyDoubt(route)) return 'unknown';
  return route.login === 'assumed' && stateOf(route) === 'writes' ? 'unknown' : stateOf(route);
}

/** The route's longest outages in any of the faults. */
function figuresOf(
  client: TriedClient,
  route: TriedRoute,
  outages: readonly FaultOutages[],
): Partial<RouteResult> {
  const all = outages.flatMap(({ faultId, clients, routes }) => {
    const then = clients.find(({ workload }) => workload === client.workload);
    const { timing } = (then === client ? route : sameRoute(route, then)) ?? {};
    return routes.filter((one) => one.timing.id === timing?.id).map((one) => ({ ...one, faultId }));
  });
  const worstOf = (kind: 'gaps' | 'keptGaps') =>
    all
      .filter((one) => one[kind] !== null)
      .map(({ faultId, budgetMs, [kind]: gaps }) => {
        const gap = longestFailure(gaps);
        const figure = { ms: Math.round(lengthMs(gap)), ended: gap?.recovered ?? true, faultId };
        return { figure, budgetMs };
      })
      .sort((a, b) => b.figure.ms - a.figure.ms)[0];
  const [fresh, kept] = [worstOf('gaps'), worstOf('keptGaps')];
  return {
    ...(fresh && { outage: fresh.figure, isForWrites: isForWrites(client, route) }),
    ...(kept && { keptOutage: kept.figure }),
    ...(fresh?.budgetMs && { budgetMs: fresh.budgetMs }),
  };
}

/** An attempt that another one decided keeps only the figures that Redis's own outage does not explain. */
function withoutSuperseded(outages: FaultOutages, superseded: readonly Finding[]): FaultOutages {
  const checks = superseded.flatMap(({ id, faultId }) => (faultId === outages.faultId ? id : []));
  if (!checks.includes('routes-kept') && !checks.includes('outage-within-budget')) return outages;
  const routes = outages.routes
    .filter((one) => one.outlastsRedis || hangOf(one))
    .map((one) => (one.outlastsRedis ? one : { ...one, gaps: null }));
  return { ...outages, routes };
}
