/**
 * Whether a Redis can fail over now. Pure.
 * A "no" must hold whatever the unread servers would say, and a "yes" needs every answer.
 */

import { errorCountsOf } from '../../live/read/read-profile.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { majorityOf, votesNeeded } from '../../model/server-facts.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { promotionCandidates } from '../../redis/promotion-bars.ts';
import { answersIn, type CheckViolation } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import type { Failover } from '../result.ts';
import type { Neighbours } from '../rule.ts';
import type { Subject } from '../subject.ts';
import { unresolvableNames, writeRefusal } from './refusals.ts';
import { type LiveShard, outagesIn, shardsIn } from './shards.ts';
import {
  areMostRead,
  foreignSentinels,
  gapIn,
  hasElections,
  isRead,
  isUp,
  layoutName,
  outsideSentinels,
  sentinelEntries,
  serverLabel,
  serversOf,
  splitBrains,
  topologyIn,
  violationsIn,
  whyDown,
} from './state.ts';

const no = (reason: string): Failover => ({ answer: 'no', reason });
const unread = (reason: string): Failover => ({ answer: 'unread', reason });

export function failoverOf(redis: LiveRedis, { declared, all }: Neighbours): Failover {
  const broken = [
    ...outagesIn(redis),
    ...splitBrains(redis).map(({ violation }) => violationText(violation)),
  ];
  if (broken.length > 0) return no(broken.join('; '));
  const gap = foreignSentinels(redis, all)[0]?.text ?? gapIn(redis);
  const data = serversOf(redis, 'data');
  if (gap !== null && data.length === 0) return unread(gap);
  const isLone = redis.servers.length === 1 && (data[0]?.view.server?.nodes.length ?? 0) < 2;
  if (isLone && layoutName(redis) !== 'replication') {
    return gap === null ? { answer: 'none', reason: 'it is a lone server' } : unread(gap);
  }
  if (!hasElections(redis)) return withoutElections(redis, declared, gap);
  const shards = shardsIn(redis);
  const obstacles = shards.map((shard) => obstaclesIn(redis, shard));
  const proven = obstacles.flatMap((own) => own.find(({ answer }) => answer === 'no') ?? []);
  if (proven.length > 0) return no(proven.map(({ reason }) => reason).join('; '));
  if (gap !== null) return unread(gap);
  const doubt = violationsIn(redis).find(isUnsettled);
  const doubts = [
    ...obstacles.flat().map(({ reason }) => reason),
    ...(doubt ? [`its state is not settled: ${violationText(doubt.violation)}`] : []),
    ...unresolvableNames(redis).slice(0, 1),
    ...(shards.length === 0 ? ['no server is known as its master'] : []),
  ];
  return doubts.length > 0 ? unread(doubts.join('; ')) : { answer: 'yes', reason: null };
}

function withoutElections(
  { workloads, owner, servers }: LiveRedis,
  declared: readonly Subject[],
  gap: string | null,
): Failover {
  const isScaledDown = declared
    .filter(({ workload }) => workloads.includes(workload))
    .some(({ sentinels }) => sentinels.some(({ replicas }) => replicas === 0));
  const isUnwatched = servers.some(isRead) && !servers.some(({ state }) => state?.isWatched);
  if (isScaledDown && isUnwatched && !owner) return no('its Sentinels are scaled to no pods');
  if (gap !== null) return unread(gap);
  if (!owner) return { answer: 'none', reason: 'no Sentinel watches its servers' };
  const reason = `the operator of ${owner.kind} ${owner.name} may promote a replica`;
  return { answer: 'not-judged', reason };
}

/** Servers that disagree about the roles may elect anybody or nobody. */
function isUnsettled({ code, violation }: CheckViolation): boolean {
  return (
    ['master-count', 'sentinel-agreement', 'role-agreement', 'slot-coverage'].includes(code) ||
    violation.kind === 'replica-count'
  );
}

/** Empty when a replica is shown to be ready to replace the master, with the votes for it. */
function obstaclesIn(redis: LiveRedis, shard: LiveShard): readonly Failover[] {
  const votes = layoutName(redis) === 'cluster' ? masterVotes : sentinelVotes;
  return [replicaObstacle(redis, shard), votes(redis, shard)].filter((one) => one !== null);
}

function replicaObstacle(
  redis: LiveRedis,
  { key, name, master, replicas }: LiveShard,
): Failover | null {
  const isCluster = layoutName(redis) === 'cluster';
  const online = master?.view.server?.replication.connectedReplicas.filter(
    ({ state }) => state === 'online',
  );
  if (online?.length === 0) return no(`${name} has no replica in sync`);
  const isListTrusted =
    isCluster ||
    areMostRead(serversOf(redis, 'sentinel')) ||
    sentinelEntries(redis).every((one) => one.replicas.length > 0 && one.replicas.every(isUp));
  const listed = promotionCandidates(answersIn(redis.world)).find(
    (one) => isListTrusted && one.master === key,
  );
  const listedUp = listed ? listed.barred.length + listed.eligible.length : Infinity;
  // A stopped replica stays online at its master until repl-timeout.
  const maxInSync = Math.min(online?.length ?? Infinity, listedUp);
  const inSync = replicas.filter(({ view }) => view.server?.replication.masterLink === 'up');
  const free = inSync.filter((one) => !isBarred(one));
  const ready = free.filter((one) => !isSuspected(redis, one));
  const areAllRead = inSync.length >= maxInSync;
  const isNoneListed = listed?.eligible.length === 0;
  if (isNoneListed ? listed.barred.length > 0 : areAllRead && free.length === 0) {
    const setting = isCluster ? 'cluster-replica-no-failover yes' : 'replica-priority 0';
    return no(`every replica in sync with ${name} has ${setting}`);
  }
  if (isNoneListed) return no(`no replica of ${name} is listed as up${loginHint(inSync)}`);
  const refusals = free.flatMap((one) => whyUseless(one, maxInSync, isCluster) ?? []);
  if (refusals[0] && areAllRead && refusals.length === free.length) return no(refusals[0]);
  if (!master || !online) return unread(`${name} was not read`);
  if (isSuspected(redis, master))
    return unread(`others take ${name} for down${loginHint([master])}`);
  if (ready.length === 0) return unread(`no replica of ${name} is known to all as up`);
  // The Sentinels may choose any ready replica, so each one must accept its promotion.
  const [doubt] = [...refusals, ...(isCluster ? [] : ready.flatMap((one) => mayRefuse(one) ?? []))];
  return doubt === undefined ? null : unread(doubt);
}

function isSuspected(redis: LiveRedis, { view: { uid } }: LiveServer): boolean {
  const { servers, world } = redis;
  const topology = topologyIn(redis);
  const target = topology.targets(world).find((one) => one.uid === uid);
  return !target || servers.some(({ view }) => topology.failureState(view, target, world) !== null);
}

/** A Sentinel does not tell its password, but a server counts the pings that it refuses. */
function loginHint(servers: readonly LiveServer[]): string {
  const refused = (info: ReadonlyMap<string, string>) => errorCountsOf(info).NOAUTH ?? 0;
  const one = servers.find(
    ({ state, view }) =>
      state && !view.server?.clusterEnabled && refused(state.second) > refused(state.first),
  );
  return one
    ? `, and ${one.pod.name} keeps answering NOAUTH, so check the Sentinels' auth-pass`
    : '';
}

/** Why the choice of this replica would give no master that takes writes. */
function whyUseless(replica: LiveServer, maxInSync: number, isCluster: boolean): string | null {
  const { pod, state } = replica;
  const refusal = writeRefusal(replica);
  if (refusal) return `once promoted, ${pod.name} would refuse writes, because ${refusal}`;
  const { 'min-replicas-to-write': count = 0, 'min-replicas-max-lag': lagS } =
    state?.settings ?? {};
  if (lagS !== '0' && Number(count) >= maxInSync) {
    return `once promoted, ${pod.name} would refuse writes, because min-replicas-to-write is ${count} and it would have ${quantity(maxInSync - 1, 'replica')}`;
  }
  return !isCluster && state?.deniesCommands.length
    ? `${pod.name} denies ${state.deniesCommands.join(', ').toUpperCase()}, which a Sentinel sends to promote it`
    : null;
}

function isBarred({ view: { server } }: LiveServer): boolean {
  const own = server?.nodes.find(({ flags }) => flags.includes('myself'));
  return own ? own.flags.includes('nofailover') : server?.replication.barred === true;
}

/** Why a replica may refuse its promotion by a Sentinel. */
function mayRefuse({ pod, state, changedSecret }: LiveServer): string | null {
  // The promotion closes the Sentinels' connections, so they must log in again.
  if (changedSecret !== undefined) {
    return `Secret ${changedSecret} changed after a Sentinel logged in to ${pod.name}, so that Sentinel may have the old password; restart the Sentinels one at a time to find out`;
  }
  if (!state?.first.has('slave_priority')) return `${pod.name} does not tell its priority`;
  const { lacksCommands } = state;
  if (lacksCommands === null) return `${pod.name} refused COMMAND INFO or ACL LIST`;
  return lacksCommands.length === 0
    ? null
    : `${pod.name} has renamed or denies ${lacksCommands.join(', ').toUpperCase()}, which a Sentinel sends to promote it`;
}

/** A replica needs the votes of most masters that have slots, the lost one included. */
function masterVotes({ world }: LiveRedis, { key, name, master }: LiveShard): Failover | null {
  const witnesses = master?.view.server ? [master.view.server] : answersIn(world).servers;
  const [best] = witnesses
    .map(({ nodes }) => nodes.filter(({ slots }) => slots.some((field) => !field.startsWith('['))))
    .map((all) => ({
      all: all.length,
      voters: all.filter((one) => one.id !== key && isUp(one)).length,
    }))
    .sort((a, b) => b.voters - a.voters);
  return !best || best.voters >= majorityOf(best.all)
    ? null
    : no(`without ${name}, ${best.voters} of ${best.all} masters could vote, which is no majority`);
}

/** Enough Sentinels for an election must outlive the master's pod, and one must reach that many. */
function sentinelVotes(redis: LiveRedis, { key, name, master }: LiveShard): Failover | null {
  const found = serversOf(redis, 'sentinel');
  const watchers = found.flatMap((server) => {
    const own = server.view.sentinel?.masters.find((one) => one.name === key);
    if (own) {
      const needs = votesNeeded(own.sentinels.length + 1, own.quorum);
      return { server, needs, reaches: 1 + reachedPeers(own) };
    }
    // Each Sentinel has its own quorum and list, so an unread one is taken at its best.
    const mayWatch = !isRead(server) && whyDown(redis, server) === null;
    return mayWatch ? { server, needs: majorityOf(found.length), reaches: Infinity } : [];
  });
  const hasOutsideSentinels =
    outsideSentinels(redis).length > 0 || (watchers.length === 0 && master?.state?.isWatched);
  if (hasOutsideSentinels) return unread(`Sentinels outside its pods watch ${name}`);
  if (watchers.length === 0) return no(`no Sentinel that runs watches ${name}`);
  const left = watchers.filter(({ server }) => server.pod.uid !== master?.pod.uid);
  const needs = Math.min(...(left.length > 0 ? left : watchers).map((one) => one.needs));
  if (left.length < needs) {
    return no(
      `an election needs the votes of ${needs} Sentinels, and without ${name} ${left.length} would be left`,
    );
  }
  if (left.every((one) => one.reaches < one.needs)) {
    return no(`no Sentinel of ${name} reaches enough others for ${needs} votes`);
  }
  const denying = left.filter(({ server }) => server.givesVote === false);
  const mute =
    denying[0] ??
    watchers.find(({ server: { givesVote } }) => givesVote === false || givesVote === null);
  if (mute && needs > 1) {
    const what =
      mute.server.givesVote === null
        ? 'refused ACL LIST or has a restricted user, so it may deny'
        : 'denies';
    // A candidate's vote for itself takes no command.
    const answer = left.length - denying.length + 1 < needs ? no : unread;
    return answer(
      `${serverLabel(mute.server)} ${what} the command with which the others ask for its vote`,
    );
  }
  const lost = watchers.length - left.length;
  return left.some((one) => Math.min(left.length, one.reaches - lost) >= one.needs)
    ? null
    : unread(`the Sentinels of ${name} do not all reach each other`);
}

/** A data server answers the pings for a Sentinel that announces its address, but gives no vote. */
function reachedPeers(own: SentinelMaster): number {
  const servers = [own, ...own.replicas];
  return own.sentinels.filter(
    ({ flags, ip, port }) =>
      !flags.includes('s_down') && !servers.some((one) => one.ip === ip && one.port === port),
  ).length;
}
