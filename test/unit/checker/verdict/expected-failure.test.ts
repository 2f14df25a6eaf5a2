import { describe, expect, test } from 'vitest';
import { withExpectedFailure } from '../../../../src/checker/expected-failure.ts';
import { wantsFailure } from '../../../../src/model/fault-step.ts';
import { plan } from '../script-plan.ts';
import { finding } from './small-finding.ts';
import { inSteps, mustFail } from './small-plan.ts';

const passing = { verdict: 'pass' } as const;

test('a plan wants a failure if it names a check for the run or for any step', () => {
  const plans = [plan, mustFail('promotion'), inSteps({}, { mustFail: ['promotion'] })];
  expect(plans.map(wantsFailure)).toEqual([false, true, true]);
});

test('if only one of two named checks fails, that one is marked as planned and not excused', () => {
  const [failing, others] = [
    finding('promotion'),
    [finding('data-kept', passing), finding('metrics')],
  ];
  const judged = withExpectedFailure(
    mustFail('promotion', 'data-kept'),
    ['f1'],
    [failing, ...others],
  );
  expect(judged.slice(0, -1)).toEqual([{ ...failing, asPlanned: true }, ...others]);
});

test('a step that was never injected is expected to fail under its own number', () => {
  const [own] = withExpectedFailure(inSteps({ mustFail: ['promotion'] }), [], []);
  expect(own?.evidence).toEqual(['promotion after f1: inconclusive']);
});

test.each([
  ['data-kept', 'f1 f2', ['f2'], 'pass'],
  ['data-kept', 'f1 f2', [], 'pass'],
  ['data-kept', 'f1 f2', ['f1'], 'fail'],
  ['data-kept', 'f1', [], 'fail'],
  ['one-owner', 'f1 f2', ['f1'], 'pass'],
] as const)(
  '%s must fail in step 2; after %s, with losses by %j: %s',
  (id, done, takers, verdict) => {
    const steps = inSteps({}, { mustFail: [id] });
    const judged = withExpectedFailure(steps, done.split(' '), [finding(id)], takers);
    expect(judged.at(-1)?.verdict).toBe(verdict);
  },
);

describe('the expected failure of a check', () => {
  const open = finding('promotion', { verdict: 'inconclusive' });
  const other = finding('topology-formed', passing);
  test.each([
    [
      'is inconclusive if the check once was',
      [finding('promotion', passing), open],
      'inconclusive',
    ],
    ['is inconclusive if the run ended before it', [other], 'inconclusive'],
    ['is not met if another failed before it', [other, finding('metrics')], 'fail'],
  ])('%s', (_, findings, verdict) => {
    const judged = withExpectedFailure(mustFail('promotion'), ['f1'], findings);
    expect(judged.at(-1)).toMatchObject({ id: 'expected-failure', verdict });
  });
});

const unread = { verdict: 'inconclusive' } as const;

test.each([
  ['counter-continuity', 'data-kept', {}, false],
  ['counter-continuity', 'data-kept', { contradiction: 'possible' }, false],
  ['counter-continuity', 'data-kept', unread, false],
  ['counter-continuity', 'outage-within-budget', {}, true],
  ['topology-converged', 'jobs-done', {}, false],
  ['topology-converged', 'data-kept', { ...unread, dataLoss: 'unexplained' }, false],
  ['topology-converged', 'data-kept', unread, true],
  ['data-kept', 'data-kept', {}, true],
] as const)('an expected failure of %s excuses %s with %j: %s', (named, id, more, isExcused) => {
  const [, other] = withExpectedFailure(
    mustFail(named),
    ['f1'],
    [finding(named), finding(id, more)],
  );
  expect(other?.expectedRed === true).toBe(isExcused);
});

// biome-ignore format: one case in each line
test.each([
  ['excuses another failure', 'one-owner', {}, true],
  ['excuses unread data', 'linearizable', unread, true],
  ['excuses no contradiction', 'one-owner', { contradiction: 'sure' }, undefined],
  ['excuses no fault that missed', 'fault-landed', unread, undefined],
  ['does not mark a pass', 'one-owner', passing, undefined],
  ['does not mark a superseded result', 'no-ghosts', { ...unread, decidedBy: 'f1.2' }, undefined],
])('an expected breakdown with a loss %s', (_, id, change, isExcused) => {
  const findings = [finding(id, change), finding('promotion'), finding('data-kept')];
  const [other] = withExpectedFailure(mustFail('promotion', 'data-kept'), ['f1'], findings);
  expect(other.expectedRed).toBe(isExcused);
});

// biome-ignore format: one case in each line
test.each([
  ['is met in its own fault', [{ faultId: 'f2' }], 'pass'],
  ['is met in a repeat', [{ faultId: 'f2', ...unread }, { faultId: 'f2.2' }], 'pass'],
  ['is not met in another fault', [{ faultId: 'f1' }], 'fail'],
  ['is refuted by a repeat', [{ faultId: 'f2', ...unread, decidedBy: 'f2.2' }, { faultId: 'f2.2', ...passing }], 'fail'],
])("a step's expected failure %s", (_, results, verdict) => {
  const findings = results.map((result) => finding('promotion', result));
  const steps = inSteps({}, { mustFail: ['promotion'] });
  const own = withExpectedFailure(steps, ['f1', 'f2', 'f2.2'], findings).at(-1);
  expect([own.verdict, 'note' in own]).toEqual([verdict, verdict === 'pass']);
});

// biome-ignore format: one case in each line
test.each([
  ['the named check allowed a loss', [finding('data-kept', { ...passing, dataLoss: 'allowed' })], true],
  ['nothing was lost', [finding('data-kept', passing)], false],
  ['another check allowed a loss', [finding('jobs-done', { ...passing, dataLoss: 'allowed' })], false],
  ['the named check failed all the same', [finding('data-kept', { dataLoss: 'allowed' })], false],
])('an unmet expectation mentions --loss only where it matters: %s', (_, findings, hasHint) => {
  const all = [...findings, finding('promotion', passing)];
  const { observed } = withExpectedFailure(mustFail('data-kept', 'promotion'), ['f1'], all).at(-1);
  expect(observed.includes('--loss any')).toBe(hasHint);
});
