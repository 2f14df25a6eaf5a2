/** What the nightly adds to a plan, so that it can fail for a lost node. */

import { spreadKeysOf } from '../kube/pod-template.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import { dataServerOf } from '../source/parts/declared-servers.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { nodesNeeded } from '../source/scheduling/unschedulable.ts';

/** Inputs of the Action; one that the plan already meets is left out. */
export interface NightlyInputs {
  readonly nodes?: number;
}

const maxWorkers = 6;

export function nightlyInputs(
  { setup, provider }: Plan,
  objects: readonly KubeObject[],
): NightlyInputs {
  const { redis } = serverWorkloads(objects, setup.selector);
  const servers = redis
    .flatMap((workload) => dataServerOf(objects, workload) ?? [])
    .filter(({ replicas }) => replicas !== 0);
  const pods = servers.reduce((sum, { replicas }) => sum + (replicas ?? 0), 0);
  const isSpread =
    pods > 1 && servers.some(({ container }) => spreadKeysOf(container.pod).length > 0);
  // The first node is the control plane.
  const nodes = isSpread
    ? Math.max(1 + Math.min(pods, maxWorkers), nodesNeeded(objects)?.nodes ?? 1)
    : 1;
  return nodes > provider.nodes ? { nodes } : {};
}
