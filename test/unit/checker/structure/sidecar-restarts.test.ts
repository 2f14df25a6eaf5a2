import { describe, expect, test } from 'vitest';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import { withBystanders } from '../../../../src/checker/structure/bystanders.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { advance } from '../../../../src/topology/state.ts';
import { serverView, worldOf } from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  containerOf,
  endedWith,
  gapAt,
  overlapPlan,
  passedFinding,
  podAt,
  span,
  stallFrom,
  us,
  viewAt,
} from './bare-index.ts';

/** The fault aims at redis-0 from 10 s to 100 s; redis-3 replaces it. Recovery begins at 30 s and has lasted at 40 s. */
const fault = indexedFault({ before: worldOf(), after: worldOf() });
const judged = (
  events: readonly RunEvent[],
  change: Partial<RunIndex> = {},
  finding = passedFinding,
) => withBystanders(bareIndex(events, change), fault, finding, us(30));
const runs = (seconds: number, runId: string, index = 3, turn = 1): RunEvent => {
  const view = serverView(index, 0);
  const server = view.server && { ...view.server, runId };
  return { atUs: us(seconds), kind: 'view', view: { ...view, server }, turn };
};
const killed = [{ kind: 'others-killed' }];

describe('a takeover that no fault explains', () => {
  const until = (to: number) => ({
    takeovers: [{ ...span(5, to), pod: 'redis-1', node: 'b', text: 'replaced' }],
  });
  test.each([
    [9, undefined],
    [10, 'replaced'],
    [100, 'replaced'],
    [101, undefined],
  ])('is noted if it ended during the fault: at %d s', (to, note) => {
    expect(judged([], until(to)).risks?.[0]?.message).toBe(note);
  });
  test('leaves a failure as it is', () => {
    const finding = { ...passedFinding, verdict: 'fail' } as const;
    expect(judged([], until(50), finding)).toEqual(finding);
  });
});

describe('a bystander', () => {
  test.each(['pass', 'fail'] as const)(
    'that was killed while another crashed adds its symptom to a %s',
    (verdict) => {
      const events = [podAt(20, 1, endedWith(1)), podAt(21, 2, endedWith(137))];
      expect(judged(events, {}, { ...passedFinding, verdict })).toMatchObject({
        verdict: 'fail',
        symptoms: killed,
      });
    },
  );
  test('that was killed during a host stall is blamed on the machine', () => {
    expect(judged([podAt(20, 1, endedWith(137))], stallFrom(10, 20))).toMatchObject({
      verdict: 'inconclusive',
      starved: true,
    });
  });
  test('that was killed after a stall before the fault is reported with the stall’s length', () => {
    expect(judged([podAt(12, 1, endedWith(137))], stallFrom(0, 10)).observed).toContain('10.0s');
  });
  test('is called left running where one of two faults takes no server away', () => {
    const faults = [fault, indexedFault({ id: 'f2', name: 'dns' })];
    expect(judged([podAt(20, 1, endedWith(1))], { plan: overlapPlan, faults }).observed).toContain(
      'which the fault leaves running',
    );
  });
  test('whose containers restarted together is reported by the first', () => {
    expect(judged([podAt(20, 1, endedWith(1), endedWith(2, 1, 'exporter'))]).observed).toContain(
      'redis Error, exit code 1',
    );
  });
});

describe.each([
  ['a bystander', 1],
  ['a pod that came back', 3],
])('the restart of an exporter at 50 s in %s', (_, index) => {
  const uid = `uid-${index}`;
  const exporter = endedWith(1, 3, 'exporter');
  const first = runs(10, serverView(index, 0).server?.runId ?? '', index);
  const restart = [podAt(5, index, containerOf()), podAt(50, index, containerOf(), exporter)];
  const look = (seconds: number, change = {}): RunEvent => ({
    atUs: us(seconds),
    kind: 'looks',
    looks: [
      { uid: 'uid-9', turn: 1, agoUs: 0 },
      { uid, turn: 1, agoUs: 0, ...change },
    ],
  });
  const harmless = [first, ...restart, look(49), look(51)];
  test('is a note where the same server was seen later, whatever was missed before', () => {
    expect(judged(harmless, gapAt(uid, 12, 20))).toMatchObject({
      verdict: 'pass',
      risks: [{ id: 'unrelated-disruption', message: expect.stringContaining('exporter Error') }],
    });
  });
  test.each([
    ['the last look is no later than the restart', [first, look(51, { agoUs: us(1) })]],
    ['only another server was seen', [first, look(51, { uid: 'uid-2' })]],
    ['the view that the look confirms is missing', [first, look(51, { turn: 2 })]],
    ['the server was not seen before', [runs(51, 'any', index), look(52)]],
    ['a new server was seen only after the fault', [first, runs(101, 'second', index, 2)]],
  ])('is inconclusive where %s', (_, seen) => {
    const blind = indexedFault({ before: { ...worldOf(), views: new Map() } });
    const run = bareIndex([...restart, ...seen]);
    expect(withBystanders(run, blind, passedFinding, us(30)).verdict).toBe('inconclusive');
  });
  test('is inconclusive when the only later poll got no answer', () => {
    const view = { ...serverView(index, 0), status: 'unreachable', server: null } as const;
    expect(judged([first, ...restart, viewAt(51, view)]).verdict).toBe('inconclusive');
  });
  test.each([
    ['alone', []],
    ['after another', [podAt(43, 2, endedWith(137)), runs(44, 'other', 2)]],
  ])('is no crash of a server that a host stall had killed %s', (_, other) => {
    const kill = [podAt(45, index, endedWith(137)), runs(46, 'second', index, 2)];
    const later = [podAt(50, index, endedWith(137), exporter), look(51, { turn: 2 })];
    const events = [podAt(5, index, containerOf()), first, ...other, ...kill, ...later];
    expect(judged(events, stallFrom(15, 45)).verdict).toBe('inconclusive');
  });
  test('does not hide that the server restarts later', () => {
    expect(judged([...harmless, runs(70, 'second', index, 2)])).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('its run_id changed'),
    });
  });
  test('is not blamed for a later kill of the server', () => {
    const kill = [podAt(70, index, endedWith(137), exporter), runs(71, 'second', index, 2)];
    expect(judged([...harmless, ...kill, look(72, { turn: 2 })])).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('redis Error, exit code 137'),
      symptoms: killed,
    });
  });
});

describe('a server that came back', () => {
  const back = [podAt(15, 3, containerOf()), runs(15, 'first')];
  test.each([
    [40, 'pass'],
    [41, 'fail'],
    [100, 'fail'],
    [101, 'pass'],
  ])('must not restart after the stability window: at %d s is %s', (seconds, verdict) => {
    expect(judged([...back, podAt(seconds, 3, endedWith(1))]).verdict).toBe(verdict);
  });
  test('may keep the restarts of its start', () => {
    expect(judged([...back, podAt(20, 3, endedWith(1)), podAt(50, 3, endedWith(1))]).verdict).toBe(
      'pass',
    );
  });
  test.each([
    [30, 'pass'],
    [31, 'fail'],
  ])('must keep its run_id after recovery: a new one at %d s is %s', (seconds, verdict) => {
    expect(judged([...back, runs(seconds, 'second')]).verdict).toBe(verdict);
  });
  test('is reported by its first restart only', () => {
    expect(judged([...back, runs(50, 'second'), runs(60, 'third')]).evidence).toEqual([
      '50.000 s the server of redis-3, which had come back, was restarted (its run_id changed)',
    ]);
  });
  test.each([
    ['was killed if the kubelet said so 5 s before', [podAt(30, 3, endedWith(137))], killed],
    ['crashed if it said so earlier', [podAt(29, 3, endedWith(137))], undefined],
    ['crashed if it tells of an error', [podAt(36, 3, endedWith(1))], undefined],
    [
      'is judged by the first restart that the kubelet tells',
      [podAt(34, 3, containerOf()), podAt(36, 3, endedWith(137)), podAt(38, 3, endedWith(1, 2))],
      killed,
    ],
  ])('with a new run_id at 35 s %s', (_, told, symptoms) => {
    expect(judged([...back, runs(35, 'second'), ...told]).symptoms).toEqual(symptoms);
  });
});

test.each([
  [1, 'redis-1, which the fault did not target, restarted: redis Error, exit code 1'],
  [0, undefined],
])(
  'a Sentinel that restarts in pod %d of its own is noted, unless it is the victim',
  (index, note) => {
    const own = (event: ReturnType<typeof podAt>) => ({ ...event, part: 'sentinel' }) as const;
    const before = advance(worldOf(), own(podAt(1, index, containerOf())));
    const run = bareIndex([own(podAt(20, index, endedWith(1)))]);
    expect(withBystanders(run, { ...fault, before }, passedFinding, null)).toEqual({
      ...passedFinding,
      risks: note && [{ id: 'unrelated-disruption', message: note, subject: `redis-${index}` }],
    });
  },
);

test.each([
  ['fail', 'a bystander crashes during a stall', [podAt(20, 1, endedWith(1))], stallFrom(10, 20)],
  ['fail', "a bystander's run_id changes", [runs(20, 'second', 1)], {}],
  [
    'inconclusive',
    'a bystander is removed',
    [{ kind: 'pod-gone', atUs: us(20), uid: 'uid-1' }],
    {},
  ],
  ['pass', "the victim's restart is counted late", [podAt(5, 0), podAt(50, 0, endedWith(1))], {}],
  ['pass', "the victim's run_id changes in the window", [runs(5, 'a', 0), runs(35, 'b', 0)], {}],
  ['fail', "the victim's run_id changes after it", [runs(5, 'a', 0), runs(41, 'b', 0)], {}],
  ['pass', 'a successor keeps its run_id', [runs(15, 'a'), runs(50, 'a')], {}],
  ['pass', 'an app restarts', [podAt(5, 3), { ...podAt(50, 3, endedWith(1)), part: 'other' }], {}],
  [
    'fail',
    'a successor crashes while a stall kills another pod',
    [runs(15, 'a'), podAt(34, 1, endedWith(137)), runs(35, 'b')],
    stallFrom(10, 35),
  ],
])('%s, and no blame on the host: %s', (verdict, _, events, stall) => {
  const finding = judged(events, stall);
  expect([finding.verdict, finding.starved]).toEqual([verdict, undefined]);
});

test("a bystander's crash is listed once, and is not called a kill", () => {
  const events = [podAt(5, 1), runs(5, 'run-1', 1), podAt(50, 1, endedWith(1)), runs(51, 'b', 1)];
  const { evidence, symptoms } = judged(events, {}, { ...passedFinding, verdict: 'fail' });
  expect([evidence.length, symptoms]).toEqual([1, []]);
});

test('a successor may restart while the set-up has not recovered', () => {
  const run = bareIndex([runs(15, 'a'), runs(50, 'b')]);
  expect(withBystanders(run, fault, passedFinding, null).verdict).toBe('pass');
});

test('a liveness probe that keeps failing is a warning for its own fault', () => {
  const probes = ['unreported', 'failing', 'waiting'].map((state) => ({ pod: state, state }));
  const risks = (faultId) => judged([{ kind: 'unprobed', atUs: 0, faultId, probes }]).risks;
  expect(risks('f1')).toMatchObject([{ id: 'liveness-probe-failing', subject: 'failing' }]);
  expect(risks('f2')).toBeUndefined();
});

test.each([
  ['master-delete', 'pass'],
  ['dns', 'fail'],
])("the target's crash during %s is a %s", (name, verdict) => {
  const run = bareIndex([podAt(20, 0, endedWith(1))]);
  expect(withBystanders(run, { ...fault, name }, passedFinding, us(30)).verdict).toBe(verdict);
});

test("a bystander's crash is not hidden by polls of another server with the same turn", () => {
  const looks = { kind: 'looks', atUs: us(52), looks: [{ uid: 'uid-1', turn: 2, agoUs: 0 }] };
  const crash = [
    podAt(50, 1, endedWith(1), containerOf({ name: 'exporter' })),
    runs(51, 'b', 1, 2),
  ];
  expect(judged([runs(5, 'run-1', 1), runs(6, 'run-2', 2, 2), ...crash, looks])).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining('redis Error'),
  });
});
