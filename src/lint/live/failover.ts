/**
 * Whether a Redis can fail over now. Pure.
 * A "no" must hold whatever the unread servers would say, and a "yes" needs every answer.
 */

import { hasUnreadFence } from '../../live/drift.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { firstFew, quantity } from '../../model/text/quantity.ts';
import type { ReplicationInfo } from '../../model/view.ts';
import { promotionCandidates } from '../../redis/promotion-bars.ts';
import { answersIn, type CheckViolation, unknownFlagsIn } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import type { Failover } from '../result.ts';
import type { Neighbours } from '../rule.ts';
import type { Subject } from '../subject.ts';
import {
  clientAddress,
  isOwnHost,
  unjudgedAddresses,
  unresolvableNames,
  wrongAddress,
} from './addresses.ts';
import { admissionDoubt, loopbackOnly, newErrors, writeDoubt, writeRefusal } from './refusals.ts';
import { type LiveShard, outagesIn, shardsIn } from './shards.ts';
import {
  addressOf,
  areMostRead,
  byReason,
  foreignSentinels,
  gapIn,
  hasElections,
  isBarred,
  isRead,
  isUp,
  layoutName,
  no,
  refusesLogin,
  sentinelEntries,
  serversOf,
  splitBrains,
  topologyIn,
  unread,
  violationsIn,
} from './state.ts';
import { masterVotes, sentinelVotes } from './votes.ts';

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
    ...unknownFlagsIn(redis.world).map((flag) => `this tool does not know the flag ${flag}`),
    ...shards.flatMap(({ master }) => (master && writeDoubt(master)) ?? []),
    ...(shards.length === 0 ? ['no server is known as its master'] : []),
  ];
  if (doubts.length > 0) return unread(doubts.join('; '));
  const masters = shards.flatMap(({ master }) => master ?? []);
  const unannounced = masters
    .filter((one) => one.view.server?.clusterEnabled && !clientAddress(one))
    .map(({ pod }) => `${pod.name}, which announces no address`);
  const addresses = firstFew([...unjudgedAddresses(redis), ...unannounced], 3);
  const notJudged = [
    ...(addresses ? [`whether clients reach ${addresses}`] : []),
    ...byReason(masters, admissionDoubt).map((text) => `whether new clients get into ${text}`),
  ];
  return { answer: 'yes', reason: null, ...(notJudged.length > 0 && { notJudged }) };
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

/** Servers that disagree about the roles may elect anybody or nobody. The votes account for a TILT. */
function isUnsettled({ code, violation }: CheckViolation): boolean {
  if (violation.kind === 'tilt') return false;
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
  if (online?.length === 0) return no(`${name} has no replica in sync${syncHint(master)}`);
  // One node that has forgotten the replicas does not show that the others have.
  const isListTrusted = isCluster
    ? areMostRead(redis.servers) ||
      answersIn(redis.world).servers.some(({ nodes }) => nodes.some((one) => one.masterId === key))
    : areMostRead(serversOf(redis, 'sentinel')) ||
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
  if (isNoneListed) {
    const hint = loginHint(inSync) || addressHint(redis, online ?? []);
    return no(`no replica of ${name} is listed as up${hint}`);
  }
  // A link that is open says nothing of the next login.
  const followersOf = (one: LiveServer): number =>
    maxInSync - 1 - inSync.filter((other) => other !== one && refusesLogin(one, other)).length;
  const refusals = free.flatMap((one) => whyUseless(redis, one, followersOf(one)) ?? []);
  if (refusals[0] && areAllRead && refusals.length === free.length) return no(refusals[0]);
  if (!master || !online) return unread(`${name} was not read`);
  if (isSuspected(redis, master))
    return unread(`others take ${name} for down${loginHint([master])}`);
  if (ready.length === 0) return unread(`no replica of ${name} is known to all as up`);
  // The Sentinels may choose any ready replica, so each one must accept its promotion.
  const [doubt] = [
    ...refusals,
    ...ready.flatMap(
      (one) => fenceDoubt(one, maxInSync) ?? (isCluster ? null : mayRefuse(one)) ?? [],
    ),
  ];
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
  const one = servers.find(
    ({ state, view }) => state && !view.server?.clusterEnabled && newErrors(state, 'NOAUTH') > 0,
  );
  return one
    ? `, and ${one.pod.name} keeps answering NOAUTH, so check the Sentinels' auth-pass`
    : '';
}

function addressHint(redis: LiveRedis, online: ReplicationInfo['connectedReplicas']): string {
  const foreign = online.filter(
    ({ ip }) => !redis.servers.some((one) => isOwnHost(redis, one, ip)),
  );
  return foreign.length > 0
    ? `, and its replicas announce ${firstFew(foreign.map(addressOf), 3)} in place of their pods' addresses`
    : '';
}

/** A replica that is dropped at the buffer limit starts its full sync again, without end. */
function syncHint(master: LiveServer | undefined): string {
  const count = (field: string) => Number(master?.state?.second.get(field) ?? 0);
  const drops = count('client_output_buffer_limit_disconnections');
  return drops > 0 && count('sync_full') > count('connected_slaves')
    ? `, after ${quantity(count('sync_full'), 'full sync')} and ${quantity(drops, 'disconnection')} at client-output-buffer-limit`
    : '';
}

/** Why the choice of this replica would give no master that takes writes. */
function whyUseless(redis: LiveRedis, replica: LiveServer, followers: number): string | null {
  const { pod, state } = replica;
  if (!state) return null;
  const refusal =
    wrongAddress(redis, replica) ?? loopbackOnly(redis, replica) ?? writeRefusal(replica);
  if (refusal) return `once promoted, ${pod.name} would take no writes, because ${refusal}`;
  const { 'min-replicas-to-write': told = 0, 'min-replicas-max-lag': lagS } = state.settings;
  const isUnread = hasUnreadFence(state);
  if (lagS !== '0' && (isUnread ? 1 : Number(told)) > Math.max(0, followers)) {
    return `once promoted, ${pod.name} would refuse writes, because min-replicas-to-write is ${isUnread ? 'set' : told} and it would have ${quantity(followers, 'replica')}`;
  }
  return layoutName(redis) !== 'cluster' && state.deniesCommands.length > 0
    ? `${pod.name} denies ${state.deniesCommands.join(', ').toUpperCase()}, which a Sentinel sends to promote it`
    : null;
}

function fenceDoubt({ pod, state, declaredFence }: LiveServer, maxInSync: number): string | null {
  if (!state || !hasUnreadFence(state) || Number(declaredFence) < maxInSync) return null;
  const declared = declaredFence ? `is declared as ${declaredFence}` : 'is in no manifest';
  return `once promoted, ${pod.name} would have ${quantity(maxInSync - 1, 'replica')}, and its min-replicas-to-write ${declared} and was not read; CONFIG GET decides`;
}

/** Why a replica may refuse its promotion by a Sentinel. */
function mayRefuse({ pod, state, changedSecret }: LiveServer): string | null {
  // The promotion closes the Sentinels' connections, so they must log in again.
  if (changedSecret !== undefined) {
    return `Secret ${changedSecret} changed after a Sentinel logged in to ${pod.name}, so that Sentinel may have the old password; restart the Sentinels one at a time to find out`;
  }
  if (!state?.first.has('slave_priority')) return `${pod.name} does not tell its priority`;
  const { lacksCommands } = state;
  if (lacksCommands === null)
    return `${pod.name} refused COMMAND INFO or ACL LIST, or has an ACL rule that this tool does not know`;
  return lacksCommands.length === 0
    ? null
    : `${pod.name} has renamed or denies ${lacksCommands.join(', ').toUpperCase()}, which a Sentinel sends to promote it`;
}
