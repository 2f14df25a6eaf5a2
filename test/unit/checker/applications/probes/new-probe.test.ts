import { expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import { check } from '../../judging.ts';
import { type App, outFor, probedRun } from './probed.ts';

function verdictOf(app: App, fromBase = true): string {
  const run = probedRun(app, {
    plan: (plan) => ({ ...plan, faults: { ...plan.faults, fromBase } }),
  });
  return check(evaluate(run), 'probe-recovers').verdict;
}

test.each<[string, string, App]>([
  ['works after the upgrade', 'pass', outFor(0, 50)],
  ['has no workload until the upgrade', 'pass', outFor(0, 50, 'untried')],
  ['never works', 'fail', () => 'failed'],
  ['works only for a while', 'fail', (second) => (second > 45 && second < 55 ? 'ok' : 'failed')],
  [
    'works every other time',
    'inconclusive',
    (second) => (second > 45 && second % 2 > 1 ? 'ok' : 'failed'),
  ],
  ['can never be tried', 'inconclusive', () => 'untried'],
])('a probe that the base cannot answer and that %s: %s', (_, verdict, app) => {
  expect(verdictOf(app)).toBe(verdict);
});

test('a probe that the base answers keeps its budget', () => {
  expect(verdictOf(outFor(20, 70))).toBe('fail');
});

test('in any other run a probe must work before the fault', () => {
  expect(verdictOf(outFor(0, 50), false)).toBe('inconclusive');
});
