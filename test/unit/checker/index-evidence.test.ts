import { describe, expect, test } from 'vitest';
import { openLedgers } from '../../../src/checker/counter/ledgers.ts';
import { historyOf } from '../../../src/checker/history.ts';
import { indexEvidence } from '../../../src/checker/index-evidence.ts';
import { during, faultOfOperation, isExisting, worldAt } from '../../../src/checker/run-index.ts';
import type { PhaseName } from '../../../src/model/event/lifecycle.ts';
import type { EventBody, RunEvent } from '../../../src/model/event.ts';
import type { PodState } from '../../../src/model/kube/pod.ts';
import { podState, viewEvent } from './script-cluster.ts';
import { ipOf, plan, victim } from './script-plan.ts';
import { at, initial, request, runIndexOf } from './small-index.ts';

type FaultBody = Extract<EventBody, { kind: 'fault' }>;
const stage = (ms: number, name: FaultBody['stage'], change: Partial<FaultBody> = {}): RunEvent =>
  at(ms, {
    kind: 'fault',
    faultId: 'f1',
    name: 'master-delete',
    hold: 'auto',
    stage: name,
    targets: [],
    predicted: null,
    detail: name,
    ...change,
  });
const phase = (ms: number, name: PhaseName, edge: 'begin' | 'end' = 'begin'): RunEvent =>
  at(ms, { kind: 'phase', name, edge });
const note = (ms: number): RunEvent => at(ms, { kind: 'note', text: 'hm' });
const pod = (ms: number, change: Partial<PodState> = {}, part: 'redis' | 'app' = 'redis') =>
  at(ms, { kind: 'pod', part, pod: { ...podState(0, ipOf(0)), ...change } });

describe('the index of a fault', () => {
  const told = (...events: RunEvent[]) => runIndexOf(events).faults;
  const first = (...events: RunEvent[]) => {
    const [fault] = told(...events);
    if (!fault) throw new Error('a fault was told');
    return fault;
  };
  test('takes its timestamps from its stages', () => {
    const other = { ...victim, pod: 'redis-9' };
    const fault = first(
      stage(10, 'inject'),
      stage(20, 'injected', { targets: [victim], predicted: { lowMs: 1, highMs: 2 } }),
      stage(30, 'landed', { targets: [other], predicted: { lowMs: 3, highMs: 4 } }),
      stage(40, 'release'),
      stage(50, 'released'),
      note(60),
    );
    expect(fault).toMatchObject({
      id: 'f1',
      name: 'master-delete',
      hold: 'auto',
      held: true,
      targets: [victim],
      predicted: { lowMs: 3, highMs: 4 },
      beginUs: 10_000,
      injectedUs: 20_000,
      landing: { landed: true, detail: 'landed' },
      releaseUs: 40_000,
      releasedUs: 50_000,
      endUs: 60_000,
    });
  });
  test('has nothing of what did not happen', () => {
    expect(first(stage(10, 'inject', { hold: 'none' }))).toMatchObject({
      held: false,
      targets: [],
      predicted: null,
      injectedUs: null,
      landing: null,
      releaseUs: null,
      releasedUs: null,
      endUs: 10_000,
    });
    expect(first(stage(10, 'inject'), stage(50, 'released')).releaseUs).toBe(50_000);
  });
  test('is held until a release, unless the recovery began without one', () => {
    const inject = stage(10, 'inject');
    expect(first(inject, note(99)).held).toBe(true);
    expect(first(inject, phase(50, 'recover'), note(99)).held).toBe(false);
    expect(first(inject, phase(10, 'recover'), note(99)).held).toBe(false);
    expect(first(inject, note(50), phase(50, 'recover')).held).toBe(false);
    expect(first(phase(9, 'recover'), inject, note(99)).held).toBe(true);
    expect(first(inject, phase(50, 'recover', 'end'), note(99)).held).toBe(true);
    expect(first(inject, phase(50, 'heal'), note(99)).held).toBe(true);
    expect(first(inject, stage(40, 'release'), phase(50, 'recover')).held).toBe(true);
    expect(first(stage(10, 'inject', { hold: 'none' }), stage(40, 'release')).held).toBe(false);
  });
  test('is a miss when any target reports a miss, with that target’s detail', () => {
    const landing = (...stages: RunEvent[]) => first(stage(10, 'inject'), ...stages).landing;
    expect(
      landing(stage(20, 'landed', { detail: 'a' }), stage(30, 'landed', { detail: 'b' })),
    ).toEqual({ landed: true, detail: 'a; b' });
    expect(
      landing(stage(20, 'landed', { detail: 'a' }), stage(30, 'missed', { detail: 'b' })),
    ).toEqual({ landed: false, detail: 'b' });
  });
  test('holds the state right before the fault and at its end', () => {
    const faults = told(
      pod(10),
      stage(10, 'inject'),
      pod(10, { uid: 'uid-1' }),
      stage(20, 'inject', { faultId: 'f2' }),
      pod(20, { uid: 'uid-2' }),
      pod(30, { uid: 'uid-3' }),
    );
    expect(faults.map(({ beginUs, endUs }) => [beginUs, endUs])).toEqual([
      [10_000, 20_000],
      [20_000, 30_000],
    ]);
    const uids = faults.map(({ before, after }) => [
      [...before.pods.keys()].join(' '),
      [...after.pods.keys()].join(' '),
    ]);
    expect(uids).toEqual([
      ['uid-0', 'uid-0 uid-1 uid-2'],
      ['uid-0 uid-1', 'uid-0 uid-1 uid-2 uid-3'],
    ]);
  });
  test('is held as its injection says, and confirmed only by targets that it hit', () => {
    const missed = stage(40, 'missed', { targets: [{ ...victim, uid: 'uid-1' }] });
    const fault = first(
      stage(10, 'inject'),
      stage(20, 'injected', { held: false }),
      stage(30, 'landed', { targets: [victim] }),
      missed,
    );
    expect([fault.held, [...fault.confirmed]]).toEqual([false, [victim.uid]]);
  });
  test.each([
    ['its phase', phase(5, 'inject'), true],
    ['a later phase', phase(25, 'inject'), false],
    ['the end of a phase', phase(5, 'inject', 'end'), false],
    ['another phase', phase(5, 'recover'), false],
    ["another fault's phase", { ...phase(5, 'inject'), faultId: 'f0' }, false],
  ])(
    'without its first stage counts as injected only after its own phase: %s',
    (_, event, begun) => {
      const times = begun
        ? { beginUs: 5000, injectedUs: 20_000 }
        : { beginUs: 20_000, injectedUs: null };
      expect(first(event, stage(20, 'injected'))).toMatchObject({ begun, ...times });
    },
  );
  test.each([
    ['restore', 'f1', 70_000],
    ['backup', 'f1', 50_000],
    ['restore', 'f2', 50_000],
  ])('with a %s in %s has its recovery timed from %i µs', (task, faultId, us) => {
    const job = at(70, { kind: 'drill-job', task, faultId });
    expect(first(stage(10, 'inject'), stage(50, 'released'), job).releasedUs).toBe(us);
  });
  test.each([
    ['its upgrade', {}, []],
    ['a refused upgrade', { refusal: 'invalid' }, [victim]],
    ['another upgrade', { faultId: 'f2' }, [victim]],
  ])('has the right targets where an operator spared the pod in %s', (_, change, targets) => {
    const rollout = {
      kind: 'rollout',
      faultId: 'f1',
      refusal: null,
      operator: { spared: [victim.uid] },
      ...change,
    };
    expect(first(stage(10, 'inject', { targets: [victim] }), at(20, rollout)).targets).toEqual(
      targets,
    );
  });
  test('expects what was there before', () => {
    const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
    const fault = first(
      pod(5),
      at(6, viewEvent(0, 6, now, undefined)),
      stage(10, 'inject'),
      note(20),
    );
    expect(fault.expectation.nodeCount).toBe(1);
    expect([...fault.expectation.ids.keys()]).toEqual(['redis-0']);
  });
});

describe('the index of a run', () => {
  test('ends with the last event before the report or the tear-down', () => {
    expect(runIndexOf([]).endUs).toBe(0);
    expect(runIndexOf([note(5), note(9)]).endUs).toBe(9000);
    expect(runIndexOf([note(5), phase(7, 'report'), note(9)]).endUs).toBe(5000);
    expect(runIndexOf([note(5), phase(7, 'dispose'), note(9)]).endUs).toBe(5000);
    expect(runIndexOf([note(5), phase(7, 'report', 'end'), note(9)]).endUs).toBe(9000);
    expect(runIndexOf([note(5), phase(7, 'audit'), note(9)]).endUs).toBe(9000);
    expect(runIndexOf([phase(7, 'report'), note(9)]).endUs).toBe(0);
  });
  test('ends with its window only if it injects nothing', () => {
    const endOf = (assertOnly) =>
      runIndexOf([phase(5, 'window', 'end'), note(9)], [], (p) => ({
        ...p,
        faults: { ...p.faults, assertOnly },
      })).endUs;
    expect([true, false].map(endOf)).toEqual([5000, 9000]);
  });
  test('ends before a measurement, and keeps only its own events from then on', () => {
    const linted = at(9, { kind: 'setting-finding' });
    const events = [pod(5), at(6, { kind: 'measuring' }), pod(7), note(8), linted];
    const run = indexEvidence({ plan, topology: 'cluster', events, operations: [] });
    expect([run.endUs, run.events.map(({ kind }) => kind)]).toEqual([
      5000,
      ['pod', 'measuring', 'note', 'setting-finding'],
    ]);
  });
  test.each([
    [{ key: 'hits', master: '0-5460' }, '0-5460', true],
    [{ key: 'hits', master: 'other' }, '0-5460', false],
    [{ key: 'cart', master: 'other' }, '0-5460', true],
    [{ key: 'hits' }, '0-5460', true],
    [{ key: 'hits' }, '5461-10922', false],
  ])('with the page %j has hits in shard %s: %s', (page, shard, covers) => {
    const run = runIndexOf([at(0, initial('hits', 100)), at(0, { kind: 'app', page })]);
    expect(run.covers(shard, 'hits')).toBe(covers);
  });
  test('keeps the time of an acknowledgement after two hours', () => {
    expect([...runIndexOf([], [request({ endUs: 7200e6 })]).acknowledgedUs('hits')]).toEqual([
      7200e6,
    ]);
  });
  test('includes both ends in the events of a period', () => {
    expect(during([1, 2, 3, 4].map(note), { beginUs: 2000, endUs: 3000 })).toEqual(
      [2, 3].map(note),
    );
  });
  test('puts a request down to the fault in which it ended, or to the nearest', () => {
    const requests = [5, 25, 99].map((ms) => request({ id: `o${ms}`, startUs: ms * 1000 }));
    const run = runIndexOf(
      [stage(10, 'inject'), stage(20, 'inject', { faultId: 'f2' }), note(30)],
      requests,
    );
    expect([0, 1, 2].map((index) => faultOfOperation(run, index).id)).toEqual(['f1', 'f2', 'f2']);
  });
  test.each([
    [true, true, true],
    [true, false, false],
    [false, true, false],
  ])(
    'with existing %s and assertOnly %s only looked at an existing set-up: %s',
    (existing, assertOnly, expected) => {
      expect(isExisting({ plan: { setup: { existing }, faults: { assertOnly } } })).toBe(expected);
    },
  );
  test('knows the node timeout from a pod, the plan, or Redis’s default', () => {
    const told = (nodeTimeoutMs: number | null): RunEvent =>
      at(5, {
        kind: 'snapshot',
        stage: 'before',
        faultId: 'f1',
        pod: 'redis-0',
        uid: 'uid-0',
        diskMyselfIp: null,
        diskNodes: [],
        announceIp: null,
        nodeTimeoutMs,
        error: null,
      });
    const timeout = (planned: number | null, ...events: RunEvent[]) =>
      runIndexOf(events, [], (p) => ({ ...p, setup: { ...p.setup, nodeTimeoutMs: planned } }))
        .timing.silenceMs;
    expect(timeout(5000, told(null), told(2000), told(3000))).toBe(2000);
    expect(timeout(5000, told(null))).toBe(5000);
    expect(timeout(null)).toBe(15_000);
  });
  test('has its load from the first start to the drain, or to the last start', () => {
    const some = [request({ startUs: 3000 }), request({ id: 'b', startUs: 5000 })];
    expect(runIndexOf([], []).load).toBeNull();
    expect(runIndexOf([], some).load).toEqual({ fromUs: 3000, toUs: 5000 });
    expect(runIndexOf([phase(9, 'drain')], some).load).toEqual({ fromUs: 3000, toUs: 9000 });
    expect(runIndexOf([phase(1, 'drain')], some).load).toEqual({ fromUs: 3000, toUs: 3000 });
  });
  test('knows each key once, sorted, with its acknowledged ends ascending', () => {
    const run = runIndexOf(
      [at(0, initial('z', 7)), at(0, initial('hits', 100))],
      [
        request({ id: 'a', startUs: 1, endUs: 9 }),
        request({ id: 'b', startUs: 2, endUs: 5 }),
        request({ id: 'c', startUs: 3, endUs: 6, outcome: 'rejected', value: null }),
        request({ id: 'd', startUs: 3, endUs: 7, key: 'b' }),
      ],
    );
    expect(run.keys).toEqual(['b', 'hits', 'z']);
    expect([...run.slotOf]).toEqual([
      ['z', 7],
      ['hits', 100],
    ]);
    expect([...run.acknowledgedUs('hits')]).toEqual([5, 9]);
    expect(run.acknowledgedUs('hits')).toBe(run.acknowledgedUs('hits'));
    expect([...run.acknowledgedUs('b')]).toEqual([7]);
    expect([...run.acknowledgedUs('z')]).toEqual([]);
  });
  test('takes ledgers and a history as they were read', () => {
    const history = historyOf([request()]);
    const ledgers = openLedgers(history);
    const run = indexEvidence({
      plan,
      topology: 'cluster',
      events: [],
      operations: history,
      ledgers,
    });
    expect(run.history).toBe(history);
    expect(run.ledgers).toBe(ledgers);
  });
  test('the state at a given time includes the events of that time', () => {
    const events = [pod(5), pod(6, { uid: 'uid-1' })];
    expect([4.999, 5, 6].map((ms) => worldAt(events, ms * 1000).pods.size)).toEqual([0, 1, 2]);
  });
});
