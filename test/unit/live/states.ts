import { liveRules } from '../../../src/lint/live/rules.ts';
import type { LiveResult } from '../../../src/lint/result.ts';
import type {
  ClusterNode,
  NodeView,
  ReplicationInfo,
  SentinelMaster,
} from '../../../src/model/view.ts';
import type { WorldState } from '../../../src/topology/state.ts';
import { changed, viewOf, well } from '../topology/cluster-world.ts';
import { sentinelView, serverView, worldOf } from '../topology/replication-world.ts';
import type { Setup } from './cluster.ts';

export const sentinels = worldOf();
export const plain: WorldState = { ...sentinels, sentinels: new Map() };
export const lone: WorldState = { ...plain, views: new Map([['uid-0', serverView(0, null)]]) };
export const master = sentinelView(0, 0).sentinel?.masters[0] as SentinelMaster;
export const owner = { apiVersion: 'example.com/v1', kind: 'Cache', name: 'main', uid: 'o' };

export const allSay = (change: (own: SentinelMaster) => Partial<SentinelMaster>) =>
  worldOf(0, {
    sentinels: [0, 1, 2].map((at) =>
      sentinelView(at, 0, change(sentinelView(at, 0).sentinel?.masters[0] ?? master)),
    ),
  });
export const server = (at: number, change: Partial<ReplicationInfo>): NodeView => {
  const view = serverView(at, at === 0 ? null : 0);
  return {
    ...view,
    server: view.server && {
      ...view.server,
      replication: { ...view.server.replication, ...change },
    },
  };
};
export const withGhosts = (count: number, flags = ['s_down', 'sentinel']) =>
  allSay((own) => ({
    sentinels: [
      ...own.sentinels,
      ...Array.from({ length: count }, (_, at) => ({
        ip: `10.1.0.${at}`,
        port: 26379,
        runId: `ghost-${at}`,
        flags,
      })),
    ],
  }));
export const fence = (count: string, lagS = '10'): Setup => {
  const settings = { 'min-replicas-to-write': count, 'min-replicas-max-lag': lagS };
  return { changes: Object.fromEntries([0, 1, 2].map((at) => [`redis-${at}`, { settings }])) };
};
export const ofState = ({ findings }: LiveResult) =>
  findings.filter(({ id }) => liveRules.some((rule) => rule.id === id));
export const shards = [0, 1, 2, 3, 4, 5].map((at) => viewOf(at));
export const replicaAt = shards.findIndex((view) => view.server.replication.role === 'slave');
export const masterAt = shards.findIndex(({ server: { myId } }) =>
  shards[replicaAt]?.server.nodes.some(
    ({ flags, masterId }) => flags.includes('myself') && masterId === myId,
  ),
);
export const cluster = shards.reduce(
  (world, { server: { replication } }, at) =>
    replication.role === 'master'
      ? changed(
          at,
          () => ({
            replication: {
              ...replication,
              connectedReplicas: [{ ip: '', port: 6379, state: 'online' }],
            },
          }),
          world,
        )
      : world,
  well,
);
export const voterAt = shards.findIndex(
  ({ server: { replication } }, at) => at !== masterAt && replication.role === 'master',
);
/** The cluster in which these nodes have other lines for the replica at `replicaAt`. */
export const listing = (
  witnesses: readonly number[],
  change: (line: ClusterNode) => ClusterNode | readonly ClusterNode[],
) =>
  witnesses.reduce(
    (world, at) =>
      changed(
        at,
        ({ nodes }) => ({
          nodes: nodes.flatMap((one) =>
            one.id === shards[replicaAt]?.server.myId ? change(one) : one,
          ),
        }),
        world,
      ),
    cluster,
  );
