/** Finds a Service that leads nowhere, as with a wrong targetPort, by connecting to it. */
import { isHeadless, portsOf, serversIn } from '../../source/parts/redis-service.ts';
import { servicesOfClients } from '../../source/parts/service-clients.ts';
import { serversBehind } from '../../topology/behind-service.ts';
import { SetupBroken, type TopologyContext } from '../context.ts';
import { redisServers } from '../watch/world.ts';

/** A node's rules for a Service follow its pods a moment later. */
const attempts = 10;
const pauseMs = 500;

/**
 * The load may take another Service than a workload of the source does, so it would not show this.
 * @throws SetupBroken when such a Service lists servers, and refuses connections on every port
 */
export async function throwIfClientsRefused(context: TopologyContext): Promise<void> {
  const { setup, recorder } = context;
  const named = servicesOfClients({ ...setup, redis: serversIn(setup.objects) });
  for (const { service, workload } of named) {
    const { name } = service.metadata;
    const { masters, replicas } = serversBehind(recorder.world, name);
    if (isHeadless(service) || masters.length + replicas.length === 0) continue;
    const ports = portsOf(service).filter((one) => !/metric|export/.test(one.name ?? ''));
    await throwIfRefused(
      context,
      name,
      ports.map(({ port }) => port),
      workload,
    );
  }
}

/** @throws SetupBroken when the Service of the built-in app refuses connections */
export async function throwIfLoadRefused(context: TopologyContext): Promise<void> {
  const { redisService } = context.setup;
  if (redisService)
    await throwIfRefused(context, redisService.name, [redisService.port], 'the load');
}

async function throwIfRefused(
  context: TopologyContext,
  service: string,
  ports: readonly number[],
  client: string,
): Promise<void> {
  const { observer, recorder, clock, signal } = context;
  // Any other error proves nothing: the port may want TLS, or a policy may drop only our packets.
  const refuses = async (address: string): Promise<boolean> => {
    const answer = await observer.ask(address, ['PING']).catch(() => null);
    return answer?.ok === false && answer.error.class === 'ECONNREFUSED';
  };
  const addresses = ports.map((port) => `${service}:${port}`);
  if (addresses.length === 0) return;
  for (let attempt = 1; attempt <= attempts; attempt++) {
    if (signal.aborted || (await Promise.all(addresses.map(refuses))).includes(false)) return;
    await clock.sleep(pauseMs, signal);
  }
  const direct = await Promise.all(redisServers(context).map(({ address }) => refuses(address)));
  if (!direct.includes(false)) return;
  const message = `${addresses.join(' and ')} refused every connection, although the servers accept them; ${client} uses that Service`;
  recorder.record({ kind: 'service-refuses', service, message });
  throw new SetupBroken(message);
}
