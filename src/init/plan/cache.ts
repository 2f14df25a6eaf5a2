import type { KubeObject } from '../../model/kube/kube-object.ts';
import { dataServerOf } from '../../source/parts/declared-servers.ts';
import { type Server, settingValue } from '../../source/server/server.ts';

/**
 * The eviction policy, if every one of these servers is evidently a cache: it may evict any key,
 * and it has neither snapshots nor an append-only file. A setting that a script or an image may
 * change is not evident, and Redis takes snapshots unless it is told not to.
 */
export function cachePolicy(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
): string | null {
  const policies = redis.map((workload) => {
    const server = dataServerOf(objects, workload);
    return server && !mayPersist(server) ? settingValue(server, 'maxmemory-policy', '') : null;
  });
  const isCache = policies.every((policy) => policy?.toLowerCase().startsWith('allkeys-'));
  return isCache ? (policies[0] ?? null) : null;
}

function mayPersist(server: Server): boolean {
  const save = server.setting('save');
  const hasNoSnapshots = save.state === 'set' && save.words.every((word) => word === '');
  return !hasNoSnapshots || settingValue(server, 'appendonly', 'no')?.toLowerCase() !== 'no';
}
