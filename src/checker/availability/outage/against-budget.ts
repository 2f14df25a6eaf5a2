import type { Span } from '../../../model/duration.ts';
import type { HostDependency } from '../../../model/verdict/host-dependency.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { unknownTimeout } from '../promotion.ts';
import { withClientStalls } from './client-stalls.ts';

interface Outage {
  /** The period in which the check looked for gaps. */
  readonly span: Span;
  /** The periods without service, the longest first. */
  readonly gaps: readonly Span[];
  readonly budgetMs: number;
  /** The budget is the check's or a probe's own, so it does not depend on the servers' timeout. */
  readonly hasOwnBudget?: boolean;
}

interface Overrun {
  /** The entry for `dependsOnHost`, by which the verdict steps decide whether stalls explain it. */
  readonly dependency: Extract<HostDependency, { kind: 'outage' }>;
  /** The text for `missingEvidence` if the budget is only a guess; otherwise null. */
  readonly guessedBudget: string | null;
}

/**
 * Holds an outage that a check measured as too long against its budget. It is a failure only if
 * stalls do not explain it and the budget is known.
 */
export function holdAgainstBudget(
  run: RunIndex,
  fault: IndexedFault,
  { span, gaps, budgetMs, hasOwnBudget = false }: Outage,
): Overrun {
  return {
    dependency: { kind: 'outage', gaps, budgetMs, stalls: withClientStalls(run, fault, span) },
    guessedBudget:
      hasOwnBudget || isBudgetKnown(run) ? null : `${unknownTimeout(run)}; ${setBudgetAdvice}`,
  };
}

export const setBudgetAdvice = 'set the budget with --outage-budget';

/** Whether the plan gives the budget, or the timeout from which it is predicted is known. */
export function isBudgetKnown(run: RunIndex): boolean {
  return run.plan.assert.outageBudgetMs !== null || run.timingKnown;
}
