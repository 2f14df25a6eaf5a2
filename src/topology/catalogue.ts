import type { TopologyName } from '../model/plan.ts';
import { clusterTopology } from './cluster/cluster.ts';
import { sentinelTopology, standaloneTopology } from './replication/replication.ts';
import type { WorldState } from './state.ts';
import type { Topology } from './topology.ts';

/** All topologies. Only this file imports their folders. */
const topologies: readonly Topology[] = [clusterTopology, standaloneTopology, sentinelTopology];

/**
 * A topology by its name. The report of a run that ended before the topology was known is read as a
 * cluster's.
 */
export function topologyOf(name: TopologyName | 'unknown'): Topology {
  return topologies.find(({ names }) => names.includes(name as TopologyName)) ?? clusterTopology;
}

/**
 * The topologies that the servers' answers fit: several when the servers disagree, none when no
 * server answers.
 */
export function recognise(world: WorldState): readonly Topology[] {
  return topologies.filter((topology) => topology.recognise(world));
}
