import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { notReported, type Operation } from '../../../../src/model/operation.ts';
import { queueRun } from '../../workload/queue/queue-run.ts';
import { scriptClient } from '../clients/script-client.ts';
import { check, failedChecks } from '../judging.ts';
import { type GeneratedOptions, generatedRun } from './generated-run.ts';

const judged = (options: GeneratedOptions) => evaluate(generatedRun(options));
const outage = 'outage-within-budget';
/** With four generators and four keys, generator 0 alone has `hits`, and generator 2 `k1`. */
const dies = (generator: number, atMs: number) => ({ deaths: [{ generator, atMs }] });

describe('the error of a generator’s clock', () => {
  test('leaves the latencies as the generator measured them', () => {
    const [exact, inexact] = [1, 200].map((echoMs) => judged({ count: 3, echoMs }).operations);
    expect(inexact?.latencyUs).toEqual(exact?.latencyUs);
  });

  test('makes an outage inconclusive that exceeds the budget by less', () => {
    const over = (echoMs: number) => judged({ count: 4, echoMs, budgetMs: (ms) => ms - 100 });
    expect(check(over(1), outage).verdict).toBe('fail');
    expect(check(over(200), outage)).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining("the generators' clocks may have added"),
    });
  });

  test('puts a loss in doubt only near the edge of its window', () => {
    const lost = (echoMs: number) =>
      check(judged({ count: 3, echoMs, lostFromMs: 19_900 }), 'counter-continuity');
    expect(lost(1).verdict).toBe('pass');
    expect(lost(6).verdict).toBe('pass');
    expect(lost(200)).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('more than the 5 ms that the window of loss allows'),
    });
  });
});

describe('a step of a generator’s clock', () => {
  const stepped = (byMs: number) => ({ count: 3, step: { generator: 1, atMs: 36_000, byMs } });

  test.each([-500, 500])('of %i ms invents no violation, because the next echo shows it', (ms) => {
    const evidence = generatedRun(stepped(ms));
    expect(evaluate(evidence).verdict).toBe('pass');
    const events = evidence.events.filter(({ kind }) => kind !== 'generator-clock');
    expect(failedChecks(evaluate({ ...evidence, events }))).toContain('linearizable');
  });

  test('that moves requests before the start of the run fails no check', () => {
    expect(judged(stepped(8000)).verdict).toBe('inconclusive');
  });

  test('of more than 2 s leaves too little evidence', () => {
    const evaluation = judged(stepped(-3000));
    expect(failedChecks(evaluation)).toEqual([]);
    expect(check(evaluation, 'load-sufficient').evidence.join()).toContain(
      "a generator's clock and ours may differ by 3.0s",
    );
  });
});

describe('a generator that stalls', () => {
  test('is no outage, although no sample shows it', () => {
    const evaluation = judged({ count: 4, stall: { generator: 2, atMs: 30_000, forMs: 17_000 } });
    expect(failedChecks(evaluation)).toEqual([]);
    const finding = check(evaluation, outage);
    expect(finding.verdict).toBe('inconclusive');
    expect(finding.observed).toMatch(/; generator 2 was behind its schedule for 17\.0s/);
    expect(finding.starved).toBeUndefined();
  });

  const stall = { generator: 2, atMs: 22_000, forMs: 9000 };

  test('gives Redis no more time to recover', () => {
    const script: GeneratedOptions['script'] = {
      plan: (plan) => ({ ...plan, assert: { ...plan.assert, greenWithinMs: 4000 } }),
    };
    const failed = failedChecks(judged({ count: 3, script }));
    expect(failed).toContain('topology-converged');
    expect(failedChecks(judged({ count: 3, script, stall }))).toEqual(failed);
  });

  test('does not pass an app that finds its master too late', () => {
    const script = { name: 'all-delete' } as const;
    const refuses = (key: string, ms: number) => key === 'hits' && ms > 21_000 && ms < 44_000;
    const late = { count: 4, script, refuses };
    expect(check(judged(late), outage).verdict).toBe('fail');
    expect(check(judged({ ...late, stall }), outage).verdict).toBe('inconclusive');
  });

  test('does not lengthen the outage of Redis that client libraries are compared with', () => {
    const evidence = generatedRun({
      count: 4,
      stall: { generator: 0, atMs: 20_000, forMs: 12_000 },
    });
    const { clients } = evaluate({ ...evidence, clients: [scriptClient({ endMs: 50_000 })] });
    expect(clients?.[0]?.faults[0]?.redisOutageMs).toBe(7500);
  });

  test('until the drain, and never sends its last slots, is no outage either', () => {
    const evidence = generatedRun({ count: 4 });
    const operations = evidence.operations.filter(
      ({ generator, startUs }) => generator !== 2 || startUs < 30e6,
    );
    const events = evidence.events.filter(
      (event) => event.kind !== 'generator' || event.generator !== 2 || event.atUs < 30e6,
    );
    const evaluation = evaluate({ ...evidence, operations, events });
    expect(failedChecks(evaluation)).toEqual([]);
    expect(check(evaluation, 'load-sufficient').evidence.join()).toMatch(
      /k1 had no load from 30\.\d+ s on.*the requests of generator 2 end at/,
    );
  });

  test('stalls for the whole second of its own sample, whenever the others take theirs', () => {
    const sample = (atUs: number, generator: number, maxLagUs: number): RunEvent => ({
      atUs,
      kind: 'generator',
      generator,
      maxLagUs,
      scheduled: 0,
      started: 0,
      inFlight: 0,
    });
    const events = [sample(1e6, 0, 0), sample(1.99e6, 1, 0), sample(2e6, 0, 900_000)];
    const run = indexEvidence({ ...generatedRun({ count: 2 }), events });
    expect(run.generators?.stalls).toMatchObject([{ generator: 0, fromUs: 1e6, toUs: 2e6 }]);
    expect(run.stalls).toEqual([]);
  });
});

describe.each([3, 4])('one of %i generators that cannot reach the app', (count) => {
  const found = (cutOff: { generator?: number; forMs?: number; error: string }) =>
    check(judged({ count, cutOff: { ...cutOff, atMs: 30_000 } }), outage);

  test.each(['connect-timeout', 'EHOSTUNREACH'])('is no outage: %s', (error) => {
    expect(found({ generator: 2, error })).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringMatching(/generator 2 could not reach the app for (19\.\d|20\.0)s/),
    });
  });

  test('is one if its connections are refused, or if none reaches it', () => {
    expect(found({ generator: 2, error: 'ECONNREFUSED' }).verdict).toBe('fail');
    expect(found({ error: 'connect-timeout' }).verdict).toBe('fail');
    expect(found({ error: 'connect-timeout', forMs: 16_000 }).verdict).toBe('fail');
  });
});

describe('a lost generator', () => {
  test('that had a key alone makes the run inconclusive, and says why', () => {
    const evaluation = judged({ count: 4, ...dies(2, 15_000) });
    expect(evaluation.verdict).toBe('inconclusive');
    expect(evaluation.reasons[0]).toBe(
      'load-sufficient inconclusive: k1 had no load from 14.950 s on, because generator 2 was lost: its pod was deleted',
    );
    expect(evaluation.operations.longestOutageMs).toBeLessThan(8000);
    expect(evaluation.warnings.find(({ id }) => id === 'generator-lost')).toMatchObject({
      message: expect.stringMatching(/^1 of 4 .* left 351 requests .* No load was left for k1$/),
      fix: { summary: expect.stringContaining('Run again') },
    });
  });

  test('that shared its keys lets the run pass, and hides no outage', () => {
    const shared = { count: 3, ...dies(1, 15_000) };
    expect(judged(shared).verdict).toBe('pass');
    const refuses = (key: string, ms: number) => key === 'k1' && ms > 22_000 && ms < 42_000;
    const finding = check(judged({ ...shared, refuses }), outage);
    expect(finding.verdict).toBe('fail');
    expect(finding.observed).toMatch(/\(answers: CLUSTERDOWN \d+\)$/);
  });

  test('hides no outage that had exceeded the budget before', () => {
    const refuses = (key: string, ms: number) => key === 'k1' && ms > 22_000;
    expect(check(judged({ count: 4, refuses, ...dies(2, 42_000) }), outage).verdict).toBe('fail');
    const early = judged({ count: 4, refuses, ...dies(2, 30_000) });
    expect(check(early, outage)).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringMatching(/^no observation of k1 under load after 29\.\d+ s/),
    });
  });

  test('is not taken for an app that never finds its master again', () => {
    const script = { name: 'all-delete' } as const;
    const refuses = (key: string, ms: number) => key === 'hits' && ms > 21_000;
    expect(failedChecks(judged({ count: 4, script, refuses }))).toContain(outage);
    expect(failedChecks(judged({ count: 4, script, ...dies(0, 21_000) }))).not.toContain(outage);
  });

  test('does not fail a plan that expects the loss which it would have shown', () => {
    const script: GeneratedOptions['script'] = {
      plan: (plan) => ({ ...plan, assert: { ...plan.assert, mustFail: ['counter-continuity'] } }),
    };
    expect(judged({ count: 4, script }).verdict).toBe('fail');
    expect(judged({ count: 4, script, ...dies(0, 15_000) }).verdict).toBe('inconclusive');
  });

  test('is no silence of a subscriber', () => {
    const script: GeneratedOptions['script'] = {
      plan: (plan) => ({ ...plan, load: { ...plan.load, workload: 'pubsub' } }),
    };
    const verdict = (count: number) =>
      check(judged({ count, script, ...dies(0, 15_000) }), 'subscribers-resume').verdict;
    expect([verdict(3), verdict(4)]).toEqual(['pass', 'inconclusive']);
  });

  test('is no pause of a queue’s consumers', () => {
    const isUnsent = (key: string, ms: number) => key === 'k1' && ms >= 15_000;
    const evidence = queueRun({
      isGone: isUnsent,
      processed: (key, ms) => (isUnsent(key, ms) ? [] : [ms + 5]),
    });
    const operations = evidence.operations.map(
      (one): Operation => ({
        ...one,
        generator: one.worker,
        clockErrorUs: 100,
        ...(isUnsent(one.key, one.startUs / 1000) && {
          outcome: 'indeterminate',
          error: notReported,
        }),
      }),
    );
    const evaluation = evaluate({ ...evidence, operations });
    expect(failedChecks(evaluation)).toEqual([]);
    expect(check(evaluation, 'jobs-processed').verdict).toBe('inconclusive');
    expect(check(evaluation, 'consumers-resume').verdict).toBe('inconclusive');
    expect(evaluation.operations.jobs?.longestPauseMs).toBeLessThan(8000);
  });

  test('does not put an outage of Redis on a client library', () => {
    const deaths = [0, 1].map((generator) => ({ generator, atMs: 15_000 }));
    const script = { promotedMs: 38_000, releasedMs: 38_400, backMs: 39_000 };
    const clients = [scriptClient({ backMs: 38_200, endMs: 50_000 })];
    const evaluation = evaluate({ ...generatedRun({ count: 4, deaths, script }), clients });
    expect(evaluation.clients?.[0]).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('but Redis itself took no writes'),
    });
  });

  test('does not explain away what a page without a ledger counted twice', () => {
    const damage = { kind: 'applied-twice', atMs: 8000 } as const;
    const finding = check(
      judged({ count: 3, page: true, damage, ...dies(1, 15_000) }),
      'no-duplicates',
    );
    expect(finding.verdict).toBe('inconclusive');
  });
});

describe('the guards of the load', () => {
  const evidence = generatedRun({ count: 3, echoMs: 200 });
  const unmet = (change: Partial<typeof evidence>) =>
    check(evaluate({ ...evidence, ...change }), 'load-sufficient').observed;
  const without = (isMissing: (operation: Operation) => boolean) =>
    unmet({ operations: evidence.operations.filter((one) => !isMissing(one)) });

  test('notice missing lines', () => {
    expect(without(({ id }) => id === 'o1000')).toContain(
      '586 of the 587 requests that generator 1',
    );
    expect(without(({ generator }) => generator === 2)).toContain('no request of generator 2');
  });

  test('notice times that were not converted', () => {
    const events = evidence.events.map((event) =>
      event.kind === 'generator' && event.generator === 1
        ? { ...event, atUs: event.atUs + 2e6 }
        : event,
    );
    expect(unmet({ events })).toContain('their times come from different clocks');
  });

  test('compare open requests with the limit of one generator', () => {
    const events = evidence.events.map((event) =>
      event.kind === 'generator' ? { ...event, inFlight: 1000 } : event,
    );
    expect(unmet({ events })).toContain('the generator had 1000 requests open');
  });
});
