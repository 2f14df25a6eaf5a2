import { describe, expect, test } from 'vitest';
import { stageSamples, stageStatistics } from '../../../../src/checker/availability/stages.ts';
import type { FaultRecord, FaultTimeline } from '../../../../src/model/fault.ts';
import { statisticsLines } from '../../../../src/report/text/statistics-lines.ts';
import { judge } from '../judging.ts';
import { victim } from '../script-plan.ts';

const never: FaultTimeline = {
  injectedMs: null,
  lastAckMs: null,
  stoppedMs: null,
  suspectedMs: null,
  failedMs: null,
  promotedMs: null,
  firstAckMs: null,
  firstOkMs: null,
  switchedMs: null,
  endpointMs: null,
  podReadyMs: null,
  redundantMs: null,
};
const record = (id: string, timeline: Partial<FaultTimeline>): FaultRecord => ({
  id,
  name: 'master-delete',
  hold: 'auto',
  target: victim,
  mode: 'promoted',
  timeline: { ...never, ...timeline },
  predictedMs: null,
  oldIp: null,
  newIp: null,
});
/** The nth of a campaign in which the election takes 100 ms longer each time. */
const slower = (number: number) =>
  record(`f${number}`, {
    lastAckMs: number * 10_000,
    stoppedMs: number * 10_000 + 500,
    suspectedMs: number * 10_000 + 2500,
    failedMs: number * 10_000 + 3000,
    promotedMs: number * 10_000 + 3000 + 100 * number,
    firstAckMs: number * 10_000 + 3100 + 100 * number,
  });

describe('the stages of failovers', () => {
  const samples = stageSamples([1, 2, 3, 4].map(slower));
  test('mean, spread and trend of each', () => {
    expect(stageStatistics([samples])).toEqual([
      { stage: 'suspected', count: 4, meanMs: 2000, spreadMs: 0, trendMs: 0 },
      { stage: 'failed', count: 4, meanMs: 500, spreadMs: 0, trendMs: 0 },
      { stage: 'promoted', count: 4, meanMs: 250, spreadMs: 129, trendMs: 100 },
      { stage: 'served', count: 4, meanMs: 100, spreadMs: 0, trendMs: 0 },
      { stage: 'silence', count: 4, meanMs: 3350, spreadMs: 129, trendMs: 100 },
    ]);
  });
  test('what did not happen is no sample, and a hole does not shift the trend', () => {
    const holed = stageSamples([slower(1), record('f2', {}), slower(3), slower(4)]);
    const promoted = stageStatistics([holed]).find(({ stage }) => stage === 'promoted');
    expect(promoted).toMatchObject({ count: 3, trendMs: 100 });
    expect(stageStatistics([stageSamples([record('f1', {})])])).toEqual([]);
  });
  test('victims of one fault are one failover, the first of them', () => {
    const twice = [slower(1), { ...slower(1), timeline: { ...never } }, slower(2)];
    expect(stageSamples(twice).find(({ stage }) => stage === 'silence')?.samples).toEqual([
      { number: 1, ms: 3200 },
      { number: 2, ms: 3300 },
    ]);
  });
  test('two have no trend, nor have several runs together', () => {
    const two = stageStatistics([stageSamples([slower(1), slower(2)])]);
    const runs = stageStatistics([samples, samples]);
    for (const { trendMs } of [...two, ...runs]) expect(trendMs).toBeNull();
    expect(runs[0]?.count).toBe(8);
  });
  test('formats one readable line per stage', () => {
    const statistics = {
      confidence: 0.95,
      failovers: 4,
      red: { count: 0, of: 4, upper: 0.5 },
      lossy: { count: 0, of: 4, upper: 0.5 },
      outageMs: { p50: null, p95: null, max: null },
      stages: stageStatistics([samples]),
    };
    expect(statisticsLines(statistics).at(-1)).toBe(
      'from the last write to the next one: mean 3.4s ± 129ms (4 samples); each time 100ms longer',
    );
  });
});

test('a run’s only failover is kept as a sample, and its fault has a verdict', () => {
  const run = judge();
  const silence = run.trials.stages?.find(({ stage }) => stage === 'silence');
  expect(silence?.samples).toHaveLength(1);
  expect(run.faults[0]?.verdict).toBe('pass');
});

test('a stage is there only if both of its ends were seen', () => {
  expect(stageSamples([record('f1', { stoppedMs: 100, suspectedMs: 300 })])).toEqual([
    { stage: 'suspected', samples: [{ number: 1, ms: 200 }] },
  ]);
});

test('two samples are enough for a mean and a spread, and one is not', () => {
  expect(stageStatistics([stageSamples([slower(1)])])).toEqual([]);
  expect(stageStatistics([stageSamples([slower(1), slower(2)])])[2]).toMatchObject({
    meanMs: 150,
    spreadMs: 71,
  });
});
