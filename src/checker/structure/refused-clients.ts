import type { TriedClient, TriedRoute } from '../../model/application/routes.ts';
import { livePods } from '../../topology/state.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { EndpointResult } from './endpoint-result.ts';

/**
 * A Service stands for the master, whatever its name, if a deployed client writes there. These are the
 * Services that lead to replicas and whose client kept logging READONLY after the recovery.
 */
export function servicesThatRefuseWrites(
  { events }: Pick<RunIndex, 'events'>,
  { id: faultId, after }: IndexedFault,
): readonly EndpointResult[] {
  const clientAt = (when: string | null, workload: string) =>
    ofKind(events, 'routes')
      .find((one) => one.faultId === when)
      ?.clients.find((one) => one.workload === workload);
  return ofKind(events, 'workload-refused').flatMap((refusal): EndpointResult | [] => {
    const { workload, error, counted } = refusal;
    if (refusal.faultId !== faultId || error !== 'READONLY' || counted === 0) return [];
    const route = onlyRouteToReplicas(clientAt(faultId, workload));
    // `routes-kept` reports a route that led only to the master before the fault.
    if (!route?.service || !onlyRouteToReplicas(clientAt(null, workload))) return [];
    const { service } = route;
    const addresses = after.endpoints.get(service) ?? [];
    const { name: pod = '', ips = [] } =
      livePods(after).find(
        ({ uid }) => after.views.get(uid)?.server?.replication.role === 'master',
      ) ?? {};
    return {
      id: 'endpoint-follows-master',
      verdict: 'fail',
      observed: `${workload} had its writes refused: ${route.text}`,
      symptoms: [{ kind: 'service-astray', service, addresses, pod, ips }],
      faultId,
    };
  });
}

/** Undefined for a client with a second address, whose log does not show where a refused write went. */
function onlyRouteToReplicas(client: TriedClient | undefined): TriedRoute | undefined {
  const routes = client?.routes.filter(({ counts }) => counts) ?? [];
  const isOnlyWay = routes.every(
    ({ service, isPlain, outcome }) =>
      isPlain && service === routes[0]?.service && (outcome === 'mixed' || outcome === 'replica'),
  );
  return isOnlyWay ? routes[0] : undefined;
}
