import { expect, test } from 'vitest';
import { notHeard } from '../../../../src/model/operation.ts';
import { check, failedChecks, judge } from '../../checker/judging.ts';
import type { ScriptOptions } from '../../checker/script.ts';

const id = 'subscribers-resume';

/** The scripted failover ends at about 28 s. The subscriber of `hits` misses a period's messages. */
const missing = (fromS: number, toS: number, options: ScriptOptions = {}) =>
  judge({
    plan: (plan) => ({ ...plan, load: { ...plan.load, workload: 'pubsub' } }),
    history(history) {
      history.operations = history.operations.map((one) =>
        one.key === 'hits' &&
        one.outcome === 'ok' &&
        one.startUs >= fromS * 1e6 &&
        one.startUs < toS * 1e6
          ? { ...one, outcome: 'indeterminate', value: null, error: notHeard }
          : one,
      );
    },
    ...options,
  });

test('messages missed around the failover are counted and fail nothing', () => {
  const evaluation = missing(28, 28.5);
  expect(evaluation.verdict).toBe('pass');
  expect(evaluation.operations.missedMessages).toBe(5);
  expect(missing(0, 0).operations.missedMessages).toBe(0);
  expect(check(evaluation, id)).toMatchObject({
    verdict: 'pass',
    observed: expect.stringMatching(/^5 of \d+ published messages were missed; longest silence/),
  });
});

test.each([
  ['too late', 45],
  ['never', 100],
])('a subscriber that hears again %s fails, and explains the outage', (_, toS) => {
  const evaluation = missing(21, toS);
  expect(failedChecks(evaluation)).toEqual(['outage-within-budget', id]);
  expect(check(evaluation, id).observed).toContain('nothing was heard on hits');
  for (const failed of ['outage-within-budget', id] as const) {
    expect(check(evaluation, failed).cause?.id).toBe('subscriber-not-listening');
  }
});

test("a slow failover is not the subscriber's failure", () => {
  const evaluation = missing(21, 45.5, { promotedMs: 45_000, releasedMs: 50_000, backMs: 56_000 });
  expect(check(evaluation, 'outage-within-budget').verdict).not.toBe('pass');
  expect(check(evaluation, id).verdict).toBe('pass');
});

test('is inconclusive when nothing could be published after the fault', () => {
  const evaluation = missing(0, 0, { promotedMs: null, backMs: null });
  expect(check(evaluation, id).verdict).toBe('inconclusive');
});

test('is inconclusive when a stalled host explains the silence', () => {
  const events: ScriptOptions['events'] = (all) =>
    all.map((one) => (one.kind === 'host' && one.atUs > 28e6 ? { ...one, loopLagMs: 900 } : one));
  expect(check(missing(21, 36, { events }), id)).toMatchObject({ starved: true });
});

test('the counter workload has no such check', () => {
  expect(judge().findings.map((one) => one.id)).not.toContain(id);
  expect(judge().operations).not.toHaveProperty('missedMessages');
});
