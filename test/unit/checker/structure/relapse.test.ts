import { describe, expect, test } from 'vitest';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import { convergenceFindings, recoveryOf } from '../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { victim } from '../script-plan.ts';
import { faultStory } from '../small-story.ts';
import { bareStory, gapAt, overlapPlan, unlistedFrom, us, wrongFrom } from './bare-story.ts';

function judged(events: readonly RunEvent[], fault = faultStory(), change: Partial<RunIndex> = {}) {
  const run = bareStory(events, change);
  return convergenceFindings(run, fault, recoveryOf(run, fault))[0];
}

test.each([
  ['begins when the last is released', us(30)],
  ['does not begin while one is held', null],
])('the recovery from faults that overlap %s', (_, releasedUs) => {
  const faults = [faultStory(), faultStory({ id: 'f2', held: true, releasedUs })];
  expect(recoveryOf(bareStory([], { plan: overlapPlan, faults }), faultStory()).baseUs).toBe(
    releasedUs,
  );
});

test.each([
  [19, 'inconclusive'],
  [20, 'pass'],
])('the healthy period must last 10 s: from 10 s to %d s is %s', (end, verdict) => {
  expect(judged([], faultStory({ endUs: us(end) }))?.verdict).toBe(verdict);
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
    const events = [wrongFrom(10, 'link'), landed(11), last, wrongFrom(55)];
    expect(judged(events, faultStory(change))?.verdict).toBe(verdict);
  });

  describe('of a rollout that is calm for 15 s between its two pods', () => {
    const targets = [victim, { ...victim, pod: 'redis-1', uid: 'uid-1' }];
    const fault = faultStory({ name: 'rolling-restart', targets });
    const restart = (at: number) => [wrongFrom(at, 'link'), landed(at + 1), wrongFrom(at + 8)];
    const rollout = [...restart(10), ...restart(33)];
    test('the second restart is no relapse', () => {
      expect(judged(rollout, fault)?.verdict).toBe('pass');
      expect(recoveryOf(bareStory(rollout), fault).greenUs).toBe(us(41));
    });
    test('a violation after the last pod has recovered is one', () => {
      const relapse = [wrongFrom(60, 'link'), wrongFrom(68)];
      expect(judged([...rollout, ...relapse], fault)?.verdict).toBe('fail');
    });
    test('a last pod that never recovers fails', () => {
      expect(judged(rollout.slice(0, -1), fault)?.verdict).toBe('fail');
    });
  });
});

describe('without a poll right before the fault', () => {
  const fault = faultStory({ before: worldOf() });
  test.each([
    ['the pods', unlistedFrom(5, 11)],
    ['redis-1', gapAt('uid-1', 5, 11)],
  ])('of %s, a failure is inconclusive and a pass stays', (whom, gap) => {
    const finding = judged([wrongFrom(10, 'link')], fault, gap);
    expect(finding?.verdict).toBe('inconclusive');
    expect(finding?.observed).toContain(`no poll of ${whom} right before the fault; not healthy`);
    expect(judged([], fault, gap)?.verdict).toBe('pass');
  });
});
