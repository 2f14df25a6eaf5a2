import { failureDomains } from '../../model/kube/placement.ts';

/** Where a server runs; left out or null when that is unknown. */
export interface Located {
  readonly node?: string | null;
  readonly zone?: string | null;
}

/**
 * The shards that `redis-cli --cluster create` makes of servers with distinct addresses, each with
 * its master first (clusterManagerCommandCreate). The first servers become masters. The next one
 * moves to the end, each master takes its replicas in order, and any left over go to one master
 * each.
 */
export function shardsOfOrder<T>(servers: readonly T[], replicas: number): T[][] {
  const masters = Math.floor(servers.length / (replicas + 1));
  const rest = [...servers.slice(masters + 1), ...servers.slice(masters, masters + 1)];
  const extra = rest.slice(masters * replicas);
  return servers
    .slice(0, masters)
    .map((master, shard) => [
      master,
      ...rest.slice(shard * replicas, (shard + 1) * replicas),
      ...extra.filter((_, index) => index % masters === shard),
    ]);
}

/**
 * Orders the servers so that redis-cli spreads each shard, and the masters, over nodes and zones. It
 * cannot do that itself, because it takes every pod address for a host of its own. Two servers swap
 * places for as long as that lowers the risk, so an order that is already good stays. The first
 * server keeps its place, because the others meet it.
 */
export function spreadOrder<T extends Located>(servers: readonly T[], replicas: number): T[] {
  let order = [...servers];
  for (;;) {
    let best = { order, risk: riskOf(order, replicas) };
    for (const swapped of swapsOf(order)) {
      const risk = riskOf(swapped, replicas);
      if (isLower(risk, best.risk)) best = { order: swapped, risk };
    }
    if (best.order === order) return order;
    order = best.order;
  }
}

function* swapsOf<T>(order: readonly T[]): Generator<T[]> {
  for (const [i, first] of order.entries()) {
    for (const [j, second] of order.entries()) {
      if (i > 0 && j > i) yield order.with(i, second).with(j, first);
    }
  }
}

/** Counts, the most severe first: what one lost node or zone would stop, then what shares one at all. */
function riskOf(order: readonly Located[], replicas: number): number[] {
  const shards = shardsOfOrder(order, replicas);
  const masters = order.slice(0, shards.length);
  const levels = failureDomains.map((level) => {
    const sizes = (servers: readonly Located[]) =>
      [...Map.groupBy(servers, (server) => server[level] ?? server).values()].map(
        ({ length }) => length,
      );
    const pairs = (servers: readonly Located[]) =>
      sizes(servers).reduce((sum, size) => sum + (size * (size - 1)) / 2, 0);
    return {
      fatal: [
        shards.filter((shard) => shard.length > 1 && sizes(shard).length === 1).length,
        sizes(masters).filter((size) => size * 2 >= masters.length).length,
      ],
      shared: [shards.reduce((sum, shard) => sum + pairs(shard), 0), pairs(masters)],
    };
  });
  return [...levels.flatMap(({ fatal }) => fatal), ...levels.flatMap(({ shared }) => shared)];
}

function isLower(a: readonly number[], b: readonly number[]): boolean {
  const place = a.findIndex((value, index) => value !== b[index]);
  return place >= 0 && (a[place] ?? 0) < (b[place] ?? 0);
}
