import type { Plan } from '../../model/plan.ts';
import { wantedPods } from '../../source/parts/wanted-pods.ts';
import { serversUnderTest } from '../../source/places.ts';
import { settingValue } from '../../source/server/server.ts';
import type { Setup } from '../../source/setup.ts';

/** Three masters, with a replica each. */
const minPodsWithReplicas = 6;

/**
 * Whether a replica can take over from a master, by the manifests and the plan; null when only the
 * running servers can tell.
 */
export function canFailOver(
  { clusterReplicas }: Pick<Plan['setup'], 'clusterReplicas'>,
  setup: Pick<Setup, 'topology' | 'sentinelPorts' | 'objects' | 'selector'>,
): boolean | null {
  const { topology, sentinelPorts } = setup;
  if (topology === 'standalone') return false;
  if (topology?.startsWith('sentinel') ?? sentinelPorts.size > 0) return true;
  const clusterEnabled = serversUnderTest(setup)
    .filter(({ kind }) => kind === 'data')
    .map((server) => settingValue(server, 'cluster-enabled', 'no'));
  const allSay = (value: string) =>
    clusterEnabled.length > 0 && clusterEnabled.every((one) => one === value);
  if (topology === null && !allSay('yes')) return allSay('no') ? false : null;
  if (clusterReplicas === 0) return false;
  return wantedPods(setup, 'redis') >= minPodsWithReplicas ? true : null;
}
