import { expect, test } from 'vitest';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { at, indexedFault, request, runIndexOf } from '../small-index.ts';
import { withOpenEnd } from '../verdict/weighed-checks.ts';

/**
 * Goal: an app that serves nobody any more when the load ends does not pass, because the outage has no known length.
 * Method: a request each 100 ms from 10 s to 40 s; those from some moment on get another answer.
 */
const passing: Finding = {
  id: 'outage-within-budget',
  verdict: 'pass',
  expected: '',
  observed: 'longest: 1.0s of hits',
  evidence: [],
};
const judged = (fromMs: number, error: string, intervalMs = 100) => {
  const requests = Array.from({ length: 30_000 / intervalMs }, (_, index) => {
    const startMs = 10_000 + index * intervalMs;
    const no = { outcome: 'indeterminate', value: null, error } as const;
    const answer = startMs >= fromMs ? no : {};
    return request({ id: `${index}`, value: index, startUs: startMs * 1000, ...answer });
  });
  const run = runIndexOf([at(40_000, { kind: 'phase', name: 'drain', edge: 'begin' })], requests);
  const fault = indexedFault({ endUs: 40e6 });
  return withOpenEnd({ ...run, faults: [fault] }, fault, passing);
};

test.each(['timeout', 'http-502', 'ECONNREFUSED'])(
  'is inconclusive when no request was served in the last 4 s: %s',
  (error) => {
    const finding = judged(36_000, error);
    expect(finding?.verdict).toBe('inconclusive');
    expect(finding?.observed).toContain(
      `no request for hits had been served for 4.1s (answers: ${error} 40)`,
    );
  },
);
test.each<[string, number, string, number?]>([
  ['an answer that is still to come', 38_500, 'timeout'],
  ['a rate limit', 30_000, 'http-429'],
  ['a load that could not send', 30_000, 'generator-late'],
  ['a load so slow that it may be chance', 36_000, 'timeout', 1000],
])('%s is no outage', (_, fromMs, error, intervalMs) => {
  expect(judged(fromMs, error, intervalMs)).toBe(passing);
});
