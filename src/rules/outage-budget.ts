import type { Prediction } from '../model/fault.ts';

/**
 * Added to the upper end of the prediction when the plan names no budget, ms
 * (docs/design/contract.md).
 */
export const budgetSlackMs = 3000;

/** Nobody waits longer than this for an app that a large budget allows to be away, ms. */
const mostTellingMs = 60_000;

/**
 * How long a victim must stay away after its replica's promotion, ms, so that an outage which only its return ends is
 * longer than the budget, however early the promotion was. Null when there is no budget.
 */
export function minimumDowntimeMs(
  promotion: Prediction | null,
  plannedBudgetMs: number | null,
): number | null {
  const toBeSureMs = 1500; // a promotion a little earlier than predicted, and the time that a release takes
  const budgetMs = plannedBudgetMs ?? (promotion && promotion.highMs + budgetSlackMs);
  if (budgetMs === null) return null;
  return Math.min(mostTellingMs, budgetMs - (promotion?.lowMs ?? 0) + toBeSureMs);
}
