import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { containersIn } from '../server/pod.ts';

/** The names of containers in these workloads that have a preStop hook. Pure. */
export function preStopHooks(workloads: readonly KubeObject[]): readonly string[] {
  return workloads
    .flatMap((workload) => containersIn(workload))
    .filter(({ isInit, spec }) => !isInit && asMap(spec.lifecycle).preStop !== undefined)
    .map(({ name }) => name);
}
