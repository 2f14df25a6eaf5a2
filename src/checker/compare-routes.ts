/** Holds the routes on a fresh install of a pull request against those on one of its base. */

import { routeChanges, seenAtMaster } from '../expectations/route-changes.ts';
import type { Pairing } from '../model/application/pairing.ts';
import { policyDoubt, stateOf, unjudgedPart } from '../model/application/routes.ts';
import type { RunEvent } from '../model/event.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { routesFinding, routeText, triedClients } from './applications/routes.ts';
import { symptomsOfKind } from './causes/cause.ts';
import { routeCauses } from './causes/service/routes.ts';
import { ofKind } from './run-index.ts';
import { brokenRoutes, fallsOf, mixedRoutes, needlessPasswords } from './warnings/routes.ts';

/** Whether a route may have been better in the base. */
export function needsBaseRoutes(head: readonly RunEvent[]): boolean {
  return (triedClients(head) ?? []).some(({ routes, isTool }) =>
    routes.some(
      (one) => one.counts && (stateOf(one) === 'broken' || (stateOf(one) === 'reads' && !isTool)),
    ),
  );
}

export function compareRoutes(
  base: readonly RunEvent[],
  head: readonly RunEvent[],
  pairing: Pairing,
): { readonly finding: Finding | null; readonly warnings: readonly string[] } {
  const clients = (triedClients(head) ?? []).map((one) => ({ ...one, ...pairing(one.workload) }));
  const changes = routeChanges(triedClients(base) ?? [], clients, {
    working: seenAtMaster(ofKind(head, 'connections-before').slice(0, 1)),
    // Where the files declare no server, as with an operator, lint has followed no route.
    isLinted: !ofKind(head, 'places').some(({ servers }) => servers?.length === 0),
    isFresh: true,
  });
  const warnings = fallsOf(changes.filter(({ result }) => result !== 'lost')).map(
    ({ message }) => message,
  );
  const finding = routesFinding(changes, 'with this change');
  const [lost] = symptomsOfKind(finding?.symptoms ?? [], 'route-lost');
  const cause = lost && routeCauses.find(({ matches }) => matches([lost]));
  if (!finding || !cause) return { finding, warnings };
  const {
    id,
    explanation,
    fix: { summary },
  } = cause;
  const why = `${explanation}. ${summary}`;
  const fix = { summary, place: lost.place };
  return { finding: { ...finding, cause: { id }, explanation, why, fix }, warnings };
}

/** What is wrong with the routes of an install without load, whatever the base had. */
export function warningsOfInstall(events: readonly RunEvent[]): readonly string[] {
  return [brokenRoutes, mixedRoutes, needlessPasswords]
    .flatMap((detect) => detect({ events }))
    .map(({ message }) => message);
}

/** What an install has left open about the routes of these workloads. */
export function unjudgedRoutes(
  events: readonly RunEvent[],
  workloads: readonly string[],
): readonly string[] {
  const clients = triedClients(events)?.filter(({ workload }) => workloads.includes(workload));
  return (clients ?? []).flatMap(({ workload, routes }) =>
    routes.flatMap((route) => {
      if (!route.counts) return [];
      if (stateOf(route) === 'unknown') return routeText(workload, route);
      const doubts = [policyDoubt(route), unjudgedPart(route)];
      return doubts.flatMap((doubt) => (doubt ? `${workload}: ${doubt}` : []));
    }),
  );
}
