/** The pods of a set-up that hold no data: Sentinels in pods of their own, and proxies. */
import { workloadNameOf } from '../model/application/workload.ts';
import type { FaultTarget } from '../model/fault.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { PodState } from '../model/kube/pod.ts';
import type { WorldState } from '../topology/state.ts';
import { sentinelTargets } from './sentinel-targets.ts';

/** The Sentinels that answer and have no data server in their pod. */
export function loneSentinels(world: WorldState): readonly FaultTarget[] {
  return sentinelTargets(world).filter(({ uid }) => {
    const placed = world.pods.get(uid);
    return placed?.part === 'sentinel' && !placed.pod.terminating;
  });
}

export function proxyTarget({ name, uid, ips }: PodState): FaultTarget {
  const ip = ips[0] ?? '';
  return { pod: name, uid, ip, role: 'proxy', shard: null, nodeId: null, slots: null };
}

/** The live pods of these workloads of Sentinels and proxies. */
export function companionTargets(
  world: WorldState,
  workloads: readonly KubeObject[] = [],
): readonly FaultTarget[] {
  const names = workloads.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  return [...world.pods.values()]
    .filter(({ pod }) => !pod.terminating && names.includes(workloadNameOf(pod)))
    .flatMap(({ part, pod }) =>
      part === 'sentinel'
        ? loneSentinels(world).filter(({ uid }) => uid === pod.uid)
        : proxyTarget(pod),
    );
}
