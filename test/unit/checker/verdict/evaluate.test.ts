import { describe, expect, test } from 'vitest';
import { needsBaseRoutes } from '../../../../src/checker/compare-routes.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { hasFailedFault, mayBeUndecided } from '../../../../src/checker/undecided.ts';
import { faultVerdicts } from '../../../../src/checker/verdict/fault-verdicts.ts';
import { leftOutFailovers } from '../../../../src/checker/verdict/left-out.ts';
import { notJudgedOf } from '../../../../src/checker/verdict/not-judged.ts';
import { runVerdict } from '../../../../src/checker/verdict/run-verdict.ts';
import { decide } from '../../../../src/checker/verdict/steps.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../src/model/fault.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { check } from '../judging.ts';
import { proven } from '../proven.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, plan, ranges, victim } from '../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import { finding } from './small-finding.ts';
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

// biome-ignore format: one case in each line
test.each([
  ['pass', 1, [], 'pass'],
  ['pass', 0, ['broken'], 'inconclusive'],
  ['fail', 0, [], 'fail'],
  ['pass', 1, ['leftover'], 'error'],
  ['fail', 1, ['leftover'], 'fail'],
  ['pass', 1, ['infrastructure'], 'error'],
])('checks that %s after %i of 1 faults, with the events %j: %s', (own, injected, kinds, verdict) => {
  const run = runIndexOf(kinds.map((kind) => at(0, { kind, message: kind })));
  expect(runVerdict(run, [finding('promotion', { verdict: own })], injected).verdict).toBe(verdict);
});

// biome-ignore format: one case in each line
test.each([
  ['a loss that either may have caused', {}, [], [], 'inconclusive inconclusive'],
  ['a loss with a rollback in the second', {}, ['f2'], [], 'pass fail'],
  ['a wrong answer in the first', {}, [], [0], 'fail pass'],
  ['a wrong answer in each', {}, [], [0, 1], 'fail fail'],
  ['a loss that names the first', { faultId: 'f1' }, [], [], 'fail pass'],
  ['an excused loss', { expectedRed: true }, [], [], 'pass pass'],
  ["a client library's loss", { client: 'ioredis' }, [], [], 'pass pass'],
  ['no loss', { verdict: 'pass' }, [], [], 'pass pass'],
  ['a failure that is not about data', { id: 'metrics' }, [], [], 'pass pass'],
])('the verdicts of two faults after %s', (_, change, lossy, witnesses, verdicts) => {
  const faults = [indexedFault({ endUs: 50e6 }), indexedFault({ id: 'f2', beginUs: 50e6 })];
  const requests = [request({ startUs: 20e6 }), request({ id: 'b', startUs: 60e6 })];
  const passes = faults.map(({ id }) => finding('promotion', { verdict: 'pass', faultId: id }));
  const verdictOf = faultVerdicts(
    { ...runIndexOf([], requests), faults },
    { lost: [], witnesses: () => witnesses },
    [...passes, finding('data-kept', change)],
    new Set(faults.filter(({ id }) => lossy.includes(id))),
  );
  expect(`${verdictOf('f1')} ${verdictOf('f2')}`).toBe(verdicts);
});

describe('the verdict steps', () => {
  const web = { kind: 'workload', name: 'web' };
  const decided = (findings, change, finalStates = []) => {
    const run = { ...runIndexOf([]), faults: [indexedFault()], ...change };
    const context = { run, perFault: [], faultOf: () => undefined, lossyFaultIds: [], finalStates };
    return decide(findings, context)['expected-failure'];
  };
  const neverInjected = { faults: [indexedFault({ injectedUs: null })] };

  // biome-ignore format: one case in each line
  test.each([
    ['fail a workload that is down at the end', {}, ['fail']],
    ['ask for no proof if no fault was injected', neverInjected, []],
    ["ask for no proof that the report's release did not collect", { notApplicable: ['app-survives'] }, []],
  ])('%s', (_, change, verdicts) => {
    const findings = decided([], change, [{ subject: web, state: 'fails' }]);
    expect(findings.map(({ verdict }) => verdict)).toEqual(verdicts);
  });

  test("do not meet a step's expected failure without its fault", () => {
    const asked = { plan: inSteps({ mustFail: ['data-kept'] }) };
    const verdictOf = (change) => decided([finding('data-kept')], change).at(-1).verdict;
    expect([asked, { ...asked, ...neverInjected }].map(verdictOf)).toEqual(['pass', 'fail']);
  });

  test('do not excuse a possible contradiction that a fault causes by design', () => {
    const asked = { plan: { ...plan, faults: { ...plan.faults, name: 'delete-with-claim' } } };
    const [result] = decided([finding('one-owner', { contradiction: 'possible' })], asked);
    expect([result.verdict, result.expectedRed]).toEqual(['inconclusive', undefined]);
  });

  test("let a snapshot's changes put only a deciding failure in doubt", () => {
    const events = [at(0, { kind: 'snapshot-changes', message: 'a sidecar is missing' })];
    const findings = [{}, { expectedRed: true }, { verdict: 'pass' }].map((one) =>
      finding('promotion', one),
    );
    expect(decided(findings, { events })[1].verdict).toBe('fail');
    expect(decided(findings, { events }).map(({ adjustments }) => adjustments)).toEqual([
      [{ step: 'snapshot-changes', from: 'fail', to: 'inconclusive' }],
      undefined,
      undefined,
    ]);
  });
});

describe('a workload that its check left out', () => {
  const [web, mail] = ['web', 'mail'].map((name) => ({ kind: 'workload', name }));
  const exemption = { type: 'down-before', check: 'app-survives', subject: web };

  // biome-ignore format: one case in each line
  test.each([
    ['is judged if that check failed it elsewhere', {}, []],
    ['is not judged by a pass elsewhere', { verdict: 'pass' }, [['f1', 'f2']]],
    ['is not judged by another check', { id: 'routes-kept' }, [['f1', 'f2']]],
    ["is not judged by another workload's failure", { subjects: [mail] }, [['f1', 'f2']]],
  ])('%s', (_, change, listed) => {
    const exemptions = ['f1', 'f1', undefined, 'f2'].map((faultId) => ({ ...exemption, faultId }));
    const findings = [finding('app-survives', { subjects: [mail, web], ...change })];
    expect(notJudgedOf(exemptions, findings).map(({ faultIds }) => faultIds)).toEqual(listed);
  });
});

test.each([
  [2, '1 of the 3 default failovers was left out'],
  [1, '2 of the 3 default failovers were left out'],
])('a run that gave up after %i failovers says so', (done, text) => {
  expect(leftOutFailovers({ events: [at(0, { kind: 'left-out', done, planned: 3 })] })).toContain(
    text,
  );
});

test('an evaluation has no optional part for which the run has nothing', () => {
  const parts = Object.keys(evaluate({ plan, topology: 'cluster', events: [], operations: [] }));
  const optional =
    'superseded notJudged attempts clients workloads routes probes eventLines projection untested confinement leftOut leftovers';
  expect(optional.split(' ').filter((part) => parts.includes(part))).toEqual([]);
});

test('an evaluation lists what the run left out and left behind', () => {
  const events = [
    at(0, { kind: 'left-out', done: 1, planned: 2 }),
    at(0, { kind: 'leftover', message: 'a volume' }),
  ];
  expect(judged(events)).toMatchObject({ leftOut: expect.any(String), leftovers: ['a volume'] });
});

test.each([
  ['a fault that only began', false, [stage(100, 'inject')]],
  ['an injected fault', true, fault(100)],
  [
    'an injected fault and one that only began',
    true,
    [...fault(100), stage(200, 'inject', { faultId: 'f2' })],
  ],
])('after %s, the data is judged: %s', (_, isJudged, events) => {
  expect(judged(events).findings.some(({ id }) => id === 'data-kept')).toBe(isJudged);
});

describe('a run that is still under load', () => {
  const stall = (ms) => at(ms, { kind: 'host', cpuPressure: 0, steal: 0, loopLagMs: 900 });
  const lag = (ms, maxLagUs) => at(ms, { kind: 'generator', generator: 0, maxLagUs });
  const upgrade = (ms) => stage(ms, 'inject', { faultId: 'f2', name: 'upgrade' });
  const epoch = (ms, currentEpoch) =>
    at(
      ms,
      viewEvent(1, ms, now, (_pod, _ms, server) => ({ ...server, currentEpoch })),
    );

  // biome-ignore format: one case in each line
  test.each([
    ['nothing', false, []],
    ['a stall after the fault', true, [stall(12_000)]],
    ['a stall in the baseline', true, [stall(7000)]],
    ['a stall before the load', false, [stall(4000)]],
    ['a stall before an earlier upgrade', false, [stall(7000), upgrade(8000)]],
    ['a stall and a later upgrade', false, [stall(12_000), upgrade(13_000)]],
    ['a silent observer', true, [at(12_000, { kind: 'blind' })]],
    ['a late generator pod', true, [lag(12_000, 500_001)]],
    ['a punctual generator pod', false, [lag(12_000, 500_000)]],
    ['a generator pod that was late before the fault', false, [lag(7000, 500_001)]],
    ['one election for one master', false, [epoch(0, 6), epoch(12_000, 7)]],
    ['two elections for one master', true, [epoch(0, 6), epoch(12_000, 8)]],
  ])('and has seen %s looks for a fault to repeat: %s', (_, looks, seen) => {
    const events = [
      at(5000, { kind: 'phase', name: 'load-before', edge: 'begin' }),
      ...fault(10_000, { targets: [victim, { ...victim, role: 'slave' }] }),
      ...seen,
    ].sort((a, b) => a.atUs - b.atUs);
    expect(mayBeUndecided({ topology: 'cluster', events })).toBe(looks);
  });

  test.each([
    [50, ['one-pod'], true],
    [50, [], false],
    [5000, ['one-pod'], false],
  ])(
    'with an outage of 2 s, a budget of %i ms and the claims %j has failed: %s',
    (outageBudgetMs, claims, hasFailed) => {
      const operations = Array.from({ length: 21 }, (_, n) =>
        request({ id: `o${n}`, startUs: n * 1e5, outcome: n % 20 === 0 ? 'ok' : 'rejected' }),
      );
      const asked = {
        ...plan,
        faults: { ...plan.faults, claims },
        assert: { ...plan.assert, outageBudgetMs },
      };
      const events = proven([...cluster, ...fault(100), at(2001, { kind: 'note', text: '' })]);
      expect(hasFailedFault({ plan: asked, topology: 'cluster', events, operations })).toBe(
        hasFailed,
      );
    },
  );
});

test.each([
  ['reaches the master', { outcome: 'master' }, false, false],
  ['reaches a replica', { outcome: 'replica' }, false, true],
  ['lets a tool reach a replica', { outcome: 'replica' }, true, false],
  ['is refused', { outcome: 'refused' }, true, true],
  ['is refused, but does not count', { outcome: 'refused', counts: false }, false, false],
])('whether the base is asked about a route that %s', (_, route, isTool, isAsked) => {
  const working = { outcome: 'master', counts: true };
  const clients = [{ routes: [working] }, { isTool, routes: [working, { ...working, ...route }] }];
  expect(needsBaseRoutes([at(0, { kind: 'routes', faultId: null, clients })])).toBe(isAsked);
});
