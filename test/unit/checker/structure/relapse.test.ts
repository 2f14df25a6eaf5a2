import { describe, expect, test } from 'vitest';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import { convergenceFindings, recoveryOf } from '../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, gapAt, overlapPlan, unlistedFrom, us, violationsFrom } from './bare-index.ts';

function judged(
  events: readonly RunEvent[],
  fault = indexedFault(),
  change: Partial<RunIndex> = {},
) {
  const run = bareIndex(events, change);
  return convergenceFindings(run, fault, recoveryOf(run, fault))[0];
}

test.each([
  ['begins when the last is released', us(30)],
  ['does not begin while one is held', null],
])('the recovery from faults that overlap %s', (_, releasedUs) => {
  const faults = [indexedFault(), indexedFault({ id: 'f2', held: true, releasedUs })];
  expect(recoveryOf(bareIndex([], { plan: overlapPlan, faults }), indexedFault()).baseUs).toBe(
    releasedUs,
  );
});

test.each([
  [19, 'inconclusive'],
  [20, 'pass'],
])('the healthy period must last 10 s: from 10 s to %d s is %s', (end, verdict) => {
  expect(judged([], indexedFault({ endUs: us(end) }))?.verdict).toBe(verdict);
});

describe('the deadline', () => {
  const landed = (seconds: number, faultId = 'f1'): RunEvent => ({
    atUs: us(seconds),
    kind: 'fault',
    faultId,
    name: 'master-delete',
    hold: 'none',
    stage: 'landed',
    targets: [],
    predicted: null,
    detail: '',
  });
  test.each([
    ['counts from when the last victim was gone', landed(30), {}, 'pass'],
    ['is not moved by the victim of another fault', landed(30, 'f2'), {}, 'fail'],
    [
      'counts from the release of a held victim',
      landed(30),
      { held: true, releasedUs: us(12) },
      'fail',
    ],
  ])('%s', (_, last, change, verdict) => {
    const events = [violationsFrom(10, 'link'), landed(11), last, violationsFrom(55)];
    expect(judged(events, indexedFault(change))?.verdict).toBe(verdict);
  });

  describe('of a rollout that is calm for 15 s between its two pods', () => {
    const targets = [victim, { ...victim, pod: 'redis-1', uid: 'uid-1' }];
    const fault = indexedFault({ name: 'rolling-restart', targets });
    const restart = (at: number) => [
      violationsFrom(at, 'link'),
      landed(at + 1),
      violationsFrom(at + 8),
    ];
    const rollout = [...restart(10), ...restart(33)];
    test('the second restart is no relapse', () => {
      expect(judged(rollout, fault)?.verdict).toBe('pass');
      expect(recoveryOf(bareIndex(rollout), fault).recoveredUs).toBe(us(41));
    });
    test('a violation after the last pod has recovered is one', () => {
      const relapse = [violationsFrom(60, 'link'), violationsFrom(68)];
      expect(judged([...rollout, ...relapse], fault)?.verdict).toBe('fail');
    });
    test('a last pod that never recovers fails', () => {
      expect(judged(rollout.slice(0, -1), fault)?.verdict).toBe('fail');
    });
  });
});

describe('without a poll right before the fault', () => {
  const fault = indexedFault({ before: worldOf() });
  test.each([
    ['the pods', unlistedFrom(5, 11)],
    ['redis-1', gapAt('uid-1', 5, 11)],
  ])('of %s, a failure is inconclusive and a pass stays', (whom, gap) => {
    const finding = judged([violationsFrom(10, 'link')], fault, gap);
    expect(finding?.verdict).toBe('inconclusive');
    expect(finding?.observed).toContain(`no poll of ${whom} right before the fault; not healthy`);
    expect(judged([], fault, gap)?.verdict).toBe('pass');
  });
});
