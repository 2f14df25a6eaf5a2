import type { ProbeTarget } from '../../../model/application/probes/probe.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import type { IndexedFault } from '../../run-index.ts';

type Before = Pick<IndexedFault, 'before'>;

/** The workloads whose pods served a Service right before a fault, as `KIND/NAME`. */
export function workloadsBehind({ before }: Before, service: string): readonly string[] {
  const addresses = before.endpoints.get(service) ?? [];
  const serving = [...before.pods.values()]
    .map(({ pod }) => pod)
    .filter(({ ips, ready }) => ready && ips.some((ip) => addresses.includes(ip)));
  return [...new Set(serving.map(workloadNameOf))];
}

/** The workloads that take a probe's tries; none for an image, which runs in a pod of ours. */
export function workloadsServingProbe(fault: Before, target: ProbeTarget): readonly string[] {
  // A URL may add the namespace and the cluster's domain.
  if (target.kind === 'url') return workloadsBehind(fault, target.service.split('.')[0] ?? '');
  if (target.kind === 'image') return [];
  const names = [...fault.before.pods.values()].flatMap(({ pod }) => {
    const name = workloadNameOf(pod);
    return [name.toLowerCase(), `pod/${pod.name}`].includes(target.workload.toLowerCase())
      ? name
      : [];
  });
  return [...new Set(names)];
}
