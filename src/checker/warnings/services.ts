/** Risks on the clients' way through a Service to the servers. */

import { formatMs, lengthMs } from '../../model/duration.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import type { WorldState } from '../../topology/state.ts';
import { longestGaps } from '../availability/outage/longest-gaps.ts';
import { isMostOf, readinessDelay } from '../availability/outage/readiness-delay.ts';
import { type Advice, inWorkload } from '../fixes/advice.ts';
import { phaseUs } from '../phases.ts';
import { during, ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { plainRoutes, routesToReplicas } from '../structure/service-routes.ts';
import type { Occurrence } from './warning.ts';

/** The set-up before any fault; null when it never became healthy, or no endpoints were read. */
function healthyWorld({ events, faults, endUs }: RunIndex): WorldState | null {
  const hasSettled = (['page', 'window'] as const).some(
    (name) => phaseUs(events, name, 'begin') !== null,
  );
  const world = faults[0]?.before ?? (hasSettled ? worldAt(events, endUs) : null);
  return world !== null && world.endpoints.size > 0 ? world : null;
}

/** Plain clients whose only way to the master is a Service that may as well pick a replica. */
export function clientsOfAllRoles(run: RunIndex): readonly Occurrence[] {
  const world = healthyWorld(run);
  if (world === null || run.topology === topologyOf('cluster')) return [];
  return routesToReplicas(plainRoutes(run.events, world))
    .filter(({ masters }) => masters.length > 0)
    .map(({ workload, service, replicas }) => ({
      subject: workload,
      message: `${workload} reaches the master through Service ${service}, which also selects replicas. Any new connection may reach a replica, which answers writes with READONLY`,
      evidence: [`${workload} names Service ${service}, which also selects ${replicas.join(', ')}`],
    }));
}

/** Plain clients whose Service had no endpoint while the servers were healthy. */
export function clientsOfEmptyServices(run: RunIndex): readonly Occurrence[] {
  // `route-broken` says so where the routes were tried.
  if (ofKind(run.events, 'routes').length > 0) return [];
  const world = healthyWorld(run);
  return ofKind(run.events, 'service-clients')
    .flatMap(({ clients }) => clients)
    .filter(({ service }) => world !== null && !world.endpoints.get(service)?.length)
    .map(({ workload, service }) => ({
      subject: workload,
      message: `Service ${service} had no endpoint although the servers were ready, so ${workload} cannot reach Redis`,
      evidence: [`${workload} names Service ${service}`],
    }));
}

/** The Services that had no endpoint while the servers were healthy, and that no known client names. */
export function emptyServices(run: RunIndex): readonly Occurrence[] {
  const world = healthyWorld(run);
  if (world === null) return [];
  const named = ofKind(run.events, 'service-clients').flatMap(({ clients }) => clients);
  const isFilled = (service: string): boolean => Boolean(world.endpoints.get(service)?.length);
  const services = ofKind(run.events, 'redis-services').flatMap((event) => event.services);
  return services
    .filter(({ service }) => !isFilled(service) && !named.some((one) => one.service === service))
    .map(({ service, place }) => ({
      subject: `Service/${service}`,
      message: `Service ${service} had no endpoint although the servers were ready, so any client that uses it cannot reach Redis`,
      evidence: [],
      place,
    }));
}

export function servicesWithoutListener({ events }: RunIndex): readonly Occurrence[] {
  return ofKind(events, 'service-without-listener').map(({ service, message, place }) => ({
    subject: `Service/${service}`,
    message: `Service ${service} selects the Redis pods, but refuses connections`,
    evidence: [message],
    place,
  }));
}

export const readySooner: Advice = {
  summary:
    "Lower initialDelaySeconds and periodSeconds of the probe that keeps the server's pod from being ready",
  precondition: 'shown',
  at: ['server-readiness-delay', ...inWorkload],
  inVictim: true,
};

/** A probe that runs every few seconds takes this long without any initial delay, ms. */
const usualDelayMs = 5000;

/** Outages of the load that were mostly the wait for a pod's readiness. */
export function readinessDelays(run: RunIndex): readonly Occurrence[] {
  return run.faults.flatMap((fault) =>
    during(ofKind(run.events, 'probe'), fault).flatMap(({ ok, atUs }) => {
      const delay = ok ? readinessDelay(run, atUs, 'load') : null;
      if (delay === null || lengthMs(delay) <= usualDelayMs) return [];
      // The run decides how long it holds a victim, so that time does not count.
      const freedUs = Math.min(fault.releaseUs ?? 0, atUs);
      const gap = longestGaps(run, fault.beginUs, fault.endUs).find(({ fromUs, toUs }) =>
        isMostOf(delay, { fromUs: Math.max(fromUs, freedUs), toUs }),
      );
      if (!gap) return [];
      return {
        subject: delay.pod,
        message: `The wait for readiness took ${formatMs(lengthMs(delay))} of an outage of ${formatMs(lengthMs(gap))}: ${delay.pod} took writes, but Service ${delay.service} did not list it until its probes had passed`,
        evidence: [`during fault ${fault.id}`],
        fault,
      };
    }),
  );
}
