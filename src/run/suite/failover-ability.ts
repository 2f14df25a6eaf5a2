import type { Plan } from '../../model/plan.ts';
import { declaredPodCount } from '../../source/parts/declared-pods.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { minPodsWithReplicas, wantedPods, workloadsOf } from '../../source/parts/wanted-pods.ts';
import { serversUnderTest } from '../../source/places.ts';
import { settingValue } from '../../source/server/server.ts';
import type { Setup } from '../../source/setup.ts';

/**
 * Whether a replica can take over from a master, by the manifests and the plan; null when only the
 * running servers can tell. Without Sentinels or cluster mode, an operator or a script may promote.
 */
export function canFailOver(
  { clusterReplicas, steps }: Pick<Plan['setup'], 'clusterReplicas' | 'steps'>,
  setup: Pick<Setup, 'topology' | 'sentinelPorts' | 'objects' | 'selector'>,
): boolean | null {
  const { topology, sentinelPorts } = setup;
  if (topology?.startsWith('sentinel') ?? sentinelPorts.size > 0) return true;
  const clusterEnabled = serversUnderTest(setup)
    .filter(({ kind }) => kind === 'data')
    .map((server) => settingValue(server, 'cluster-enabled'));
  const allSay = (value: boolean) =>
    clusterEnabled.length > 0 && clusterEnabled.every((one) => one === value);
  if (topology === 'standalone' || (topology === null && allSay(false))) {
    // A step may add servers, or install an operator that does.
    return !steps && clusterEnabled.length <= 1 && hasOnePod(setup) ? false : null;
  }
  if (topology === null && !allSay(true)) return null;
  if (clusterReplicas === 0) return false;
  return wantedPods(setup, 'redis') >= minPodsWithReplicas ? true : null;
}

/** Whether the servers have one pod, and no autoscaler may add another. */
function hasOnePod(setup: Pick<Setup, 'objects' | 'selector'>): boolean {
  const workloads = new Set([...workloadsOf(setup), ...serversIn(setup.objects)]);
  return declaredPodCount(setup.objects, [...workloads]) === 1;
}
