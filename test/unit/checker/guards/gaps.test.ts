import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { gapsOf, spanAt, spansWithin } from '../../../../src/checker/guards/gaps.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import { check, failedChecks, judge } from '../judging.ts';
import { scriptRun } from '../script.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at } from '../small-index.ts';

/**
 * Goal: time without polling counts as unseen, whatever the last view says, up to the end of each
 * window and of the run. Method: healthy runs whose proof of looking has a hole, a view less, or no end.
 */
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const view = (ms: number, turn: number): RunEvent =>
  at(ms, { ...viewEvent(1, ms, now, undefined), turn } as RunEvent);
const looks = (ms: number, turn: number, agoUs = 0): RunEvent =>
  at(ms, { kind: 'looks', looks: [{ uid: 'uid-1', turn, agoUs }] });
const pod = (ms: number, turn: number, uid = 'uid-1'): RunEvent =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(1, ''), uid }, turn });
const listed = (ms: number, pods: Record<string, number>): RunEvent =>
  at(ms, { kind: 'listed', pods: Object.entries(pods).map(([uid, turn]) => ({ uid, turn })) });
const ms = (spans: readonly { fromUs: number; toUs: number }[] | undefined) =>
  spans?.map(({ fromUs, toUs }) => [fromUs / 1000, toUs / 1000]);
const server = (endMs: number, ...events: RunEvent[]) =>
  ms(gapsOf(events, endMs * 1000)?.servers.get('uid-1'));
const pods = (endMs: number, ...events: RunEvent[]) => ms(gapsOf(events, endMs * 1000)?.pods);

test('any event that proves a poll marks the run as one that records coverage', () => {
  const { turn: _, ...old } = { turn: 1, ...view(1000, 1) };
  expect(gapsOf([old as RunEvent], 9e6)).toBeNull();
  for (const line of [view(1000, 1), looks(1000, 1), listed(1000, {})]) {
    expect(gapsOf([old as RunEvent, line], 9e6)).not.toBeNull();
  }
});

test('a span includes its start and excludes its end', () => {
  const [one, two] = [
    { fromUs: 1, toUs: 3 },
    { fromUs: 3, toUs: 5 },
  ];
  expect([0, 1, 3, 5].map((us) => spanAt([one, two], us))).toEqual([null, one, two, null]);
  expect(spansWithin([one, two], 3, 4)).toEqual([two]);
  expect(spansWithin([one, two], 1, 3)).toEqual([one]);
});

describe('a gap of 60 s between two lists', () => {
  const start = [pod(500, 1), listed(1000, { 'uid-1': 1 })];
  const list = (atMs: number, more: object = {}, turn = 1) =>
    ({ ...listed(atMs, { 'uid-1': turn }), ...more }) as RunEvent;
  const unchanged = (atMs: number, askedMs = atMs, turn = 1) =>
    list(atMs, { unchangedUntilUs: askedMs * 1000 }, turn);

  test('hides nothing only with the mark', () => {
    expect(pods(61_000, ...start, list(61_000))).toEqual([[1000, 61_000]]);
    expect(pods(61_000, ...start, unchanged(61_000))).toEqual([]);
  });
  test('stays if an event about a pod is missing, or the mark is on the list after it', () => {
    expect(pods(61_000, ...start, pod(900, 3), unchanged(61_000, 61_000, 3))).toEqual([
      [1000, 61_000],
    ]);
    expect(pods(62_000, ...start, list(61_000), unchanged(62_000))).toEqual([[1000, 61_000]]);
  });
  test('needs a list that was requested after it, because an answer may be read late', () => {
    const late = unchanged(61_000, 1200);
    expect(pods(62_000, ...start, late, list(61_200))).toEqual([[1200, 61_000]]);
    expect(pods(62_000, ...start, late, unchanged(61_200))).toEqual([]);
  });
  test('begins after an injection only if a list was made just before for that purpose', () => {
    const across = (more: object, injectMs: number) => {
      const inject = { atUs: injectMs * 1000, kind: 'fault', stage: 'inject' } as RunEvent;
      return pods(61_000, ...start, list(2000, more), inject, list(61_000));
    };
    expect(across({ beforeFault: true }, 2010)).toEqual([[2010.001, 61_000]]);
    expect(across({ beforeFault: true }, 3010)).toEqual([[2000, 61_000]]);
    expect(across({}, 2010)).toEqual([[2000, 61_000]]);
  });
});

describe('a server', () => {
  test('is observed between polls up to 2.5 s apart', () => {
    expect(server(3500, view(1000, 1), looks(2000, 1), looks(3000, 1))).toEqual([]);
    expect(server(3500, view(1000, 1), looks(3500, 1))).toEqual([]);
    expect(server(3501, view(1000, 1), looks(3500.001, 1))).toEqual([[1000, 3500.001]]);
  });
  test('is observed until the end of a poll that was in flight when it was stopped', () => {
    // the next look begins 100 ms after the last and is given up 2 s later, on a machine that is busy
    expect(server(4000, view(1000, 1), looks(2000, 1, 29_000), view(4075, 2))).toEqual([]);
  });
  test('is observed at the time of the poll, not of its report', () => {
    expect(server(4000, view(1000, 1), looks(3600, 1, 50_000))).toEqual([[1000, 3550]]);
  });
  test('is unobserved from the last poll on when no other follows', () => {
    expect(server(9000, view(1000, 1), looks(2000, 1))).toEqual([[2000, 9000.001]]);
    expect(server(4500, view(1000, 1), looks(2000, 1))).toEqual([]);
  });
  test('is unseen around a view that is missing', () => {
    const held = [view(1000, 1), looks(2000, 1), view(3500, 3), looks(4000, 3)];
    expect(server(4500, ...held)).toEqual([[2000, 3500]]);
    // a look that confirmed it confirms nothing
    expect(server(4500, view(1000, 1), looks(2000, 1), looks(3000, 2), view(3500, 3))).toEqual([
      [2000, 3500],
    ]);
    expect(server(5000, view(1000, 1), looks(2000, 1), looks(3000, 2), looks(4000, 2))).toEqual([
      [2000, 5000.001],
    ]);
  });
  test('has to be seen until its pod is on its way out or gone, and no longer', () => {
    const gone = (ms: number) =>
      at(ms, { kind: 'pod-gone', name: 'redis-1', uid: 'uid-1', turn: 2 });
    const leaving = (ms: number, of: Partial<PodState>): RunEvent =>
      at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(1, ''), uid: 'uid-1', ...of } });
    const seen = [view(1000, 1), looks(2000, 1)];
    expect(server(9000, ...seen, gone(4500))).toEqual([]);
    expect(server(9000, ...seen, gone(4501))).toEqual([[2000, 9000.001]]);
    expect(server(9000, ...seen, leaving(4500, { terminating: true }), gone(8000))).toEqual([]);
    expect(server(9000, ...seen, leaving(4500, { phase: 'Succeeded' }))).toEqual([]);
    const twice = [4500, 8000].map((ms) => leaving(ms, { terminating: true }));
    expect(server(9000, ...seen, ...twice)).toEqual([]);
    // one that comes to be there again, by its own word, was never away
    expect(server(9000, ...seen, leaving(2500, { terminating: true }), pod(3000, 3))).toEqual([
      [2000, 9000.001],
    ]);
  });
  test('that is a Sentinel sharing a pod has its own coverage', () => {
    const one = view(1000, 1);
    if (one.kind !== 'view') throw new Error('no view');
    const sentinel = { ...one, view: { ...one.view, uid: 'uid-1/sentinel' } };
    const gone = at(2000, { kind: 'pod-gone', name: 'redis-1', uid: 'uid-1', turn: 2 });
    const of = (...events: RunEvent[]) =>
      ms(gapsOf(events, 9_000_000)?.servers.get('uid-1/sentinel'));
    expect(of(sentinel, gone)).toEqual([]);
    expect(of(sentinel)).toEqual([[1000, 9000.001]]);
  });
  test('clock skew between a poll and its view leaves no gap', () => {
    expect(server(3000, view(1000, 1), looks(1999.9, 2), view(2000, 2))).toEqual([]);
    expect(server(3500, view(1000, 1), looks(2000, 1), view(2000, 2), view(3000, 3))).toEqual([]);
  });
  test('whose views have no number was never proven to be seen', () => {
    const { turn: _, ...old } = { turn: 1, ...view(1000, 1) };
    expect(server(9000, old as RunEvent, listed(1000, {}))).toEqual([[0, 9000]]);
  });
});

describe('the observer', () => {
  /** What was looked at, by how long ago, ms. */
  const told = (ms: number, ...agoMs: readonly number[]): RunEvent =>
    at(ms, {
      kind: 'looks',
      looks: agoMs.map((ago, index) => ({ uid: `uid-${index}`, turn: 1, agoUs: ago * 1000 })),
    });
  const silent = (endMs: number, ...events: readonly RunEvent[]) =>
    ms(gapsOf(events, endMs * 1000)?.observer);
  test('must poll one of several servers every 2.5 s', () => {
    expect(silent(6000, told(1000, 0, 0), told(3500, 0, 0))).toEqual([]);
    expect(silent(6000, told(1000, 0, 0), told(3501, 0, 0))).toEqual([[1000, 3501]]);
    // the newest look counts, and when it was
    expect(silent(6000, told(1000, 0, 0), told(3550, 100, 2000), told(5900, 0, 0))).toEqual([]);
  });
  test('may take twice as long where there is one server, which may be gone', () => {
    expect(silent(6000, told(1000, 0), told(6000, 0))).toEqual([]);
    expect(silent(6001, told(1000, 0), told(6001, 0))).toEqual([[1000, 6001]]);
  });
  test('is silent from its last poll on', () => {
    expect(silent(3500, told(1000, 0, 0))).toEqual([]);
    expect(silent(3501, told(1000, 0, 0))).toEqual([[1000, 3501.001]]);
    expect(silent(9000, listed(1000, {}))).toEqual([[0, 9000.001]]);
  });
});

test('no poll is required while every pod is terminating and no new one was seen', () => {
  const observer = (...events: RunEvent[]) => ms(gapsOf(events, 9_000_000)?.observer);
  const leaving = at(2500, {
    kind: 'pod',
    part: 'redis',
    turn: 2,
    pod: { ...podState(1, ''), uid: 'uid-1', terminating: true },
  } as const);
  const next = { kind: 'looks', looks: [{ uid: 'uid-2', turn: 1, agoUs: 0 }] } as const;
  const gone = at(2500, { kind: 'pod-gone', name: 'redis-1', uid: 'uid-1', turn: 2 });
  const starting = at(2700, {
    kind: 'pod',
    part: 'redis',
    turn: 1,
    pod: { ...podState(1, ''), uid: 'uid-2', ready: false },
  } as const);
  const note = at(6900, { kind: 'note', text: 'hm' });
  // what it still says, and pods beside the servers, bring nobody back
  const last = view(2600, 1);
  const app = at(2650, {
    kind: 'pod',
    part: 'app',
    turn: 1,
    pod: { ...podState(2, ''), uid: 'uid-9' },
  } as const);
  const seen = [pod(0, 1), view(1000, 1), looks(2000, 1), at(7900, next), at(9000, next)];
  const gap = [[2000, 7900]];
  expect(observer(...seen.toSpliced(3, 0, leaving, last, app, pod(7000, 1, 'uid-2')))).toEqual([]);
  expect(observer(...seen.toSpliced(3, 0, leaving, pod(2700, 1, 'uid-2')))).toEqual(gap);
  expect(observer(...seen)).toEqual(gap);
  const ready = pod(7000, 2, 'uid-2');
  expect(observer(...seen.toSpliced(3, 0, gone, starting, note, ready))).toEqual([]);
  const first = viewEvent(2, 2800, now, undefined);
  if (first.kind !== 'view') throw new Error('no view');
  const answering = at(2800, { ...first, view: { ...first.view, uid: 'uid-2' }, turn: 1 });
  expect(observer(...seen.toSpliced(3, 0, gone, starting, answering, ready))).toEqual(gap);
  // polling went on for longer than required
  const longer = [pod(0, 1), view(1000, 1), leaving, looks(4000, 1), pod(5000, 1, 'uid-2')];
  const late = gapsOf([...longer, at(10_100, next)], 10.1e6);
  expect(ms(late?.observer)).toEqual([[4000, 10_100]]);
});

describe('the pods', () => {
  test('are known between listings up to 5 s apart that match the recorded events', () => {
    expect(pods(7000, pod(0, 1), listed(0, { 'uid-1': 1 }), listed(5000, { 'uid-1': 1 }))).toEqual(
      [],
    );
    expect(pods(6000, pod(0, 1), listed(0, { 'uid-1': 1 }), listed(5001, { 'uid-1': 1 }))).toEqual([
      [0, 5001],
    ]);
    expect(pods(5001, pod(0, 1), listed(0, { 'uid-1': 1 }))).toEqual([[0, 5001.001]]);
    expect(pods(5000, pod(0, 1), listed(0, { 'uid-1': 1 }))).toEqual([]);
    expect(pods(6000, pod(0, 1), listed(5001, { 'uid-1': 1 }))).toEqual([[0, 5001]]);
    const often = [0, 4000, 8000].map((ms) => listed(ms, { 'uid-1': 1 }));
    expect(pods(9000, pod(0, 1), ...often)).toEqual([]);
  });
  test('are unknown around an event that is missing', () => {
    const begun = [pod(0, 1), listed(0, { 'uid-1': 1 })];
    expect(pods(2000, ...begun, pod(800, 3), listed(1000, { 'uid-1': 3 }))).toEqual([[0, 1000]]);
    expect(pods(2000, ...begun, listed(1000, { 'uid-1': 2 }))).toEqual([[0, 2000.001]]);
    expect(pods(2000, ...begun, listed(1000, {}))).toEqual([[0, 2000.001]]);
    expect(pods(2000, ...begun, listed(1000, { 'uid-1': 1, 'uid-2': 1 }))).toEqual([[0, 2000.001]]);
    const gone = at(900, { kind: 'pod-gone', name: 'redis-1', uid: 'uid-1', turn: 2 });
    expect(pods(2000, ...begun, gone, listed(1000, {}))).toEqual([]);
    // pods beside the servers are not listed
    const app = at(500, {
      kind: 'pod',
      part: 'other',
      turn: 1,
      pod: { ...podState(2, ''), uid: 'uid-9' },
    } as const);
    expect(pods(2000, ...begun, app, listed(1000, { 'uid-1': 1 }))).toEqual([]);
  });
});

describe('a healthy run', () => {
  const healthy = scriptRun();
  const structural = [
    'ip-rewrite',
    'identity-kept',
    'topology-converged',
    'slots-covered',
    'replication-restored',
  ] as const;
  const without = (gone: (event: RunEvent) => boolean) =>
    evaluate({ ...healthy, events: healthy.events.filter((event) => !gone(event)) });
  const inconclusive = (evaluation: ReturnType<typeof without>) => {
    expect(evaluation.verdict).toBe('inconclusive');
    expect(failedChecks(evaluation)).toEqual([]);
    return evaluation;
  };

  test('is inconclusive when its observer stops polling for good', () => {
    const evaluation = inconclusive(without((e) => e.kind === 'looks' && e.atUs > 70e6));
    for (const id of structural) {
      expect(check(evaluation, id).evidence.join()).toContain('no poll on record from 70.000 s');
    }
    expect(check(evaluation, 'load-sufficient').observed).toBe(
      'the observer was silent for 30.2s from 70.0 s on, so what the servers said then is not known',
    );
  });
  test('whose observer was away for a while, and its stream said nothing of it', () => {
    const away = (e: RunEvent) => e.kind === 'looks' && e.atUs > 40e6 && e.atUs < 44.7e6;
    expect(check(inconclusive(without(away)), 'load-sufficient').observed).toMatch(
      /silent for [45]/,
    );
  });
  test('is inconclusive when one of its servers was not polled', () => {
    const evaluation = inconclusive(
      evaluate({
        ...healthy,
        events: healthy.events.map((e) =>
          e.kind === 'looks' && e.atUs > 50e6
            ? { ...e, looks: e.looks.filter(({ uid }) => uid !== 'uid-2') }
            : e,
        ),
      }),
    );
    expect(check(evaluation, 'topology-converged').evidence.join()).toContain(
      'redis-2 was not polled: no poll on record from 50.000 s',
    );
    expect(check(evaluation, 'load-sufficient').verdict).toBe('pass');
  });
  test('whose pods were not listed any more', () => {
    const evaluation = inconclusive(without((e) => e.kind === 'listed' && e.atUs > 60e6));
    expect(check(evaluation, 'topology-converged').evidence.join()).toContain(
      'the pods were not listed from 60.000 s',
    );
  });
  test('whose pods were not listed for a while before the fault', () => {
    const evaluation = inconclusive(
      without((e) => e.kind === 'listed' && e.atUs > 8e6 && e.atUs < 15e6),
    );
    expect(check(evaluation, 'topology-formed').observed).toContain('the pods were not listed');
    expect(check(evaluation, 'topology-formed').doubt).not.toBe('stall');
  });
  test('whose pods were not listed before the fault, because the host stalled', () => {
    const isInGap = ({ atUs }: RunEvent) => atUs > 8e6 && atUs < 15e6;
    const evaluation = evaluate({
      ...healthy,
      events: healthy.events
        .filter((e) => e.kind !== 'listed' || !isInGap(e))
        .map((e) => (e.kind === 'host' && isInGap(e) ? { ...e, loopLagMs: 1000 } : e)),
    });
    expect(check(evaluation, 'topology-formed')).toMatchObject({
      verdict: 'inconclusive',
      doubt: 'stall',
    });
  });
  test('is inconclusive when its version recorded no coverage', () => {
    const old = healthy.events.flatMap((event): RunEvent[] => {
      if (event.kind === 'looks' || event.kind === 'listed') return [];
      if (event.kind !== 'view' && event.kind !== 'pod') return [event];
      const { turn: _, ...rest } = event;
      return [rest];
    });
    const evaluation = inconclusive(evaluate({ ...healthy, events: old }));
    for (const id of ['topology-formed', ...structural] as const) {
      expect(check(evaluation, id).observed).toContain('older version');
    }
  });
});

test('a missing promotion is not a failure when the candidates were not observed', () => {
  const options = { promotedMs: null, releasedMs: 60_000, backMs: 64_000 };
  expect(failedChecks(judge(options))).toContain('promotion');
  const blind = scriptRun(options);
  const evaluation = evaluate({
    ...blind,
    events: blind.events.map((e) =>
      e.kind === 'looks' && e.atUs > 50e6 && e.atUs < 62e6
        ? { ...e, looks: e.looks.filter(({ uid }) => uid !== 'uid-3') }
        : e,
    ),
  });
  expect(check(evaluation, 'promotion')).toMatchObject({
    verdict: 'inconclusive',
    observed: expect.stringContaining('redis-3 could not be observed'),
  });
  const mute = scriptRun(options);
  const unreachable = evaluate({
    ...mute,
    events: mute.events.map((e) =>
      e.kind === 'view' && e.view.uid === 'uid-3' && e.atUs > 20e6 && e.atUs < 62e6
        ? { ...e, view: { ...e.view, status: 'unreachable', error: 'timeout', server: null } }
        : e,
    ),
  });
  expect(check(unreachable, 'promotion')).toMatchObject({
    verdict: 'inconclusive',
    observed: expect.stringContaining('redis-3 could not be observed'),
  });
});

test.each([
  [[], []],
  [['10.0.0.1'], [[2000, 8500]]],
])('the only server needs polls unless its pod has lost its address: %j', (ips, gaps) => {
  const state = { ...podState(1, '10.0.0.1'), uid: 'uid-1' };
  const events = [
    at(500, { kind: 'pod', part: 'redis', turn: 1, pod: state }),
    view(1000, 1),
    looks(2000, 1),
    at(2500, { kind: 'pod', part: 'redis', turn: 2, pod: { ...state, ready: false, ips } }),
    at(8000, { kind: 'pod', part: 'redis', turn: 3, pod: state }),
    looks(8500, 1),
  ];
  expect(ms(gapsOf(events, 9_000_000)?.observer)).toEqual(gaps);
});
