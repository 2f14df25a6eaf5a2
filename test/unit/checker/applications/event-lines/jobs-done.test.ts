import { describe, expect, it } from 'vitest';
import { check, failedChecks } from '../../judging.ts';
import { withOffsets } from '../../script-offsets.ts';
import { gap, judgeLines, type Printed, queue, ticks, withLoss } from './printed.ts';

const done = (...of: Parameters<typeof judgeLines>) => check(judgeLines(...of), 'jobs-done');
const without = (droppedMs: number) => queue({ isDropped: (ms) => ms === droppedMs });
const lagging = withOffsets({ copiedMs: 18_000 });

describe('jobs-done', () => {
  it('passes when every job before the cut-off is done', () => {
    const result = judgeLines(without(95_000));
    expect(check(result, 'jobs-done').observed).toBe('all 362 acknowledged jobs were done');
    expect(result.eventLines?.jobs).toMatchObject({ enqueued: 362, done: 362, notDone: 0 });
  });

  it('fails for a job outside the loss window, without calling it lost', () => {
    const result = judgeLines([...without(15_000), [15_005, 'worker-1', 'started', 'job-15000']]);
    const finding = check(result, 'jobs-done');
    expect(failedChecks(result)).toEqual(['jobs-done']);
    expect(finding).toMatchObject({
      headline: '1 acknowledged job was not done by Deployment/worker after at least 10.0s',
      cause: { id: 'job-not-redelivered' },
    });
    expect(finding.evidence[0]).toMatch(
      /^job-15000 was enqueued at 15.000 s by web-1 \(p\), started at 15.005 s by worker-1 \(p\), and not done after 1m/,
    );
    expect(JSON.stringify(finding)).not.toMatch(/\blost\b/);
  });

  it('does not fail for a job that has run no longer than another one took', () => {
    const running = (otherMs: number) =>
      done([
        ...without(89_000),
        [89_005, 'worker-1', 'started', 'job-89000'],
        [50_000, 'worker-1', 'started', 'other'],
        [50_000 + otherMs, 'worker-1', 'done', 'other'],
      ]);
    expect(running(12_000)).toMatchObject({ verdict: 'inconclusive', doubt: 'ambiguous' });
    expect(running(50).verdict).toBe('fail');
  });

  it('names a worker that never came back', () => {
    expect(done(queue({ workerBackMs: Infinity })).cause?.id).toBe('jobs-left-waiting');
  });

  it('counts a job inside the loss window, and fails for it only with --loss strict', () => {
    const name = 'process-kill';
    const result = judgeLines(without(20_000), { name, events: lagging });
    expect(check(result, 'jobs-done').verdict).toBe('pass');
    expect(check(result, 'jobs-done').note).toContain('inside a loss window');
    expect(result.eventLines?.jobs).toMatchObject({ notDone: 1, notDoneInLossWindow: 1 });
    const strict = done(without(20_000), { name, ...withLoss('strict') });
    expect(strict).toMatchObject({ verdict: 'fail', cause: { id: 'job-in-loss-window' } });
    // A graceful delete has no window.
    expect(done(without(20_000)).verdict).toBe('fail');
  });

  it.each(['process-kill', 'blackhole'] as const)(
    'excuses no job that the promoted replica had in a %s',
    (name) => {
      const options = { name, events: withOffsets() };
      const subjects = [{ kind: 'worker', name: 'Deployment/worker' }];
      const finding = done(without(19_800), options);
      expect(finding).toMatchObject({
        verdict: 'fail',
        subjects,
        cause: { id: 'job-not-redelivered' },
      });
      expect(finding.observed).toContain('but replicated');
      expect(done(queue(), options)).toMatchObject({ verdict: 'pass', subjects });
    },
  );

  it('is inconclusive where Redis or the worker may have dropped the job', () => {
    const name = 'process-kill';
    const started: Printed = [20_005, 'worker-1', 'started', 'job-20000'];
    expect(done([...without(20_000), started], { name, events: lagging }).doubt).toBe('ambiguous');
    expect(done(without(20_000), { name }).doubt).toBe('unobserved');
  });

  it('gives no pass for jobs that were all done before the fault', () => {
    expect(done(queue().filter(([ms]) => ms < 15_100)).verdict).toBe('inconclusive');
  });

  it('excuses no job that was acknowledged while the old master was silent', () => {
    const silenced = {
      name: 'blackhole',
      releasedMs: 34_000,
      backMs: 40_000,
      events: lagging,
    } as const;
    expect(done(without(20_000), silenced).verdict).toBe('pass');
    expect(done(without(28_000), silenced).verdict).toBe('fail');
  });

  it("widens the window by the producer's clock error", () => {
    const withError = (errorUs: number) =>
      done(without(19_000), {
        name: 'process-kill',
        events: lagging,
        clocks: [{ errorUs, withinUs: 1000 }],
      }).verdict;
    expect([withError(1000), withError(300_000)]).toEqual(['fail', 'pass']);
  });

  it('lets --loss any excuse jobs from before the recovery, and no later ones', () => {
    expect(done(without(15_000), withLoss('any')).note).toContain('--loss any allows that');
    const { notJudged } = judgeLines(without(15_000), withLoss('any'));
    expect(notJudged).toMatchObject([{ type: 'loss-allowed', check: 'jobs-done' }]);
    expect(done(without(60_000), withLoss('any')).verdict).toBe('fail');
  });

  it('counts a job that was done twice, and passes', () => {
    const result = judgeLines([...queue(), [28_000, 'worker-1', 'done', 'job-20000']]);
    expect(result.verdict).toBe('pass');
    expect(result.eventLines?.jobs?.doneTwice).toBe(1);
  });

  it('is inconclusive when an ID that is used again may hide a job', () => {
    const finding = done([...queue(), [50_100, 'web-2', 'enqueued', 'job-10000']]);
    expect(finding.verdict).toBe('inconclusive');
    expect(finding.observed).toContain('an ID of its own');
  });

  it('is inconclusive when no worker prints its jobs', () => {
    expect(done(queue({ isDropped: () => true })).verdict).toBe('inconclusive');
  });

  it('does not fail a worker that is still working through a backlog', () => {
    const slow = ticks().flatMap((ms, at): Printed[] => {
      const doneMs = 10_010 + at * 400;
      const enqueued: Printed = [ms, 'web-1', 'enqueued', `job-${ms}`];
      return doneMs > 100_000 ? [enqueued] : [enqueued, [doneMs, 'worker-1', 'done', `job-${ms}`]];
    });
    expect(done(slow).verdict).toBe('inconclusive');
    expect(done(slow).observed).toContain('still working through older jobs');
  });

  it('is inconclusive only where missing lines could change the result', () => {
    const verdictWith = (lines: readonly Printed[], ...flaw: Parameters<typeof gap>) =>
      done(lines, { flaws: [gap(...flaw)] }).verdict;
    expect(verdictWith(queue(), 'web', 40_000, 41_000)).toBe('inconclusive');
    expect(verdictWith(queue(), 'web', 95_000, 96_000)).toBe('pass');
    expect(verdictWith(queue(), 'worker', 40_000, 41_000)).toBe('pass');
    expect(verdictWith(without(50_000), 'worker', 60_000, 61_000)).toBe('inconclusive');
    expect(verdictWith(without(50_000), 'worker', 40_000, 41_000)).toBe('fail');
    expect(verdictWith(without(50_000), 'web', 60_000, 61_000)).toBe('fail');
  });

  it('is inconclusive without the last read', () => {
    expect(done(queue(), { end: null }).verdict).toBe('inconclusive');
    expect(done(without(50_000), { end: null }).verdict).toBe('inconclusive');
  });
});
