/** What the tries of the clients' routes show without failing a client. */

import { type ClientChange, routeChanges } from '../../expectations/route-changes.ts';
import { isForWrites, seedsOf, stateOf, type TriedRoute } from '../../model/application/routes.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { routeText, triedClients } from '../applications/routes.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import type { Occurrence } from './warning.ts';

type Run = Pick<RunIndex, 'events'>;

function atStart({ events }: Run, fits: (route: TriedRoute) => boolean) {
  return (triedClients(events) ?? []).flatMap(({ workload, routes }) =>
    routes.filter((one) => one.counts && fits(one)).map((route) => ({ workload, route })),
  );
}

export function brokenRoutes(run: Run): readonly Occurrence[] {
  return atStart(run, (route) => stateOf(route) === 'broken').map(({ workload, route }) => ({
    subject: workload,
    message: `A route was broken before any fault, by ${routeText(workload, route)}`,
    evidence: [],
    place: route.place,
  }));
}

/** For an install without load. A whole run has `app-may-reach-replica`. */
export function mixedRoutes(run: Run): readonly Occurrence[] {
  return atStart(run, ({ outcome }) => outcome === 'mixed').map(({ workload, route }) => ({
    subject: workload,
    message: `A route may reach a replica, by ${routeText(workload, route)}`,
    evidence: [],
  }));
}

export function needlessPasswords(run: Run): readonly Occurrence[] {
  return atStart(run, ({ login }) => login === 'needless').map(({ workload, route }) => ({
    subject: workload,
    message: `${workload} has a password for Redis, but the server has none. It lets everybody in, and answers AUTH with an error that most client libraries raise`,
    evidence: [routeText(workload, route)],
  }));
}

export function fallsOf(changes: readonly ClientChange[]): readonly Occurrence[] {
  return changes.flatMap(({ workload, fallen }) =>
    fallen.map((route) => ({
      subject: workload,
      message: `A route that worked ${stateOf(route) === 'reads' ? 'now only reads' : 'is now broken'}, by ${routeText(workload, route)}`,
      evidence: [],
      place: route.place,
    })),
  );
}

export function fallenRoutes({ events }: Run, findings: readonly Finding[]): readonly Occurrence[] {
  const failed = findings
    .filter(({ id, verdict }) => id === 'routes-kept' && verdict === 'fail')
    .flatMap(({ subjects = [] }) => subjects.map(({ name }) => name));
  const circumstances = { working: [], isLinted: false, isFresh: false };
  const changes = ofKind(events, 'routes')
    .filter(({ faultId }) => faultId !== null)
    .flatMap(({ clients }) => routeChanges(triedClients(events) ?? [], clients, circumstances));
  return fallsOf(changes.filter(({ workload }) => !failed.includes(workload)));
}

export function singleSeeds({ events }: Run): readonly Occurrence[] {
  const clients = ofKind(events, 'routes').findLast(({ isTimed }) => isTimed)?.clients ?? [];
  return clients.flatMap((client) => {
    const [pod, ...more] = seedsOf(client);
    const route = client.routes.find((one) => one.timing?.pods && isForWrites(client, one));
    if (!route || more.length > 0) return [];
    return {
      subject: client.workload,
      message: `${client.workload} can ask only ${pod} for the master, by ${route.name}. While that pod is down, a client that starts, or has learnt of no other server, cannot write`,
      evidence: [],
      place: route.place,
    };
  });
}
