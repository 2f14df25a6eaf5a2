import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../src/model/fault.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { check } from '../judging.ts';
import { proven } from '../proven.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, plan, ranges, victim } from '../script-plan.ts';
import { at, initial, request } from '../small-index.ts';
import { inSteps, mustFail, type Stage, stage } from './small-plan.ts';

const judged = (events: readonly RunEvent[], asked = plan, operations: Operation[] = []) =>
  evaluate({ plan: asked, topology: 'cluster', events: proven(events), operations });
const fault = (ms: number, change: Partial<Stage> = {}) =>
  (['inject', 'injected', 'landed'] as const).map((name) => stage(ms, name, change));
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const cluster = [0, 1, 2, 3, 4, 5].flatMap((index) => [
  at(0, { kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) }),
  at(0, viewEvent(index, 0, now, undefined)),
]);
/** A canary that was planted, and of which the last read got nothing. */
const canary = (error: string | null) => {
  const read = { kind: 'canary', purpose: 'canary', seed: 'redis-1', key: 'c0' } as const;
  const same = { ...read, expected: 'x', owner: null };
  return [
    at(0, { ...same, stage: 'before', value: 'x', error: null }),
    at(3000, { ...same, stage: 'after', value: null, error }),
  ];
};

describe('a run that ended early', () => {
  const broken = at(1, { kind: 'broken', message: 'no master' });
  const uncountable = at(2, { kind: 'uncountable', message: 'no page counts' });

  test('by an error lists its failures as reasons, but not its inconclusive checks', () => {
    const error = at(9, { kind: 'infrastructure', message: 'the node is gone' });
    const { reasons } = judged([broken, stage(5, 'inject'), error]);
    expect(reasons.map((text) => text.split(':')[0])).toEqual([
      'the node is gone',
      'topology-formed',
    ]);
  });
  test('at an outside master is inconclusive, says that first, and fails no check', () => {
    const outside = at(2, { kind: 'outside-master', address: '192.0.2.1:6379', message: 'left' });
    for (const result of [
      judged([broken, outside]),
      judged([broken, outside], mustFail('topology-formed')),
    ]) {
      expect(result).toMatchObject({
        verdict: 'inconclusive',
        reasons: ['left'],
        outsideMasters: ['192.0.2.1:6379'],
      });
      expect(result.findings.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
    }
  });
  test('with nothing to count is inconclusive and says that first, unless a check failed', () => {
    const { verdict, reasons } = judged([uncountable]);
    expect([verdict, reasons[0]]).toEqual(['inconclusive', 'no page counts']);
    expect(judged([broken, uncountable]).verdict).toBe('fail');
  });
  test('with the expected failure passes only if it gave the set-up up', () => {
    const asked = mustFail('topology-formed');
    expect(judged([broken], asked).verdict).toBe('pass');
    const unformed = at(1, { kind: 'formed', ok: false, by: 'tool', detail: 'no master' });
    const { verdict, reasons } = judged([unformed], asked);
    expect([verdict, reasons[0]]).toEqual(['inconclusive', 'the run ended after 0 of 1 faults']);
  });
});

test('exporters are judged from the first fault on', () => {
  const exporter = { pod: 'redis-0', uid: 'uid-0', container: 'exporter', faultId: 'f1' };
  const answer = { up: true, role: 'master', asked: 1, error: null };
  const said = at(0, { kind: 'metrics', stage: 'before', ...exporter, ...answer });
  const ids = (...events: RunEvent[]) => judged(events).findings.map(({ id }) => id);
  expect(ids(said)).not.toContain('metrics');
  expect(ids(said, stage(1, 'inject'))).toContain('metrics');
});

test('a fault has the verdict of its own checks, and of those of a fault that it overlaps', () => {
  const events = [...cluster, ...fault(100), stage(3000, 'inject', { faultId: 'f2' })];
  const requests = [0, 2e6].map((startUs, n) => request({ id: `o${n}`, startUs, value: n + 1 }));
  const refused = Array.from({ length: 19 }, (_, n) =>
    request({ id: `r${n}`, startUs: (n + 1) * 1e5, outcome: 'rejected', value: null }),
  );
  const verdicts = (overlap: boolean) => {
    const strict = { ...inSteps({}, { overlap }), assert: { ...plan.assert, outageBudgetMs: 50 } };
    return judged(events, strict, [...requests, ...refused]).faults.map(({ verdict }) => verdict);
  };
  expect(verdicts(false)).toEqual(['fail', 'inconclusive']);
  expect(verdicts(true)).toEqual(['fail', 'fail']);
});

describe('where nothing failed, a check that got no answer', () => {
  test('is not excused by a fault that is merely not claimed', () => {
    const run = judged([...cluster, ...fault(100, { name: 'all-delete' }), ...canary('timeout')]);
    expect(check(run, 'data-kept').unanswered).toBe(true);
    expect(check(run, 'data-kept').expectedRed).toBeUndefined();
  });
  test('is excused by a fault that breaks it by design', () => {
    const run = judged([
      ...cluster,
      ...fault(100, { name: 'delete-with-claim' }),
      ...canary('timeout'),
    ]);
    expect(check(run, 'one-owner')).toMatchObject({ verdict: 'inconclusive', expectedRed: true });
  });
});

describe('the cause of a loss', () => {
  const promoted = at(200, viewEvent(3, 0, { ...now, promoted: true }, undefined));
  const unseen: FaultTarget = {
    ...victim,
    pod: 'x',
    uid: 'x',
    nodeId: 'x',
    role: 'slave',
    slots: [],
  };
  const ofTwo = [...cluster, ...fault(100, { targets: [victim, unseen] }), promoted];

  test('is an empty replica if one of the victims was replaced and its data is gone', () => {
    const { cause } = check(judged([...ofTwo, ...canary(null)]), 'data-kept');
    expect(cause?.id).toBe('empty-replica-promoted');
  });
  test('is not a promotion after another fault than the one that took the data', () => {
    const next = { ...victim, pod: 'redis-1', uid: 'uid-1', nodeId: idOf(1), slots: [ranges[1]] };
    const events = [...ofTwo, ...fault(2000, { faultId: 'f2', targets: [next] }), ...canary(null)];
    expect(check(judged(events), 'data-kept').cause?.id).toBe('master-restarted-empty');
  });
  test('is a hand-over if one of the victims still ran when it was replaced', () => {
    const hits = { key: 'hits', owner: 'x' };
    const events = [
      ...ofTwo,
      at(0, initial('hits', 100)),
      at(1000, { kind: 'pod-gone', name: victim.pod, uid: victim.uid }),
      at(2000, { kind: 'ledger', ...hits, offset: 0, entries: ['a'], last: true }),
      at(2000, { kind: 'counter-read', ...hits, stage: 'after', value: 1, error: null }),
    ];
    const run = judged(events, plan, [request(), request({ id: 'b', startUs: 500_000, value: 2 })]);
    expect(check(run, 'counter-continuity').cause?.id).toBe('handover-without-write-pause');
  });
});
