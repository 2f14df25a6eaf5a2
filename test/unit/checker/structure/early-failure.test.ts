import { describe, expect, test } from 'vitest';
import { worldAt } from '../../../../src/checker/run-index.ts';
import {
  afterLastTarget,
  convergenceFindings,
  recoveryOf,
} from '../../../../src/checker/structure/convergence.ts';
import { judgeUntilGivenUp } from '../../../../src/checker/structure/given-up.ts';
import {
  refusedReplicas,
  withLastingErrors,
} from '../../../../src/checker/structure/lasting-errors.ts';
import { hasMissedDeadline } from '../../../../src/checker/structure/missed-deadline.ts';
import { deadlineState } from '../../../../src/checker/structure/structure.ts';
import { podOf, serverView } from '../../topology/replication-world.ts';
import { plan, victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  endedWith,
  podAt,
  sampleViolations,
  span,
  stallFrom,
  unlistedFrom,
  us,
  viewAt,
  violationsFrom,
} from './bare-index.ts';

/** What fails a check without a longer wait. The fault begins at 10 s; stalls moved its deadline from 40 s to 200 s. */
const deadlines = {
  baseUs: us(10),
  contentUs: us(40),
  deadlineUs: us(200),
  neededUs: us(10),
  relapseUs: us(5),
  stalls: [],
};
const id = 'topology-converged';
const wrong = (kind, pod = 'redis-1') => ({
  check: id,
  code: 'replication',
  pod,
  violation: { kind, pod, reason: null, master: 'redis-0' },
});
const period = (from, to, ...violations) => ({ ...span(from, to), violations, blind: false });
const throughout = (...violations) => ({ spans: [period(10, 100, ...violations)] });
const [unready, linkDown] = [wrong('pod-not-ready'), wrong('link-down')];

describe('a run that gave up on a server that can never start', () => {
  test.each([
    ['fails at once', {}, 'fail', true],
    ['fails beside another violation', throughout(wrong('link-down', 'a'), unready), 'fail', true],
    ['needs that server to stay down', { pod: 'redis-2' }, 'inconclusive', false],
    ['needs an observation', { spans: [] }, 'inconclusive', false],
    ['does not fail a later fault', { second: 9 }, 'inconclusive', false],
    ['does not fail an earlier fault', { second: 101 }, 'inconclusive', false],
    ['does not fail a check that holds', { check: 'slots-covered' }, 'pass', false],
    ['does not move a deadline that has passed', { deadline: 40 }, 'fail', false],
  ])('%s', (_, options, expected, saysWhy) => {
    const { second = 99, pod = 'redis-1', check = id, deadline = 200 } = options;
    const { spans } = { ...throughout(unready), ...options };
    const events = [{ kind: 'gave-up', atUs: us(second), pod, container: 'redis', reason: 'x' }];
    const by = { ...deadlines, deadlineUs: us(deadline) };
    const { verdict, evidence } = judgeUntilGivenUp({ events }, indexedFault(), check, spans, by);
    expect([verdict, evidence.join().includes('can never start')]).toEqual([expected, saysWhy]);
  });
});

describe('on a stalled host', () => {
  function verdictOf({ events, more = [], spans, doubt = 'stall', steps }) {
    const run = bareIndex([...events, ...more], {
      plan: { ...plan, setup: { ...plan.setup, steps } },
    });
    const [before, after] = [10, 100].map((second) => worldAt(run.events, us(second)));
    const doubted = { verdict: 'inconclusive', doubt, observed: '', evidence: [] };
    return withLastingErrors(run, indexedFault({ before, after }), id, spans, deadlines, doubted)
      .verdict;
  }
  const down = (restarts, change = {}) => ({
    ...endedWith(1, restarts),
    state: 'waiting',
    ...change,
  });
  const sidecar = (restarts) => down(restarts, { name: 'exporter' });
  const [first, second] = [podAt(20, 1, down(1)), podAt(30, 1, down(2))];
  const then = (...containers) => ({ events: [first, podAt(30, 1, ...containers)] });
  const inPart = (part) => ({ events: [first, second].map((one) => ({ ...one, part })) });
  const changing = (at, early, late) => ({
    spans: [period(10, at, ...early), period(at, 100, ...late)],
  });
  const [tilt, noMaster] = [sampleViolations.tilt, wrong('master-flags')];

  test.each([
    ['fail', 'in a server', {}],
    ['fail', 'in a Sentinel', inPart('sentinel')],
    ['inconclusive', 'in an app', inPart('other')],
    ['fail', 'beside one exit of a sidecar', then(down(2), sidecar(1))],
    ['inconclusive', 'one of them of a sidecar', then(down(1), sidecar(2))],
    ['inconclusive', 'one of them in another pod', { events: [podAt(20, 2, down(1)), second] }],
    ['inconclusive', 'one of them before the fault', { more: [podAt(5, 1, sidecar(0), down(1))] }],
    ['inconclusive', 'the last a kill', then(down(2, { lastExit: { exitCode: 137 } }))],
    ['inconclusive', 'the last without a reason', then(down(2, { lastExit: null }))],
    ['inconclusive', 'and a new start', then(down(2, { state: 'running' }))],
    ['inconclusive', 'and a container that is ready', then(down(2, { ready: true }))],
    ['inconclusive', 'while another pod is unready', throughout(wrong('pod-not-ready', 'a'))],
    ['inconclusive', 'while only the link is down', throughout(linkDown)],
    ['inconclusive', 'and missed polls', { doubt: 'unobserved' }],
    ['inconclusive', 'before the plain deadline', { spans: [period(10, 39, unready)] }],
    ['fail', 'and health until 5 s before the end', changing(95, [], [unready])],
    ['inconclusive', 'and health until 4 s before the end', changing(96, [], [unready])],
    ['fail', 'and another violation at the end', changing(99, [unready], [linkDown])],
    ['fail', 'during TILT', throughout(unready, tilt)],
    ['fail', 'without a master', throughout(unready, noMaster)],
    ['inconclusive', 'without a master during TILT', changing(99, [tilt, noMaster], [unready])],
  ])('%s: two exits with an error, %s', (verdict, _, options) => {
    expect(verdictOf({ events: [first, second], ...throughout(unready), ...options })).toBe(
      verdict,
    );
  });

  const { server, ...view } = serverView(1, 0);
  const unlinked = {
    ...view,
    server: { ...server, replication: { ...server.replication, masterLink: 'down' } },
  };
  const [refusal, timeout] = [
    'Unable to AUTH to MASTER: -WRONGPASS',
    'Timeout connecting to the MASTER',
  ];
  const logged = (...lines) => ({
    kind: 'log-excerpt',
    atUs: us(90),
    about: 'sync',
    uid: 'uid-1',
    lines,
  });
  const beside = (part, kind, phase = 'Running') => ({
    more: [{ ...podAt(5, 2), part, pod: podOf(2, { owner: { kind }, phase }) }],
  });

  test('a master that logs a refused login is no refused replica', () => {
    const ofMaster = { ...logged('-WRONGPASS invalid username-password pair'), uid: 'uid-0' };
    const run = bareIndex([
      podAt(5, 0),
      podAt(5, 1),
      viewAt(5, serverView(0, null)),
      viewAt(20, unlinked),
      logged(refusal),
      ofMaster,
    ]);
    const after = worldAt(run.events, us(100));
    expect(refusedReplicas(run, indexedFault({ after }), after)).toEqual(['redis-1']);
  });

  const loading = (index) => ({
    more: [viewAt(95, { ...serverView(index, 0), status: 'loading', server: null })],
  });

  test.each([
    ['fail', 'after a timeout', { more: [logged(timeout, refusal)] }],
    ['inconclusive', 'before a timeout', { more: [logged(refusal, timeout)] }],
    ['inconclusive', 'and then loads its data', loading(1)],
    ['fail', 'while another loads its data', loading(2)],
    ['inconclusive', "while only another's link counts", throughout(wrong('link-down', 'a'))],
    ['inconclusive', 'while only its readiness counts', throughout(unready)],
    ['inconclusive', 'under an operator', beside('redis', 'RedisFailover')],
    ['fail', "beside another operator's pod", beside('other', 'Postgres')],
    ['inconclusive', 'while a Job runs', beside('other', 'Job')],
    ['fail', 'after a Job has succeeded', beside('other', 'Job', 'Succeeded')],
    ['fail', 'after a Job has failed', beside('other', 'Job', 'Failed')],
    ['inconclusive', 'in a set-up that is installed in steps', { steps: [{}] }],
  ])('%s: a replica is refused %s', (verdict, _, options) => {
    const events = [podAt(5, 1), viewAt(20, unlinked), logged(refusal)];
    expect(verdictOf({ events, ...throughout(linkDown), ...options })).toBe(verdict);
  });
});

describe('at 45 s, with a deadline at 40 s, the run', () => {
  const broken = violationsFrom(10, 'link');
  const slotsUntil = (second) => [
    violationsFrom(10, 'link', 'slots'),
    violationsFrom(second, 'link'),
  ];
  function runOf(events, { fault, claims = plan.faults.claims, ...change } = {}) {
    const run = bareIndex(events, change);
    const checks = [id, 'slots-covered'].map((id) => ({ id, evidence: () => [] }));
    return {
      ...run,
      plan: { ...plan, faults: { ...plan.faults, claims } },
      topology: { ...run.topology, checks },
      faults: fault === null ? [] : [indexedFault({ endUs: us(45), ...fault })],
    };
  }

  test.each([
    ['stops for a check that never held', [broken], {}, true],
    ['goes on while all is well', [], {}, false],
    ['goes on before any fault', [broken], { fault: null }, false],
    ['goes on while the fault is held', [broken], { fault: { held: true } }, false],
    ['goes on if the plan expects the failure', [broken], { claims: [] }, false],
    ['goes on after a stall', [broken], stallFrom(10, 20), false],
    [
      'stops for a wrong address despite a stall',
      [violationsFrom(10, 'address')],
      stallFrom(10, 20),
      true,
    ],
    [
      'goes on while that stall leaves another check time',
      [violationsFrom(10, 'address', 'slots')],
      stallFrom(10, 20),
      false,
    ],
    ['goes on if missed polls hide every check', [], unlistedFrom(10, 50), false],
    ['goes on after a relapse', [violationsFrom(25, 'link')], {}, false],
    ['goes on while another check may become stable', slotsUntil(39), {}, false],
    ['stops if that check recovered too late', slotsUntil(41), {}, true],
    ['stops if a missing pod hides that check', [violationsFrom(10, 'gone')], {}, true],
  ])('%s', (_, events, options, stops) => {
    expect(hasMissedDeadline(runOf(events, options))).toBe(stops);
  });

  test('has judged no check while the fault is held', () => {
    const run = runOf([], { fault: { held: true } });
    const recovery = recoveryOf(run, run.faults[0]);
    expect(recovery.recoveredUs).toBeNull();
    expect(convergenceFindings(run, run.faults[0], recovery).map(({ verdict }) => verdict)).toEqual(
      ['inconclusive', 'inconclusive'],
    );
  });
});

// biome-ignore format: one case in each line
test.each([
  ['one victim counts from the fault', [victim], 30, [10, 20]],
  ['two victims counts from when the last was gone', [victim, victim], 30, [30]],
  ['two victims keeps the last state if the run ends then', [victim, victim], 100, [100]],
])('the recovery of %s', (_, targets, goneS, startsS) => {
  const run = bareIndex([{ kind: 'fault', atUs: us(goneS), faultId: 'f1', stage: 'landed' }]);
  const parts = afterLastTarget(run, indexedFault({ targets }), [period(10, 20), period(20, 100, unready)], us(10));
  expect(parts.map(({ fromUs }) => fromUs)).toEqual(startsS.map(us));
});

// biome-ignore format: one case in each line
test.each([
  [200, 210, 'met'],
  [200, 205, 'open'],
  [201, 220, 'missed'],
])('with health from %i to %i s, a deadline at 200 s is %s', (from, to, state) => {
  expect(deadlineState(id, [period(10, from, linkDown), period(from, to)], deadlines)).toBe(state);
});
