import { hitCounterManifests } from '../../../kube/shipped.ts';
import { UsageError } from '../../../model/errors.ts';
import { changeAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { LoadPlan, TopologyName } from '../../../model/plan.ts';
import { hasJobs } from '../../../model/schema/workloads.ts';
import {
  dataPort,
  type ServicePort,
  sentinelService,
} from '../../../source/parts/redis-service.ts';
import {
  clientsProxy,
  proxyService,
  undecidedProxy,
} from '../../../source/parts/services/proxy.ts';
import type { ChosenService } from '../../../source/setup.ts';
import { chooseService } from './choose-service.ts';

/** What our hit-counter should connect to, from the manifests. */
interface OwnAppInput extends Pick<LoadPlan, 'through' | 'waitReplicas' | 'pods' | 'workload'> {
  readonly theirs: readonly KubeObject[];
  /** What `--only-redis` dropped; its clients still show which Service is theirs. */
  readonly leftOut?: readonly KubeObject[] | undefined;
  /** The workloads of the data servers. */
  readonly redis: readonly KubeObject[];
  /** The workloads with a Sentinel in their pods. */
  readonly sentinels: readonly KubeObject[];
  readonly topology: TopologyName | null;
  /** A proxy may then end TLS or pass it on, which the manifests do not show. */
  readonly hasTls?: boolean;
}

/**
 * The built-in hit-counter, connected to the user's Redis as an app would be.
 * @throws UsageError when no Service leads to Redis
 */
export async function ownAppObjects(input: OwnAppInput): Promise<KubeObject[]> {
  const { waitReplicas, workload } = input;
  // The run asks one process for what the consumers processed.
  const pods = hasJobs(workload) ? 1 : input.pods;
  const variables = {
    ...connectionSettings(input),
    ...(waitReplicas && { WAIT_REPLICAS: String(waitReplicas) }),
    ...(workload && { RKC_WORKLOAD: workload }),
  };
  return (await hitCounterManifests()).map((object) => {
    if (object.kind !== 'Deployment') return object;
    const scaled = changeAt(object, ['spec', 'replicas'], (shipped) => pods ?? shipped);
    return changeAt(scaled, ['spec', 'template', 'spec', 'containers'], (containers) =>
      (containers as readonly Container[]).map((container) => ({
        ...container,
        env: [
          ...(container.env ?? []).filter(({ name }) => !name.startsWith('REDIS_')),
          ...Object.entries(variables).map(([name, value]) => ({ name, value })),
        ],
      })),
    ) as KubeObject;
  });
}

interface Container {
  readonly env?: readonly { readonly name: string }[];
}

/** @throws UsageError when no Service leads to Redis */
export function connectionSettings(input: OwnAppInput): Readonly<Record<string, string>> {
  const { name, port, overSentinels } = appService(input);
  const { sentinels, topology, through } = input;
  const hasOneAddress = through !== undefined || topology === 'sentinel-proxy' || overSentinels;
  if (sentinels.length > 0 && !hasOneAddress)
    return { REDIS_MODE: 'sentinel', REDIS_SENTINELS: `${name}:${port}` };
  const isPlain = sentinels.length > 0 || topology?.startsWith('cluster') === false;
  const mode = isPlain ? 'single' : topology === null ? 'auto' : 'cluster';
  return { REDIS_MODE: mode, REDIS_HOST: name, REDIS_PORT: String(port) };
}

/**
 * The Service that the plan names, else the proxy, else the Sentinels', else the one
 * that the clients take to the servers.
 * @throws UsageError when there is no such Service
 */
export function appService(input: OwnAppInput): ChosenService {
  const { theirs, leftOut, redis, sentinels, topology } = input;
  if (input.through !== undefined)
    return { ...namedService(input, input.through), reason: '--through names it' };
  if (topology === 'sentinel-proxy') {
    const proxy = proxyService(theirs, [...redis, ...sentinels]);
    if (proxy !== null) return { ...proxy, reason: 'it leads to the proxy' };
    throw new UsageError(
      `topology ${topology}: no Service leads to a proxy that the hit-counter could use; add one, or leave --topology out`,
    );
  }
  if (sentinels.length > 0) {
    const proxy = topology === null && !input.hasTls && proxyOfClients(input);
    if (proxy) return { ...proxy, reason: 'it leads to the proxy', overSentinels: true };
    const service = sentinelService(theirs, sentinels);
    if (service === null) {
      throw new UsageError(
        'no Service leads to the Sentinels, so the hit-counter could not ask them; add one (or an app of your own behind a Service named hit-counter-lb)',
      );
    }
    return { ...service, reason: 'it leads to the Sentinels, which name the master' };
  }
  const host = chooseService({ objects: theirs, leftOut, redis }, topology?.startsWith('cluster'));
  if (host === null) {
    throw new UsageError(
      'no Service selects the Redis pods and leads to their data port, so the hit-counter could not find them; add one (or an app of your own behind a Service named hit-counter-lb)',
    );
  }
  return host;
}

/** @throws UsageError when a Service may lead to a proxy, because a dead one would pass unseen */
function proxyOfClients({ theirs, leftOut, redis, sentinels }: OwnAppInput): ServicePort | null {
  const servers = [...redis, ...sentinels];
  const undecided = proxyService(theirs, servers) ? null : undecidedProxy(theirs, servers);
  if (undecided === null) return clientsProxy({ objects: theirs, leftOut }, servers);
  const { name, port } = undecided;
  throw new UsageError(
    `the manifests do not show whether port ${port} of the Service ${name} leads to the proxy or to another container of its pod; declare the containerPort, or pass --through ${name} if it is the proxy and --topology sentinel if it is not`,
  );
}

function namedService({ theirs, redis, sentinels }: OwnAppInput, name: string): ServicePort {
  const services = theirs.filter(({ kind }) => kind === 'Service');
  const servers = [...redis, ...sentinels];
  const candidates = services.flatMap((service) => {
    const port =
      dataPort(service, redis, theirs) ??
      (proxyService(theirs, servers, [service]) ?? undecidedProxy(theirs, servers, [service]))
        ?.port;
    return port === undefined ? [] : [{ name: service.metadata.name, port }];
  });
  const found = candidates.find((service) => service.name === name);
  if (found) return found;
  throw new UsageError(
    `--through ${name}: expected a Service that leads to the servers or to a proxy; there are: ${
      candidates
        .map((service) => service.name)
        .sort()
        .join(', ') || 'none'
    }`,
  );
}
