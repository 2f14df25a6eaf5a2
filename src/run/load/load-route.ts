import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { Provider } from '../../provider/provider.ts';
import { authorityOf } from '../../redis/address.ts';
import type { RunContext } from '../context.ts';

/** The load generators in the cluster that send the load. */
export interface Generators {
  readonly count: number;
  /** The app's origin as a pod sees it. */
  readonly appOrigin: string;
}

/** How this process and the load reach the app. */
export interface LoadRoute {
  /** In place of the provider's, for the driver that looks for the app. */
  readonly endpoint: Provider['endpoint'];
  /** For the origin at which the driver found the app; null when this process sends the load. */
  generators(origin: string): Promise<Generators | null>;
}

type RouteContext = Pick<RunContext, 'plan' | 'setup' | 'provider' | 'signal'>;

/** The load comes from generators if the plan has them, and otherwise from this process. */
export function loadRoute(context: RouteContext): LoadRoute {
  const { plan, provider } = context;
  const count = plan.load.generators ?? null;
  const endpoint = (count !== null && provider.forwardService) || provider.endpoint;
  const servicePorts = new Map<string, number | undefined>();
  return {
    async endpoint(service, signal, servicePort) {
      const found = await endpoint(service, signal, servicePort);
      servicePorts.set(`http://${authorityOf(found)}`, servicePort);
      return found;
    },
    generators: async (origin) =>
      count === null
        ? null
        : { count, appOrigin: await originInCluster(context, servicePorts.get(origin)) },
  };
}

/** By cluster IP, so that no request depends on the cluster's DNS, which a node fault may stop. */
async function originInCluster(
  { provider, setup, signal }: RouteContext,
  servicePort: number | undefined,
): Promise<string> {
  const name = setup.app.service;
  const services = await provider.list('Service', null, signal);
  const { clusterIP, ports } = asMap(services.find(({ metadata }) => metadata.name === name)?.spec);
  const port = servicePort ?? asMap(asList(ports)[0]).port;
  if (typeof clusterIP !== 'string' || clusterIP === 'None' || typeof port !== 'number') {
    throw new InfrastructureError(`Service ${name} has no cluster IP and port for the generators`);
  }
  return `http://${authorityOf({ host: clusterIP, port })}`;
}
