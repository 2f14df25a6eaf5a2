/** What the nightly adds to a plan, so that it can fail for a full restart and for a lost node. */
import { mountAt } from '../kube/resolved/mounts.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import { dataServerOf } from '../source/parts/declared-servers.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { nodesNeeded } from '../source/scheduling/unschedulable.ts';
import { spreadKeysOf } from '../source/server/facts.ts';
import { mayPersist } from '../source/server/persistence.ts';
import { dataFolderOf, type Server } from '../source/server/server.ts';

/** Inputs of the Action; one that the plan already meets is left out. */
export interface NightlyInputs {
  readonly claims?: string;
  readonly nodes?: number;
}

const maxWorkers = 6;

export function nightlyInputs(
  { setup, faults, provider }: Plan,
  objects: readonly KubeObject[],
): NightlyInputs {
  const { redis } = serverWorkloads(objects, setup.selector);
  const servers = redis
    .flatMap((workload) => dataServerOf(objects, workload) ?? [])
    .filter(({ replicas }) => replicas !== 0);
  const pods = servers.reduce((sum, { replicas }) => sum + (replicas ?? 0), 0);
  const addsAll = pods > 0 && servers.every(persistsToClaim) && !faults.claims.includes('all');
  const isSpread =
    pods > 1 && servers.some(({ container }) => spreadKeysOf(container.pod).length > 0);
  // The first node is the control plane.
  const nodes = isSpread
    ? Math.max(1 + Math.min(pods, maxWorkers), nodesNeeded(objects)?.nodes ?? 1)
    : 1;
  return {
    ...(addsAll && { claims: [...faults.claims, 'all'].join(',') }),
    ...(nodes > provider.nodes && { nodes }),
  };
}

/** Where a script hides the data folder, any claim may hold it. */
function persistsToClaim(server: Server): boolean {
  const folder = dataFolderOf(server);
  const mounts = folder === null ? server.container.mounts : [mountAt(server.container, folder)];
  return mayPersist(server) && mounts.some((mount) => mount?.source === 'persistentVolumeClaim');
}
