import { InfrastructureError } from '../../../../model/errors.ts';
import { matchesSelector } from '../../../../model/kube/label-selector.ts';
import type { EvictionAnswer } from '../../../provider.ts';
import { isFinished, isReady, isTerminating, setStatus } from '../kubelet/pod-facts.ts';
import type { AnyObject, DisruptionBudget } from '../store/objects.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import { deleteObject } from './deletion.ts';

/** What a budget allows now, as in its status. */
interface BudgetStatus {
  readonly disruptionsAllowed: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly expectedPods: number;
  readonly observedGeneration: number;
}

/**
 * The eviction subresource (pkg/registry/core/pod/storage/eviction.go): a pod that is pending,
 * finished or terminating may always go, and any other only as far as its budget allows.
 * @throws InfrastructureError for a pod with two budgets, for which the API answers 500 too
 */
export function evictPod(store: ObjectStore, pod: Pod): EvictionAnswer {
  const free = pod.status.phase === 'Pending' || isFinished(pod) || isTerminating(pod);
  const budgets = free ? [] : budgetsOf(store, pod);
  if (budgets.length > 1) {
    throw new InfrastructureError(
      `evict pod ${pod.metadata.name}: This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.`,
    );
  }
  const [budget] = budgets;
  if (budget) {
    const status = budgetStatus(store, budget);
    if (!allows(budget, status, pod)) return { evicted: false, reason: refusal(budget, status) };
  }
  deleteObject(store, pod);
  return { evicted: true };
}

/** One pass of the disruption controller for one budget. */
export function reconcileBudget(store: ObjectStore, budget: DisruptionBudget): void {
  setStatus(store, budget, budgetStatus(store, budget));
}

/**
 * getExpectedPodCount and updatePdbStatus of pkg/controller/disruption; percentages are rounded up.
 */
function budgetStatus(store: ObjectStore, budget: DisruptionBudget): BudgetStatus {
  const pods = podsOf(store, budget);
  const { minAvailable, maxUnavailable } = budget.spec;
  const byCount = maxUnavailable === undefined && typeof minAvailable !== 'string';
  const expectedPods = byCount ? pods.length : expectedOf(store, pods);
  const desiredHealthy =
    maxUnavailable === undefined
      ? scaled(minAvailable ?? 1, expectedPods)
      : Math.max(0, expectedPods - scaled(maxUnavailable, expectedPods));
  const currentHealthy = pods.filter((pod) => isReady(pod) && !isTerminating(pod)).length;
  return {
    disruptionsAllowed: expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0,
    currentHealthy,
    desiredHealthy,
    expectedPods,
    observedGeneration: budget.metadata.generation,
  };
}

/** A pod that is not ready may go without using up the budget, if its policy allows that. */
function allows(budget: DisruptionBudget, status: BudgetStatus, pod: Pod): boolean {
  const { currentHealthy, desiredHealthy, disruptionsAllowed } = status;
  if (!isReady(pod)) {
    if (budget.spec.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true;
    if (desiredHealthy > 0 && currentHealthy >= desiredHealthy) return true;
  }
  return disruptionsAllowed > 0;
}

function refusal(budget: DisruptionBudget, { desiredHealthy, currentHealthy }: BudgetStatus) {
  return `Cannot evict pod as it would violate the pod's disruption budget. The disruption budget ${budget.metadata.name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
}

function budgetsOf(store: ObjectStore, pod: Pod): DisruptionBudget[] {
  return store.list('PodDisruptionBudget').filter((budget) => covers(budget, pod));
}

function podsOf(store: ObjectStore, budget: DisruptionBudget): Pod[] {
  return store.list('Pod').filter((pod) => covers(budget, pod));
}

function covers({ spec }: DisruptionBudget, pod: Pod): boolean {
  return matchesSelector(spec.selector, pod.metadata.labels);
}

/** How many pods their controllers want; each controller counts once. */
function expectedOf(store: ObjectStore, pods: readonly Pod[]): number {
  const owners = new Map<string, AnyObject>();
  for (const pod of pods) {
    const owner = scaleOf(store, pod);
    if (owner) owners.set(owner.metadata.uid, owner);
  }
  return [...owners.values()].reduce((sum, owner) => {
    const { replicas } = (Reflect.get(owner, 'spec') ?? {}) as { replicas?: number };
    return sum + (replicas ?? 1);
  }, 0);
}

/** The pod's controller, or the Deployment of its ReplicaSet. */
function scaleOf(store: ObjectStore, pod: Pod): AnyObject | undefined {
  const parent = (object: AnyObject) => {
    const owner = object.metadata.ownerReferences.find(({ controller }) => controller);
    return owner && store.get(owner.kind, owner.name);
  };
  const owner = parent(pod);
  return (owner && parent(owner)) ?? owner;
}

function scaled(value: number | string, of: number): number {
  return typeof value === 'number' ? value : Math.ceil((Number.parseFloat(value) / 100) * of);
}
