/** What a server would answer to a client's write, although it answers a port-forward. Pure. */

import { hasUnreadFence } from '../../live/drift.ts';
import { errorCountsOf } from '../../live/read/read-profile.ts';
import type { DataState, LiveRedis, LiveServer } from '../../live/reading.ts';

type Info = DataState['first'];

function growthOf({ first, second }: DataState, field: string): number {
  return Number(second.get(field) ?? 0) - Number(first.get(field) ?? 0);
}

/** How often the server gave this error between the two readings. */
export function newErrors({ first, second }: DataState, name: string): number {
  return (errorCountsOf(second)[name] ?? 0) - (errorCountsOf(first)[name] ?? 0);
}

function tookWrites(state: DataState): boolean {
  return growthOf(state, 'rdb_changes_since_last_save') > 0;
}

/** How long eviction has failed to make room. Redis has this field since 7.0. */
const exceededTime = 'current_eviction_exceeded_time';

function staysOverMaxmemory({ first, second, settings }: DataState): boolean {
  return [first, second].every(
    (info) =>
      Number(info.get('used_memory')) - Number(info.get('mem_not_counted_for_evict')) >
      (Number(settings.maxmemory) || Infinity),
  );
}

/** The most calls that a subcommand may have had. Before Redis 7, a command's are counted together. */
function maxCallsOf({ calls }: DataState, command: string, subcommand: string): number {
  return calls.get(`${command}|${subcommand}`) ?? calls.get(command) ?? 0;
}

/** Why the server refuses writes as a master, or would after its promotion. */
export function writeRefusal({ state }: LiveServer): string | null {
  if (!state) return null;
  const { first, second, settings, heldClients } = state;
  const lasts = (holds: (info: Info) => boolean) => holds(first) && holds(second);
  const stopsOnSave = settings['stop-writes-on-bgsave-error'] === 'yes' && Boolean(settings.save);
  const hasDiskError = lasts(
    (info) =>
      (stopsOnSave && info.get('rdb_last_bgsave_status') === 'err') ||
      (info.get('aof_enabled') === '1' && info.get('aof_last_write_status') === 'err'),
  );
  // The reader's own PING gets this error too, so no client needs to write.
  if (hasDiskError || newErrors(state, 'MISCONF') > 0)
    return 'it cannot write to its disk (MISCONF)';
  const cannotEvict = (info: Info): boolean =>
    info.get('maxmemory_policy') === 'noeviction' ||
    (Number(info.get(exceededTime)) > 0 && growthOf(state, 'evicted_keys') === 0);
  const isFull = staysOverMaxmemory(state) && lasts(cannotEvict);
  if (isFull || newErrors(state, 'OOM') > 0) return 'it is over maxmemory (OOM)';
  const isFenced = lasts(
    (info) =>
      info.get('role') === 'master' &&
      Number(info.get('min_slaves_good_slaves')) < Number(settings['min-replicas-to-write'] ?? 1),
  );
  if (isFenced || newErrors(state, 'NOREPLICAS') > 0)
    return 'it has fewer replicas than min-replicas-to-write (NOREPLICAS)';
  // Only Valkey reports a pause. Redis shows it through the clients that wait.
  const isPaused =
    lasts((info) => (info.get('paused_actions') ?? 'none') !== 'none') ||
    (!heldClients.includes(0) && !tookWrites(state));
  return isPaused ? 'its writes are paused (CLIENT PAUSE)' : null;
}

/** What leaves open whether a master would take a write, when no client's write has shown that. */
export function writeDoubt({ pod, state, declaredFence }: LiveServer): string | null {
  if (!state || tookWrites(state)) return null;
  const { second, calls, heldClients, isWatched } = state;
  const idle = `${pod.name} took no write during the reading`;
  const mayBeFull =
    !second.has(exceededTime) && staysOverMaxmemory(state) && growthOf(state, 'evicted_keys') === 0;
  if (mayBeFull)
    return `${idle}, is over maxmemory, and its version does not tell whether it can still evict a key; a write decides`;
  // Sentinels publish every 2 s, so a pause would hold their connections.
  const mayBePaused =
    !isWatched &&
    !second.has('paused_actions') &&
    maxCallsOf(state, 'client', 'pause') > (calls.get('client|unpause') ?? 0);
  if (mayBePaused && !calls.has('client|pause'))
    return `${idle}, and its version does not tell whether it has had a CLIENT PAUSE; a write decides`;
  if (mayBePaused || heldClients[1] > 0)
    return `${idle}, and does not tell whether a CLIENT PAUSE still lasts; a write decides`;
  const isAsDeclared = ['set', 'resetstat'].every(
    (name) => maxCallsOf(state, 'config', name) === 0,
  );
  const isFenceMet =
    isAsDeclared && Number(declaredFence) <= Number(second.get('min_slaves_good_slaves'));
  return hasUnreadFence(state) && !isFenceMet
    ? `${idle}, and its min-replicas-to-write was not read; a write or CONFIG GET decides`
    : null;
}

const loopback = /^-?(127\.[\d.]+|::1|localhost)$/;

/** The addresses that the server listens on; empty if it does not say. INFO has them since Redis 7.2. */
function bindOf({ settings, second }: DataState): string {
  const listeners = [...second].flatMap(([field, text]) => (/^listener\d/.test(field) ? text : []));
  const listed = listeners.join().match(/(?<=\bbind=)[^,/]+(?=,)/g) ?? [];
  return settings.bind ?? listed.join(' ');
}

/** A server counts a rejected connection only at maxclients and in protected mode. */
function rejectsBelowMaxclients(state: DataState): boolean {
  const most = (field: string) =>
    Math.max(...[state.first, state.second].map((info) => Number(info.get(field) ?? 0)));
  const maxOpen =
    most('connected_clients') +
    most('connected_slaves') +
    most('cluster_connections') +
    growthOf(state, 'total_connections_received');
  return growthOf(state, 'rejected_connections') > 0 && maxOpen < most('maxclients');
}

/** A connection outlives a change of the settings or users, so it shows only that it once got in. */
function isAsStarted(state: DataState): boolean {
  return ['config set', 'config resetstat', 'acl setuser', 'acl load'].every((words) => {
    const [command = '', subcommand = ''] = words.split(' ');
    return maxCallsOf(state, command, subcommand) === 0;
  });
}

/** What makes the server take connections on loopback alone. */
function whyLocal({ state, view, connections }: LiveServer): string | null {
  if (!state) return null;
  const ips = typeof connections === 'object' ? Object.keys(connections) : [];
  if (isAsStarted(state) && ips.some((ip) => !loopback.test(ip))) return null;
  const bind = bindOf(state);
  if (bind.split(' ').every((one) => loopback.test(one))) return `bind ${bind}`;
  const mode = state.settings['protected-mode'];
  // Before Redis 7, any `bind` turns the protection off.
  const isLifted = bind !== '' && /^[1-6]\./.test(view.server?.version ?? '');
  const isOn = mode === undefined ? rejectsBelowMaxclients(state) : mode === 'yes' && !isLifted;
  return isOn && state.hasNoPassword ? 'protected-mode and no password' : null;
}

/** A port-forward arrives on loopback, which a server may take while it turns away its Service. */
export function loopbackOnly({ services, servers }: LiveRedis, server: LiveServer): string | null {
  const { pod } = server;
  const service = services.find((one) => one.leadsToData && one.pods.includes(pod.name));
  // A proxy in the pod may pass connections on.
  const hasSidecar =
    pod.containers.filter(({ state }) => state === 'running').length >
    new Set(servers.flatMap((one) => (one.pod.uid === pod.uid ? one.container : []))).size;
  const cause = service && !hasSidecar && whyLocal(server);
  return cause ? `it refuses the clients of Service ${service.name}, with ${cause}` : null;
}

/** What leaves open whether a server that has a replica or a master takes new clients from other pods. */
export function admissionDoubt(server: LiveServer): string | null {
  const { state, view } = server;
  const cause = whyLocal(server);
  if (cause) return `only a proxy in the pod could let new clients in, with ${cause}`;
  const isJoined = state?.isWatched || view.server?.replication.connectedReplicas.length;
  if (!state || (isJoined && isAsStarted(state))) return null;
  if (state.settings['protected-mode'] === undefined && state.hasNoPassword !== false)
    return 'protected-mode was not read, and no password rules it out';
  return state.settings.bind === undefined && bindOf(state) === '' ? 'bind was not read' : null;
}
