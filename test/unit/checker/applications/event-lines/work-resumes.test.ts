import { describe, expect, it } from 'vitest';
import type { Evaluation } from '../../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { check, failedChecks, judge } from '../../judging.ts';
import type { ScriptOptions } from '../../script.ts';
import { gap, judgeLines, type Printed, queue, redis, turns } from './printed.ts';

const resumes = (result: Evaluation) => check(result, 'work-resumes');
const verdicts = ({ eventLines }: Evaluation) =>
  Object.fromEntries(eventLines?.work.map(({ workload, verdict }) => [workload, verdict]) ?? []);

describe('work-resumes for jobs', () => {
  it('is not asked of a run without event lines', () => {
    const result = judge();
    expect(result.findings.map(({ id }) => id)).not.toContain('work-resumes');
    expect(result).not.toHaveProperty('eventLines');
  });

  it('passes a worker that resumes with Redis', () => {
    const result = judgeLines(queue());
    expect(result.verdict).toBe('pass');
    expect(verdicts(result)).toEqual({ 'Deployment/web': 'pass', 'Deployment/worker': 'pass' });
  });

  it('fails a worker that stands still while jobs wait, and names it', () => {
    const result = judgeLines(queue({ workerBackMs: 69_000 }));
    expect(failedChecks(result)).toEqual(['work-resumes']);
    expect(resumes(result)).toMatchObject({
      headline: 'Deployment/worker did no job for 49.0s',
      observed:
        'Redis was writable after 7.5s; Deployment/worker did no job for 49.0s, and jobs waited for 41.2s of that (budget 13.0s)',
      cause: { id: 'worker-stood-still' },
    });
    expect(resumes(result).evidence).toContain(
      '27.800 s web-1 (p): enqueued job-27800, the first job that waited',
    );
    expect(verdicts(result)['Deployment/web']).toBe('pass');
  });

  it('counts the outage of Redis towards the budget, although no job could wait in it', () => {
    const held = { releasedMs: 34_000, backMs: 40_000 };
    expect(resumes(judgeLines(queue({ workerBackMs: 34_500 }), held)).verdict).toBe('fail');
    expect(resumes(judgeLines(queue({ workerBackMs: 31_500 }), held)).verdict).toBe('pass');
  });

  it("gives no pass to a worker that the old master's return may have woken", () => {
    expect(resumes(judgeLines(queue({ workerBackMs: 31_500 }))).verdict).toBe('inconclusive');
  });

  it('says when a worker resumed only after the silent master came back', () => {
    const silenced = { name: 'blackhole', releasedMs: 38_000, backMs: 44_000 } as const;
    const late = resumes(judgeLines(queue({ workerBackMs: 38_200 }), silenced));
    expect(late.headline).toContain('only after the silent master came back');
    expect(late.why).not.toContain('budget');
    expect(late.subjects).toEqual([{ kind: 'worker', name: 'Deployment/worker' }]);
    expect(resumes(judgeLines(queue({ workerBackMs: 36_000 }), silenced)).headline).not.toContain(
      'released',
    );
  });

  it("shows the tuned options of the worker's library", () => {
    const workloads = [
      { workload: 'Deployment/worker', pods: 1, connections: 1, libraries: ['ioredis'] as const },
    ];
    const servers = [{ pod: 'redis-0', role: 'master', workloads, unknownAddresses: 0 }] as const;
    const look: RunEvent = { atUs: 19e6, kind: 'connections-before', faultId: 'f1', servers };
    const { fix } = resumes(
      judgeLines(queue({ workerBackMs: 69_000 }), { events: (all) => [...all, look] }),
    );
    expect(fix?.snippet?.text).toContain('slotsRefreshInterval: 1000');
  });

  it('fails a worker that never resumes', () => {
    const result = judgeLines(queue({ workerBackMs: Infinity }));
    expect(resumes(result).headline).toMatch(/^Deployment\/worker did no job for at least 1m/);
  });

  it('blames the producer when the worker had nothing to do, even after jobs that never arrived', () => {
    for (const producerBackMs of [69_000, Infinity]) {
      const result = judgeLines(queue({ producerBackMs, isDropped: (ms) => ms === 20_000 }));
      expect(resumes(result).headline).toMatch(/^Deployment\/web enqueued no job for/);
      expect(resumes(result).cause?.id).toBe('caller-stood-still');
      expect(verdicts(result)['Deployment/worker']).toBe('inconclusive');
    }
  });

  it('does not blame a producer that may have waited for its stuck worker', () => {
    const waitedFor: Printed[] = [
      [20_150, 'web-1', 'enqueued', 'last'],
      [68_900, 'worker-1', 'done', 'last'],
    ];
    const result = judgeLines([...queue({ producerBackMs: 69_000 }), ...waitedFor]);
    expect(resumes(result).headline).toMatch(/^Deployment\/worker /);
    expect(verdicts(result)['Deployment/web']).toBe('inconclusive');
  });

  it('does not blame the worker of another queue of the same producer', () => {
    const isMail = (ms: number) => ms % 1000 === 0;
    const result = judgeLines(
      queue({
        worker: (ms) => (isMail(ms) ? 'mailer-1' : 'worker-1'),
        isDropped: (ms) => ms > redis.downMs && !isMail(ms),
      }),
      { releasedMs: 34_000, backMs: 40_000 },
    );
    expect(verdicts(result)).toMatchObject({
      'Deployment/worker': 'fail',
      'Deployment/mailer': 'pass',
    });
  });

  it('does not pass a stuck pod or workload beside a working one', () => {
    for (const other of ['worker-2', 'spare-1']) {
      const sharing = (untilMs: number) =>
        queue({ worker: (ms) => (ms % 400 === 0 && ms < untilMs ? other : 'worker-1') });
      const warning = ({ warnings }: Evaluation) =>
        warnings.find(({ id }) => id === 'worker-pod-idle');
      const result = judgeLines(sharing(redis.downMs));
      expect(result.verdict).toBe('inconclusive');
      expect(warning(result)?.message).toMatch(new RegExp(`^${other} of Deployment/`));
      expect(warning(judgeLines(sharing(Infinity)))).toBeUndefined();
    }
  });

  it('allows for jobs that always take long', () => {
    const slow = [0, 1, 2, 3, 4, 5].flatMap((at): Printed[] => [
      [1000 + at, 'batch-1', 'enqueued', `job-${at}`],
      [2000 + at * 16_000, 'worker-1', 'done', `job-${at}`],
    ]);
    expect(resumes(judgeLines(slow)).verdict).toBe('pass');
  });

  it('does not blame a Job that has enqueued all its jobs', () => {
    const until = (endMs: number) =>
      queue({ producer: 'batch-1' }).filter(([ms]) => ms < endMs + 100);
    expect(judgeLines(until(40_000)).verdict).toBe('pass');
    expect(judgeLines(until(20_000)).verdict).toBe('inconclusive');
  });

  it('does not fail a producer that works in bursts, or that stops after the recovery', () => {
    const bursts = queue().filter(([ms]) => (ms >= 19_600 && ms < 19_900) || ms >= 80_000);
    expect(resumes(judgeLines(bursts)).observed).toContain('too few lines before the first fault');
    const finished = queue().filter(([ms]) => ms < 60_100);
    expect(resumes(judgeLines(finished)).verdict).toBe('inconclusive');
  });

  it('cannot tell a stuck worker from an idle one without enqueued lines', () => {
    const alone = (workerBackMs: number) =>
      resumes(judgeLines(queue({ workerBackMs }).filter((line) => line[2] === 'done')));
    expect(alone(69_000).verdict).toBe('inconclusive');
    expect(alone(69_000).observed).toContain('no pod printed enqueued');
    expect(alone(redis.backMs).verdict).toBe('pass');
  });

  it('is inconclusive only where missing lines could change the result', () => {
    const stuck = queue({ workerBackMs: 69_000 });
    const verdictWith = (lines: readonly Printed[], ...flaw: Parameters<typeof gap>) =>
      resumes(judgeLines(lines, { flaws: [gap(...flaw)] })).verdict;
    expect(verdictWith(stuck, 'worker', 20_010, 69_000)).toBe('inconclusive');
    expect(verdictWith(stuck, 'worker', 60_000, 69_000)).toBe('fail');
    expect(verdictWith(stuck, 'web', 20_010, 69_000)).toBe('fail');
    expect(verdictWith(queue(), 'worker', 50_000, 50_400)).toBe('pass');
  });

  it('is inconclusive when no line could be understood', () => {
    const flaws = [{ ...gap('worker', 9000, 9000), kind: 'malformed' as const }];
    expect(resumes(judgeLines([], { flaws })).verdict).toBe('inconclusive');
  });

  it('is inconclusive when a stalled host explains the stand-still', () => {
    const events = (all: readonly RunEvent[]) =>
      all.map((event) =>
        event.kind === 'host' && event.atUs > 28e6 && event.atUs < 36e6
          ? { ...event, steal: 0.9, loopLagMs: 1000 }
          : event,
      );
    const history: ScriptOptions['history'] = (recorded) => {
      recorded.operations = recorded.operations.filter(({ endUs }) => endUs < 28e6 || endUs > 36e6);
    };
    const result = judgeLines(queue({ workerBackMs: 36_000 }), { events, history });
    expect(resumes(result)).toMatchObject({ verdict: 'inconclusive', starved: true });

    // The stall does not explain a second, shorter stand-still.
    const twice = queue({ workerBackMs: 36_000 }).map(
      ([ms, ...rest]): Printed => [
        rest[1] === 'done' && ms > 60_000 ? Math.max(ms, 75_000) : ms,
        ...rest,
      ],
    );
    expect(resumes(judgeLines(twice, { events, history })).verdict).toBe('fail');
  });

  it('does not blame the application for a late Redis', () => {
    const late = { promotedMs: 45_000, releasedMs: 46_000, backMs: 52_000 };
    const result = judgeLines(queue({ producerBackMs: 45_200, workerBackMs: 45_200 }), late);
    expect(failedChecks(result)).toContain('outage-within-budget');
    expect(failedChecks(result)).not.toContain('work-resumes');
  });
});

describe('work-resumes for locks', () => {
  const inOutage = (leaseMs: number): Printed[] => [
    [20_100, 'locker-0', 'acquired', 'report', leaseMs],
    [20_300, 'locker-0', 'released', 'report'],
  ];

  it('passes contenders that resume with Redis', () => {
    expect(judgeLines(turns()).verdict).toBe('pass');
  });

  it('fails contenders that do not take a free lock', () => {
    for (const backMs of [34_600, Infinity]) {
      const { headline } = resumes(judgeLines([...turns(backMs), ...inOutage(2000)]));
      expect(headline).toMatch(/^Deployment\/locker got no lock for/);
    }
  });

  it('does not blame them for the lease of a lock whose release did not arrive', () => {
    const finding = resumes(judgeLines([...turns(50_200, 30_000), ...inOutage(30_000)]));
    expect(finding.verdict).toBe('pass');
    expect(finding.note).toContain('report was held or within its lease for 30.0s');
  });

  it('does not excuse them by a lease that they did not wait for, or long after it', () => {
    for (const backMs of [36_000, 70_000]) {
      const lines = [...turns(backMs, 30_000), ...inOutage(30_000)];
      expect(resumes(judgeLines(lines)).verdict).toBe('fail');
    }
  });

  it('is inconclusive while the lease still runs at the end', () => {
    const lines = [...turns(Infinity, 300_000), ...inOutage(300_000)];
    expect(resumes(judgeLines(lines)).verdict).toBe('inconclusive');
  });

  it('passes a standby whose lock another workload keeps renewing', () => {
    const lines = turns().flatMap(([ms, , event, id]): Printed[] =>
      ms < 19_000
        ? [[ms, 'standby-1', event, id, 2000]]
        : event === 'acquired'
          ? [[ms, 'leader-1', event, id, 2000]]
          : [],
    );
    expect(judgeLines(lines).verdict).toBe('pass');
  });
});

describe('work-resumes in an upgrade', () => {
  const producerOf = (upgraded: boolean) => {
    const workloads = [{ name: 'Deployment/web', names: null, ...(upgraded && { upgraded }) }];
    const declared: RunEvent = { atUs: 19e6, kind: 'workloads', faultId: 'f1', workloads };
    const result = judgeLines(queue({ producerBackMs: Infinity }), {
      name: 'upgrade',
      events: (events) => [...events, declared],
    });
    return verdicts(result)['Deployment/web'];
  };

  it('does not judge a workload that the upgrade removes', () => {
    expect(producerOf(true)).toBeUndefined();
    expect(producerOf(false)).toBe('fail');
  });
});
