/** Whether a Redis can fail over now. "Yes" and "no" each need an observation. Pure. */

import { tooFewVotes } from '../../checker/availability/votes.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { defaultFault, type FaultTarget, masteredShard } from '../../model/fault.ts';
import { firstFew, quantity } from '../../model/text/quantity.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { promotionCandidates } from '../../redis/promotion-bars.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import type { CheckViolation } from '../../topology/state.ts';
import type { Topology } from '../../topology/topology.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import type { Failover, LiveRow } from '../result.ts';
import type { Subject } from '../subject.ts';

export function layoutName({ servers }: LiveRedis): LiveRow['topology'] {
  if (servers.some(({ view }) => view.server?.clusterEnabled)) return 'cluster';
  if (servers.some(({ kind }) => kind === 'sentinel')) return 'sentinel';
  if (servers.some(({ view }) => !view.server)) return 'unknown';
  const isReplicated = servers.some(({ view }) => view.server?.replication.role === 'slave');
  return isReplicated ? 'replication' : 'standalone';
}

export function topologyIn(redis: LiveRedis): Topology {
  const name = layoutName(redis);
  return topologyOf(name === 'cluster' || name === 'sentinel' ? name : 'standalone');
}

export function violationsIn(redis: LiveRedis): readonly CheckViolation[] {
  const topology = topologyIn(redis);
  return topology.violations(redis.world, topology.expect(redis.world));
}

export function serverLabel({ kind, pod }: LiveServer): string {
  return kind === 'sentinel' ? `the Sentinel in ${pod.name}` : pod.name;
}

const no = (reason: string): Failover => ({ answer: 'no', reason });
const unread = (reason: string): Failover => ({ answer: 'unread', reason });

/** @param declared the servers of its namespace */
export function failoverOf(redis: LiveRedis, declared: readonly Subject[]): Failover {
  const gap = whatIsUnread(redis);
  if (gap !== null) return unread(gap);
  const name = layoutName(redis);
  const isLone =
    redis.servers.length === 1 && (redis.servers[0]?.view.server?.nodes.length ?? 0) < 2;
  if (isLone && name !== 'replication') return { answer: 'none', reason: 'it is a lone server' };
  if (name !== 'cluster' && name !== 'sentinel') {
    const isScaledDown = declared
      .filter(({ workload }) => redis.workloads.includes(workload))
      .some(({ sentinels }) => sentinels.some(({ replicas }) => replicas === 0));
    if (isScaledDown && !redis.owner) return no('its Sentinels are scaled to no pods');
    if (redis.owner) {
      const reason = `the operator of ${redis.owner.kind} ${redis.owner.name} may promote a replica`;
      return { answer: 'not-judged', reason };
    }
    return { answer: 'none', reason: 'no Sentinel watches its servers' };
  }
  const targets = topologyIn(redis).targets(redis.world);
  const masters = targets.filter((target) => masteredShard(target) !== null);
  if (masters.length === 0) return no('no server is a master that takes writes');
  const lost = redis.servers
    .flatMap(({ view }) => view.server?.nodes ?? [])
    .find(({ slots, flags }) => slots.length > 0 && flags.includes('fail'));
  if (lost)
    return no(`the master of slots ${lost.slots.join(' ')} is down, and no replica has taken over`);
  const obstacles = masters.flatMap((master) => obstacle(redis, master, targets) ?? []);
  const proven = obstacles.filter(({ answer }) => answer === 'no');
  if (proven.length > 0) return no(proven.map(({ reason }) => reason).join('; '));
  const doubt = violationsIn(redis).find(isUnsettled);
  if (doubt) return unread(`its state is not settled: ${violationText(doubt.violation)}`);
  return obstacles[0] ?? { answer: 'yes', reason: null };
}

/** Servers that disagree about the roles may elect anybody or nobody. */
function isUnsettled({ code, violation }: CheckViolation): boolean {
  return (
    ['master-count', 'sentinel-agreement', 'role-agreement', 'slot-coverage'].includes(code) ||
    violation.kind === 'replica-count'
  );
}

/** A server that did not answer, or one that takes part and runs in no pod that was found. */
function whatIsUnread({ servers }: LiveRedis): string | null {
  const silent = servers.filter((server) => server.unread !== undefined);
  if (silent.length > 0) {
    return [...Map.groupBy(silent, (server) => server.unread)]
      .map(([reason, ones]) => `${firstFew(ones.map(serverLabel), 3)}: ${reason}`)
      .join('; ');
  }
  const data = servers.flatMap(({ view }) => view.server ?? []);
  const sentinels = servers.flatMap(({ view }) => view.sentinel ?? []);
  if (data.length === 0) return 'none of its data servers runs in this namespace';
  const isUp = ({ flags }: { flags: readonly string[] }) =>
    !flags.some((flag) => ['s_down', 'fail', 'fail?'].includes(flag));
  const hasOtherSentinels =
    sentinels.length === 0
      ? servers.some(({ state }) => state?.isWatched)
      : sentinels
          .flatMap(({ masters }) => masters)
          .some(
            (master) =>
              new Set(master.sentinels.filter(isUp).map(({ runId }) => runId)).size >=
              sentinels.length,
          );
  if (hasOtherSentinels) return 'a Sentinel watches it that was not found in its namespace';
  const ids = new Set(data.map(({ myId }) => myId));
  const stranger = data
    .flatMap(({ nodes }) => nodes)
    .find((node) => node.slots.length > 0 && isUp(node) && !ids.has(node.id));
  return stranger ? `the master at ${stranger.ip} was not found in its namespace` : null;
}

/** Null when a replica is shown to be ready to replace the master, with the votes for it. */
function obstacle(
  redis: LiveRedis,
  master: FaultTarget,
  targets: readonly FaultTarget[],
): Failover | null {
  const { servers, world } = redis;
  const online = world.views
    .get(master.uid)
    ?.server?.replication.connectedReplicas.filter(({ state }) => state === 'online');
  if (!online?.length) return no(`${master.pod} has no replica in sync`);
  const candidates = promotionCandidates({
    servers: servers.flatMap(({ view }) => view.server ?? []),
    sentinels: servers.flatMap(({ view }) => view.sentinel ?? []),
  }).find((one) => one.master === (master.nodeId ?? master.shard));
  if (!candidates) return no(`no Sentinel that runs watches ${master.pod}`);
  const inSync = targets.flatMap((target) => {
    const server = servers.find(({ view }) => view.uid === target.uid);
    const isUp = server?.view.server?.replication.masterLink === 'up';
    return server && isUp && target.shard === master.shard ? { target, server } : [];
  });
  const free = inSync.filter(({ server }) => !isBarred(server));
  const isAllBarred =
    (free.length === 0 && inSync.length >= online.length) ||
    (candidates.barred.length > 0 && candidates.eligible.length === 0);
  if (isAllBarred) return no(`every replica in sync with ${master.pod} has ${candidates.setting}`);
  if (candidates.eligible.length === 0) return no(`no replica of ${master.pod} is listed as up`);
  const votes = master.nodeId === null ? sentinelVotes(redis, master) : masterVotes(redis, master);
  if (votes) return votes;
  const topology = topologyIn(redis);
  const isSuspected = (target: FaultTarget) =>
    servers.some(({ view }) => topology.failureState(view, target, world) !== null);
  if (isSuspected(master)) return unread(`others take ${master.pod} for down`);
  const ready = free.filter(({ target }) => !isSuspected(target));
  if (ready.length === 0) return unread(`no replica of ${master.pod} is known to all as up`);
  const fenced = ready.filter(({ server }) => neededReplicas(server) >= online.length);
  if (fenced[0]) {
    const { pod } = fenced[0].server;
    const reason = `once promoted, ${pod.name} would refuse writes, because min-replicas-to-write is ${neededReplicas(fenced[0].server)} and it would have ${quantity(online.length - 1, 'replica')}`;
    return fenced.length === ready.length ? no(reason) : unread(reason);
  }
  // The Sentinels may choose any ready replica, so each one must accept its promotion.
  const [doubt] =
    master.nodeId === null ? ready.flatMap(({ server }) => mayRefuse(server) ?? []) : [];
  return doubt === undefined ? null : unread(doubt);
}

/** How many replicas a server needs to take writes. */
function neededReplicas({ state }: LiveServer): number {
  const { 'min-replicas-to-write': count = 0, 'min-replicas-max-lag': lagS } =
    state?.settings ?? {};
  return lagS === '0' ? 0 : Number(count);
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
function masterVotes(redis: LiveRedis, master: FaultTarget): Failover | null {
  const nodes = redis.world.views.get(master.uid)?.server?.nodes ?? [];
  const all = nodes.filter(({ slots }) => slots.length > 0);
  const voters = all.filter(
    ({ id, flags }) => id !== master.nodeId && !flags.some((flag) => flag.startsWith('fail')),
  );
  return voters.length * 2 > all.length
    ? null
    : no(
        `without ${master.pod}, ${voters.length} of ${all.length} masters could vote, which is no majority`,
      );
}

/** Enough Sentinels for an election must outlive the master's pod, and one must reach that many. */
function sentinelVotes({ servers, world }: LiveRedis, master: FaultTarget): Failover | null {
  const shortfall = tooFewVotes({ name: defaultFault, targets: [master], before: world });
  const views = servers.flatMap(({ pod, view }) =>
    (view.sentinel?.masters ?? [])
      .filter(({ name }) => name === master.shard)
      .map((own) => ({
        isLost: pod.uid === master.uid,
        needs: Math.max(own.quorum, Math.floor((own.sentinels.length + 1) / 2) + 1),
        reaches: 1 + reachedPeers(own),
      })),
  );
  const left = views.filter(({ isLost }) => !isLost);
  const needs = Math.min(...views.map((one) => one.needs));
  if (shortfall !== null || left.length === 0) {
    return no(
      `an election needs the votes of ${needs} Sentinels, and without ${master.pod} ${left.length} would be left`,
    );
  }
  if (left.every((one) => one.reaches < one.needs)) {
    return no(`no Sentinel of ${master.pod} reaches enough others for ${needs} votes`);
  }
  const mute = servers.find(({ givesVote }) => givesVote === false || givesVote === null);
  if (mute && needs > 1) {
    const what = mute.givesVote === null ? 'refused ACL LIST, so it may deny' : 'denies';
    return unread(
      `${serverLabel(mute)} ${what} the command with which the others ask for its vote`,
    );
  }
  const lost = views.length - left.length;
  return left.some((one) => Math.min(left.length, one.reaches - lost) >= one.needs)
    ? null
    : unread(`the Sentinels of ${master.pod} do not all reach each other`);
}

/** A data server answers the pings for a Sentinel that announces its address, but gives no vote. */
function reachedPeers(own: SentinelMaster): number {
  const servers = [own, ...own.replicas];
  return own.sentinels.filter(
    ({ flags, ip, port }) =>
      !flags.includes('s_down') && !servers.some((one) => one.ip === ip && one.port === port),
  ).length;
}
