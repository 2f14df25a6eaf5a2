import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import { check, failedChecks, inconclusiveChecks, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { idOf } from '../script-plan.ts';

describe('one-owner and data-kept', () => {
  const reads = (
    change: (event: Extract<RunEvent, { kind: 'canary' }>) => Partial<RunEvent>,
  ): ScriptOptions => ({
    events: (events) =>
      events.map((e) =>
        e.kind === 'canary' && e.stage === 'after' ? ({ ...e, ...change(e) } as RunEvent) : e,
      ),
  });
  test('fails when one pod leads to another counter', () => {
    const evaluation = judge(
      reads(
        (e) =>
          (e.seed === 'redis-0' && e.key === 'hits'
            ? { value: '30', owner: `${idOf(0)}@x` }
            : {}) as Partial<RunEvent>,
      ),
    );
    expect(failedChecks(evaluation)).toEqual(['one-owner']);
    expect(check(evaluation, 'one-owner').observed).toContain('hits has 2 values');
  });
  test('fails when all pods lead to less than its owner had said right before', () => {
    const less = (value: string | null) =>
      judge(
        reads(
          (e) =>
            (e.purpose === 'counter' && e.key === 'hits' ? { value } : {}) as Partial<RunEvent>,
        ),
      );
    expect(failedChecks(less('30'))).toEqual(['one-owner']);
    expect(check(less('30'), 'one-owner')).toMatchObject({
      observed: expect.stringMatching(/^hits through redis-0: 30, expected \d+/),
      contradiction: 'sure',
    });
    expect(failedChecks(less(null))).toEqual(['one-owner']);
    expect(failedChecks(less('100000'))).toEqual([]);
  });
  test.each(['counter-read', 'ledger'] as const)(
    'fails when the %s was of another node than clients are led to',
    (kind) => {
      const elsewhere = (owner: string) =>
        judge({
          events: (events) =>
            events.map((e) => (e.kind === kind && e.key === 'hits' ? { ...e, owner } : e)),
        });
      expect(failedChecks(elsewhere(`${idOf(0)}@x`))).toEqual(['one-owner']);
      expect(check(elsewhere(`${idOf(0)}@x`), 'one-owner').contradiction).toBe('sure');
      // the same node at another address, or one that would not say who it is
      expect(failedChecks(elsewhere(`${idOf(3)}@y`))).toEqual([]);
      expect(failedChecks(elsewhere('@x'))).toEqual([]);
    },
  );
  test('fails when one pod’s clients get no answer, inconclusive when none do', () => {
    const dead = {
      value: null,
      owner: null,
      error: 'connect ETIMEDOUT 10.0.0.1:6379',
      hops: ['10.0.1.1:6379', '10.0.0.1:6379'],
    } as Partial<RunEvent>;
    expect(failedChecks(judge(reads((e) => (e.seed === 'redis-0' ? dead : {}))))).toEqual([
      'one-owner',
    ]);
    // a seed that cannot be reached itself has sent nobody anywhere
    const silent = { ...dead, hops: ['10.0.1.1:6379'] } as Partial<RunEvent>;
    const unreached = judge(reads((e) => (e.seed === 'redis-0' ? silent : {})));
    expect([failedChecks(unreached), inconclusiveChecks(unreached)]).toEqual([[], ['one-owner']]);
    const nobody = judge(reads(() => dead));
    expect(inconclusiveChecks(nobody)).toEqual(['one-owner', 'data-kept']);
  });
  test('one owner that gives a growing number is still being written, not split', () => {
    const evaluation = judge(
      reads((e) =>
        e.purpose === 'counter' && e.key === 'hits' && e.seed === 'redis-5'
          ? ({ value: '100000' } as Partial<RunEvent>)
          : {},
      ),
    );
    expect(inconclusiveChecks(evaluation)).toEqual(['one-owner']);
    const frozen = judge(
      reads((e) =>
        e.key === 'c0' && e.seed === 'redis-5' ? ({ value: 'other' } as Partial<RunEvent>) : {},
      ),
    );
    expect(failedChecks(frozen)).toEqual(['one-owner', 'data-kept']);
  });
  test('inconclusive when a pod was not asked', () => {
    const evaluation = judge({
      events: (events) =>
        events.filter((e) => e.kind !== 'canary' || e.seed !== 'redis-3' || e.stage === 'before'),
    });
    expect(inconclusiveChecks(evaluation)).toEqual(['one-owner']);
  });
  test('a canary that is gone fails, though all pods agree', () => {
    const evaluation = judge({ history: (h) => h.canaries.set('c0', null) });
    expect(failedChecks(evaluation)).toEqual(['data-kept']);
  });
});

describe('auth-enforced', () => {
  const tries =
    (refused: boolean) =>
    (events: readonly RunEvent[]): RunEvent[] => [
      ...events,
      ...(['before', 'during', 'after'] as const).flatMap((stage, place) =>
        [0, 1, 2, 3, 4, 5].map(
          (index): RunEvent => ({
            atUs: [19e6, 23e6, 99e6][place] ?? 0,
            kind: 'refusal',
            pod: `redis-${index}`,
            stage,
            refused: refused || index !== 3 || stage !== 'after',
            answer: 'NOAUTH',
          }),
        ),
      ),
    ];
  test('fails when a pod accepts a client, passes when all refuse, absent without attempts', () => {
    expect(failedChecks(judge({ events: tries(false) }))).toEqual(['auth-enforced']);
    expect(check(judge({ events: tries(true) }), 'auth-enforced').verdict).toBe('pass');
    const some = (leave: (e: Extract<RunEvent, { kind: 'refusal' }>) => boolean) =>
      check(
        judge({
          events: (events) => tries(true)(events).filter((e) => e.kind !== 'refusal' || leave(e)),
        }),
        'auth-enforced',
      );
    expect(some((e) => e.stage !== 'during')).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining(
        'whether redis-1 refuses a client without a password (during)',
      ),
    });
    expect(some((e) => e.stage !== 'during' || e.pod !== 'redis-0').verdict).toBe('pass');
    expect(some((e) => e.stage !== 'after' || e.pod !== 'redis-0').verdict).toBe('inconclusive');
    // the pod that came back is another one than that of the same name before
    const old = judge({
      events: (events) =>
        tries(true)(events).map((e) =>
          e.kind === 'refusal' ? { ...e, uid: `uid-${e.pod.at(-1)}` } : e,
        ),
    });
    expect(check(old, 'auth-enforced').observed).toContain('whether redis-0 refuses');
    expect(judge().findings.map(({ id }) => id)).not.toContain('auth-enforced');
  });
  test('of the Sentinels alone does not try servers without a password', () => {
    const ofSentinels = judge({
      plan: (plan) => ({
        ...plan,
        setup: { ...plan.setup, sentinelAuth: { kind: 'env', variable: 'PASSWORD' } },
      }),
      events: (events) =>
        tries(true)(events).map((e) =>
          e.kind === 'refusal' ? { ...e, uid: `uid-${e.pod.at(-1)}/sentinel` } : e,
        ),
    });
    expect(check(ofSentinels, 'auth-enforced')).toMatchObject({ verdict: 'pass' });
  });
  test('of TLS fails on a plaintext answer, is inconclusive without attempts, absent without TLS', () => {
    const tls: ScriptOptions['plan'] = (plan) => ({
      ...plan,
      setup: { ...plan.setup, tls: { kind: 'file', path: 'ca.crt' } },
    });
    const inPlain = (refused: boolean) => (events: readonly RunEvent[]) =>
      tries(refused)(events).map(
        (e): RunEvent => (e.kind === 'refusal' ? { ...e, client: 'plain', answer: 'x' } : e),
      );
    const judged = (events: ScriptOptions['events']) =>
      judge({ plan: tls, ...(events && { events }) });
    expect(failedChecks(judged(inPlain(false)))).toEqual(['auth-enforced']);
    expect(check(judged(inPlain(false)), 'auth-enforced').observed).toBe(
      'redis-3 answered a connection without TLS (after): x',
    );
    expect(check(judged(inPlain(true)), 'auth-enforced').verdict).toBe('pass');
    expect(check(judged(undefined), 'auth-enforced').verdict).toBe('inconclusive');
    const late = (events: readonly RunEvent[]) =>
      inPlain(true)(events).filter((e) => e.kind !== 'refusal' || e.stage !== 'after');
    expect(check(judged(late), 'auth-enforced').observed).toContain(
      'whether redis-0 refuses a client without TLS (after)',
    );
    // a try without a password says nothing of TLS
    expect(check(judged(tries(true)), 'auth-enforced').verdict).toBe('inconclusive');
  });
});
