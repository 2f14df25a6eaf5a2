import { describe, expect, test } from 'vitest';
import { type RunIndex, worldAt } from '../../../../src/checker/run-index.ts';
import {
  runsOf,
  violationSpans,
  violationsOfCheck,
} from '../../../../src/checker/structure/violation-spans.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import { expectationOf } from '../../../../src/topology/cluster/expectation.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, runIndexOf } from '../small-index.ts';

/** Six pods that are seen from 1 s on, and what comes then. */
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const pods = [0, 1, 2, 3, 4, 5];
const podAt = (ms: number, index: number, change: Partial<PodState> = {}): RunEvent =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), ...change } });
const seenAt = (ms: number, index: number): RunEvent =>
  at(ms, viewEvent(index, ms, now, undefined));
const lostAt = (ms: number, index: number): RunEvent =>
  at(
    ms,
    viewEvent(index, ms, now, () => null),
  );
const formed = pods.flatMap((index) => [podAt(1000, index), seenAt(1000, index)]);

const over = (fromMs: number, toMs: number, ...more: RunEvent[]) =>
  overWith({}, fromMs, toMs, ...more);
const overWith = (change: Partial<RunIndex>, fromMs: number, toMs: number, ...more: RunEvent[]) => {
  const run = { ...runIndexOf([...formed, ...more]), ...change };
  const start = worldAt(run.events, fromMs * 1000 - 1);
  const span = { fromUs: fromMs * 1000, toUs: toMs * 1000 };
  return violationSpans(run, span, start, expectationOf(worldAt(run.events, 1e6))).map(
    ({ fromUs, toUs, violations, blind }) =>
      [fromUs / 1000, toUs / 1000, violations.map(({ code }) => code).join(' '), blind] as const,
  );
};

describe('violation spans', () => {
  test('a quiet period is one span', () => {
    expect(over(2000, 9000)).toEqual([[2000, 9000, '', false]]);
  });
  test('an event that changes no violation does not end a span', () => {
    const told = at(4000, { kind: 'endpoint', service: 'redis', addresses: [] });
    const note = at(4500, { kind: 'note', text: 'hm' });
    expect(over(2000, 9000, podAt(3000, 1), told, note)).toEqual([[2000, 9000, '', false]]);
  });
  test('a span ends where a violation appears or clears', () => {
    expect(over(2000, 9000, lostAt(4000, 1), seenAt(6000, 1))).toEqual([
      [2000, 4000, '', false],
      [4000, 6000, 'no-answer', false],
      [6000, 9000, '', false],
    ]);
  });
  test('a span ends where one violation replaces another', () => {
    const swapped = [lostAt(4000, 1), seenAt(6000, 1), lostAt(6000, 2)];
    expect(over(2000, 9000, ...swapped)).toEqual([
      [2000, 4000, '', false],
      [4000, 6000, 'no-answer', false],
      [6000, 9000, 'no-answer', false],
    ]);
  });
  test('include an event at the start, and do not count earlier ones again', () => {
    expect(over(4000, 9000, lostAt(4000, 1))).toEqual([[4000, 9000, 'no-answer', false]]);
    expect(over(5000, 9000, lostAt(4000, 1), seenAt(4500, 1))).toEqual([[5000, 9000, '', false]]);
  });
  test('include an event at the end, and no later ones', () => {
    const atTheEnd = over(2000, 9000, lostAt(9000, 1));
    expect(atTheEnd).toEqual([
      [2000, 9000, '', false],
      [9000, 9000, 'no-answer', false],
    ]);
    expect(over(2000, 9000, lostAt(9000.001, 1))).toEqual([[2000, 9000, '', false]]);
  });
  test('mark an observer gap only when all pods are ready and none answers', () => {
    const lost = pods.map((index) => lostAt(4000, index));
    expect(over(4000, 9000, ...lost)[0]?.[3]).toBe(true);
    expect(over(4000, 9000, ...lost.slice(1))[0]?.[3]).toBe(false);
    const unready = podAt(4000, 3, { ready: false });
    expect(over(4000, 9000, ...lost, unready)[0]?.[3]).toBe(false);
    const ended = pods.map((index) =>
      at(4000, { kind: 'pod-gone', name: '', uid: `uid-${index}` }),
    );
    expect(over(4000, 9000, ...ended)[0]?.[3]).toBe(false);
    expect(over(4000, 9000, ...ended.slice(1), lostAt(4000, 0))[0]?.[3]).toBe(true);
    expect(over(2000, 9000, ...lost).map(([, , , blind]) => blind)).toEqual([false, true]);
    expect(over(5000, 9000, ...lost)[0]?.[3]).toBe(true);
  });
});

describe('without poll coverage', () => {
  const span = (fromMs: number, toMs: number) => ({ fromUs: fromMs * 1000, toUs: toMs * 1000 });
  const servers = new Map([
    ['uid-1', [span(5000, 7000)]],
    ['uid-2', [span(4000, 6000)]],
  ]);
  test('a server is unknown, whatever its last view says', () => {
    const proof = { servers, pods: [], observer: [] };
    expect(overWith({ gaps: proof }, 2000, 9000, lostAt(4500, 3), seenAt(6500, 3))).toEqual([
      [2000, 4000, '', false],
      [4000, 4500, 'unobserved', false],
      [4500, 5000, 'unobserved no-answer', false],
      [5000, 6000, 'unobserved unobserved no-answer', false],
      [6000, 6500, 'unobserved no-answer', false],
      [6500, 7000, 'unobserved', false],
      [7000, 9000, '', false],
    ]);
    expect(overWith({ gaps: proof }, 7000, 9000)).toEqual([[7000, 9000, '', false]]);
    expect(overWith({ gaps: null }, 2000, 9000)).toEqual([[2000, 9000, '', false]]);
  });
  test('a gap in the pod listings overrides other violations', () => {
    const proof = { servers, pods: [span(4000, 8000)], observer: [] };
    expect(overWith({ gaps: proof }, 2000, 8000, lostAt(4500, 3))).toEqual([
      [2000, 4000, '', false],
      [4000, 8000, 'unobserved', false],
      [8000, 8000, 'no-answer', false],
    ]);
  });
});

test('merges adjacent spans with the same judgement', () => {
  const part = (fromUs: number, toUs: number, pod: string) => ({
    fromUs,
    toUs,
    blind: false,
    violations: [
      {
        check: 'ip-rewrite' as const,
        code: 'own-address' as const,
        pod,
        violation: { kind: 'no-own-line', pod } as const,
      },
    ],
  });
  const parts = [part(0, 1, 'a'), part(1, 2, 'a'), part(2, 3, 'b')];
  expect(runsOf(parts, ({ violations }) => violations[0]?.pod)).toEqual([
    { fromUs: 0, toUs: 2, value: 'a' },
    { fromUs: 2, toUs: 3, value: 'b' },
  ]);
  expect(runsOf([], () => true)).toEqual([]);
  expect(parts.map((stretch) => violationsOfCheck(stretch, 'ip-rewrite').length)).toEqual([
    1, 1, 1,
  ]);
  expect(parts.map((stretch) => violationsOfCheck(stretch, 'slots-covered').length)).toEqual([
    0, 0, 0,
  ]);
});
