import type { Setup } from '../../source/setup.ts';
import type { Topology } from '../../topology/topology.ts';
import { redisServers, type ServerSource, sentinelServers } from '../watch/world.ts';

/** What the run looks for, from the manifests alone: one line for each workload and server. */
export function expectedServerLines({
  redisPorts,
  sentinelPorts,
}: Pick<Setup, 'redisPorts' | 'sentinelPorts'>): readonly string[] {
  const lines = (what: string, ports: ReadonlyMap<string, number>) =>
    [...ports]
      .filter(([name]) => name.includes('/'))
      .map(([name, port]) => `${what} in ${name}, port ${port}`);
  return [...lines('Redis server', redisPorts), ...lines('Sentinel', sentinelPorts)];
}

/**
 * Which servers answered, and as what. Everything that the run reports later rests on this. Servers
 * of the same kind share a line.
 */
export function discoveredServersText(context: ServerSource, topology: Topology): string {
  const { views } = context.recorder.world;
  const servers = redisServers(context).map(({ pod, uid, container, port }) => {
    const view = views.get(uid);
    const role = view ? topology.roleText(view) : 'no answer';
    const version = view?.server?.version ?? '';
    return { pod, as: `${container}:${port} ${version} ${role}`.replace('  ', ' ') };
  });
  const sentinels = sentinelServers(context).map(({ pod, container, port }) => ({
    pod,
    as: `${container}:${port} Sentinel`,
  }));
  const alike = Map.groupBy([...servers, ...sentinels], ({ as }) => as);
  const groups = [...alike].map(([as, all]) => `${all.map(({ pod }) => pod).join(', ')} (${as})`);
  const hasFailover = topology.timing(topology.defaults).promotion !== null;
  const isReplicated = !hasFailover && servers.length > 1;
  const what = isReplicated ? 'replicated set-up without Sentinels' : topology.displayName;
  return `found a ${what}: ${groups.join('; ')}`;
}
