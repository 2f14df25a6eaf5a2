import { describe, expect, test } from 'vitest';
import { causeOf } from '../causes/build-context.ts';
import { at, indexedFault, initial, noMoments, request, runIndexOf } from '../small-index.ts';
import { outageFinding } from '../verdict/weighed-checks.ts';

/**
 * Goal: where nobody can take over, an app that does not find its master again fails, although the servers are
 * whole. Method: a master that takes writes again at 20 s, and the seconds at which requests are served.
 */
const fault = indexedFault();
const judged = (seconds: readonly number[], endS = 60, firstAckUs: number | null = 20e6) => {
  const requests = seconds.map((second, index) =>
    request({ id: `${index}`, startUs: second * 1e6, endUs: second * 1e6 }),
  );
  const drain = at(endS * 1000, { kind: 'phase', name: 'drain', edge: 'begin' });
  const run = runIndexOf([at(0, initial('hits', 1)), drain], requests);
  const alone = { ...run, faults: [fault], timing: { ...run.timing, promotion: null } };
  return outageFinding(alone, fault, { ...noMoments, lastAckUs: 10e6, firstAckUs });
};

describe('after a master returns without a failover', () => {
  test('passes when requests succeed again, however long the master was down', () => {
    expect(judged([5, 9, 24, 59])).toMatchObject({
      verdict: 'pass',
      observed: 'all served 4.0s after the master took writes again',
    });
  });
  test('fails an app that serves no request for long afterwards, even if it recovers in the end', () => {
    expect(judged([5, 9, 34.9, 59])?.verdict).toBe('pass');
    expect(judged([5, 9, 35, 59])).toMatchObject({
      verdict: 'fail',
      observed: 'all served only 15.0s after the master took writes again',
    });
  });
  test('fails an app that never reconnects, and says so', () => {
    const finding = judged([5, 9]);
    expect(finding).toMatchObject({
      id: 'outage-within-budget',
      verdict: 'fail',
      observed:
        "no write of hits was acknowledged in the 40.0s after the master took the observer's again",
    });
    expect(causeOf(finding ?? expect.fail(), { fault })).toBe('app-never-recovers');
  });
  test('reports an outage that never ends after a promotion in the same way', () => {
    const drain = at(60_000, { kind: 'phase', name: 'drain', edge: 'begin' });
    const run = runIndexOf([at(0, initial('hits', 1)), drain], [request({ startUs: 9e6 })]);
    const moments = { ...noMoments, lastAckUs: 10e6, firstAckUs: 20e6 };
    const judgedIndex = { ...run, faults: [fault] };
    expect(outageFinding(judgedIndex, fault, moments)).toMatchObject({
      verdict: 'fail',
      symptoms: [{ kind: 'outage-after-return' }],
    });
    const late = { ...moments, firstAckUs: 50e6 };
    expect(outageFinding(judgedIndex, fault, late)).not.toHaveProperty('symptoms');
  });
  test('gives no finding when the observation was too short or the master was not seen to return', () => {
    expect(judged([5, 9], 34)).toBeNull();
    expect(judged([5, 9], 60, null)).toBeNull();
  });
});
