import { formatMs } from '../../model/duration.ts';
import type {
  FailoverStatistics,
  OutageQuantile,
  Proportion,
  Report,
  StageStatistics,
} from '../../model/report.ts';
import { plural } from './plural.ts';

/** The statistics of a run's failovers, for the terminal. */
export function statisticsLines(
  statistics: FailoverStatistics,
  checks: Report['checks'] = [],
): readonly string[] {
  return [...failoverLines(statistics, checks), ...(statistics.stages ?? []).map(stageLine)];
}

/** With fewer trials the upper bound of a rate is above 10 %, and reads like a finding. */
const minTrialsForBound = 30;
/** With fewer, no bound or percentile says anything. */
const minSamples = 5;

function rates({ red, lossy }: FailoverStatistics): readonly (readonly [string, Proportion])[] {
  return [
    ['failed a check', red],
    ['lost an acknowledged write', lossy],
  ];
}

function boundText({ upper }: Proportion, confidence: number): string {
  return `at most ${Number((upper * 100).toPrecision(2))} % (${Math.round(confidence * 100)} % confidence)`;
}

export const detailsTitle = 'Stage durations and confidence bounds';

/** What a summary folds away: the duration of each stage, and the upper bound of each rate. */
export function detailLines(statistics: FailoverStatistics): readonly string[] {
  const { stages = [], confidence } = statistics;
  const bounds = rates(statistics)
    .filter(([, { of }]) => of >= minSamples)
    .map(([what, rate]) => `true rate of faults that ${what}: ${boundText(rate, confidence)}`);
  return [...stages.map(stageLine), ...bounds];
}

function faultsText(count: number): string {
  return count === 1 ? '1 fault' : `${count.toLocaleString('en')} faults`;
}

/** How many faults failed or lost a write, and how long their outages were. */
export function failoverLines(
  statistics: FailoverStatistics,
  checks: Report['checks'] = [],
): readonly string[] {
  const { confidence, failovers } = statistics;
  const outageMs = statistics.survivingGapMs ?? statistics.outageMs;
  const hasFailedClient = checks.some(({ client, verdict }) => client && verdict === 'fail');
  const counts = rates(statistics).map(([what, rate]) => {
    const { count, of } = rate;
    if (of === 0) return `inconclusive whether any of ${faultsText(failovers)} ${what}`;
    const superseded = rate === statistics.red ? (statistics.superseded ?? 0) : 0;
    const undecided = undecidedText(failovers - of, superseded);
    const bound = of < minTrialsForBound ? '' : `; the true rate is ${boundText(rate, confidence)}`;
    const scope =
      hasFailedClient && rate === statistics.red ? ', not counting the failed clients' : '';
    return `${count} of ${faultsText(failovers)} ${what}${scope}${undecided}${bound}`;
  });
  if (outageMs.max === null) return counts;
  const quantiles = `p50 ${quantileText(outageMs.p50)}${p95Text(outageMs.p95)}, `;
  const spread = `${failovers < minSamples ? '' : quantiles}max ${formatMs(outageMs.max)}`;
  return [...counts, `write outage per ${statistics.untimed ? 'decided ' : ''}fault: ${spread}`];
}

function undecidedText(count: number, superseded: number): string {
  const parts = [
    ...(superseded > 0 ? [`${superseded} needed another attempt`] : []),
    ...(count > superseded ? [`${count - superseded} stayed inconclusive`] : []),
  ];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

const stageTexts: Readonly<Record<StageStatistics['stage'], string>> = {
  suspected: 'from the exit to the first suspicion',
  failed: 'then until the servers agree that it failed',
  promoted: 'then until a replica was promoted',
  served: 'then until its first write',
  silence: 'from the last write to the next one',
};

function stageLine({ stage, count, meanMs, spreadMs, trendMs }: StageStatistics): string {
  const trend =
    trendMs === null
      ? ''
      : `; each time ${formatMs(Math.abs(trendMs))} ${trendMs < 0 ? 'shorter' : 'longer'}`;
  return `${stageTexts[stage]}: mean ${formatMs(meanMs)} ± ${formatMs(spreadMs)} (${plural(count, 'sample')})${trend}`;
}

/** With few failovers, p95 would only repeat the maximum. */
function p95Text(quantile: OutageQuantile | null): string {
  return quantile === null || quantile.high === null ? '' : `, p95 ${quantileText(quantile)}`;
}

function quantileText(quantile: OutageQuantile | null): string {
  if (quantile === null) return '–';
  const { value, low, high } = quantile;
  return `${formatMs(value)}${boundsText(low, high)}`;
}

/** With few failovers, a quantile has a bound on one side only, or on none. */
function boundsText(low: number | null, high: number | null): string {
  if (low === null && high === null) return '';
  if (high === null) return ` (${formatMs(low ?? 0)} or more)`;
  return low === null ? ` (${formatMs(high)} at most)` : ` (${formatMs(low)} to ${formatMs(high)})`;
}
