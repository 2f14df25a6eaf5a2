import { budgetSlackMs, servedAgainMs } from '../../../expectations/outage-budget.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { lengthMs } from '../../../model/duration.ts';
import { rolesBefore } from '../../guards/landed.ts';
import { concurrentFaults, type IndexedFault, type RunIndex } from '../../run-index.ts';
import { predictionOf } from '../promotion.ts';
import { readinessDelay } from './readiness-delay.ts';
import { skippedWaitMs } from './skipped-wait.ts';
import type { VictimDowntime } from './victim-downtime.ts';

/** The run as a fault's budget sees it. A written budget is for the plan's own faults. */
export function withBudgetFor(run: RunIndex, { traits }: IndexedFault): RunIndex {
  const { plan } = run;
  if (!traits?.decidesOnly || plan.assert.outageBudgetMs === null) return run;
  return { ...run, plan: { ...plan, assert: { ...plan.assert, outageBudgetMs: null } } };
}

/**
 * How long an outage may last, ms: what the plan says, or what is predicted and some slack. Where a
 * master was hit and no promotion is expected, the same budget applies; where every master stays,
 * only the slack does. Of faults that overlap it is the longest, because it is unknown whose
 * outage it was. Null where nothing can be predicted.
 */
export function budgetOf(...args: Parameters<typeof budgetParts>): number | null {
  const parts = budgetParts(...args);
  return parts && Object.values(parts).reduce((sum, ms) => sum + ms);
}

/** The terms of that sum, by the names that a result shows. */
export function budgetParts(
  whole: RunIndex,
  fault: IndexedFault,
  moments: VictimDowntime,
): Readonly<Record<string, number>> | null {
  const run = withBudgetFor(whole, fault);
  const given = run.plan.assert.outageBudgetMs;
  const faults = concurrentFaults(run, fault);
  // Nothing predicts how long a failover takes without DNS.
  const lacksDns =
    faults.some((one) => traitsOf(one).silencesDns) &&
    !faults.every((one) => mastersStay(run, one));
  if (fault.traits?.joint || lacksDns) return given === null ? null : { given };
  const kept = { 'kept down': fault.keptDownMs ?? 0 };
  if (given !== null) return { given, ...kept };
  const isOne = faults.length === 1 && fault.targets.length === 1;
  const predicted = faults.map((one) => {
    if (traitsOf(one).refusesClients) return servedAgainMs;
    const prediction = predictionOf(run, one) ?? run.timing.promotion;
    const { tolerated, refusesWrites } = traitsOf(one);
    // A single server has no failover to predict, but must serve through a mild fault too.
    if (tolerated && !refusesWrites && mastersStay(run, one)) return budgetSlackMs;
    if (prediction === null) return null;
    if (mastersStay(run, one)) return budgetSlackMs;
    const sooner = isOne ? skippedWaitMs(run.timing, fault, moments, prediction) : 0;
    return prediction.highMs - sooner + budgetSlackMs;
  });
  const predictedMs = predicted.reduce((most, ms) => most && ms && Math.max(most, ms));
  if (predictedMs === null) return null;
  const margin = faults.some((one) => traitsOf(one).refusesClients) ? 0 : budgetSlackMs;
  // A master that returns before a failover is out of reach until its pod is ready.
  const readiness = lengthMs(readinessDelay(run, moments.firstAckUs, 'load'));
  return { predicted: predictedMs - margin, margin, readiness, ...kept };
}

/**
 * Whether every master is still there and should accept writes: the fault hit only replicas, a
 * proxy or nothing, or it costs the masters nothing. Clients then have no promotion to wait for. A
 * replica may have become a master before the fault hit it.
 */
export function mastersStay(run: RunIndex, fault: IndexedFault): boolean {
  const { targets } = fault;
  const { takeover, losses, harmless } = traitsOf(fault);
  if (harmless || (takeover === 'none' && losses === 'none')) return true;
  const aimed = targets.length > 0 && targets.every(({ role }) => role !== 'master');
  return aimed && rolesBefore(run, fault).length === 0;
}

export const setBudgetAdvice = 'set the budget with --outage-budget';

/** Whether the plan gives the budget, or the timeout that predicts the budget is known. */
export function isBudgetKnown(run: RunIndex): boolean {
  return run.plan.assert.outageBudgetMs !== null || run.timingKnown;
}
