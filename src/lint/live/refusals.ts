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

/** A port-forward arrives on loopback, which a server may take while it turns away its Service. */
export function loopbackOnly(
  { services }: LiveRedis,
  { state, pod, view, connections }: LiveServer,
): string | null {
  const service = services.find((one) => one.leadsToData && one.pods.includes(pod.name));
  if (!state || !service || typeof connections !== 'object') return null;
  // A proxy in the pod may pass connections on, and a client from elsewhere shows that some get in.
  const hasSidecar = pod.containers.filter((one) => one.state === 'running').length > 1;
  if (hasSidecar || Object.keys(connections).some((ip) => !loopback.test(ip))) return null;
  const { bind = '', 'protected-mode': mode } = state.settings;
  const refuses = `it refuses the clients of Service ${service.name}`;
  if (bind.split(' ').every((one) => loopback.test(one))) return `${refuses}, with bind ${bind}`;
  // Before Redis 7, any `bind` turns the protection off.
  const isLifted = bind !== '' && /^[1-6]\./.test(view.server?.version ?? '');
  const isProtected = mode === 'yes' && !isLifted && state.accepts.get('default') === 'any';
  return isProtected ? `${refuses}, with protected-mode and no password` : null;
}
