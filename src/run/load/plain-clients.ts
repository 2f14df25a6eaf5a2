import type { ClientRequest } from '../../pod/observer/observer-protocol.ts';
import { dataPort, type ServicePort, serversIn } from '../../source/parts/redis-service.ts';
import type { Expectation } from '../../topology/topology.ts';
import type { TopologyContext } from '../context.ts';

/**
 * Clients that know only one address: a Service that leads to the master, or a proxy. Each address
 * gets two of them, one that stays connected and one that reconnects for each write. Their
 * results are recorded next to the load, because the load's app may be better at finding the
 * master.
 */
export function plainClients(
  { setup, topology, runId }: Pick<TopologyContext, 'setup' | 'topology' | 'runId'>,
  { masterServices = new Map(), shards, sentinels = [] }: Expectation,
  proxy: ServicePort | null,
): readonly ClientRequest[] {
  const { objects } = setup;
  if (sentinels.length === 0) return [];
  const redis = serversIn(objects);
  const endpoints = [...masterServices].flatMap(([name, shard]) => {
    const service = objects.find(
      ({ kind, metadata }) => kind === 'Service' && metadata.name === name,
    );
    const port = service ? dataPort(service, redis, objects) : null;
    return port === null ? [] : [{ name, port, shard }];
  });
  const [only, ...others] = shards;
  // With several masters, it is unknown which one is behind the proxy.
  if (proxy && only && others.length === 0) endpoints.push({ ...proxy, shard: only.name });
  return endpoints.flatMap(({ name, port, shard }) =>
    [false, true].map((stays) => ({
      address: `${name}:${port}`,
      key: topology.keyFor(`rkc:${runId}:client:`, shard),
      stays,
    })),
  );
}
