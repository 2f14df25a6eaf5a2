import type { ClusterNode, NodeView, ServerView } from '../../../src/model/view.ts';
import { clusterTopology as cluster } from '../../../src/topology/cluster/cluster.ts';
import { advance, emptyWorld, type WorldState } from '../../../src/topology/state.ts';
import { scriptRun } from '../checker/script.ts';

/** Six pods that are well: redis-0 to redis-2 are masters, redis-3 to redis-5 their replicas. */
export const well = scriptRun()
  .events.filter(({ atUs }) => atUs < 10_000_000)
  .reduce(advance, emptyWorld);
export const expected = cluster.expect(well);

export function viewOf(index: number, world: WorldState = well): NodeView & { server: ServerView } {
  const view = world.views.get(`uid-${index}`);
  if (!view?.server) throw new Error(`redis-${index} has a view`);
  return { ...view, server: view.server };
}

/** The same world in which one server says something else. */
export function changed(
  index: number,
  change: (server: ServerView) => Partial<ServerView>,
  world: WorldState = well,
): WorldState {
  const view = viewOf(index, world);
  const server = { ...view.server, ...change(view.server) };
  return { ...world, views: new Map(world.views).set(view.uid, { ...view, server }) };
}

/** The same world in which one server says something else of itself in CLUSTER NODES. */
export function saying(
  index: number,
  change: Partial<ClusterNode>,
  world: WorldState = well,
): WorldState {
  const own = (line: ClusterNode) =>
    line.flags.includes('myself') ? { ...line, ...change } : line;
  return changed(index, ({ nodes }) => ({ nodes: nodes.map(own) }), world);
}

export function silenced(index: number, world: WorldState = well): WorldState {
  const view: NodeView = { ...viewOf(index, world), status: 'unreachable', server: null };
  return { ...world, views: new Map(world.views).set(view.uid, view) };
}

export const wrong = (world: WorldState) =>
  cluster.violations(world, expected).map((v) => v.violation);
