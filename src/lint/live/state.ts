/** What a reading shows about the servers of one Redis, and what it leaves open. Pure. */

import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { majorityOf } from '../../model/server-facts.ts';
import { firstFew } from '../../model/text/quantity.ts';
import type { ClusterNode, SentinelMaster } from '../../model/view.ts';
import { authorityOf } from '../../redis/address.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { answersIn, type CheckViolation } from '../../topology/state.ts';
import type { Topology } from '../../topology/topology.ts';
import type { Failover, LiveRow } from '../result.ts';

type Peer = SentinelMaster['sentinels'][number];

export const no = (reason: string): Failover => ({ answer: 'no', reason });
export const unread = (reason: string): Failover => ({ answer: 'unread', reason });

export function addressOf({ ip, port }: Pick<Peer, 'ip' | 'port'>): string {
  return authorityOf({ host: ip, port });
}

export function layoutName({ servers }: LiveRedis): LiveRow['topology'] {
  if (servers.some(({ view }) => view.server?.clusterEnabled)) return 'cluster';
  if (servers.some(({ kind }) => kind === 'sentinel')) return 'sentinel';
  if (servers.some(({ view }) => !view.server)) return 'unknown';
  const isReplicated = servers.some(({ view }) => view.server?.replication.role === 'slave');
  return isReplicated ? 'replication' : 'standalone';
}

export function hasElections(redis: LiveRedis): boolean {
  return ['cluster', 'sentinel'].includes(layoutName(redis));
}

export function topologyIn(redis: LiveRedis): Topology {
  const name = layoutName(redis);
  return topologyOf(name === 'cluster' || name === 'sentinel' ? name : 'standalone');
}

/** The checks that a run makes on each state, with the present state as the expected one. */
export function violationsIn(redis: LiveRedis): readonly CheckViolation[] {
  const topology = topologyIn(redis);
  const expectation = topology.expect(redis.world);
  const [shard, another] = expectation.shards;
  const masterServices = new Map(
    shard && !another ? [...redis.masterServices.keys()].map((name) => [name, shard.name]) : [],
  );
  const world = { ...redis.world, endpoints: redis.masterServices };
  return topology.violations(world, { ...expectation, masterServices });
}

/** Without a Sentinel's answer, two masters may be those of two shards. */
export function splitBrains(redis: LiveRedis): readonly CheckViolation[] {
  const knowsShards =
    layoutName(redis) === 'cluster' || answersIn(redis.world).sentinels.length > 0;
  return violationsIn(redis).filter(({ contradiction }) => contradiction && knowsShards);
}

export function serverLabel({ kind, pod }: LiveServer): string {
  return kind === 'sentinel' ? `the Sentinel in ${pod.name}` : pod.name;
}

export function serversOf({ servers }: LiveRedis, kind: LiveServer['kind']): readonly LiveServer[] {
  return servers.filter((server) => server.kind === kind);
}

export function isMaster({ view }: LiveServer): boolean {
  return view.server?.replication.role === 'master';
}

/** A Cluster node's own line of CLUSTER NODES. */
export function ownNode({ view }: LiveServer): ClusterNode | undefined {
  return view.server?.nodes.find(({ flags }) => flags.includes('myself'));
}

/** Whether a server is known to refuse the login that another would send as its replica. */
export function refusesLogin(master: LiveServer, { state }: LiveServer): boolean {
  const sends = state?.sends;
  const accepted = sends && master.state?.accepts.get(sends.user);
  return !!accepted && accepted !== 'any' && !accepted.includes(sends.digest ?? '');
}

export function isBarred(replica: LiveServer): boolean {
  const own = ownNode(replica);
  return own ? own.flags.includes('nofailover') : replica.view.server?.replication.barred === true;
}

export function isRead({ view }: LiveServer): boolean {
  return view.status === 'ok';
}

function isAt({ pod }: LiveServer, { ip }: { readonly ip: string }): boolean {
  return pod.ips.includes(ip) || pod.name === ip.split('.')[0];
}

/** A few witnesses may be the ones that are cut off. */
export function areMostRead(servers: readonly LiveServer[]): boolean {
  const running = servers.filter((one) => isRead(one) || one.unread !== undefined);
  return running.filter(isRead).length >= majorityOf(running.length);
}

export function sentinelEntries({ world }: LiveRedis): readonly SentinelMaster[] {
  return answersIn(world).sentinels.flatMap(({ masters }) => masters);
}

/** Why a server that gave no answer is down, by the word of Kubernetes or of its peers; else null. */
export function whyDown(redis: LiveRedis, server: LiveServer): string | null {
  const { pod, container, unread, kind } = server;
  if (isRead(server)) return null;
  if (unread === undefined) {
    const reason = pod.reason ?? pod.containers.find(({ name }) => name === container)?.reason;
    return `it does not run${reason ? ` (${reason})` : ''}`;
  }
  const listed = [
    ...sentinelEntries(redis).flatMap((one): readonly Pick<Peer, 'ip' | 'flags'>[] =>
      kind === 'data' ? [one, ...one.replicas] : one.sentinels,
    ),
    ...answersIn(redis.world).servers.flatMap(({ nodes }) => nodes),
  ].filter((entry) => isAt(server, entry));
  const isFlagged = listed.length > 0 && !listed.some(isUp);
  const voters = serversOf(redis, layoutName(redis) === 'cluster' ? 'data' : 'sentinel');
  const isConfirmed =
    !pod.ready || areMostRead(voters) || listed.some(({ flags }) => flags.includes('fail'));
  return isFlagged && isConfirmed ? 'its peers take it for down' : null;
}

export function isUp({ flags }: { readonly flags: readonly string[] }): boolean {
  return !flags.some((flag) => ['s_down', 'fail', 'fail?'].includes(flag));
}

/** `redis-0, redis-1: it does not run`, for each reason. */
export function byReason(
  servers: readonly LiveServer[],
  reasonOf: (server: LiveServer) => string | null | undefined,
): readonly string[] {
  return [...Map.groupBy(servers, reasonOf)].flatMap(([reason, ones]) =>
    reason ? `${firstFew(ones.map(serverLabel), 3)}: ${reason}` : [],
  );
}

/** The Sentinels that this Redis's own list as up, and that are none of its own. */
export function outsideSentinels(redis: LiveRedis): readonly Peer[] {
  const own = serversOf(redis, 'sentinel');
  const nameless = own.filter(({ view }) => !view.sentinel?.myId);
  const listed = sentinelEntries(redis).flatMap(({ sentinels }) => sentinels);
  const others = [...new Map(listed.filter(isUp).map((one) => [one.runId, one])).values()]
    .filter(({ runId }) => !own.some(({ view }) => view.sentinel?.myId === runId))
    .filter((entry) => !nameless.some((one) => isAt(one, entry)));
  // A Sentinel that told no id may announce a Service's address.
  const unplaced = nameless.filter((one) => !listed.some((entry) => isAt(one, entry)));
  return others.length > unplaced.length ? others : [];
}

/** The Sentinels of other rows that this Redis's own list as up. */
export function foreignSentinels(
  redis: LiveRedis,
  all: readonly LiveRedis[],
): readonly { readonly text: string; readonly of: LiveRedis }[] {
  const listed = sentinelEntries(redis).flatMap(({ sentinels }) => sentinels.filter(isUp));
  const outside = outsideSentinels(redis);
  // A chart may give the same ids in each namespace, so only an id that is not our own counts.
  const isListed = ({ view }: LiveServer) =>
    listed.some((entry) => addressOf(entry) === view.address) ||
    outside.some(({ runId }) => runId === view.sentinel?.myId);
  return all.flatMap((of) => {
    const pods = of === redis ? [] : serversOf(of, 'sentinel').filter(isListed);
    const names = firstFew(
      pods.map(({ pod }) => pod.name),
      3,
    );
    const text = `its Sentinels vote with those in ${names}, which belong to ${of.workloads[0]?.metadata.name} in namespace ${of.namespace}`;
    return pods.length > 0 ? { text, of } : [];
  });
}

/** A server that did not answer, or one that takes part and runs in no pod of this Redis. */
export function gapIn(redis: LiveRedis): string | null {
  const { servers } = redis;
  // A server that its peers cannot reach may still take writes, so it stays a gap.
  const silent = byReason(servers, ({ unread }) => unread);
  if (silent.length > 0) return silent.join('; ');
  const { servers: data, sentinels } = answersIn(redis.world);
  if (data.length === 0) return 'none of its data servers runs in this namespace';
  const [peer] = outsideSentinels(redis);
  if (peer || (sentinels.length === 0 && servers.some(({ state }) => state?.isWatched))) {
    return `a Sentinel${peer ? ` at ${addressOf(peer)}` : ''} watches it that was not found among its pods`;
  }
  const ids = new Set(data.map(({ myId }) => myId));
  const unknownMaster = data
    .flatMap(({ nodes }) => nodes)
    .find((node) => node.slots.length > 0 && isUp(node) && !ids.has(node.id));
  return unknownMaster ? `the master at ${unknownMaster.ip} was not found among its pods` : null;
}
