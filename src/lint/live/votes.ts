/** Whether enough voters would outlive a master. Only those count that are identified and able to act. Pure. */

import { listeningPorts } from '../../live/broken-services.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { majorityOf, votesNeeded } from '../../model/server-facts.ts';
import { firstFew } from '../../model/text/quantity.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { answersIn } from '../../topology/state.ts';
import type { Failover } from '../result.ts';
import { isOwnHost } from './addresses.ts';
import type { LiveShard } from './shards.ts';
import {
  addressOf,
  byReason,
  isBarred,
  isRead,
  isUp,
  no,
  outsideSentinels,
  serverLabel,
  serversOf,
  unread,
  whyDown,
} from './state.ts';

/**
 * A replica needs the votes of most masters that have slots, the lost one included. A master votes only
 * for a node that it lists as the lost one's replica. An unread master is taken at its best.
 */
export function masterVotes(
  { world }: LiveRedis,
  { key, name, master, replicas }: LiveShard,
): Failover | null {
  const { servers } = answersIn(world);
  const [best] = (master?.view.server ? [master.view.server] : servers)
    .map(({ nodes }) => nodes.filter(({ slots }) => slots.some((field) => !field.startsWith('['))))
    .map((all) => ({ all: all.length, voters: all.filter((one) => one.id !== key && isUp(one)) }))
    .sort((a, b) => b.voters.length - a.voters.length);
  if (!best) return null;
  const { all, voters } = best;
  if (voters.length < majorityOf(all))
    return no(
      `without ${name}, ${voters.length} of ${all} masters could vote, which is no majority`,
    );
  const votesFor = ({ view }: LiveServer) =>
    voters.filter((voter) => {
      const listed = servers.find(({ myId }) => myId === voter.id)?.nodes;
      return (
        listed?.some(({ id, masterId }) => id === view.server?.myId && masterId === key) ?? true
      );
    }).length;
  const inSync = replicas.filter(({ view }) => view.server?.replication.masterLink === 'up');
  const candidates = inSync.filter((one) => !isBarred(one));
  if (candidates.length === 0 || candidates.some((one) => votesFor(one) >= majorityOf(all)))
    return null;
  const counts = candidates.map(
    (one) =>
      `${one.pod.name} needs ${majorityOf(all)} votes, but only ${votesFor(one)} of the other masters list it as a replica of ${name}`,
  );
  const linked = master?.view.server?.replication.connectedReplicas.length ?? Infinity;
  return (linked <= inSync.length ? no : unread)(counts.join('; '));
}

/** Enough Sentinels for an election must outlive the master's pod, and one must reach that many. */
export function sentinelVotes(redis: LiveRedis, { key, name, master }: LiveShard): Failover | null {
  const found = serversOf(redis, 'sentinel');
  const watchers = found.flatMap((server) => {
    const own = server.view.sentinel?.masters.find((one) => one.name === key);
    if (own) {
      const needs = votesNeeded(own.sentinels.length + 1, own.quorum);
      // A Sentinel that was led to its own port hears its own hello, and then lists itself.
      const peers = own.sentinels.filter((one) => isUp(one) && peerOf(redis, one) !== server);
      const misled = peers.filter((entry) => isMisleading(redis, server, own, entry));
      const reached = peers.filter((one) => !misled.includes(one) && !isTilted(peerOf(redis, one)));
      return { server, needs, reaches: 1 + reached.length, misled };
    }
    // Each Sentinel has its own quorum and list, so an unread one is taken at its best.
    const mayWatch = !isRead(server) && whyDown(redis, server) === null;
    return mayWatch
      ? { server, needs: majorityOf(found.length), reaches: Infinity, misled: [] }
      : [];
  });
  const hasOutsideSentinels =
    outsideSentinels(redis).length > 0 || (watchers.length === 0 && master?.state?.isWatched);
  if (hasOutsideSentinels) return unread(`Sentinels outside its pods watch ${name}`);
  if (watchers.length === 0) return no(`no Sentinel that runs watches ${name}`);
  const able = watchers.filter(({ server }) => !isTilted(server));
  const left = able.filter(({ server }) => server.pod.uid !== master?.pod.uid);
  const needs = Math.min(...(left.length > 0 ? left : watchers).map((one) => one.needs));
  if (left.length < needs) {
    const count = `an election needs the votes of ${needs} Sentinels, and without ${name} ${left.length} would be left`;
    const tilts = byReason(found, (one) => (isTilted(one) ? 'it is in TILT mode' : null));
    return no([count, ...tilts].join('; '));
  }
  const misled = [...new Set(left.flatMap((one) => one.misled.map(addressOf)))];
  const hint =
    misled.length > 0
      ? `, because Sentinels announce ${firstFew(misled, 3)}, which does not lead to them`
      : '';
  if (left.every((one) => one.reaches < one.needs)) {
    return no(`no Sentinel of ${name} reaches enough others for ${needs} votes${hint}`);
  }
  const denying = left.filter(({ server }) => server.givesVote === false);
  const mute =
    denying[0] ??
    watchers.find(({ server: { givesVote } }) => givesVote === false || givesVote === null);
  if (mute && needs > 1) {
    const what =
      mute.server.givesVote === null
        ? 'refused ACL LIST, or has a restricted user or an unknown ACL rule, so it may deny'
        : 'denies';
    // A candidate's vote for itself takes no command.
    const answer = left.length - denying.length + 1 < needs ? no : unread;
    return answer(
      `${serverLabel(mute.server)} ${what} the command with which the others ask for its vote`,
    );
  }
  const lost = able.length - left.length;
  return left.some((one) => Math.min(left.length, one.reaches - lost) >= one.needs)
    ? null
    : unread(`the Sentinels of ${name} do not all reach each other${hint}`);
}

type Peer = SentinelMaster['sentinels'][number];

function peerOf(redis: LiveRedis, { runId }: Peer): LiveServer | undefined {
  return redis.servers.find(({ view }) => view.sentinel?.myId === runId);
}

/** A Sentinel in TILT mode starts no failover, and tells no other that the master is down. */
function isTilted(server: LiveServer | undefined): boolean {
  return server?.view.sentinel?.tilt === true;
}

/**
 * Whatever listens at an announced address answers the pings, such as a data server or, at 0.0.0.0,
 * the asking Sentinel itself. An address that is not the peer's own counts if the link has arrived there.
 */
function isMisleading(
  redis: LiveRedis,
  asker: LiveServer,
  own: SentinelMaster,
  entry: Peer,
): boolean {
  if ([own, ...own.replicas].some((one) => addressOf(one) === addressOf(entry))) return true;
  const [peer, id] = [peerOf(redis, entry), asker.view.sentinel?.myId];
  if (!peer?.linkedIds || !id) return false;
  const isOwn = isOwnHost(redis, peer, entry.ip) && listeningPorts(peer).includes(entry.port);
  return !isOwn && !peer.linkedIds.some((start) => id.startsWith(start));
}
