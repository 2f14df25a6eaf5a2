import { UsageError } from '../../model/errors.ts';
import { authorityOf } from '../../redis/address.ts';
import type { WorldState } from '../../topology/state.ts';
import type { ObservedContext } from '../context.ts';
import { type RedisServer, redisServers } from '../watch/world.ts';
import { answersAs } from './ask-servers.ts';

/** Another server of the set-up in the pod of one that was found. */
interface Neighbour {
  readonly found: RedisServer;
  /** `IP:PORT`. */
  readonly address: string;
}

/**
 * Refuses pods with several data servers of one set-up, such as a master and another master's
 * replica. A run observes one server per pod and would miss the others. Call it repeatedly; it asks
 * each server once.
 * @throws UsageError naming both servers of each such pod
 */
export function refuseCrowdedPods(context: ObservedContext): () => Promise<void> {
  const asked = new Set<string>();
  return async () => {
    const { world } = context.recorder;
    const fresh = neighboursIn(world, redisServers(context)).filter(({ address }) => {
      const isNew = !asked.has(address);
      asked.add(address);
      return isNew;
    });
    const answers = await Promise.all(
      fresh.map(async ({ found, address }) => {
        const answer = await context.observer.ask(address, ['INFO', 'server']);
        const runId = world.views.get(found.uid)?.server?.runId;
        // one server may listen on two ports, one of them for TLS
        const isSame = answer.ok && runId !== undefined && String(answer.reply).includes(runId);
        return answersAs('data', answer) && !isSame
          ? [`${found.pod} has one at ${found.address} and one at ${address}`]
          : [];
      }),
    );
    const crowded = answers.flat();
    if (crowded.length === 0) return;
    throw new UsageError(
      `only one Redis server per pod (plus its Sentinel) is supported: ${crowded.join('; ')}. No fault was injected`,
    );
  };
}

/** The peers that the servers report at a known server's IP but on another port. */
export function neighboursIn(
  { views }: Pick<WorldState, 'views'>,
  servers: readonly RedisServer[],
): readonly Neighbour[] {
  const named = [...views.values()].flatMap(({ server }) => {
    if (server === null) return [];
    const { masterHost, masterPort, connectedReplicas } = server.replication;
    return [...server.nodes, ...connectedReplicas, { ip: masterHost, port: masterPort }];
  });
  // With hostNetwork, pods share the node's IP and differ by port.
  const isFound = (ip: string, port: number) =>
    servers.some((server) => server.ip === ip && server.port === port);
  return servers.flatMap((found) => {
    const ports = named.flatMap(({ ip, port }) =>
      ip === found.ip && port !== null && port > 0 && !isFound(ip, port) ? [port] : [],
    );
    return [...new Set(ports)].map((port) => ({
      found,
      address: authorityOf({ host: found.ip, port }),
    }));
  });
}
