import type { Prediction } from '../model/fault.ts';

/** Added to the upper end of the prediction when the plan names no budget, ms. */
export const budgetSlackMs = 3000;

/**
 * An app may wait longer each time before it reconnects, but not this long without a single served
 * request, ms.
 */
export const servedAgainMs = 15_000;

/** Caps the victim's downtime under a large outage budget, ms. */
const maxDowntimeMs = 60_000;

/**
 * How long a victim must stay down after the promotion, ms, so that an outage that only its return
 * ends exceeds the budget even after an early promotion. Null without a budget.
 */
export function minimumDowntimeMs(
  promotion: Prediction | null,
  plannedBudgetMs: number | null,
): number | null {
  const marginMs = 1500; // a promotion a little earlier than predicted, and the time that a release takes
  const budgetMs = plannedBudgetMs ?? (promotion && promotion.highMs + budgetSlackMs);
  if (budgetMs === null) return null;
  return Math.min(maxDowntimeMs, budgetMs - (promotion?.lowMs ?? 0) + marginMs);
}
