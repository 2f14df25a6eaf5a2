import { mountAt } from '../../kube/resolved/mounts.ts';
import type { FaultClass } from '../../model/fault.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { dataServerOf } from '../../source/parts/declared-servers.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, type Server } from '../../source/server/server.ts';

/** What a suite adds to the default claims: servers that persist must survive a full restart. */
export function inferredClaims(plan: Plan, objects: readonly KubeObject[]): readonly FaultClass[] {
  if (!plan.faults.defaultClaims) return [];
  const servers = serverWorkloads(objects, plan.setup.selector)
    .redis.flatMap((workload) => dataServerOf(objects, workload) ?? [])
    .filter(({ replicas }) => replicas !== 0);
  return servers.some(({ replicas }) => replicas) && servers.every(persistsToClaim) ? ['all'] : [];
}

/** Where a script hides the data folder, any claim may hold it. */
function persistsToClaim(server: Server): boolean {
  const folder = dataFolderOf(server);
  const mounts = folder === null ? server.container.mounts : [mountAt(server.container, folder)];
  return (
    persistenceOf(server).acrossStop !== false &&
    mounts.some((mount) => mount?.source === 'persistentVolumeClaim')
  );
}
