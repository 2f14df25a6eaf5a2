import { describe, expect, test } from 'vitest';
import {
  hasTakenOver,
  isHandedOver,
  momentsOf,
  timelineOf,
} from '../../../../../src/checker/availability/timeline.ts';
import type { IndexedFault } from '../../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import {
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../../topology/replication-world.ts';
import { request } from '../../small-index.ts';
import {
  masterAt,
  noPromotion,
  probeAt,
  seenAt,
  sentinelFault,
  sentinelIndex,
  unseenMoments,
} from './sentinel-index.ts';

/** Goal: the moments of a master that hands over, or that Sentinels replace. Times are ms. */
const timeline = (
  events: readonly RunEvent[],
  fault: Partial<IndexedFault> = {},
  servedMs: readonly number[] = [],
) => {
  const operations = servedMs.map((ms) =>
    request({ id: `${ms}`, startUs: ms * 1000 - 1000, endUs: ms * 1000 }),
  );
  return timelineOf(momentsOf(sentinelIndex(events, operations), sentinelFault(fault), []));
};
const exit = seenAt(20_000, unreachable(serverView(0, null)));
const promoted = (ms: number) => seenAt(ms, serverView(1, null));
const outage = (fromMs: number, toMs: number) => [probeAt(fromMs, false), probeAt(toMs, true)];
const early = outage(12_000, 14_000);

describe('of a master that exits at 20 s, failed writes of the observer', () => {
  test.each<[string, RunEvent[], number | null, number | null]>([
    ['are the outage if a promotion ended them', [...early, promoted(13_000)], 11_900, 14_000],
    ['also one seen as they began', [...early, promoted(12_000)], 11_900, 14_000],
    ['also one seen a look after they ended', [...early, promoted(14_500)], 11_900, 14_000],
    ['are none without a promotion', early, null, null],
    ['are none well after the promotion', [...early, promoted(10_500)], null, null],
    ['are none well before the promotion', [...early, promoted(18_000)], null, null],
    ['are the outage if they last until the exit', outage(12_000, 20_000), 11_900, 20_000],
    ['are the outage if they never end', [probeAt(12_000, false)], 11_900, null],
    [
      'between hand-over and exit change nothing',
      [...early, promoted(13_000), ...outage(17_000, 18_000)],
      11_900,
      14_000,
    ],
    [
      'after the exit count instead of the hand-over',
      [...early, promoted(13_000), ...outage(21_000, 25_000)],
      20_900,
      25_000,
    ],
  ])('%s', (_, events, lastAckMs, firstAckMs) => {
    expect(timeline([exit, ...events])).toMatchObject({ lastAckMs, firstAckMs });
  });
});

test('without an exit the first failed writes are the outage, but never that of a replica', () => {
  expect(timeline(early).firstAckMs).toBe(14_000);
  expect(timeline(early, { targets: [masterAt(2, { role: 'slave' })] }).firstAckMs).toBeNull();
});

describe('requests succeed again', () => {
  const servedMs = [1, 11_800, 14_100, 19_000, 21_000, 23_000, 24_000];
  test.each<[string, RunEvent[], number | null]>([
    ['after a hand-over, long before the exit', [exit, ...early, promoted(13_000)], 14_100],
    ['after the exit if the outage lasted until then', [exit, ...outage(12_000, 20_000)], 21_000],
    ['after the first of two equally long waits', [exit, ...outage(12_000, 23_500)], 21_000],
    ['at no moment without an exit or an outage', [], null],
  ])('%s', (_, events, ms) => {
    expect(timeline(events, {}, servedMs).firstOkMs).toBe(ms);
  });
});

test('a new master is not a promotion in a reshard, or in a topology without failover', () => {
  const events = [promoted(13_000)];
  expect(timeline(events).promotedMs).toBe(13_000);
  expect(timeline(events, { name: 'reshard' }).promotedMs).toBeNull();
  const run = { ...sentinelIndex(events), ...noPromotion };
  expect(momentsOf(run, sentinelFault(), []).promotedUs).toBeNull();
});

test('four Sentinels have switched when the third names the new master', () => {
  const before = worldOf(0, { sentinels: [sentinelView(3, 0)] });
  const naming = [0, 1, 2, 3].map((index) => seenAt(14_000 + index, sentinelView(index, 1)));
  expect(timeline([promoted(13_000), ...naming], { before }).switchedMs).toBe(14_002);
});

test.each([
  [1e6, 1_500_001, true],
  [1e6, 1_500_000, false],
  [null, 2e6, false],
  [1e6, null, false],
])('promoted at %s µs, stopped at %s µs: handed over is %s', (promotedUs, stoppedUs, is) => {
  expect(isHandedOver({ ...unseenMoments, promotedUs, stoppedUs })).toBe(is);
});

test.each([
  [1_500_000, 1e6, true],
  [1_500_001, 1e6, false],
  [1e6, null, true],
  [null, 1e6, false],
])('promoted at %s µs, writable at %s µs: taken over is %s', (promotedUs, firstAckUs, is) => {
  expect(hasTakenOver({ ...unseenMoments, promotedUs, firstAckUs })).toBe(is);
});

test.each(['no-answer', 'unobserved'] as const)(
  'replicas are not back while a pod is %s',
  (code) => {
    const some = { pod: null, violation: { kind: 'no-master' } } as const;
    const short = { ...some, check: 'replication-restored', code: 'replication' } as const;
    const hidden = { ...some, check: 'topology-converged', code } as const;
    const parts = [[short], [hidden], []].map((violations, us) => ({
      fromUs: us,
      toUs: us + 1,
      violations,
      blind: false,
    }));
    expect(momentsOf(sentinelIndex(), sentinelFault(), parts).redundantUs).toBe(2);
  },
);

describe('a connection that is closed at 12 s', () => {
  const closed = seenAt(12_000, { ...unreachable(serverView(0, null)), error: 'closed' });
  test('is no exit when the same process answers again', () => {
    expect(timeline([closed, seenAt(12_100, serverView(0, 1)), exit]).stoppedMs).toBe(20_000);
  });
  test('is the exit when another process answers next', () => {
    const restarted = { ...serverView(7, null), pod: 'redis-0', uid: 'uid-0' };
    expect(timeline([closed, seenAt(12_100, restarted), exit]).stoppedMs).toBe(12_000);
  });
});
