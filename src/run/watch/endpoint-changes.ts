import type { KubeObject } from '../../model/kube/kube-object.ts';
import { dataPort, serversIn } from '../../source/parts/redis-service.ts';
import {
  mayHaveClients,
  roleServices,
  servicesByRuntimeLabel,
} from '../../source/parts/services/role-services.ts';
import { routingOfSetup } from '../../source/routes/routing.ts';
import { livePods } from '../../topology/state.ts';
import type { RunContext } from '../context.ts';

/**
 * Returns a function that takes each list of EndpointSlices and records for which Services the
 * ready addresses changed, and which turned out to select by role. Call it also when pods changed.
 */
export function endpointChanges({
  recorder,
  setup,
}: Pick<RunContext, 'recorder' | 'setup'>): (slices: readonly KubeObject[]) => void {
  const { objects, redisService } = setup;
  // The load may only ask the Sentinels at another port of the same Service.
  const carriesLoad = (service: KubeObject): boolean =>
    service.metadata.name === redisService?.name &&
    dataPort(service, serversIn(objects), objects) === redisService.port;
  const isUsed = (service: KubeObject): boolean =>
    carriesLoad(service) || mayHaveClients(service, routingOfSetup(setup));
  const byRole = new Set(roleServices(objects, setup.selector, isUsed));
  const known = new Map<string, string>();
  return (slices) => {
    for (const service of servicesByRuntimeLabel(setup.objects, livePods(recorder.world))) {
      byRole.add(service);
    }
    for (const [service, addresses] of addressesByService(slices)) {
      const text = [byRole.has(service), ...addresses].join(' ');
      if (known.get(service) === text) continue;
      known.set(service, text);
      const role = byRole.has(service) ? ({ byRole: true } as const) : {};
      recorder.record({ kind: 'endpoint', service, addresses, ...role });
    }
  };
}

/** The ready addresses of each Service in order; a Service may have several slices. */
function addressesByService(slices: readonly KubeObject[]): ReadonlyMap<string, readonly string[]> {
  const byService = new Map<string, string[]>();
  for (const slice of slices) {
    const service = slice.metadata.labels?.['kubernetes.io/service-name'];
    if (service === undefined) continue;
    byService.set(service, [...(byService.get(service) ?? []), ...readyAddresses(slice)].sort());
  }
  return byService;
}

/** An endpoint without a `ready` condition counts as ready (EndpointSlice API). */
function readyAddresses(slice: KubeObject): readonly string[] {
  const endpoints = (slice.endpoints ?? []) as readonly {
    addresses?: readonly string[];
    conditions?: { ready?: boolean };
  }[];
  return endpoints.flatMap(({ addresses = [], conditions }) =>
    conditions?.ready === false ? [] : addresses,
  );
}
