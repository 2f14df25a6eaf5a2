import { containersIn, keepsRunning } from '../../kube/resolved/containers.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Step, traceHandler } from '../../source/server/trace.ts';

/** The names of containers in these workloads that have a preStop hook. Pure. */
export function preStopHooks(workloads: readonly KubeObject[]): readonly string[] {
  return workloads
    .flatMap((workload) => containersIn(workload))
    .filter(
      (container) =>
        keepsRunning(container) && asMap(container.spec.lifecycle).preStop !== undefined,
    )
    .map(({ name }) => name);
}

/**
 * The names of a pod's containers whose preStop hook has a failover command, in any branch.
 * @param objects have the scripts that the pod mounts
 */
export function failoverHooks(pod: KubeObject, objects: readonly KubeObject[]): readonly string[] {
  return containersOf(objects, pod)
    .filter((one) => traceHandler(one, 'lifecycle', 'preStop')?.steps.some(asksForFailover))
    .map(({ name }) => name);
}

/** The client may be behind a variable or a function, or in a command substitution. */
function asksForFailover({ program, words, text }: Step): boolean {
  if (/\$\([^)]*\b(sentinel|cluster)\s+failover[\s)]/i.test(text)) return true;
  return !/^(echo|printf|grep)$/.test(program) && words.some((word) => /^failover$/i.test(word));
}
