import type { FaultRecord, FaultTimeline } from '../../model/fault.ts';
import type { StageSamples, StageStatistics } from '../../model/report.ts';

type Moment = keyof FaultTimeline;

/** The stages of a failover, each from one moment of its timeline to another. */
const stages: readonly (readonly [StageSamples['stage'], Moment, Moment])[] = [
  ['suspected', 'stoppedMs', 'suspectedMs'],
  ['failed', 'suspectedMs', 'failedMs'],
  ['promoted', 'failedMs', 'promotedMs'],
  ['served', 'promotedMs', 'firstAckMs'],
  ['silence', 'lastAckMs', 'firstAckMs'],
];

/**
 * How long each stage took at the first victim of each fault, in order. Stages that did not happen
 * are left out.
 */
export function stageSamples(faults: readonly FaultRecord[]): readonly StageSamples[] {
  const firsts = faults.filter(
    ({ id }, place) => faults.findIndex((one) => one.id === id) === place,
  );
  return stages.flatMap(([stage, from, to]) => {
    const samples = firsts.flatMap(({ timeline }, number) => {
      const [fromMs, toMs] = [timeline[from], timeline[to]];
      return fromMs === null || toMs === null ? [] : [{ number: number + 1, ms: toMs - fromMs }];
    });
    const sampled = samples.flatMap(({ number }) => firsts[number - 1] ?? []);
    const kinds = new Set(sampled.map(({ name, hold }) => `${name} ${hold}`));
    return samples.length > 0 ? [{ stage, samples, ...(kinds.size > 1 && { mixed: true }) }] : [];
  });
}

/**
 * Mean, spread and trend of each stage. The samples of several runs are taken together. They have no
 * trend, and neither have those of different faults.
 */
export function stageStatistics(
  runs: readonly (readonly StageSamples[])[],
): readonly StageStatistics[] {
  return stages.flatMap(([stage]) => {
    const perRun = runs.flatMap((run) => run.filter((one) => one.stage === stage));
    const samples = perRun.flatMap((run) => run.samples);
    if (samples.length < 2) return [];
    const mean = samples.reduce((sum, { ms }) => sum + ms, 0) / samples.length;
    const squares = samples.reduce((sum, { ms }) => sum + (ms - mean) ** 2, 0);
    return [
      {
        stage,
        count: samples.length,
        meanMs: Math.round(mean),
        spreadMs: Math.round(Math.sqrt(squares / (samples.length - 1))),
        trendMs: perRun.length === 1 && !perRun[0]?.mixed ? trend(samples) : null,
      },
    ];
  });
}

/**
 * The slope of the least-squares line through the samples, ms per failover; null for fewer than
 * three.
 */
function trend(samples: StageSamples['samples']): number | null {
  if (samples.length < 3) return null;
  const meanNumber = samples.reduce((sum, { number }) => sum + number, 0) / samples.length;
  let both = 0;
  let square = 0;
  for (const { number, ms } of samples) {
    both += (number - meanNumber) * ms;
    square += (number - meanNumber) ** 2;
  }
  return Math.round((both / square) * 10) / 10;
}
