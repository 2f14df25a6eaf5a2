/** Why clients get no write through, although the servers answer a port-forward. Pure. */

import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { answersIn } from '../../topology/state.ts';
import { sentinelEntries } from './state.ts';

/** Why the server refuses writes as a master, or would after its promotion. */
export function writeRefusal({ state }: LiveServer): string | null {
  if (!state) return null;
  const { first, second, settings } = state;
  const lasts = (holds: (info: typeof first) => boolean) => holds(first) && holds(second);
  const stopsOnSave = settings['stop-writes-on-bgsave-error'] === 'yes' && Boolean(settings.save);
  const hasDiskError = lasts(
    (info) =>
      (stopsOnSave && info.get('rdb_last_bgsave_status') === 'err') ||
      (info.get('aof_enabled') === '1' && info.get('aof_last_write_status') === 'err'),
  );
  if (hasDiskError) return 'it cannot write to its disk (MISCONF)';
  const isFull = lasts(
    (info) =>
      info.get('maxmemory_policy') === 'noeviction' &&
      Number(info.get('used_memory')) - Number(info.get('mem_not_counted_for_evict')) >
        (Number(settings.maxmemory) || Infinity),
  );
  if (isFull) return 'it is over maxmemory (OOM)';
  const isFenced = lasts(
    (info) =>
      info.get('role') === 'master' &&
      Number(info.get('min_slaves_good_slaves')) < Number(settings['min-replicas-to-write']),
  );
  return isFenced ? 'it has fewer replicas than min-replicas-to-write (NOREPLICAS)' : null;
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

/** Kubernetes has the name POD.SERVICE only while that Service selects the pod. */
export function unresolvableNames(redis: LiveRedis): readonly string[] {
  const announced = [
    ...sentinelEntries(redis).flatMap((one) => [one, ...one.replicas]),
    ...answersIn(redis.world).servers.flatMap(({ slots }) => slots.flatMap(({ nodes }) => nodes)),
  ];
  return announced.flatMap(({ ip: host }) => {
    const [pod = '', service, namespace = redis.namespace, zone = 'svc'] = host.split('.');
    const isOwn =
      namespace === redis.namespace &&
      zone === 'svc' &&
      redis.servers.some((one) => one.pod.name === pod);
    const isSelected = redis.services.some(
      ({ name, pods }) => name === service && pods.includes(pod),
    );
    return service && isOwn && !isSelected
      ? `clients are sent to ${host}, but no Service ${service} selects ${pod}`
      : [];
  });
}
