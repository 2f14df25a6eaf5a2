import { describe, expect, test } from 'vitest';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import { evaluate, joinEvidence } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { check, failedChecks, inconclusiveChecks } from '../../checker/judging.ts';
import { ranges, times } from '../../checker/script-plan.ts';
import { type QueueScript, queueRun } from './queue-run.ts';

const judge = (script: QueueScript = {}) => evaluate(queueRun(script));
/** The victim's last 300 ms, in which it acknowledged three jobs of k0. */
const lastMoments = (key: string, ms: number) =>
  key === 'k0' && ms >= times.stopped - 300 && ms < times.stopped;
/** The consumer of k0 takes nothing from the victim's end until then. */
const awayUntil = (backMs: number) => (key: string, ms: number) =>
  key === 'k0' && ms >= times.stopped && ms < backMs ? [backMs] : [ms + 5];

test.each(['queue', 'bullmq'] as const)(
  'a healthy %s run passes without counter checks',
  (workload) => {
    const { verdict, findings, operations } = judge({ workload });
    expect(verdict).toBe('pass');
    const ids = findings.map(({ id }) => id);
    expect(ids).toEqual(expect.arrayContaining(['jobs-processed', 'consumers-resume']));
    expect(ids).not.toContain('counter-continuity');
    expect(operations).toMatchObject({ lost: 0, lostExact: true, finalCounter: null });
    expect(operations.jobs).toMatchObject({
      processed: operations.ok,
      redelivered: 0,
      unprocessed: 0,
    });
    expect(operations.jobs?.longestPauseMs).toBe(operations.longestOutageMs);
  },
);

describe('jobs-processed', () => {
  const lose = (key: string, ms: number) => (lastMoments(key, ms) ? [] : [ms + 5]);
  const lossy = { isGone: lastMoments, processed: lose };

  test('fails for jobs that a graceful delete lost', () => {
    const evaluation = judge(lossy);
    expect(failedChecks(evaluation)).toEqual(['jobs-processed']);
    expect(check(evaluation, 'jobs-processed')).toMatchObject({
      observed: expect.stringMatching(/^3 acknowledged jobs lost: /),
      contradiction: 'sure',
    });
    expect(evaluation.operations.lost).toBe(3);
    expect(evaluation.trials.lossy).toEqual({ count: 1, of: 1 });
  });

  test.each(['queue', 'bullmq'] as const)(
    '%s: counts and allows a loss in the window',
    (workload) => {
      const inWindow = { ...lossy, workload, name: 'process-pause' } as const;
      const isGone = (key: string, ms: number) => lastMoments(key, ms) && ms > times.injected;
      const processed = (key: string, ms: number) => (isGone(key, ms) ? [] : [ms + 5]);
      const evaluation = judge({ ...inWindow, isGone, processed });
      expect(check(evaluation, 'jobs-processed')).toMatchObject({
        verdict: 'pass',
        observed: expect.stringMatching(/^2 of \d+ jobs were lost, all within the fault's window/),
      });
      expect(evaluation.operations.lost).toBe(2);
    },
  );

  test.each(['queue', 'bullmq'] as const)(
    '%s: the window does not cover another shard',
    (workload) => {
      const isGone = (key: string, ms: number) => key === 'k1' && ms > 20_000 && ms < 20_200;
      const processed = (key: string, ms: number) => (isGone(key, ms) ? [] : [ms + 5]);
      const evaluation = judge({ workload, name: 'process-pause', isGone, processed });
      expect(check(evaluation, 'jobs-processed').verdict).toBe('fail');
    },
  );

  describe.each(['queue', 'bullmq'] as const)(
    '%s: jobs that Redis lost after they were processed',
    (workload) => {
      const isGone = (key: string, ms: number) => lastMoments(key, ms) && ms > times.injected;
      const paused = { workload, name: 'process-pause', isGone } as const;

      test('fail outside a window', () => {
        const evaluation = judge({ workload, isGone: lastMoments });
        expect(failedChecks(evaluation)).toEqual(['jobs-processed']);
        expect(check(evaluation, 'jobs-processed').evidence[0]).toMatch(
          /^3 of the lost jobs had been processed/,
        );
        expect(evaluation.operations).toMatchObject({ lost: 3, lostExact: true });
        expect(evaluation.trials.lossy).toEqual({ count: 1, of: 1 });
      });

      test('are counted and pass within a window', () => {
        const evaluation = judge(paused);
        expect(check(evaluation, 'jobs-processed')).toMatchObject({
          verdict: 'pass',
          note: expect.stringMatching(/^2 of the lost jobs had been processed/),
        });
        expect(evaluation.operations.lost).toBe(2);
      });

      test('fail within a window under --loss strict, which passes without a loss', () => {
        const verdictOf = (script: QueueScript) =>
          check(judge({ ...script, loss: 'strict' }), 'jobs-processed').verdict;
        expect(verdictOf(paused)).toBe('fail');
        expect(verdictOf({ ...paused, isGone: () => false })).toBe('pass');
      });
    },
  );

  test('bullmq: a loss is inconclusive if a stall got the master of its queue replaced', () => {
    const isGone = (key: string, ms: number) => key === 'k1' && ms > 20_000 && ms < 20_200;
    const { operations } = queueRun({});
    const { check: checkWith } = joinEvidence(queueRun({ workload: 'bullmq', isGone }));
    const verdictAfterStallOf = (key: string) => {
      const node = operations.find((one) => one.key === key && one.node)?.node?.split('@')[0];
      const window: LossWindow = {
        faultId: '',
        fromUs: 19e6,
        toUs: 21e6,
        node: node ?? null,
        text: 'by a master that was replaced',
        doubt: { fromUs: Number.NEGATIVE_INFINITY, text: 'the host stalled' },
        copiedAt: () => ({ copied: 'no' }),
      };
      return checkWith([window], check(judge(), 'data-kept')).findings[0]?.verdict;
    };
    expect(verdictAfterStallOf('k1')).toBe('inconclusive');
    expect(verdictAfterStallOf('k2')).toBe('fail');
  });

  test.each(['queue', 'bullmq'] as const)(
    '%s: --loss any counts a loss, and fails only for jobs that stay in Redis',
    (workload) => {
      const evaluation = judge({ ...lossy, workload, loss: 'any' });
      expect(evaluation).toMatchObject({ verdict: 'pass', operations: { lost: 3 } });
      expect(check(evaluation, 'jobs-processed')).toMatchObject({
        note: expect.stringMatching(/^3 of \d+ jobs were lost; --loss any allows that/),
        dataLoss: 'allowed',
      });
      const stuck = judge({ processed: lose, idleMs: 15_000, workload, loss: 'any' });
      expect(failedChecks(stuck)).toEqual(['jobs-processed']);
    },
  );

  test.each([
    ['all its jobs', 'allkeys-random', 'window', 'inconclusive'],
    ['all its jobs', 'allkeys-random', 'any', 'pass'],
    ['all its jobs', 'noeviction', 'window', 'fail'],
    ['its last jobs', 'allkeys-random', 'window', 'fail'],
  ] as const)(
    'a queue that loses %s in a full %s server, with --loss %s: %s',
    (what, maxmemoryPolicy, loss, verdict) => {
      const isGone = (key: string, ms: number) =>
        what === 'all its jobs' ? key === 'k0' && ms < 15_000 : lastMoments(key, ms);
      const evidence = queueRun({ isGone, loss });
      const full: RunEvent = {
        kind: 'keyspace',
        atUs: 19e6,
        stage: 'before',
        faultId: 'f1',
        shard: ranges[0],
        pod: 'redis-0',
        master: true,
        runId: 'run-0',
        keys: 1000,
        evictedKeys: 50,
        usedMemoryBytes: 1e8,
        maxmemoryBytes: 1e8,
        maxmemoryPolicy,
        otherWrites: 0,
      };
      const evaluation = evaluate({ ...evidence, events: [...evidence.events, full] });
      expect(check(evaluation, 'jobs-processed').verdict).toBe(verdict);
    },
  );

  test('fails for jobs that stay in Redis, whatever the window', () => {
    const evaluation = judge({ name: 'process-pause', processed: lose, idleMs: 15_000 });
    expect(check(evaluation, 'jobs-processed')).toMatchObject({
      verdict: 'fail',
      observed: expect.stringMatching(
        /^3 acknowledged jobs are in Redis, but no consumer took them/,
      ),
    });
    expect(evaluation.operations).toMatchObject({ lost: 0, jobs: { unprocessed: 3 } });
  });

  test('counts redeliveries and passes', () => {
    const processed = (key: string, ms: number) =>
      lastMoments(key, ms) ? [ms + 5, 28_000] : [ms + 5];
    const { verdict, operations } = judge({ processed });
    expect(verdict).toBe('pass');
    expect(operations.jobs).toMatchObject({ processed: operations.ok, redelivered: 3 });
  });

  test('is inconclusive when a restart of the app may have taken the deliveries', () => {
    const evaluation = judge({ processed: lose, restartMs: 21_000 });
    expect(check(evaluation, 'jobs-processed')).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('restarted'),
    });
  });

  test('fails for jobs that Redis lost, even if the app was restarted', () => {
    const evaluation = judge({ ...lossy, restartMs: 21_000 });
    expect(check(evaluation, 'jobs-processed').verdict).toBe('fail');
    expect(evaluation.operations).toMatchObject({ lost: 3, lostExact: true });
  });

  test('is inconclusive when all jobs were processed but their queue could not be read', () => {
    const evaluation = judge({ without: 'ledger' });
    expect(check(evaluation, 'jobs-processed').verdict).toBe('inconclusive');
    expect(evaluation.operations.lostExact).toBe(false);
  });

  test('is inconclusive when a queue with unprocessed jobs could not be read', () => {
    const evaluation = judge({ processed: lose, without: 'ledger' });
    expect(check(evaluation, 'jobs-processed').verdict).toBe('inconclusive');
  });
});

describe('consumers-resume', () => {
  test('passes for a consumer that is late but within the budget', () => {
    const evaluation = judge({ processed: awayUntil(32_500) });
    expect(evaluation.verdict).toBe('pass');
    expect(check(evaluation, 'consumers-resume').observed).toMatch(/no job of k0 .* for 12\.4s/);
  });

  test('fails alone for a consumer that resumes after the budget', () => {
    const evaluation = judge({ processed: awayUntil(50_000) });
    expect(failedChecks(evaluation)).toEqual(['consumers-resume']);
    expect(check(evaluation, 'consumers-resume').observed).toMatch(
      /^no job of k0 was processed for 29\.9s from 20\.1 s on; jobs were added for 22\.\ds of that/,
    );
  });

  test('fails for a consumer that never resumes, and so do its jobs', () => {
    const processed = (key: string, ms: number) =>
      key === 'k0' && ms >= times.stopped ? [] : [ms + 5];
    const evaluation = judge({ processed, idleMs: 15_000 });
    expect(failedChecks(evaluation)).toEqual(['jobs-processed', 'consumers-resume']);
    for (const id of ['jobs-processed', 'consumers-resume'] as const) {
      expect(check(evaluation, id).cause?.id).toBe('queue-consumers-stuck');
    }
  });

  test('judges only what was seen before a restart of the app', () => {
    const verdictWith = (restartMs: number) =>
      check(judge({ processed: awayUntil(50_000), restartMs }), 'consumers-resume').verdict;
    expect(verdictWith(45_000)).toBe('fail');
    expect(verdictWith(30_000)).toBe('inconclusive');
  });

  test('does not blame the consumers for an outage of the producers', () => {
    const evaluation = judge({ promotedMs: 45_000, releasedMs: 45_400, backMs: 51_000 });
    expect(check(evaluation, 'outage-within-budget').verdict).not.toBe('pass');
    expect(check(evaluation, 'consumers-resume').verdict).toBe('pass');
  });

  test('is inconclusive when no job could be added again', () => {
    const evaluation = judge({ promotedMs: null, backMs: null });
    expect(check(evaluation, 'consumers-resume').verdict).toBe('inconclusive');
  });
});

test('without deliveries both checks are inconclusive', () => {
  const evaluation = judge({ without: 'deliveries' });
  expect(failedChecks(evaluation)).toEqual([]);
  expect(inconclusiveChecks(evaluation)).toEqual(['jobs-processed', 'consumers-resume']);
});
