import { natureOf } from '../../../fault/catalogue.ts';
import { budgetSlackMs } from '../../../rules/outage-budget.ts';
import { rolesBefore } from '../../guards/landed.ts';
import { type FaultStory, inForceWith, type RunStory } from '../../run-story.ts';
import { predictionOf } from '../promotion.ts';
import type { AwayMoments } from './away.ts';
import { soonerMs } from './sooner.ts';

/**
 * How long an outage may last, ms: what the plan says, or what is predicted and some slack. Where a
 * master was hit and no promotion is expected, the same budget applies; where every master stays,
 * only the slack does. Of faults that overlap it is the longest, because nobody can tell whose
 * outage it was. Null where nothing can be predicted.
 */
export function budgetOf(story: RunStory, fault: FaultStory, moments: AwayMoments): number | null {
  const faults = inForceWith(story, fault);
  const isOne = faults.length === 1 && fault.targets.length === 1;
  const predicted = faults.map((one) => {
    const prediction = predictionOf(story, one) ?? story.timing.promotion;
    if (prediction === null) return null;
    if (mastersStay(story, one)) return budgetSlackMs;
    const sooner = isOne ? soonerMs(story.timing, fault, moments, prediction) : 0;
    return prediction.highMs - sooner + budgetSlackMs;
  });
  const predictedMs = predicted.reduce((most, ms) => most && ms && Math.max(most, ms));
  return story.plan.assert.outageBudgetMs ?? predictedMs;
}

/**
 * Whether every master is still there and should accept writes: the fault hit only replicas, a
 * proxy or nothing, or it costs the masters nothing. Clients then have no promotion to wait for. A
 * replica may have become a master before the fault hit it.
 */
export function mastersStay(story: RunStory, fault: FaultStory): boolean {
  const { name, targets } = fault;
  const { takeover, losses, harmless } = natureOf(name);
  if (harmless || (takeover === 'none' && losses === 'none')) return true;
  const aimed = targets.length > 0 && targets.every(({ role }) => role !== 'master');
  return aimed && rolesBefore(story, fault).length === 0;
}
