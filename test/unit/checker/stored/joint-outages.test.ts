import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { evidenceOf, knownBadRun } from './stored-run.ts';

function judged(name: string, outageBudgetMs: number | null = null) {
  const { plan, ...evidence } = evidenceOf(knownBadRun(name));
  const { verdict, warnings } = evaluate({
    ...evidence,
    plan: { ...plan, assert: { ...plan.assert, outageBudgetMs } },
  });
  return { verdict, warning: warnings.find(({ id }) => id === 'joint-group-outage') };
}

test('a group that takes two of three Sentinels passes, with the cause of its outage', () => {
  const { verdict, warning } = judged('control-sentinels-two-pods');
  expect(verdict).toBe('pass');
  expect(warning?.message).toMatch(/\d\.\ds when redis-2 and redis-0 .* Too few Sentinels/);
  expect(warning?.fix?.summary).toContain('five for two');
  expect(warning?.fix?.remedy).toBeUndefined();
});

test('an outage that a budget judges as a failure, or that follows a single fault, gets no warning', () => {
  expect(judged('control-sentinels-two-pods', 100)).toEqual({ verdict: 'fail' });
  expect(judged('control-sentinels')).toEqual({ verdict: 'pass' });
});
