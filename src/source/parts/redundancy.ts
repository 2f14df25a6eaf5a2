import { declaredPodCount } from '../../kube/declared-pods.ts';
import type { Plan } from '../../model/plan.ts';
import { electorOf, type Redundancy, redundancyBy } from '../../model/redundancy.ts';
import { serversUnderTest } from '../places.ts';
import { namesMaster, type Server, settingValue } from '../server/server.ts';
import type { Setup } from '../setup.ts';
import { serversIn } from './redis-service.ts';
import { wantedPods, workloadsOf } from './wanted-pods.ts';

/** The redundancy of the set-up under test, by its manifests and the plan. */
export function declaredRedundancy(
  { clusterReplicas, steps }: Pick<Plan['setup'], 'clusterReplicas' | 'steps'>,
  setup: Pick<Setup, 'topology' | 'sentinelPorts' | 'objects' | 'selector'>,
): Redundancy {
  const { topology, sentinelPorts, objects } = setup;
  const servers = serversUnderTest(setup).filter(({ kind }) => kind === 'data');
  const named = topology ?? (sentinelPorts.size > 0 ? 'sentinel' : null);
  const elector = named ? electorOf(named) : electorByMode(servers);
  if (elector === 'cluster' && clusterReplicas === 0) return { elector, replicas: 'no' };
  const pods = declaredPodCount(objects, [
    ...new Set([...workloadsOf(setup), ...serversIn(objects)]),
  ]);
  return redundancyBy({
    // A step may add servers or Sentinels, or install an operator that does.
    elector: steps && !named && elector === 'none' ? 'unknown' : elector,
    pods: pods ?? wantedPods(setup, 'redis'),
    isEveryPod: !steps && pods === 1 && servers.length <= 1 && elector !== 'unknown',
    follows: servers.some(namesMaster),
  });
}

/** The elector of data servers that no Sentinel watches. */
export function electorByMode(servers: readonly Server[]): Redundancy['elector'] {
  const [mode, other] = new Set(servers.map((one) => settingValue(one, 'cluster-enabled')));
  if (other !== undefined) return 'unknown';
  if (mode) return 'cluster';
  return mode === false ? 'none' : 'unknown';
}
