/** Which Services of Redis the apps of a source use, whether a run deploys them or not. */
import type { ServiceClient } from '../../../model/event/service-clients.ts';
import { compareNames, type KubeObject } from '../../../model/kube/kube-object.ts';
import { type Address, asksSentinels } from '../../routes/route.ts';
import { routingAround } from '../../routes/routing.ts';
import { dataPort } from '../redis-service.ts';

export interface ClientSource {
  readonly objects: readonly KubeObject[];
  /** What `--only-redis` dropped. */
  readonly leftOut?: readonly KubeObject[] | undefined;
  /** The workloads of the data servers. */
  readonly redis: readonly KubeObject[];
}

interface NamedService extends ServiceClient {
  /** The workload takes whichever server the Service gives it: it names no Sentinel and no pod. */
  readonly isPlain: boolean;
  /** The Service's selector matches no pod of the source, even with labels that are added later. */
  readonly fitsNoPod: boolean;
}

/** Each app with each Service of the data port that it names, sorted. */
export function serviceClients(source: ClientSource): NamedService[] {
  return namedServices(
    source,
    (service) => dataPort(service, source.redis, source.objects) !== null,
  );
}

/** Each app with each Service for Redis that it names, wherever its ports and its selector lead. */
export function servicesOfClients(source: ClientSource): readonly NamedService[] {
  return namedServices(source, () => true);
}

function namedServices(
  source: ClientSource,
  isWanted: (service: KubeObject) => boolean,
): NamedService[] {
  const fitsNoPod = ({ defect }: Address): boolean => defect?.kind === 'selector';
  const hasData = ({ behind }: Address): boolean => behind.some(({ kind }) => kind === 'data');
  return routingAround(source)
    .clients.filter(({ role }) => role === 'app')
    .flatMap((client) => {
      const all = client.routes.flatMap(({ addresses }) => addresses);
      return [...Map.groupBy(all, ({ service }) => service)].flatMap(([service, addresses]) => {
        if (service === null) return [];
        const leads =
          addresses.some(hasData) && source.objects.includes(service) && isWanted(service);
        if (!leads && !addresses.some(fitsNoPod)) return [];
        return {
          workload: client.name,
          service: service.metadata.name,
          isPlain:
            !asksSentinels(client) &&
            addresses.some(({ pod, proxy, defect }) => !pod && !proxy && defect?.kind !== 'port'),
          fitsNoPod: !leads,
        };
      });
    })
    .sort((a, b) => compareNames(a.workload, b.workload) || compareNames(a.service, b.service));
}
