/** The shards of a Redis according to whoever answered, and which of them are down. Pure. */

import { type LiveRedis, type LiveServer, stillLoading } from '../../live/reading.ts';
import { answersIn } from '../../topology/state.ts';
import type { ReportedShard } from '../../topology/topology.ts';
import { wrongAddress } from './addresses.ts';
import { loopbackOnly, writeRefusal } from './refusals.ts';
import {
  areMostRead,
  byReason,
  isMaster,
  isRead,
  layoutName,
  ownNode,
  serversOf,
  topologyIn,
  violationsIn,
  whyDown,
} from './state.ts';

export interface LiveShard extends ReportedShard {
  readonly master: LiveServer | undefined;
  readonly replicas: readonly LiveServer[];
}

export function shardsIn(redis: LiveRedis): readonly LiveShard[] {
  const data = serversOf(redis, 'data');
  return topologyIn(redis)
    .reportedShards(redis.world)
    .map((shard) => ({
      ...shard,
      master: data.find(({ pod }) => pod.uid === shard.masterUid),
      replicas: data.filter(({ pod }) => shard.replicaUids.includes(pod.uid)),
    }));
}

/** Why a new client cannot write now, to all keys or to some. Empty unless that is shown. */
export function outagesIn(redis: LiveRedis): readonly string[] {
  const data = serversOf(redis, 'data');
  if (data.length === 0) return [];
  const whyClosed = (one: LiveServer) =>
    one.turnsAway ??
    (one.state?.second.get('loading') === '1' ? stillLoading : whyDown(redis, one));
  const whyAway = (one: LiveServer) =>
    whyClosed(one) ??
    (isRead(one) || one.pod.ready ? null : `its pod is not ready, and ${one.unread}`);
  // A replica in sync has a master, if need be outside the namespace.
  const hasLink = data.some(({ view }) => view.server?.replication.masterLink === 'up');
  const mayLead = data.filter((one) => isMaster(one) || !isRead(one));
  // A server that loads keeps no replica in sync, so it is not that master.
  const isShut =
    mayLead.length > 0 && mayLead.every(({ turnsAway }) => turnsAway && turnsAway !== stillLoading);
  if (mayLead.every(whyAway) && (!hasLink || isShut)) {
    return ['no server is a master that takes writes', ...byReason(data, whyAway)];
  }
  const layout = layoutName(redis);
  const masters = data.filter(isMaster);
  const unreachable = byReason(masters.filter(hasSlots), (one) => wrongAddress(redis, one));
  if (unreachable.length > 0) return ['clients cannot reach a master', ...unreachable];
  const refusing = byReason(masters, (one) => loopbackOnly(redis, one) ?? writeRefusal(one));
  if (refusing.length > 0) return ['a master refuses writes', ...refusing];
  if (layout !== 'cluster' && layout !== 'sentinel') return [];
  const lost = shardsIn(redis).flatMap(({ role, name, master, hasFailed }) => {
    const reason =
      (master && whyClosed(master)) ?? (hasFailed ? 'its peers take it for down' : null);
    return reason ? `${role} is down, and no replica has taken over (${name}: ${reason})` : [];
  });
  if (lost.length > 0 || layout !== 'cluster' || !areMostRead(data)) return lost;
  const { servers } = answersIn(redis.world);
  const unserved = violationsIn(redis).flatMap(({ violation }) =>
    violation.kind === 'slots-unknown' ? violation.slots : [],
  );
  if (unserved.length === servers.length) return [`no master serves the slots ${unserved[0]}`];
  if (!servers.some(({ clusterState }) => clusterState === 'ok'))
    return ['every server that answered reports cluster_state fail'];
  return byReason(masters.filter(hasSlots), ({ view }) =>
    view.server?.clusterState === 'ok' ? null : 'it reports cluster_state fail (CLUSTERDOWN)',
  );
}

function hasSlots(server: LiveServer): boolean {
  return Boolean(ownNode(server)?.slots.length);
}
