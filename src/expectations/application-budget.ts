import { maxProbedPods, type ProbePlan, podPeriodMs } from '../model/application/probes/probe.ts';
import type { Prediction } from '../model/fault.ts';
import { budgetSlackMs } from './outage-budget.ts';

export interface BudgetSources {
  /** A probe's own budget. */
  readonly ownMs?: number | null;
  /** `--outage-budget`. */
  readonly plannedMs: number | null;
  /** The promotion that is predicted for the fault, or else for the set-up. */
  readonly promotion: Prediction | null;
}

/**
 * How long an application of the user's may stand still in a fault, ms. It is a failover's budget
 * whatever the fault hit, because an application may depend on a replica or a Sentinel too. Null
 * where none is given and nothing can be predicted.
 */
export function applicationBudgetMs({
  ownMs = null,
  plannedMs,
  promotion,
}: BudgetSources): number | null {
  return ownMs ?? plannedMs ?? (promotion && promotion.highMs + budgetSlackMs);
}

/**
 * A wait for an application outlasts its budget by this much, ms. A fault takes a moment to hit,
 * and an outage that only the victim's return ends must clearly exceed the budget.
 */
export const applicationGraceMs = 2000;

/**
 * The longest that a probe or a worker may be waited for, ms, not counting host stalls. A probe's
 * outage begins with a failed try, and is proven too long by one that begins after the budget.
 */
export function longestApplicationWaitMs(
  budgetMs: number,
  probes: readonly ProbePlan[] = [],
): number {
  const ofProbes = probes.map((probe) => {
    const { outageBudgetMs, timeoutMs, everyMs } = probe;
    const turnMs = podPeriodMs(probe, maxProbedPods) - everyMs;
    return (outageBudgetMs ?? budgetMs) + 3 * (timeoutMs + everyMs) + turnMs;
  });
  return Math.max(budgetMs, ...ofProbes) + applicationGraceMs;
}
