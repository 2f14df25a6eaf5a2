/** The shards of a Redis according to whoever answered, and which of them are down. Pure. */

import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { ownLine } from '../../topology/cluster/owner.ts';
import { formatRanges, parseRanges, uncovered } from '../../topology/cluster/slot-ranges.ts';
import { masterGroups, reportedMasters } from '../../topology/replication/shards.ts';
import { masterOf, replicationSnapshot } from '../../topology/replication/snapshot.ts';
import { answersIn } from '../../topology/state.ts';
import {
  areMostRead,
  byReason,
  isAt,
  isMaster,
  isRead,
  layoutName,
  serversOf,
  whyDown,
} from './state.ts';

export interface LiveShard {
  /** The master's node id in a Redis Cluster, and else the Sentinels' name for the master. */
  readonly key: string;
  /** `the master of slots 0-5460`, `the master of mymaster`. */
  readonly role: string;
  /** The master's pod, or its address if that leads to no pod. */
  readonly name: string;
  readonly master: LiveServer | undefined;
  /** Whether the voters have agreed that the master is down. */
  readonly hasFailed: boolean;
  /** The replicas that were read. */
  readonly replicas: readonly LiveServer[];
}

export function shardsIn(redis: LiveRedis): readonly LiveShard[] {
  return layoutName(redis) === 'cluster' ? clusterShards(redis) : replicatedShards(redis);
}

function clusterShards({ servers, world }: LiveRedis): readonly LiveShard[] {
  const lineOf = ({ view }: LiveServer) => view.server && ownLine(view.server);
  const all = answersIn(world).servers.flatMap(({ nodes }) => nodes);
  return [...Map.groupBy(all, ({ id }) => id)].flatMap(([key, lines]) => {
    const read = servers.find((one) => lineOf(one)?.id === key);
    // A node knows its own slots best. Otherwise one peer that has seen the node lose them decides.
    const line = read ? lineOf(read) : (lines.find(({ slots }) => slots.length === 0) ?? lines[0]);
    const slots = parseRanges(line?.slots ?? []);
    if (!line || slots.length === 0) return [];
    const master = read ?? servers.find((one) => !isRead(one) && isAt(one, line));
    return {
      key,
      role: `the master of slots ${formatRanges(slots)}`,
      name: master?.pod.name ?? (line.ip || key),
      master,
      hasFailed: lines.some(({ flags }) => flags.includes('fail')),
      replicas: servers.filter((one) => lineOf(one)?.masterId === key),
    };
  });
}

function replicatedShards(redis: LiveRedis): readonly LiveShard[] {
  const snapshot = replicationSnapshot(redis.world, null);
  const serverIn = (uid: string | null) =>
    serversOf(redis, 'data').find(({ pod }) => pod.uid === uid);
  const read = masterGroups(snapshot).map(({ name, master: { pod } }) => ({
    name,
    who: pod.name,
    podUid: pod.uid,
    by: [],
  }));
  const all = [...read, ...reportedMasters(snapshot)];
  return all
    .filter(({ name }, at) => at < read.length || all.findIndex((one) => one.name === name) === at)
    .map(({ name, who, podUid, by }) => ({
      key: name,
      role: `the master of ${name}`,
      name: who,
      master: serverIn(podUid),
      hasFailed: by.some(({ entry }) => entry.flags.includes('o_down')),
      replicas: snapshot.replicas
        .filter((replica) => masterOf(snapshot, replica)?.uid === podUid)
        .flatMap(({ pod }) => serverIn(pod.uid) ?? []),
    }));
}

/** Why a new client cannot write now, to all keys or to some. Empty unless that is shown. */
export function outagesIn(redis: LiveRedis): readonly string[] {
  const data = serversOf(redis, 'data');
  if (data.length === 0) return [];
  const whyClosed = (one: LiveServer) =>
    one.turnsAway ??
    (one.state?.second.get('loading') === '1' ? 'it is loading its data' : whyDown(redis, one));
  const whyAway = (one: LiveServer) =>
    whyClosed(one) ??
    (isRead(one) || one.pod.ready ? null : `its pod is not ready, and ${one.unread}`);
  // A replica in sync has a master, if need be outside the namespace.
  const hasLink = data.some(({ view }) => view.server?.replication.masterLink === 'up');
  const mayLead = data.filter((one) => isMaster(one) || !isRead(one));
  const isShut = mayLead.length > 0 && mayLead.every(({ turnsAway }) => turnsAway);
  if (mayLead.every(whyAway) && (!hasLink || isShut)) {
    return ['no server is a master that takes writes', ...byReason(data, whyAway)];
  }
  const layout = layoutName(redis);
  if (layout !== 'cluster' && layout !== 'sentinel') return [];
  const lost = shardsIn(redis).flatMap(({ role, name, master, hasFailed }) => {
    const reason =
      (master && whyClosed(master)) ?? (hasFailed ? 'its peers take it for down' : null);
    return reason ? `${role} is down, and no replica has taken over (${name}: ${reason})` : [];
  });
  if (lost.length > 0 || layout !== 'cluster' || !areMostRead(data)) return lost;
  const { servers } = answersIn(redis.world);
  const unserved = uncovered(servers.flatMap(({ slots }) => slots));
  if (unserved.length > 0) return [`no master serves the slots ${formatRanges(unserved)}`];
  return servers.some(({ clusterState }) => clusterState === 'ok')
    ? []
    : ['every server that answered reports cluster_state fail'];
}
