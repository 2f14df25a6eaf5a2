import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { ClientEvidence } from '../../../../src/checker/run-index.ts';
import { clientLibraries, tunedOptions } from '../../../../src/model/client/catalogue.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { notHeard } from '../../../../src/model/operation.ts';
import { check, failedChecks, judge } from '../judging.ts';
import { type ScriptOptions, scriptRun } from '../script.ts';
import { idOf } from '../script-plan.ts';
import { type ClientScript, says, scriptClient } from './script-client.ts';

function judged(client: ClientEvidence, options: ScriptOptions = {}) {
  const evaluation = evaluate({ ...scriptRun(options), clients: [client] });
  const [result] = evaluation.clients ?? [];
  if (!result) throw new Error('the client was not judged');
  return { evaluation, result, symptoms: result.symptoms.map(({ id }) => id) };
}
const run = (script: ClientScript, options?: ScriptOptions) =>
  judged(scriptClient(script), options);

const never = Number.POSITIVE_INFINITY;
const once = (atMs: number, times: number) => (key: string, ms: number) =>
  key === 'c0' && ms === atMs ? times : undefined;
const doubled: ClientScript = { applied: once(20_200, 2) };
const lost: ClientScript = { applied: once(50_000, 0) };

test('passes a client that is back with Redis', () => {
  const { evaluation, result } = run({});
  expect(evaluation.verdict).toBe('pass');
  expect(check(evaluation, 'client-survives')).toMatchObject({
    verdict: 'pass',
    client: 'ioredis',
  });
  const figures = { outageMs: 7800, redisOutageMs: 7500, recovered: true, lost: 0, duplicates: 0 };
  expect(result).toMatchObject({ ...figures, healthyShardsStalled: false, appliedLate: 0 });
  expect(result.faults).toMatchObject([{ id: 'f1', verdict: 'pass', ...figures }]);
  expect(result).not.toHaveProperty('fix');
});

describe('fails a client', () => {
  test('that stays away beyond the budget, and judges Redis as without it', () => {
    const { evaluation, result } = run({ backMs: 49_000 });
    expect(evaluation.verdict).toBe('fail');
    expect(failedChecks(evaluation)).toEqual(['client-survives']);
    expect(result.reason).toContain('Redis was writable after 7.5s; the client took 29.0s');
    const { faults, trials, operations } = judge();
    expect(evaluation).toMatchObject({ faults, trials, operations });
  });

  test('that never recovers', () => {
    const { result } = run({ backMs: never });
    expect(result).toMatchObject({ verdict: 'fail', recovered: false });
    expect(result.reason).toContain('had not recovered after');
  });

  test('whose subscriber hears nothing after the failover', () => {
    const { evaluation } = run(
      { backMs: never, error: notHeard },
      { plan: (plan) => ({ ...plan, load: { ...plan.load, workload: 'pubsub' } }) },
    );
    expect(check(evaluation, 'client-survives').why).toContain('stopped receiving messages');
  });

  test('that only a restart brought back', () => {
    const events = [{ atUs: 65_000_000, kind: 'client-restarted' }] as const;
    const { result } = run({ backMs: 70_000, events });
    expect(result).toMatchObject({ verdict: 'fail', recovered: false, outageMs: 44_996 });
  });

  test('that applies a write twice', () => {
    const { evaluation, result, symptoms } = run(doubled);
    expect(check(evaluation, 'client-survives').why).toContain(
      '6.2.0 applied 1 write twice. A retry',
    );
    expect(result).toMatchObject({ verdict: 'fail', duplicates: 1, recovered: true });
    expect(result.faults).toMatchObject([{ verdict: 'fail', duplicates: 1 }]);
    expect(result.reason).toContain('in the ledger of c0 twice');
    expect(symptoms).toEqual(['retry-after-timeout']);
  });

  test("that applies a write twice beside a user's app that does too", () => {
    const { evaluation, result } = run(doubled, {
      history: ({ ledgers }) => ledgers.get('k0')?.push(ledgers.get('k0')?.[400] ?? ''),
      events: (all) => [{ atUs: 1, kind: 'app', own: false, service: 'web' }, ...all],
    });
    expect(check(evaluation, 'no-duplicates').verdict).toBe('fail');
    expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('twice') });
  });

  test('that loses an acknowledged write outside the loss window', () => {
    const { result, symptoms } = run(lost);
    expect(result).toMatchObject({ verdict: 'fail', lost: 1 });
    expect(result.reason).toContain('1 acknowledged increment lost');
    expect(symptoms).toEqual([]);
    expect(result).toMatchObject({ fix: null, advice: expect.stringMatching(/^Redis ack/) });
  });

  test('that loses a write on the replaced master, which its options may prevent', () => {
    const client = scriptClient(lost);
    const operations = client.operations.map((one) =>
      one.id === 'c0:50000' ? { ...one, node: idOf(0) } : one,
    );
    expect(judged({ ...client, operations }).result.advice).toContain('--client ioredis:tuned');
  });

  test('as the plan expects with mustFail', () => {
    const { evaluation } = run(doubled, {
      plan: (plan) => ({ ...plan, assert: { ...plan.assert, mustFail: ['client-survives'] } }),
    });
    expect(evaluation.verdict).toBe('pass');
  });
});

test('allows a loss within the window of the fault', () => {
  const { result } = run({ applied: once(20_000, 0), backMs: 27_700 }, { name: 'partition' });
  expect(result).toMatchObject({ verdict: 'pass', lost: 1 });
});

test('an unclaimed fault excuses the outage of a client, but no duplicate', () => {
  const plan: ScriptOptions['plan'] = (one) => ({ ...one, faults: { ...one.faults, claims: [] } });
  expect(run({ backMs: never }, { plan }).evaluation.verdict).toBe('pass');
  expect(run(doubled, { plan }).evaluation.verdict).toBe('fail');
});

test.each([
  ['fail', { backMs: never }],
  ['inconclusive', { isAway: () => true }],
] as const)(
  'an informational client with the result %s changes nothing else',
  (verdict, script) => {
    const { clients, ...rest } = run({ ...script, client: { informational: true } }).evaluation;
    expect(clients?.[0]?.verdict).toBe(verdict);
    expect(rest).toEqual(judge());
  },
);

describe('is inconclusive', () => {
  const expectInconclusive = ({ evaluation, result }: ReturnType<typeof judged>, why: string) => {
    expect(result.verdict).toBe('inconclusive');
    expect(result.reason).toContain(why);
    expect(check(evaluation, 'client-survives').verdict).toBe('inconclusive');
  };

  test('without writes before the fault', () => {
    const judgement = run({ isAway: (_, ms) => ms > 10_000 });
    expectInconclusive(judgement, 'right before the fault');
    expect(judgement.evaluation.verdict).toBe('inconclusive');
    expect(judgement.result.outageMs).toBeNull();
  });

  test('for a client that never started', () => {
    const events = [{ atUs: 1, kind: 'note', text: 'its pod crashed' }] as const;
    expectInconclusive(judged({ ...scriptClient(), operations: [], events }), 'its pod crashed');
  });

  test('when lines of its history are missing', () => {
    const client = scriptClient({ backMs: 49_000 });
    const operations = client.operations.filter(({ startUs }) => startUs < 3e7 || startUs > 49e6);
    const numbered = (events: readonly RunEvent[]) => [
      ...events,
      { atUs: 102e6, kind: 'phase', name: 'report', edge: 'begin' } as const,
    ];
    const evidence = scriptRun({ events: numbered });
    const events = evidence.events.map((event, index) => ({ ...event, seq: index + 1 }));
    const [result] =
      evaluate({ ...evidence, events, clients: [{ ...client, operations }] }).clients ?? [];
    expect(result?.verdict).toBe('inconclusive');
    expect(result?.reason).toContain('requests that were started');
  });

  test('when its load ended before the fault took effect', () => {
    expectInconclusive(run({ endMs: 20_200 }), 'its load ended before the fault was over');
  });

  test('when a ledger was not read', () => {
    const client = scriptClient();
    const judgement = judged({ ...client, events: client.events.slice(0, -1) });
    expectInconclusive(judgement, 'the ledger of c2');
    expect(judgement.result).toMatchObject({ lost: null, duplicates: null });
  });

  test('when a stalled host explains the outage', () => {
    const events = (all: readonly RunEvent[]) =>
      all.map((event) =>
        event.kind === 'host' && event.atUs > 28e6 && event.atUs < 38e6
          ? { ...event, loopLagMs: 900 }
          : event,
      );
    const silent: ClientScript = { backMs: 38_000, isAway: (_, ms) => ms > 27_000 && ms < 38_000 };
    expect(run(silent).result.verdict).toBe('fail');
    expectInconclusive(run(silent, { events }), 'stalled');
  });

  const slowRedis = { promotedMs: 40_000, releasedMs: 41_000, backMs: 46_000 };

  test('when Redis itself exceeded the budget', () => {
    expectInconclusive(run({ backMs: 40_400 }, slowRedis), 'Redis itself took no writes');
    expect(run({ backMs: never }, slowRedis).result.verdict).toBe('fail');
  });

  test('when Redis lost writes of the reference client too', () => {
    const history: ScriptOptions['history'] = ({ ledgers }) => ledgers.get('k0')?.splice(400, 1);
    expectInconclusive(run(lost, { history }), 'Redis itself failed');
  });
});

describe('symptoms', () => {
  const late = { backMs: 49_000 };
  const silent: ScriptOptions = {
    events: (events) =>
      events.map((event) =>
        event.kind === 'view' && event.view.error
          ? { ...event, view: { ...event.view, error: 'timeout' } }
          : event,
      ),
  };
  const everywhere = { ...late, isAway: (_: string, ms: number) => ms > 20_200 && ms < 49_000 };
  const queued = (_: string, ms: number) => (ms > 21_000 && ms < 24_000 ? 1 : undefined);

  test.each<[string, ClientScript, ScriptOptions, string[]]>([
    ['timeouts after a silent loss', late, silent, ['dead-socket']],
    ['timeouts of one shard after a close', late, {}, ['stale-slot-map']],
    ['the old address', { ...late, ...says('E', 'dial 10.0.0.1:6379') }, {}, ['stale-slot-map']],
    ['another address', { ...late, ...says('E', 'dial 10.0.0.12:6379') }, {}, []],
    ['a replica', { ...late, ...says('E', 'READONLY You cannot') }, silent, ['stale-slot-map']],
    ['timeouts of all shards after a close', everywhere, {}, []],
    [
      'failed requests that were applied',
      { ...everywhere, applied: queued },
      {},
      ['offline-queue'],
    ],
  ])('%s', (_, script, options, expected) => {
    const { result, symptoms } = run(script, options);
    expect(result.verdict).toBe('fail');
    expect(symptoms).toEqual(expected);
  });

  test('a subscriber that misses messages has no late writes and gets no options', () => {
    const { result, symptoms } = run({ ...late, error: 'not-heard', applied: () => 1 });
    expect(symptoms).toEqual(['subscriber-not-listening']);
    expect(result).toMatchObject({ verdict: 'fail', appliedLate: 0, fix: null });
  });

  test('counts the messages that its subscriber missed', () => {
    const plan: ScriptOptions['plan'] = (one) => ({
      ...one,
      load: { ...one.load, workload: 'pubsub' },
    });
    expect(run({ error: 'not-heard', applied: () => 1 }, { plan }).result.missedMessages).toBe(38);
  });

  test('counts late writes and notices stalled healthy shards', () => {
    const { result } = run({ ...everywhere, applied: queued });
    expect(result).toMatchObject({ appliedLate: 42, healthyShardsStalled: true });
  });
});

test.each(Object.values(clientLibraries))('gives $name the fix of the catalogue', ({ name }) => {
  const fix = tunedOptions(name, 'cluster');
  const isFix = fix !== null && Object.keys(fix).length > 0;
  const { result } = run({ ...doubled, client: { name } });
  expect(result.fix).toEqual(isFix ? fix : null);
  expect(result.advice).toContain(isFix ? `--client ${name}:tuned` : 'No known fix');
  const tuned = run({ ...doubled, client: { name, options: fix ?? {} } }).result;
  expect(tuned.fix).toBeNull();
  expect(tuned.advice).toContain('No known fix');
});

test('bounds the library’s message and escapes its control characters', () => {
  const { topError } = run(says('Error', `\u001b[2Jno\nroute ${'x'.repeat(5000)}`)).result;
  expect(topError).toMatchObject({ error: 'Error', count: 38 });
  expect(topError?.message).toMatch(/^\\u001b\[2Jno route x+…$/);
  expect(topError?.message).toHaveLength(201);
});
