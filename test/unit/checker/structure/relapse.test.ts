import { describe, expect, test } from 'vitest';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import {
  convergenceFindings,
  deadlinesOf,
  recoveryOf,
} from '../../../../src/checker/structure/convergence.ts';
import { judgeStructure } from '../../../../src/checker/structure/structure.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { serverView, worldOf } from '../../topology/replication-world.ts';
import { victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  gapAt,
  overlapPlan,
  sampleViolations,
  span,
  stallFrom,
  unlistedFrom,
  us,
  viewAt,
  violationsFrom,
} from './bare-index.ts';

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
    ['is not moved by another stage of the fault', { ...landed(30), stage: 'release' }, {}, 'fail'],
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

test('the set-up has recovered with its first healthy period that lasts', () => {
  const events = [violationsFrom(10, 'link'), violationsFrom(25), violationsFrom(30, 'link')];
  const run = bareIndex([...events, violationsFrom(35)]);
  expect(recoveryOf(run, indexedFault()).recoveredUs).toBe(us(35));
});

test('no check passes without a record of polls, but one may fail', () => {
  const verdict = (...events) => judged(events, indexedFault(), { gaps: null })?.verdict;
  expect([verdict(), verdict(violationsFrom(10, 'link'))]).toEqual(['inconclusive', 'fail']);
});

test('only a check that passes shows its own evidence and note', () => {
  const checks = [{ id: 'topology-converged', evidence: () => ['proof'], note: () => 'remark' }];
  const change = { topology: { ...bareIndex([]).topology, checks } };
  expect(judged([], indexedFault(), change)).toMatchObject({ evidence: ['proof'], note: 'remark' });
  const failure = judged([violationsFrom(10, 'link')], indexedFault(), change);
  expect(failure?.evidence).not.toContain('proof');
  expect(failure).not.toHaveProperty('note');
});

test.each([
  [['window', 'audit'], true],
  [['window'], false],
  [['audit'], false],
])('a run with the phases %j was watched to its end: %s', (names, isWatchedOut) => {
  const events = names.flatMap((name) =>
    ['begin', 'end'].map((edge) => ({ kind: 'phase', atUs: us(50), name, edge })),
  );
  expect(deadlinesOf(bareIndex(events), indexedFault(), us(10)).isWatchedOut).toBe(isWatchedOut);
});

describe('with a deadline of 60 s, a window of 10 s and a node timeout of 5 s', () => {
  const deadlines = {
    baseUs: 0,
    deadlineUs: us(60),
    contentUs: us(60),
    neededUs: us(10),
    relapseUs: us(5),
    stalls: [],
  };
  const until = (to, ...violations) => ({ to, violations });
  function over(parts, change = {}, id = 'topology-converged') {
    const spans = parts.map((part, at) => ({ ...part, ...span(parts[at - 1]?.to ?? 0, part.to) }));
    return judgeStructure(id, spans, { ...deadlines, ...change });
  }
  const { link, slots } = sampleViolations;
  const detailed = (violation, code = link.code) => ({ ...link, code, pod: 'redis-1', violation });
  const unpolled = detailed(link.violation, 'unobserved');
  const silence = (to, ...violations) => ({ ...until(to, ...violations), isUnwatched: true });

  test.each([
    ['pass', 'when none is required', [silence(30, unpolled), until(31)]],
    ['inconclusive', 'when they are required', [until(30, unpolled), until(31)]],
    ['inconclusive', 'to the end', [silence(30, unpolled)]],
    ['fail', 'beside a violation', [silence(30, unpolled, link), until(31)]],
  ])('%s: polls are missing after the window, %s', (verdict, _, parts) => {
    expect(over([until(20), ...parts]).verdict).toBe(verdict);
  });

  test.each([
    ['ambiguous', 'a violation', [link, unpolled], {}],
    ['unobserved', 'missed polls', [unpolled], {}],
    ['stall', 'a violation during a stall', [link], stallFrom(21, 22)],
    ['stall', 'a violation right after a stall', [link], stallFrom(17, 19)],
  ])('the doubt is %s after 3 s of %s', (doubt, _, violations, stall) => {
    expect(over([until(20), until(23, ...violations), until(60)], stall).doubt).toBe(doubt);
  });

  const answers = (status, error = null) =>
    detailed({ kind: 'no-answer', status, error }, 'no-answer');
  const restart = (to) => ({ restart: { pod: 'redis-1', ...span(20, to) } });
  test.each([21.2, 21.6, 28])('one restart of the returned server until %d s is a note', (to) => {
    const parts = [until(20), until(to, answers('refused')), until(to + 2, link), until(60)];
    expect(over(parts).verdict).not.toBe('pass');
    expect(over(parts, restart(to))).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining('redis-1 restarted once after its return'),
    });
  });

  test.each([
    ['another pod is silent', [until(26, { ...answers('refused'), pod: 'redis-2' }), until(60)]],
    ['there are two masters', [until(26, { ...link, contradiction: true }), until(60)]],
    ['no stability window follows', [until(26, answers('refused')), until(30)]],
    ['the set-up does not recover', [until(26, answers('refused')), until(60, link)]],
    ['a relapse follows', [until(26, answers('refused')), until(30), until(36, link), until(60)]],
  ])('that restart excuses nothing if %s', (_, parts) => {
    expect(over([until(20), ...parts], restart(26)).verdict).not.toBe('pass');
  });

  const unreachable = (error) => detailed({ kind: 'unreachable', error }, 'no-answer');
  test.each([
    ['pass', 'timeout', 'loading'],
    ['inconclusive', 'ECONNREFUSED', 'loading'],
    ['inconclusive', 'timeout', 'refused'],
  ])('%s: the first sync ends with %s, and then %s', (verdict, error, status) => {
    const parts = [until(20, slots), until(25, unreachable(error)), until(30, answers(status))];
    expect(over([...parts, until(60)]).verdict).toBe(verdict);
  });

  test.each([
    ['fail', 'refuses connections', [until(70, unreachable('ECONNREFUSED'))]],
    ['inconclusive', 'has no route from the observer', [until(70, unreachable('EHOSTUNREACH'))]],
    ['inconclusive', 'is not always polled', [until(55, answers('refused')), until(70, unpolled)]],
  ])('%s: at the deadline a server %s', (verdict, _, parts) => {
    expect(over(parts).verdict).toBe(verdict);
  });

  test.each([
    ['fail', 'a missed poll', [unpolled, link]],
    ['inconclusive', 'a poll that shows the right one', [link]],
  ])('%s: a wrong address is interrupted by %s', (verdict, _, between) => {
    const { address } = sampleViolations;
    const parts = [until(62, address), until(65, ...between), until(70, address)];
    expect(over(parts, { deadlineUs: us(200) }).verdict).toBe(verdict);
  });

  const id = 'endpoint-follows-master';
  const astray = { ...detailed({ kind: 'service-astray', addresses: [], ips: [] }), check: id };
  const other = { ...link, check: id };
  test.each([
    ['fail', 'for the last 5 s', [until(25, other), until(30, astray, other)], {}],
    ['inconclusive', 'for the last 4 s', [until(26, other), until(30, astray)], {}],
    ['inconclusive', 'in a run that was cut short', [until(30, astray)], { isWatchedOut: false }],
    ['inconclusive', 'on a stalled host', [until(30, astray)], stallFrom(0, 10)],
  ])('%s: after the recovery a Service is stale %s', (verdict, _, parts, change) => {
    expect(over(parts, { isWatchedOut: true, ...change }, id).verdict).toBe(verdict);
  });

  const flaps = (seconds, ...between) =>
    [15, 20, 25].flatMap((at) => [until(at, ...between), until(at + seconds, astray)]);
  test.each([
    ['fail', 'for a second', flaps(1), {}],
    ['fail', 'before a long gap in the polls', [...flaps(1), until(27), until(40, unpolled)], {}],
    ['inconclusive', 'for a moment', flaps(0.4), {}],
    ['inconclusive', 'and then keeps it', [...flaps(1), until(40)], {}],
    ['inconclusive', 'while the servers are unhealthy', flaps(1, link), {}],
    ['inconclusive', 'once right after a stall', flaps(1), stallFrom(13, 14)],
    ['inconclusive', 'once during a short stall', flaps(1), stallFrom(15, 15.3)],
  ])('%s: a Service loses the master three times, %s', (verdict, _, parts, change) => {
    expect(over(parts, change, id).verdict).toBe(verdict);
  });

  const forgot = (change = {}) =>
    detailed({ kind: 'sentinel-count', sentinel: 'a', knows: 0, there: 2, astray: [], ...change });
  const [a, b] = [forgot(), forgot({ sentinel: 'b' })];
  const noQuorum = (sentinel) => detailed({ kind: 'below-quorum', sentinel });
  test.each([
    ['pass', 'and so lacks a quorum', [until(30, a, noQuorum('a'))]],
    ['fail', 'while another lacks a quorum', [until(30, a, noQuorum('b'))]],
    ['fail', 'and is in TILT', [until(30, a, detailed({ kind: 'tilt', sentinel: 'a' }))]],
    ['fail', 'and lists a stale one', [until(30, forgot({ knows: 1, astray: ['old'] }))]],
    ['fail', 'and then lists too many', [until(21, a), until(30, forgot({ knows: 3 }))]],
    ['fail', 'briefly, and later for long', [until(21, a), until(25), until(45, a)]],
    ['fail', 'for long, and later briefly', [until(40, a), until(55), until(60, a)]],
    ['inconclusive', 'and another does at the end', [until(21, a), until(55), until(60, b)]],
  ])('%s: a Sentinel forgets its peers %s', (verdict, _, parts) => {
    const rest = parts.at(-1).to < 60 ? [until(60)] : [];
    expect(over([until(20), ...parts, ...rest]).verdict).toBe(verdict);
  });
  test("a Sentinel's rediscovery casts no doubt on another check", () => {
    expect(over([until(20), until(25, a)], {}, 'slots-covered').verdict).toBe('pass');
  });

  test('the text names the deadline only once it has passed', () => {
    const change = { withinMs: 30_000, contentUs: us(30) };
    const observed = (...parts) => over(parts, change).observed;
    expect(observed(until(5, link), until(70))).toBe('healthy after 5.0s');
    expect(observed(until(35, link), until(70))).toContain('host stalls moved the deadline');
    expect(observed(until(70, link))).toContain('not healthy within 30.0s');
    expect(over([until(20, link)], { ...change, deadlineUs: us(20) }).observed).toContain(
      'not healthy after 20.0s',
    );
  });
});

test.each([
  ['pass', 'within', 50, 60],
  ['inconclusive', 'from before', 40, 60],
  ['inconclusive', 'beyond', 50, 70],
])(
  '%s: polls are missing %s a silence of the observer after the window',
  (verdict, _, from, to) => {
    const events = [
      { kind: 'phase', atUs: us(30), name: 'window', edge: 'end' },
      { kind: 'blind', atUs: us(60), ...span(50, 60) },
    ];
    const fault = indexedFault();
    expect(judged(events, fault, { faults: [fault], ...unlistedFrom(from, to) })?.verdict).toBe(
      verdict,
    );
  },
);

test.each([
  [['a'], undefined],
  [['a', 'b'], { pod: victim.pod, ...span(15, 22) }],
  [['a', 'b', 'c'], undefined],
])('the processes %j of the returned server are the restart %j', (runIds, restart) => {
  const view = { ...serverView(0, 1), pod: victim.pod, uid: 'new' };
  const events = runIds.flatMap((runId, at) => [
    viewAt(12 + 10 * at, { ...view, server: { ...view.server, runId } }),
    viewAt(15 + 10 * at, { ...view, status: 'unreachable', server: null }),
  ]);
  expect(deadlinesOf(bareIndex(events), indexedFault(), us(10)).restart).toEqual(restart);
});
