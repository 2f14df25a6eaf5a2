/** The statistics of several failovers. */
import { sum } from '../../model/collections.ts';
import type { FailoverStatistics, FailoverTrials, Proportion } from '../../model/report.ts';
import { quantileEstimate, upperBound } from './binomial.ts';
import { stageStatistics } from './stages.ts';

const confidence = 0.95;

/**
 * What the failovers of one run, or of several runs together, prove. Trials add up, so their order
 * does not matter. Null for fewer than two failovers.
 */
export function failoverStatistics(trials: readonly FailoverTrials[]): FailoverStatistics | null {
  const failovers = sum(trials.map((trial) => trial.failovers));
  if (failovers < 2) return null;
  const superseded = sum(trials.map((trial) => trial.superseded ?? 0));
  const untimed = failovers - sum(trials.map(({ outagesMs }) => outagesMs.length));
  return {
    confidence,
    failovers,
    ...(superseded > 0 && { superseded }),
    ...(untimed > 0 && { untimed }),
    red: proportion(trials.map(({ red }) => red)),
    lossy: proportion(trials.map(({ lossy }) => lossy)),
    outageMs: distribution(trials.flatMap((trial) => trial.outagesMs)),
    ...(trials.some((trial) => trial.survivingGapsMs) && {
      survivingGapMs: distribution(
        trials.flatMap((trial) => trial.survivingGapsMs ?? trial.outagesMs),
      ),
    }),
    stages: stageStatistics(trials.map(({ stages = [] }) => stages)),
  };
}

function distribution(samplesMs: readonly number[]): FailoverStatistics['outageMs'] {
  return {
    p50: quantileEstimate(samplesMs, 0.5, confidence),
    p95: quantileEstimate(samplesMs, 0.95, confidence),
    max: samplesMs.length === 0 ? null : Math.max(...samplesMs),
  };
}

function proportion(parts: readonly FailoverTrials['red'][]): Proportion {
  const count = sum(parts.map((part) => part.count));
  const of = sum(parts.map((part) => part.of));
  return { count, of, upper: upperBound(count, of, confidence) };
}
