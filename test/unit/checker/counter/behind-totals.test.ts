import { expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { anyLossOf } from '../../../../src/checker/data/allowed-loss.ts';
import { behindTotals } from '../../../../src/checker/loads/http-counter/continuity.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { at, request, runIndexOf } from '../small-index.ts';
import { pageIndex } from './page/page-index.ts';

const passing: Finding = {
  id: 'counter-continuity',
  verdict: 'pass',
  expected: '',
  observed: 'all',
  evidence: [],
};
const gone: Finding = {
  id: 'data-kept',
  verdict: 'fail',
  expected: '',
  observed: '',
  evidence: [],
  symptoms: [{ kind: 'key-missing', owner: null }],
};
/** The verdict on a page of the user's with one request that has an answer, and one that has none. */
const judged = (
  dataKept: Finding | null,
  outcome: 'ok' | 'indeterminate',
  continuity = passing,
) => {
  const rest = { grown: 0, overMs: 5000 };
  const run = runIndexOf(
    [at(0, { kind: 'app', own: false, service: 'shop', visitors: [], rest })],
    [request(), request({ id: 'b', outcome, value: outcome === 'ok' ? 2 : null })],
  );
  return behindTotals(continuity, accountsOf(run), dataKept).verdict;
};

test('a total that requests without an answer may have filled up proves nothing after a wipe', () => {
  expect(judged(gone, 'indeterminate')).toBe('inconclusive');
});

test('the total stands where nothing was wiped, or every request was answered', () => {
  expect(judged({ ...gone, verdict: 'pass' }, 'indeterminate')).toBe('pass');
  expect(judged(null, 'indeterminate')).toBe('pass');
  expect(judged({ ...gone, symptoms: [{ kind: 'evicted' }] }, 'indeterminate')).toBe('pass');
  // a canary with another value was not wiped
  expect(judged({ ...gone, symptoms: [] }, 'indeterminate')).toBe('pass');
  expect(judged(gone, 'ok')).toBe('pass');
});

test('a total that is wrong still fails', () => {
  expect(judged(gone, 'indeterminate', { ...passing, verdict: 'fail' })).toBe('fail');
});

test('reports how many requests had no answer', () => {
  const run = pageIndex([request({ outcome: 'indeterminate', value: null })], 1);
  expect(behindTotals(passing, accountsOf(run), gone).observed).toContain('and 1 request');
});

test('--loss any allows the unknown loss', () => {
  const run = pageIndex([request({ outcome: 'indeterminate', value: null })], 1);
  const plan = { ...run.plan, assert: { ...run.plan.assert, loss: 'any' } } as const;
  const finding = behindTotals(passing, accountsOf(run), gone, anyLossOf({ ...run, plan }));
  expect(finding).toMatchObject({ verdict: 'pass', dataLoss: 'allowed' });
});
