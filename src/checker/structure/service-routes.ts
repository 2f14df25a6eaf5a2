import { connectedPods } from '../../model/application/connections.ts';
import type { ServiceRoute } from '../../model/event/service-clients.ts';
import { serversBehind } from '../../topology/behind-service.ts';
import type { WorldState } from '../../topology/state.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** Where the Services of the clients that ask no Sentinel lead at one moment. */
export function plainRoutes(
  events: RunIndex['events'],
  world: WorldState,
): readonly ServiceRoute[] {
  const sentinels = ofKind(events, 'connections-before')
    .flatMap(({ servers }) => servers)
    .filter(({ role }) => role === 'sentinel');
  const annotated = ofKind(events, 'routes')
    .flatMap(({ clients }) => clients)
    .flatMap(({ workload, reason }) => (reason ? workload : []));
  return ofKind(events, 'service-clients')
    .flatMap(({ clients }) => clients)
    .filter(({ workload }) => !annotated.includes(workload))
    .filter(({ workload }) => sentinels.every((one) => connectedPods(one, workload) === 0))
    .map((client) => ({ ...client, ...serversBehind(world, client.service) }));
}

/** Leaves out a workload that also names the master's own Service, since it uses the other one to read. */
export function routesToReplicas(routes: readonly ServiceRoute[]): readonly ServiceRoute[] {
  const safe = routes
    .filter(({ masters, replicas }) => masters.length > 0 && replicas.length === 0)
    .map(({ workload }) => workload);
  return routes.filter(({ workload, replicas }) => replicas.length > 0 && !safe.includes(workload));
}
