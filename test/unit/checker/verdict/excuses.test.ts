/** Each table begins with a result that is excused. The other rows change one condition of that excuse. */
import { describe, expect, test } from 'vitest';
import { withEarlierDamage } from '../../../../src/checker/earlier-damage.ts';
import { clears, reasonOf } from '../../../../src/checker/excuses.ts';
import { applies, withClaims, withoutIdleExcuses } from '../../../../src/checker/expectations.ts';
import { doubtOfFailing, doubtOfMissing } from '../../../../src/checker/guards/doubt.ts';
import {
  doubtOfCheck,
  withHostStall,
  withMissingEvidence,
} from '../../../../src/checker/guards/evidence-steps.ts';
import {
  generatorStallTexts,
  withGeneratorStalls,
} from '../../../../src/checker/guards/generator-stalls.ts';
import { lostPower, lostZone } from '../../../../src/checker/lost-power.ts';
import { responsibleFault } from '../../../../src/checker/responsible-fault.ts';
import { withDoubts } from '../../../../src/checker/verdict/doubts.ts';
import { isRepeatable, withRepeats } from '../../../../src/checker/verdict/repeats.ts';
import { isUndecidedByStall, laterRunSettles } from '../../../../src/checker/verdict/second-run.ts';
import { victim } from '../script-plan.ts';
import { at, indexedFault } from '../small-index.ts';
import { bareIndex, gapAt, span, stallFrom } from '../structure/bare-index.ts';
import { finding } from './small-finding.ts';

const outage = 'outage-within-budget';
const passed = { verdict: 'pass' };
const open = { verdict: 'inconclusive' };
const stalled = { ...open, doubt: 'stall' };
const period = span(10, 20);
const deadline = { kind: 'deadline', period, slackMs: 2000 };
const late = { dependsOnHost: [deadline] };
const pressure = (s, cpuPressure) => at(s * 1000, { kind: 'host', cpuPressure });
const generatorStall = (from, to, cause = 'late') => ({
  generators: { stalls: [{ ...span(from, to), share: 1, generator: 1, cause }] },
});

// biome-ignore format: one case in each line
test.each([
  ['excuses a write in it that no replica had', 'lost-unreplicated', true, true],
  ['excuses no write that a replica had', 'lost-replicated', true, false],
  ['excuses no write outside it', 'lost-unreplicated', false, false],
])('a loss window %s', (_, reason, isInWindow, isCleared) => {
  expect(clears('loss-window', reason, { isInWindow })).toBe(isCleared);
});

// biome-ignore format: one case in each line
test.each([
  ['a missed deadline', true, late],
  ['an error', false, {}],
])('a long stall clears %s: %s', (_, isCleared, change) => {
  expect(clears('stall', reasonOf(finding(outage, change)), { stalledMs: 9000, neededMs: 1 })).toBe(isCleared);
});

describe('a host stall', () => {
  const fifth = { kind: 'share', period, share: 0.2, name: 'the wait' };
  const starved = { kind: 'cpu-pressure', period, process: 'app' };
  const gaps = (host, ...spans) => ({ kind: 'outage', gaps: spans, budgetMs: 4000, ...host });

  // biome-ignore format: one case in each line
  test.each([
    ['beyond the slack of a deadline', deadline, stallFrom(10, 13), 'inconclusive'],
    ['within that slack', deadline, stallFrom(10, 12), 'fail'],
    ['of a fifth of the period', fifth, stallFrom(10, 12), 'inconclusive'],
    ['of less', fifth, stallFrom(10, 11.9), 'fail'],
    ['beside an empty period', { ...fifth, period: span(10, 10) }, stallFrom(0, 5), 'fail'],
    ['by CPU pressure throughout', starved, { events: [pressure(15, 0.9)] }, 'inconclusive'],
    ['by less pressure', starved, { events: [pressure(15, 0.8)] }, 'fail'],
    ['by earlier pressure', starved, { events: [pressure(10, 1)] }, 'fail'],
    ['by later pressure', starved, { events: [pressure(22, 1)] }, 'fail'],
    ["as long as an outage's excess", gaps(stallFrom(10, 12), span(10, 16)), {}, 'inconclusive'],
    ['shorter than that excess', gaps(stallFrom(10, 11), span(10, 16)), {}, 'fail'],
    ['in only one of two outages', gaps(stallFrom(10, 12), span(10, 16), span(30, 35)), {}, 'fail'],
    ['of a node timeout, which restarts the budget', gaps(stallFrom(10, 15), span(10, 23)), {}, 'inconclusive'],
    ['without any outage', gaps(stallFrom(10, 15)), {}, 'fail'],
  ])('%s', (_, dependency, host, verdict) => {
    const failure = finding(outage, { dependsOnHost: [dependency] });
    expect(withHostStall(bareIndex([], host), failure).verdict).toBe(verdict);
  });

  test.each([
    ['a contradiction', { ...late, contradiction: 'sure' }],
    ['a failure that does not depend on time', {}],
    ['a pass', { ...late, ...passed }],
  ])('does not change %s', (_, change) => {
    const result = finding(outage, change);
    expect(withHostStall(bareIndex([], stallFrom(0, 99)), result)).toEqual(result);
  });
});

describe("a generator's stall", () => {
  const faults = [indexedFault({ beginUs: 15e6 }), indexedFault({ id: 'f2', beginUs: 30e6 })];
  const tooLate = () => finding(outage, late);
  const long = generatorStall(10, 13);
  const behind = expect.stringContaining('generator 1 was behind its schedule for 3.0s');

  // biome-ignore format: one case in each line
  test.each([
    ['explains a delay of its length', long, tooLate, behind],
    ['explains a failure that would not have been found', long, ({ stalls }) => (stalls[0] ? null : tooLate()), behind],
    ['explains no longer delay', generatorStall(10, 11), tooLate, undefined],
    ['explains no error', long, () => finding(outage), undefined],
    ['leaves a pass alone', long, () => finding(outage, passed), undefined],
    ['adds no finding', long, () => null, undefined],
  ])('%s', (_, host, check, missing) => {
    const run = bareIndex([], { ...host, faults });
    expect(withGeneratorStalls(run, faults[0], check)?.missingEvidence).toEqual(missing);
  });

  test('is not counted as a part of a later fault', () => {
    const result = withGeneratorStalls(bareIndex([], { ...long, faults }), faults[1], tooLate);
    expect(result.missingEvidence).toContain('had stalled before');
  });

  test('is told apart from a lost network', () => {
    const [text] = generatorStallTexts(generatorStall(10, 13, 'cut-off'), period);
    expect(text).toContain('could not reach the app');
  });
});

test.each([
  ['pass', 'no poll'],
  ['fail', 'red; no poll'],
  ['inconclusive', 'red'],
])('missing evidence leaves "%s" inconclusive, with the text "%s"', (verdict, observed) => {
  const result = withMissingEvidence(finding(outage, { verdict, missingEvidence: 'no poll' }));
  expect(result).toMatchObject({ ...open, observed });
});

describe('with the claim one-pod', () => {
  const refused = (beforeFault) => ({
    symptoms: [{ kind: 'lost' }, { kind: 'requests-refused', beforeFault }],
  });

  // biome-ignore format: one case in each line
  test.each([
    ['an outage', 'all-delete', 'excused', {}],
    ['an outage', 'master-delete', 'fail', {}],
    ['a new node id', 'delete-with-claim', 'excused', { id: 'identity-kept' }],
    ['a pass', 'all-delete', 'pass', { ...passed, unanswered: true }],
    ['a server without a password', 'all-delete', 'fail', { id: 'auth-enforced' }],
    ['a new refusal', 'all-delete', 'excused', refused(false)],
    ['a refusal that began earlier', 'all-delete', 'fail', refused(true)],
    ['a check without an answer', 'all-delete', 'excused', { ...open, unanswered: true }],
    ['a check without evidence', 'all-delete', 'inconclusive', open],
    ['a contradiction', 'all-delete', 'fail', { contradiction: 'sure' }],
    ['a contradiction beside a silent pod', 'all-delete', 'fail', { contradiction: 'sure', unanswered: true }],
    ['a loss whose storage is unknown', 'all-delete', 'inconclusive', { contradiction: 'possible' }],
  ])('%s after %s: %s', (_, fault, standing, change) => {
    const { expectedRed, verdict } = withClaims(finding(outage, change), fault, ['one-pod']);
    expect(expectedRed ? 'excused' : verdict).toBe(standing);
  });

  test('a failure by design is excused although its fault is claimed', () => {
    const extent = { faultClass: 'one-pod', claims: ['one-pod'], isByDesign: true };
    expect(clears('claim', 'broken', extent)).toBe(true);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['stays excused beside an excused failure', { expectedRed: true }, true],
    ['decides beside a failure that is not excused', {}, undefined],
    ['decides beside another such check', { ...open, expectedRed: true }, undefined],
  ])('a check without an answer %s', (_, other, isExcused) => {
    const findings = [finding('data-kept', { ...open, expectedRed: true }), finding(outage, other)];
    expect(withoutIdleExcuses(findings, new Set())[0].expectedRed).toBe(isExcused);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['a loss in both faults', ['f1', 'f2'], {}, 'f1'],
    ['a loss in the unclaimed fault alone', ['f2'], {}, 'f2'],
    ['data that nobody could count', ['f2'], open, 'f1'],
    ['a loss that names its fault', ['f2'], { faultId: 'f1' }, 'f1'],
    ['the state at the end', ['f1'], { id: 'one-owner' }, 'f2'],
  ])('of a claimed and an unclaimed fault, the right one answers for %s', (_, lossy, change, id) => {
    const faults = [indexedFault(), indexedFault({ id: 'f2', name: 'all-delete' })];
    const rollbacks = new Set(faults.filter((fault) => lossy.includes(fault.id)));
    const faultOf = responsibleFault(bareIndex([]), faults.map((fault) => ({ fault })), rollbacks);
    expect(faultOf(finding('data-kept', change)).fault.id).toBe(id);
  });
});

test.each([
  ['promotion', { name: 'master-delete' }, true],
  ['promotion', { name: 'failover' }, false],
  ['promotion', { name: 'master-delete', traits: { takeover: 'none' } }, false],
  [outage, { name: 'failover' }, true],
  [outage, { name: 'all-delete' }, false],
])('%s is required after %j: %s', (check, fault, isRequired) => {
  expect(applies(check, fault)).toBe(isRequired);
});

// biome-ignore format: one case in each line
test.each([
  ['explains the same failure in the next fault', {}, {}, 'inconclusive'],
  ['explains a failure of the whole run', {}, { faultId: undefined }, 'inconclusive'],
  ['explains no contradiction', {}, { contradiction: 'sure' }, 'fail'],
  ['explains no unrelated failure', {}, { id: 'identity-kept' }, 'fail'],
  ['explains nothing if its fault was claimed', { expectedRed: false }, {}, 'fail'],
  ['explains nothing if it was only suspected', open, {}, 'fail'],
])('earlier damage %s', (_, damage, later, verdict) => {
  const faults = ['f1', 'f2'].map((id) => ({ fault: { id }, recovery: { recoveredUs: null } }));
  const findings = [
    finding('slots-covered', { faultId: 'f1', expectedRed: true, ...damage }),
    finding('slots-covered', { faultId: 'f2', ...later }),
  ];
  expect(withEarlierDamage(findings, faults)[1].verdict).toBe(verdict);
});

// biome-ignore format: one case in each line
test.each([
  ['power-loss', 'n1', true, null],
  ['power-loss', 'n2', false, null],
  ['power-loss', null, false, null],
  ['zone-outage', 'n2', true, 'a'],
  ['zone-outage', 'n3', false, 'a'],
  ['master-delete', 'n1', false, null],
])('%s on node n1 powers off a pod on %s: %s', (name, nodeName, isOff, zone) => {
  const nodes = [{ name: 'n1', zone: 'a' }, { name: 'n2', zone: 'a' }, { name: 'n3', zone: 'b' }];
  const before = { placement: { nodes }, pods: new Map([[victim.uid, { pod: { nodeName: 'n1' } }]]) };
  const fault = { name, before, targets: [victim, { uid: 'on-an-unknown-node' }] };
  expect([lostPower(fault, { nodeName }), lostZone(fault, victim.uid)]).toEqual([isOff, zone]);
});

describe('a repeat', () => {
  const [cart, login] = ['cart', 'login'].map((name) => ({ kind: 'probe', name }));
  const missing = { check: 'single-master', violation: { kind: 'pod-missing' } };
  const twoMasters = { ...missing, violation: { kind: 'too-many-masters' } };
  /** What was wrong in each 10 s of the run. The first attempt is over after the first of them. */
  const seen = (...lists) => ({
    parts: lists.map((violations, n) => ({ ...span(10 * n, 10 * n + 10), violations })),
  });

  function decidedBy({
    id = 'single-master',
    parts = seen([], []).parts,
    baseUs = 10e6,
    ...change
  }) {
    const faults = [
      indexedFault(change.first),
      indexedFault({ id: 'f1.2', beginUs: 200e6, ...change.second }),
    ];
    const ofRepeat = (check, more) => finding(check, { ...passed, faultId: faults[1].id, ...more });
    const findings = [
      finding(id, { ...stalled, faultId: 'f1', ...change.doubt }),
      ...(change.results ?? [{}]).map((result) => ofRepeat(id, result)),
      ofRepeat('fault-landed', change.landed),
      ofRepeat('load-sufficient', change.load),
    ];
    const perFault = faults.map((fault) => ({ fault, recovery: { parts, baseUs } }));
    const attempts = {
      run: bareIndex([], { faults }),
      perFault,
      hasEnded: () => change.hasEnded === true,
    };
    return withRepeats(findings, attempts)[0].decidedBy;
  }

  // biome-ignore format: one case in each line
  test.each([
    ['a stall', {}],
    ['a failed election', { doubt: { doubt: 'election' } }],
    ['for the subjects that it passed', { doubt: { subjects: [cart] }, results: [{ subjects: [cart, login] }] }],
    ['on another pod in the same role', { second: { targets: [{ ...victim, pod: 'redis-3' }] } }],
    ['a later attempt whose trouble ended', { second: { beginUs: 0 }, hasEnded: true }],
    ['after two masters during the recovery', seen([], [twoMasters], [])],
    ['after a pod was missing once more', seen([], [], [missing])],
    ['beside two masters that another check reports', seen([], [], [{ ...twoMasters, check: 'slots-covered' }])],
  ])('decides %s', (_, change) => expect(decidedBy(change)).toBe('f1.2'));

  // biome-ignore format: one case in each line
  test.each([
    ['a failure', { doubt: { verdict: 'fail' } }],
    ['a pass', { doubt: passed }],
    ['an excused result', { doubt: { expectedRed: true } }],
    ['a possible contradiction', { doubt: { contradiction: 'possible' } }],
    ['missing evidence', { doubt: { doubt: 'unobserved' } }],
    ['a result of the whole run', { doubt: { faultId: undefined } }],
    ['a check of data', { id: 'data-kept' }],
    ['an upgrade', { first: { name: 'upgrade' } }],
    ['for another fault of the plan', { second: { id: 'f2' } }],
    ['without that check', { results: [] }],
    ['if only one of its two results passed', { results: [{}, open] }],
    ['by another probe', { doubt: { probe: 'cart' }, results: [{ probe: 'login' }] }],
    ['for a subject that it left out', { doubt: { subjects: [cart, login] }, results: [{ subjects: [cart] }] }],
    ['if it missed', { landed: open }],
    ['with too little load', { load: open }],
    ['with another hold', { second: { held: true } }],
    ['on a replica', { second: { targets: [{ ...victim, role: 'slave' }] } }],
    ['on another shard', { second: { targets: [{ ...victim, slots: ['6000'] }] } }],
    ['a later attempt whose trouble may last', { second: { beginUs: 0 } }],
    ['a fault that was never released', { baseUs: null }],
    ['if the set-up never came back', seen([], [missing])],
    ['after two masters in a recovered set-up', seen([], [], [missing, twoMasters])],
    ['after two masters beyond the deadline', seen([], ...Array(9).fill([twoMasters]), [])],
    ['after two owners in a recovered set-up', seen([], [], [{ ...missing, contradiction: true }])],
  ])('does not decide %s', (_, change) => expect(decidedBy(change)).toBeUndefined());

  test.each([
    ['stall', true],
    ['unobserved', false],
  ])('is started for the doubt %s: %s', (doubt, isStarted) => {
    const account = { fault: indexedFault(), recovery: { ...seen([], []), baseUs: 10e6 } };
    expect(isRepeatable(bareIndex([]), account, finding(outage, { ...open, doubt }))).toBe(
      isStarted,
    );
  });

  test('that never came back is not decided by the first attempt, which did', () => {
    const perFault = [
      ['f1', []],
      ['f1.2', [missing]],
    ].map(([id, atEnd]) => ({
      fault: indexedFault({ id }),
      recovery: { ...seen([], atEnd), baseUs: 10e6 },
    }));
    const passes = [outage, 'fault-landed', 'load-sufficient'].map((id) =>
      finding(id, { ...passed, faultId: 'f1' }),
    );
    const findings = [...passes, finding(outage, { ...stalled, faultId: 'f1.2' })];
    expect(withRepeats(findings, { run: bareIndex([]), perFault, hasEnded: () => true })).toEqual(
      findings,
    );
  });
});

describe('the doubt, which decides whether a repeat may help,', () => {
  // biome-ignore format: one case in each line
  test.each([
    ['on a calm host', {}, 'unobserved', 'ambiguous'],
    ['after a stall of 0.4 s', stallFrom(10, 10.4), 'unobserved', 'ambiguous'],
    ['after a stall of 0.5 s', stallFrom(10, 10.5), 'stall', 'ambiguous'],
    ['after a stall of a fifth of the period', stallFrom(10, 12), 'stall', 'stall'],
    ["after a generator's stall", generatorStall(10, 12), 'stall', 'stall'],
    ['after a gap in the polls', gapAt('uid-0', 10, 13), 'stall', 'ambiguous'],
    ['under CPU pressure', { events: [pressure(15, 1)] }, 'stall', 'stall'],
  ])('of missing evidence and of failing requests %s', (_, host, ...doubts) => {
    const run = bareIndex([], host);
    expect([doubtOfMissing(run, period), doubtOfFailing(run, period)]).toEqual(doubts);
  });

  test('of an empty period is no stall', () => {
    expect(doubtOfFailing(bareIndex([]), span(10, 10))).toBe('ambiguous');
  });

  // biome-ignore format: one case in each line
  test.each([
    ['missing polls during a stall', 'no-ghosts', { doubt: 'unobserved' }, 'stall'],
    ["missing polls for a topology's own check", 'identity-kept', { doubt: 'unobserved' }, 'stall'],
    ['missing polls in a calm fault', 'no-ghosts', { doubt: 'unobserved', faultId: 'f2' }, 'unobserved'],
    ['missing polls outside any fault', 'no-ghosts', { doubt: 'unobserved', faultId: undefined }, 'unobserved'],
    ['polls that do not decide', 'no-ghosts', { doubt: 'ambiguous' }, 'ambiguous'],
    ['an unfinished Job', 'app-survives', { doubt: 'unobserved' }, 'unobserved'],
    ['a starved probe', 'probe-recovers', { starved: true }, 'stall'],
    ['a probe that waited for an election', 'probe-recovers', { unanswered: true }, 'election'],
    ['a probe that waited in another fault', 'probe-recovers', { unanswered: true, faultId: 'f2' }, 'ambiguous'],
    ['a probe that did not wait for Redis', 'probe-recovers', {}, 'ambiguous'],
    ['unread data', 'data-kept', { unanswered: true }, 'ambiguous'],
    ['a failure', 'probe-recovers', { verdict: 'fail' }, undefined],
  ])('of %s', (_, id, change, doubt) => {
    const faults = [indexedFault({ endUs: 50e6 }), indexedFault({ id: 'f2', beginUs: 50e6 })];
    const topology = { checks: [{ id: 'identity-kept' }, { id: 'slots-covered' }] };
    const findings = [
      finding(id, { ...open, faultId: 'f1', ...change }),
      finding(outage, { ...open, faultId: 'f1', doubt: 'election' }),
    ];
    const run = bareIndex([], { faults, topology, ...stallFrom(10, 12) });
    expect(withDoubts(run, findings)[0].doubt).toBe(doubt);
  });

  test.each([
    ['a failure that a stall explains', late, 'stall'],
    ['a starved check', { ...open, starved: true }, 'stall'],
    ['no other check', { ...stalled, id: 'promotion' }, 'unobserved'],
  ])('is inherited from %s', (_, change, doubt) => {
    const run = bareIndex([], stallFrom(10, 20));
    expect(doubtOfCheck(run, [finding(outage, change)], outage)).toBe(doubt);
  });
});

describe('a second run', () => {
  const first = (check, change) => ({
    ...open,
    checks: [
      finding('data-kept', passed),
      finding('promotion', open),
      finding(outage, { ...stalled, ...check }),
    ],
    faults: [{ mode: 'promoted' }],
    ...change,
  });

  // biome-ignore format: one case in each line
  test.each([
    ['follows a stall', {}, {}, true],
    ['follows a stall among other doubts', { doubt: 'ambiguous', starved: true }, {}, true],
    ['follows no other doubt', { doubt: 'unobserved' }, {}, false],
    ['follows no excused stall', { expectedRed: true }, {}, false],
    ['follows no failure', {}, { verdict: 'fail' }, false],
    ['follows no test of an outside master', {}, { outsideMasters: ['192.0.2.1:6379'] }, false],
  ])('%s', (_, check, change, follows) => {
    expect(isUndecidedByStall(first(check, change))).toBe(follows);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['pass', 'delays', true, {}, {}],
    ['error', 'delays', false, {}, {}],
    ['fail', 'undecided data', true, { id: 'linearizable' }, {}],
    ['pass', 'undecided data', false, { id: 'linearizable' }, {}],
    ['pass', 'ambiguous evidence', false, { doubt: 'ambiguous' }, {}],
    ['pass', 'a possible contradiction', false, { contradiction: 'possible' }, {}],
    ['pass', 'a loss', false, { dataLoss: 'unexplained' }, {}],
    ['pass', 'a fault without a recovery', false, {}, { faults: [{ mode: 'promoted' }, { mode: 'unrecovered' }] }],
  ])('with the verdict %s replaces a run with %s: %s', (verdict, _, replaces, check, change) => {
    expect(laterRunSettles(first(check, change), { verdict })).toBe(replaces);
  });
});
