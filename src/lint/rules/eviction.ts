/** A pod that a node evicts too readily, and one that no drain can evict. */

import { below } from '../../kube/resolved/origin.ts';
import { quantityOf } from '../../kube/validation/quantity.ts';
import { sum } from '../../model/collections.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { yaml } from '../../model/verdict/fix.ts';
import type { LintRule } from '../rule.ts';
import { objectsAround } from '../subject.ts';
import { allowedBy, budgetsOf, countedBy, limitOrigin, namesOf } from './budgets.ts';

/** The memory request of a container or a whole pod. Kubernetes takes the limit where none is given. */
export function memoryRequestOf({ resources }: JsonMap): unknown {
  return valueAt(resources, ['requests', 'memory']) ?? valueAt(resources, ['limits', 'memory']);
}

/** Whether the object gives the workload's containers a memory request when a pod is admitted. */
function setsMemoryRequest({ kind, spec }: KubeObject, workload: KubeObject): boolean {
  if (kind === 'VerticalPodAutoscaler')
    return (
      valueAt(spec, ['targetRef', 'name']) === workload.metadata.name &&
      valueAt(spec, ['updatePolicy', 'updateMode']) !== 'Off'
    );
  // A LimitRange's default request falls back on its default limit, its maximum and its minimum.
  return asList(kind === 'LimitRange' ? asMap(spec).limits : [])
    .filter((limit) => asMap(limit).type === 'Container')
    .some((limit) =>
      ['defaultRequest', 'default', 'max', 'min'].some((key) => valueAt(limit, [key, 'memory'])),
    );
}

export const memoryRequestRule: LintRule = {
  id: 'no-memory-request',
  severity: 'warning',
  isAdvisory: true,
  description: 'a server has no memory request, and neither a limit nor a LimitRange sets one',
  fix: {
    summary: 'Request the memory that the server needs at its peak, including a fork',
    snippet: yaml(
      '# in the container; an example for 512 MiB of data',
      'resources:',
      '  requests: {memory: 1Gi}',
    ),
  },
  confirm: '--fault master-delete',
  of: 'data',
  check(server, _, leftOut) {
    const { container, workload, replicas } = server;
    const own = memoryRequestOf(container.spec);
    const requests = [own, memoryRequestOf(container.pod)];
    if (replicas === 0 || requests.some((one) => quantityOf(one))) return null;
    // A default does not replace a request of 0.
    if (
      own == null &&
      objectsAround(server, leftOut).some((one) => setsMemoryRequest(one, workload))
    )
      return null;
    return {
      origin: below(container.origin, 'resources'),
      message:
        'the server has no memory request, so no memory is reserved for its data, and a node that runs short of memory evicts its pod among the first',
    };
  },
};

/** Stands for an unknown number of pods. A budget that lets none of so many go lets none go at all. */
const manyPods = 1_000_000;

/** The pods that a budget counts, also those of workloads that run no server. */
function coveredPods(budget: KubeObject, objects: readonly KubeObject[]): number {
  const scaled = new Set(objects.map((one) => valueAt(one.spec, ['scaleTargetRef', 'name'])));
  return sum(
    countedBy(budget, objects).map(({ workload: object }) => {
      const isOpen = object.kind === 'DaemonSet' || scaled.has(object.metadata.name);
      return isOpen ? manyPods : replicasOf(object);
    }),
  );
}

export const blockedDrainRule: LintRule = {
  id: 'budget-allows-no-eviction',
  severity: 'warning',
  isAdvisory: true,
  description: 'the disruption budgets let no pod be evicted, even while all pods are healthy',
  fix: { summary: 'Cover each pod with one PodDisruptionBudget, whose limit is maxUnavailable: 1' },
  confirm: '--nodes 3 --fault node-drain',
  of: 'both',
  check(server, _, leftOut) {
    const budgets = budgetsOf(server);
    const [budget, second] = budgets;
    if (budget === undefined || server.replicas === 0) return null;
    const effect = 'so a drain of its node never ends';
    if (second !== undefined)
      return {
        origin: { object: second, path: ['spec', 'selector'] },
        message: `the ${namesOf(budgets)} cover the same pod, and Kubernetes evicts no pod that has several budgets, ${effect}`,
      };
    // Further pods never lower the allowance.
    if (allowedBy(budget, server.replicas ?? manyPods) !== 0) return null;
    if (allowedBy(budget, coveredPods(budget, objectsAround(server, leftOut))) !== 0) return null;
    return {
      origin: limitOrigin(budget),
      message: `the ${namesOf(budgets)} allows no eviction of a pod even while all are healthy, ${effect}`,
    };
  },
};
