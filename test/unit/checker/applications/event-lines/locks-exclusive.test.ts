import { describe, expect, it } from 'vitest';
import { check, failedChecks } from '../../judging.ts';
import { gap, judgeLines, type LineOptions, type Printed, turns } from './printed.ts';

const exclusive = (lines: readonly Printed[], options: LineOptions = {}) =>
  check(judgeLines([...turns(), ...lines], options), 'locks-exclusive');

const first: Printed = [30_000, 'locker-0', 'acquired', 'mail', 2000];
const second = (ms: number): Printed[] => [
  [ms, 'locker-1', 'acquired', 'mail', 2000],
  [ms + 1, 'locker-1', 'released', 'mail'],
];
const twoNodes = (errorUs: number | null): LineOptions => ({
  clocks: [0, 1].map(() => ({ errorUs, withinUs: 1000 })),
  clockOf: (pod) => Number(pod.at(-1)),
});

describe('locks-exclusive', () => {
  it('passes holders that take turns', () => {
    const { eventLines, verdict } = judgeLines(turns());
    expect(verdict).toBe('pass');
    expect(eventLines?.locks).toEqual({ grants: 412, overlaps: 0 });
  });

  it('gives no pass for a lock that was used only before the fault', () => {
    const finding = check(judgeLines(turns().filter(([ms]) => ms < 12_100)), 'locks-exclusive');
    expect(finding).toMatchObject({
      verdict: 'inconclusive',
      doubt: 'unobserved',
      subjects: [{ kind: 'worker', name: 'Deployment/locker' }],
    });
  });

  it('fails for a second grant, with both holders and their times', () => {
    const result = judgeLines([...turns(), first, ...second(31_000)]);
    expect(failedChecks(result)).toEqual(['locks-exclusive']);
    expect(check(result, 'locks-exclusive')).toMatchObject({
      headline: 'A lock had two holders at once',
      cause: { id: 'lock-granted-twice' },
      evidence: [
        '31.000 s locker-1 (p) acquired mail, which locker-0 (p) held from 30.000 s until its lease ended 1.0s later',
      ],
    });
  });

  it('does not put an overlap before any fault down to the failover', () => {
    const lines: Printed[] = [[12_000, 'locker-0', 'acquired', 'mail', 2000], ...second(13_000)];
    expect(exclusive(lines).cause?.id).toBe('lock-not-exclusive');
  });

  it('ends a hold at its release or with its lease, even if the release comes later', () => {
    const releasedAt = (ms: number): Printed => [ms, 'locker-0', 'released', 'mail'];
    expect(exclusive([first, releasedAt(30_500), ...second(31_000)]).verdict).toBe('pass');
    expect(exclusive([first, releasedAt(40_000), ...second(32_100)]).verdict).toBe('pass');
  });

  it('takes another acquired of the holder for a renewal', () => {
    const renewal: Printed = [31_500, 'locker-0', 'acquired', 'mail', 2000];
    expect(exclusive([first, renewal]).verdict).toBe('pass');
    expect(exclusive([first, renewal, ...second(33_000)]).verdict).toBe('fail');
  });

  it('holds a lock without a lease until its release', () => {
    const forever: Printed = [30_000, 'locker-0', 'acquired', 'mail'];
    expect(exclusive([forever, ...second(80_000)]).verdict).toBe('fail');
  });

  it('allows for the error of two clocks, but sees a short hold well inside another', () => {
    expect(exclusive([first, ...second(31_950)], twoNodes(30_000)).verdict).toBe('pass');
    expect(exclusive([first, ...second(31_950)], twoNodes(20_000)).verdict).toBe('fail');
    expect(exclusive([first, ...second(31_000)], twoNodes(30_000)).verdict).toBe('fail');
  });

  it('decides nothing between clocks that were not measured', () => {
    expect(exclusive([], twoNodes(null)).verdict).toBe('inconclusive');
    expect(exclusive([first, ...second(31_000)], twoNodes(null)).verdict).toBe('inconclusive');
  });

  it('is inconclusive only where missing lines could change the result', () => {
    const twice = [first, ...second(31_000)];
    const missing = (fromMs: number): LineOptions => ({
      flaws: [gap('locker', fromMs, fromMs + 200)],
    });
    expect(exclusive([], missing(60_000)).verdict).toBe('inconclusive');
    expect(exclusive(twice, missing(30_200)).verdict).toBe('inconclusive');
    expect(exclusive(twice, missing(60_000)).verdict).toBe('fail');
  });
});
