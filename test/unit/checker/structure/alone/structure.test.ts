import { describe, expect, test } from 'vitest';
import { judgeStructure } from '../../../../../src/checker/structure/structure.ts';
import type { Violation } from '../../../../../src/topology/state.ts';
import { span, stillFrom, us, wrongs } from './bare-story.ts';

const part = (from: number, to: number, ...violations: readonly Violation[]) => ({
  ...span(from, to),
  violations,
  blind: false,
});
const patience = {
  baseUs: 0,
  deadlineUs: us(60),
  contentUs: us(60),
  neededUs: us(10),
  relapseUs: us(5),
  standstills: [],
};

describe('after 20 s of green', () => {
  const judged = (rest: readonly ReturnType<typeof part>[], from: number, to: number) =>
    judgeStructure('topology-converged', [part(0, 20), ...rest], {
      ...patience,
      ...stillFrom(from, to),
    });
  test.each([
    [24.999999, 'inconclusive'],
    [25, 'fail'],
  ])('what a standstill excuses adds nothing to a wrong address until %d s: %s', (to, verdict) => {
    expect(judged([part(20, to, wrongs.address), part(to, 40, wrongs.link)], 30, 40).verdict).toBe(
      verdict,
    );
  });
  test.each([
    ['100 ms within it is', 21, 21.1, true],
    ['99 ms within it is not', 21, 21.099, undefined],
    ['5 s before it is not', 5, 10, undefined],
  ])('for a short relapse, a standstill of %s blamed', (_, from, to, expected) => {
    const { verdict, starved } = judged([part(20, 23, wrongs.link)], from, to);
    expect([verdict, starved]).toEqual(['inconclusive', expected]);
  });
  test('a pod that is not ready to the end is told with the standstill that excuses it', () => {
    expect(judged([part(20, 30, wrongs.unready)], 20, 24).observed).toContain(
      'stood still for 4.0s of it',
    );
  });
  test('such a pod is no matter of the other checks', () => {
    const parts = [part(0, 20), part(20, 20.5, wrongs.slots), part(20.5, 40, wrongs.unready)];
    expect(judgeStructure('slots-covered', parts, patience).verdict).toBe('pass');
  });
});

test('green that was watched too briefly is not put down to servers that did not answer', () => {
  const { verdict, unanswered } = judgeStructure('slots-covered', [part(0, 5)], patience);
  expect([verdict, unanswered]).toEqual(['inconclusive', undefined]);
});

describe('a run that took the recovery for over and ended at 20 s', () => {
  const wrong = { kind: 'too-many-masters', pods: ['a', 'b'], wanted: 1 } as const;
  const split = { ...wrongs.link, wrong };
  test.each([
    ['red for a second master during the last node timeout', 15, {}, 'fail'],
    ['undecided when that came later', 16, {}, 'inconclusive'],
    ['undecided on a machine that stood still', 15, stillFrom(5, 15), 'inconclusive'],
  ])('is %s', (_, from, change, verdict) => {
    const parts = [part(0, from, wrongs.link), part(from, 20, wrongs.link, split)];
    const watched = { ...patience, isWatchedOut: true, ...change };
    expect(judgeStructure('topology-converged', parts, watched).verdict).toBe(verdict);
  });
});
