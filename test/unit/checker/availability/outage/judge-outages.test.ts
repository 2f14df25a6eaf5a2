import { expect, test } from 'vitest';
import { wholeBudget } from '../../../../../src/checker/availability/outage/allowance.ts';
import {
  judgeOutages,
  type Outage,
  type OutageContext,
} from '../../../../../src/checker/availability/outage/judge-outages.ts';
import { momentsOf } from '../../../../../src/checker/availability/timeline.ts';
import { applyEvidenceSteps } from '../../../../../src/checker/guards/evidence-steps.ts';
import { victim } from '../../script-plan.ts';
import { indexedFault, runIndexOf } from '../../small-index.ts';

const span = (fromS: number, toS: number) => ({ fromUs: fromS * 1e6, toUs: toS * 1e6 });
const out = (fromS: number, toS: number, change: Partial<Outage> = {}): Outage => ({
  atLeast: span(fromS, toS),
  atMost: span(fromS, toS),
  recovered: true,
  ...change,
});

/** The fault begins at 10 s, Redis is back at 14 s, and the budget is 10 s. */
const run = { ...runIndexOf([]), timingKnown: false };
const fault = indexedFault({ name: 'blackhole', held: true, releaseUs: 90e6 });
const moments = { ...momentsOf(run, fault, []), promotedUs: 14e6 };
const redis = { victims: [{ target: victim, moments }], findings: [], writableUs: 14e6 };
const base = { fault, redis, allowance: wholeBudget(10_000), hasOwnBudget: true };
const earlyRelease = { fault: { ...fault, releaseUs: 18e6 } };
const lateRedis = { allowance: { kind: 'redis-late', budgetMs: 10_000, fromUs: 30e6 } } as const;

function resultOf(outages: Outage[], context: Partial<OutageContext> = {}, stalledS = 0): string {
  const host = { ...run, stalls: stalledS ? [{ ...span(11, 11 + stalledS), share: 1 }] : [] };
  const { overrun, doubts } = judgeOutages(host, { ...base, ...context }, outages);
  if (!overrun) return doubts[0] ? `${doubts[0].kind}, ${doubts[0].doubt}` : 'pass';
  const failure = {
    id: 'probe-recovers',
    verdict: 'fail',
    expected: '',
    observed: '',
    evidence: [],
  } as const;
  return applyEvidenceSteps(host, { ...failure, ...overrun.conditions }).doubt ?? 'fail';
}

test('only the lower bound fails, and only the upper bound passes', () => {
  expect(resultOf([out(10, 20)])).toBe('pass');
  expect(resultOf([out(10, 20.1)])).toBe('fail');
  expect(resultOf([out(10, 19, { atMost: span(9, 21) })])).toBe('imprecise, unobserved');
});

test('a short outage that has not ended is no pass', () => {
  expect(resultOf([out(10, 15, { recovered: false })])).toBe('unrecovered, ambiguous');
});

test('an unobserved period splits the lower bound', () => {
  const unobserved = [span(17, 18)];
  expect(resultOf([out(10, 25, { unobserved })])).toBe('unobserved, unobserved');
  expect(resultOf([out(10, 29, { unobserved })])).toBe('fail');
});

test('an idle subject is late only if work waited', () => {
  expect(resultOf([out(10, 30, { busyMs: () => 3000 })])).toBe('pass');
  expect(resultOf([out(10, 30, { busyMs: () => 3100 })])).toBe('fail');
});

test('a stall explains its own length, but neither a refusal nor another outage', () => {
  expect(resultOf([out(10, 22)], {}, 3)).toBe('stall');
  expect(resultOf([out(10, 22, { atLeast: null })], {}, 3)).toBe('imprecise, stall');
  expect(resultOf([out(10, 22)], {}, 1)).toBe('fail');
  expect(resultOf([out(10, 22, { refused: true })], {}, 3)).toBe('fail');
  expect(resultOf([out(10, 22), out(40, 51)], {}, 3)).toBe('fail');
});

test('a guessed budget fails nothing', () => {
  expect(resultOf([out(10, 30)], { hasOwnBudget: false })).toBe('unobserved');
});

test('the release prevents a pass, and excuses no failure', () => {
  expect(resultOf([out(10, 19)], earlyRelease)).toBe('released, ambiguous');
  expect(resultOf([out(10, 19, { wait: null })], earlyRelease)).toBe('pass');
  expect(resultOf([out(10, 21)], earlyRelease)).toBe('fail');
});

test('after a late Redis, a subject fails only a whole budget later', () => {
  expect(resultOf([out(10, 39)], lateRedis)).toBe('redis-down, unobserved');
  expect(resultOf([out(10, 41)], lateRedis)).toBe('fail');
});
