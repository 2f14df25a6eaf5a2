/** Whether a set-up has replicas, and whether it can fail over. Every reader decides by this file. */

export interface Redundancy {
  /** `partly`: a cluster has pods to spare, but too few to give each master a replica. */
  readonly replicas: 'yes' | 'partly' | 'no' | 'unknown';
  /** Who would elect a new master. With `none`, an operator or a script may still promote one. */
  readonly elector: 'sentinel' | 'cluster' | 'none' | 'unknown';
}

/** What the manifests show of a set-up's data servers. */
export interface DeclaredSigns extends Pick<Redundancy, 'elector'> {
  readonly pods: number;
  /** False if an autoscaler, an operator, a step or an unread workload may add a server. */
  readonly isEveryPod: boolean;
  /** Whether a setting or a script makes one of the servers follow a master. */
  readonly follows: boolean;
}

/** A cluster needs three masters to elect (cluster-spec, "majority of masters"). */
export const minMasters = 3;
/** The smallest Redis Cluster that can fail over: three masters, with a replica each. */
export const minPodsWithReplicas = 2 * minMasters;

export function redundancyBy({ elector, pods, isEveryPod, follows }: DeclaredSigns): Redundancy {
  if (isEveryPod && pods <= 1) return { elector, replicas: 'no' };
  if (elector !== 'cluster')
    return { elector, replicas: follows || elector === 'sentinel' ? 'yes' : 'unknown' };
  if (pods >= minPodsWithReplicas) return { elector, replicas: 'yes' };
  return { elector, replicas: pods > minMasters ? 'partly' : 'unknown' };
}

/** The elector of a topology that the plan names or the servers have shown. */
export function electorOf(topology: string): Redundancy['elector'] {
  if (topology === 'standalone') return 'none';
  return (['sentinel', 'cluster'] as const).find((one) => topology.startsWith(one)) ?? 'unknown';
}

/** Whether Sentinels or a cluster will promote a replica of any master; null when that is not known. */
export function expectsElection({ replicas, elector }: Redundancy): boolean | null {
  if (replicas === 'no' || elector === 'none') return false;
  return replicas === 'yes' && elector !== 'unknown' ? true : null;
}

/** Whether running servers have a replica, and Sentinels or a cluster to elect it. */
export function hasElectableReplica(
  servers: readonly { readonly role: string }[],
  topology: string,
): boolean {
  const replicas = servers.some(({ role }) => role === 'replica') ? 'yes' : 'no';
  return expectsElection({ replicas, elector: electorOf(topology) }) === true;
}

/** Whether a replica can take over, by an election or otherwise; null when that is not known. */
export function canFailOver(redundancy: Redundancy): boolean | null {
  return redundancy.replicas === 'no' ? false : expectsElection(redundancy) || null;
}
