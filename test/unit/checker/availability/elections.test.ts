import { describe, expect, test } from 'vitest';
import { electionsText } from '../../../../src/checker/availability/elections.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { sentinelTiming } from '../../../../src/topology/replication/timing.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';
import { seenAt, sentinelIndex, unseenMoments } from './victim/sentinel-index.ts';

/**
 * Goal: two Sentinels that each voted for themselves explain a promotion that came twice their failover timeout
 * late, and nothing else does. Method: the fault of a master, what the Sentinels said of its epoch, no more.
 */
describe('elections of Sentinels that failed', () => {
  const promotedMs = 74_000;
  const before = worldOf(0);
  const fault = indexedFault({ before, endUs: 200e6 });

  /** Told 1.5 s after the promotion, by one of them; before the fault it was 1. */
  const told = (epoch: number, afterMs = 1500, change: Partial<RunIndex> = {}) => {
    const view = sentinelView(1, 1, { configEpoch: epoch });
    const run: RunIndex = {
      ...runIndexOf([at(promotedMs + afterMs, { kind: 'view', view })]),
      topology: sentinelTopology,
      timing: sentinelTiming({ silenceMs: 2000, failoverTimeoutMs: 30_000, known: true }),
      ...change,
    };
    const moments = {
      promotedUs: promotedMs * 1000,
      stoppedUs: 10e6,
      backUs: null,
      firstAckUs: null,
      lastAckUs: null,
    };
    return electionsText(run, fault, moments, (givenMs) => givenMs >= 59_000);
  };

  test('an epoch more than the one that was won: one failed', () => {
    expect(told(3)).toContain('one election failed');
    expect(told(3)).toContain('up to 1m0s longer');
    expect(told(4)).toContain('2 elections failed');
  });

  test('the epoch of the election that was won explains nothing', () => {
    expect(told(2)).toBeNull();
    expect(told(1)).toBeNull();
  });

  test('an election long after the promotion explains nothing', () => {
    expect(told(3, 6000)).toBeNull();
  });

  test('a failed election does not excuse an outage when the plan sets a budget', () => {
    const { plan } = runIndexOf([]);
    const strict = { ...plan, assert: { ...plan.assert, outageBudgetMs: 5000 } };
    expect(told(3, 1500, { plan: strict })).toBeNull();
  });
});

test.each<[string, number[], number, string | undefined]>([
  ['is counted from the highest one before the fault', [1, 3], 20_000, 'one election'],
  ['is counted from that of a single Sentinel', [3], 20_000, 'one election'],
  ['tells nothing if none was known before', [], 20_000, undefined],
  ['counts from the very beginning of the fault', [3], 10_000, 'one election'],
  ['counts until 5 s after the promotion', [3], 25_000, 'one election'],
])('epoch 5 %s', (_, epochs, ms, failed) => {
  const views = epochs.map((configEpoch, index) => sentinelView(index, 0, { configEpoch }));
  const before = { ...emptyWorld, sentinels: new Map(views.map((view) => [view.uid, view])) };
  const run = sentinelIndex([seenAt(ms, sentinelView(0, 1, { configEpoch: 5 }))]);
  const text = electionsText(
    run,
    indexedFault({ before }),
    { ...unseenMoments, promotedUs: 20e6 },
    () => true,
  );
  expect(text?.split(' failed')[0]).toBe(failed);
});
