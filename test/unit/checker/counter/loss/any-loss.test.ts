import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { check, failedChecks, judge } from '../../judging.ts';
import type { ScriptOptions } from '../../script.ts';
import type { History } from '../../script-history.ts';
import { ranges } from '../../script-plan.ts';
import { evidenceOf, storedRun } from '../../stored/stored-run.ts';

const anyLoss = (plan: Plan): Plan => ({ ...plan, assert: { ...plan.assert, loss: 'any' } });

/** `hits` and its ledger vanish at this time, and the counter starts again. */
const vanishAt = (ms: number) => (history: History) => {
  const ledger: string[] = [];
  history.operations = history.operations.map((one) =>
    one.key === 'hits' && one.outcome === 'ok' && one.startUs >= ms * 1000
      ? { ...one, value: ledger.push(one.id) }
      : one,
  );
  history.ledgers.set('hits', ledger);
};
const wiped = (history: History) => {
  vanishAt(21_000)(history);
  history.canaries.set('c0', null);
};

/** The same run by an app that keeps no ledger. */
const withoutLedger = (events: readonly RunEvent[]): RunEvent[] => [
  ...events.filter(({ kind }) => kind !== 'ledger' && kind !== 'app'),
  { kind: 'app', atUs: 5e6, own: false, service: 'web', exclusive: true },
];

describe("a loss in the upgrade from a pull request's base", () => {
  const upgrade = (
    { fromBase = true, endsWithPod = true, servers = 1, stays = false },
    history = wiped,
  ) =>
    judge({
      history,
      plan: (plan) => ({ ...plan, faults: { ...plan.faults, fromBase } }),
      events: (all) =>
        all.flatMap((one): RunEvent[] => {
          if (one.kind !== 'snapshot') return [one];
          if (Number(one.pod.at(-1)) >= servers) return [];
          return [{ ...one, ...(endsWithPod && { endsWithPod }), ...(stays && { uid: 'same' }) }];
        }),
    });

  test('is a warning where the data of its only server ends with the pod', () => {
    const evaluation = upgrade({});
    expect(failedChecks(evaluation)).toEqual([]);
    expect(evaluation.warnings.map(({ id }) => id)).toContain('base-loses-data');
    expect(JSON.stringify(evaluation)).not.toMatch(/loss:? any/);
  });

  test.each([{ fromBase: false }, { endsWithPod: false }, { servers: 2 }, { stays: true }])(
    'fails with %o',
    (options) => {
      expect(failedChecks(upgrade(options))).toContain('data-kept');
    },
  );

  test('does not cover a changed value', () => {
    const evaluation = upgrade({}, ({ canaries }) => void canaries.set('c1', 'other'));
    expect(failedChecks(evaluation)).toContain('data-kept');
  });
});

describe('--loss any', () => {
  test('passes a shard that came back empty, and counts what it lost', () => {
    const lossChecks = ['counter-continuity', 'linearizable', 'data-kept'];
    expect(failedChecks(judge({ history: wiped }))).toEqual(lossChecks);
    const allowed = judge({ history: wiped, plan: anyLoss });
    expect([allowed.verdict, allowed.operations.lost]).toEqual(['pass', 142]);
    expect(allowed.faults[0]?.mode).toBe('wiped');
    expect(check(allowed, 'counter-continuity').dataLoss).toBe('allowed');
    expect(check(allowed, 'data-kept').dataLoss).toBe('allowed');
  });

  test('reports no loss where there was none', () => {
    const { verdict, findings } = judge({ plan: anyLoss });
    expect([verdict, findings.filter(({ dataLoss }) => dataLoss)]).toEqual(['pass', []]);
  });

  test.each<[string, string, (history: History) => void]>([
    ['a duplicate', 'no-duplicates', ({ ledgers }) => ledgers.get('hits')?.push('o3000')],
    ['a ledger out of order', 'linearizable', ({ ledgers }) => ledgers.get('hits')?.reverse()],
    ['a changed value', 'data-kept', ({ canaries }) => canaries.set('c1', 'other')],
  ])('still fails %s beside the loss', (_, id, breakIt) => {
    const history = (one: History) => {
      wiped(one);
      breakIt(one);
    };
    expect(failedChecks(judge({ history, plan: anyLoss }))).toContain(id);
  });

  test('still fails an outage', () => {
    const plan = (one: Plan) =>
      anyLoss({ ...one, assert: { ...one.assert, outageBudgetMs: 1000 } });
    expect(failedChecks(judge({ history: wiped, plan }))).toEqual(['outage-within-budget']);
  });

  test('does not meet --must-fail with an allowed loss, and says why', () => {
    const plan = (one: Plan) =>
      anyLoss({ ...one, assert: { ...one.assert, mustFail: ['data-kept'] } });
    expect(check(judge({ history: wiped, plan }), 'expected-failure')).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('--loss any'),
    });
  });

  test('allows the losses of a recorded run in which every server came back empty', () => {
    const evidence = evidenceOf(storedRun('wiped-sentinel'));
    const { findings, operations } = evaluate({ ...evidence, plan: anyLoss(evidence.plan) });
    expect(operations.lost).toBeGreaterThan(0);
    const allowed = findings.filter(({ dataLoss }) => dataLoss === 'allowed');
    expect(allowed.map(({ id }) => id)).toEqual(['counter-continuity', 'data-kept']);
  });

  describe('without a ledger', () => {
    const verdicts = (history: (history: History) => void, plan = anyLoss) => {
      const judged = judge({ history, plan, events: withoutLedger });
      const ids = ['counter-continuity', 'no-duplicates', 'linearizable'] as const;
      return ids.map((id) => check(judged, id).verdict);
    };
    test('passes a counter that started again', () => {
      expect(verdicts(wiped, (plan) => plan)).toEqual(['fail', 'pass', 'fail']);
      expect(verdicts(wiped)).toEqual(['pass', 'pass', 'pass']);
    });
    test('fails an old number from a master that kept running', () => {
      const stale = (history: History) => {
        history.operations = history.operations.map((one) =>
          one.id === 'o3000' ? { ...one, value: (one.value ?? 0) - 5 } : one,
        );
      };
      expect(verdicts(stale)).toContain('fail');
    });
    test('fails a surplus since the counter started again', () => {
      const surplus = (history: History) => {
        vanishAt(60_000)(history);
        history.finals.set('hits', (history.ledgers.get('hits')?.length ?? 0) + 50);
      };
      expect(verdicts(vanishAt(60_000))).toEqual(['pass', 'pass', 'pass']);
      expect(verdicts(surplus)[1]).toBe('fail');
    });
  });
});

describe('a full cache', () => {
  const cache =
    (maxmemoryPolicy = 'allkeys-random', keysAfter = 5000): NonNullable<ScriptOptions['events']> =>
    (events) => {
      const server = {
        kind: 'keyspace',
        faultId: 'f1',
        shard: ranges[0],
        pod: 'redis-3',
        runId: 'a',
        master: true,
        maxmemoryPolicy,
        maxmemoryBytes: 100,
        usedMemoryBytes: 100,
        otherWrites: null,
      } as const;
      return [
        ...events,
        { ...server, atUs: 19e6, stage: 'before', keys: 5000, evictedKeys: 100 },
        { ...server, atUs: 99e6, stage: 'after', keys: keysAfter, evictedKeys: 9000 },
      ];
    };

  test.each<[string, (history: History) => void]>([
    ['the counter and its ledger', vanishAt(60_000)],
    [
      'only the ledger',
      ({ ledgers, finals }) => {
        finals.set('hits', ledgers.get('hits')?.length ?? 0);
        ledgers.get('hits')?.splice(0, 300);
      },
    ],
    ['only the counter, after the load', ({ finals }) => finals.set('hits', 0)],
  ])('that evicted %s is inconclusive, and passes with --loss any', (_, history) => {
    const judged = judge({ history, events: cache() });
    expect([judged.verdict, judged.faults[0]?.mode]).toEqual(['inconclusive', 'promoted']);
    expect(check(judged, 'counter-continuity').observed).toContain('add --loss any');
    expect(judge({ history, events: cache(), plan: anyLoss }).verdict).toBe('pass');
  });

  test('passes while it keeps the counter', () => {
    expect(judge({ events: cache() }).verdict).toBe('pass');
  });

  test.each<[string, ScriptOptions]>([
    ['evicts only keys with a TTL', { history: vanishAt(60_000), events: cache('volatile-lru') }],
    ['was emptied', { history: wiped, events: cache('allkeys-random', 10) }],
    [
      'lost single writes',
      { history: ({ ledgers }) => ledgers.get('hits')?.splice(100, 5), events: cache() },
    ],
  ])('fails if it %s', (_, options) => {
    expect(failedChecks(judge(options))).toContain('counter-continuity');
  });
});
