import { describe, expect, test } from 'vitest';
import { causes } from '../../../../src/checker/causes/catalogue.ts';
import { raisedTimeout } from '../../../../src/checker/causes/context.ts';
import type { Symptom } from '../../../../src/model/verdict/symptom.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import { causeOf, explained, failed } from './build-context.ts';
import { scripts } from './role-script.ts';

const lostAt = (seconds: number): Symptom => ({ kind: 'lost', copied: false, atUs: seconds * 1e6 });

test('ids are unique and kebab-case', () => {
  const ids = causes.map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.filter((id) => !/^[a-z]+(-[a-z]+)*$/.test(id))).toEqual([]);
});

test('a failure without evidence has an unknown cause', () => {
  const checks = new Set(causes.flatMap((cause) => cause.checks));
  checks.delete('no-duplicates'); // with a ledger, its failure is itself the evidence of a retry
  const shards = ['0-5460', 'b', 'c'].map((name) => ({
    name,
    masterId: name,
    replicas: 1,
    members: [],
  }));
  const fault = indexedFault({ expectation: { ...indexedFault().expectation, shards } });
  for (const check of checks) {
    const { cause, why } = explained(failed(check), { fault });
    expect({ check, cause, why }).toEqual({ check, why: 'The cause is unknown' });
  }
});

describe.each(['counter-continuity', 'linearizable'] as const)('the time of a loss in %s', (id) => {
  test('names the handover for a write during it', () => {
    expect(causeOf(failed(id, lostAt(8)), { roles: scripts.handover })).toBe(
      'handover-without-write-pause',
    );
  });

  test('names no cause for a write 30 s after the handover', () => {
    expect(explained(failed(id, lostAt(40)), { roles: scripts.handover }).why).toBe(
      'The cause is unknown',
    );
  });

  test('does not name the handover for a write before it', () => {
    expect(causeOf(failed(id, lostAt(3)), { roles: scripts.handover })).toBe(
      'asynchronous-replication',
    );
  });

  test('names two masters only while there were two', () => {
    expect(causeOf(failed(id, lostAt(22)), { roles: scripts.twoMasters })).toBe(
      'writes-to-old-master',
    );
    expect(causeOf(failed(id, lostAt(40)), { roles: scripts.twoMasters })).toBeNull();
  });

  test('does not name the kill for a write after it', () => {
    expect(
      causeOf(failed(id, lostAt(40)), { killed: { pod: 'redis-0', afterMs: 5000 } }),
    ).toBeNull();
  });
});

test.each(['topology-formed', 'replication-restored'] as const)(
  '%s mentions masterauth only where there is a password',
  (id) => {
    const finding = failed(id, { kind: 'link-down', pod: 'x', master: 'y', link: 'down' });
    expect(explained(finding).why).not.toContain('masterauth');
    expect(explained(finding, { hasPassword: true }).why).toContain('masterauth');
  },
);

test('no explanation names a client library, which the run cannot identify', () => {
  const texts = causes.map(({ explanation, fix }) => `${explanation} ${JSON.stringify(fix)}`);
  expect(texts.filter((text) => /go-redis|ioredis|node-redis|jedis|lettuce/i.test(text))).toEqual(
    [],
  );
});

test('requests that keep failing with another error than READONLY have an unknown cause', () => {
  const of = (symptom: Symptom) => causeOf(failed('outage-within-budget', symptom));
  expect(of({ kind: 'persistent-errors' })).toBeNull();
  expect(of({ kind: 'persistent-errors', by: 'replica' })).toBe('app-writes-to-replica');
  expect(of({ kind: 'persistent-errors', by: 'silence' })).toBe('app-requests-hang');
});

test('a connection without TLS is not blamed on requirepass', () => {
  expect(causeOf(failed('auth-enforced'), { accepted: ['no-tls'] })).toBe('tls-not-required');
});

test('min-replicas-to-write is blamed only where it is not set', () => {
  const finding = failed('single-master', { kind: 'wrote-to-old-master', stays: true });
  expect(causeOf(finding, { unfenced: true })).toBe('old-master-not-fenced');
  expect(causeOf(finding)).toBeNull();
});

test('failure detection is blamed only when it alone exceeds the budget', () => {
  const after = (detectionMs: number) =>
    causeOf(failed('outage-within-budget'), { detectionMs, outageBudgetMs: 8000 });
  expect(after(30_000)).toBe('slow-failure-detection');
  expect(after(5000)).toBeNull();
});

describe.each(['sentinel', 'cluster'])('an upgrade of a %s from a timeout of 5 s', (name) => {
  const explain = (silenceMs: number, neededBudgetMs: number, outageBudgetMs = null) => {
    const topology = topologyOf(name);
    const sentinels = [0, 1, 2].map((at) => sentinelView(at, 0, { downAfterMs: silenceMs }));
    const fault = indexedFault({ after: worldOf(0, { sentinels }) });
    const events = [5000, silenceMs].map((nodeTimeoutMs, at) => ({
      kind: 'snapshot',
      atUs: fault.beginUs + at,
      nodeTimeoutMs,
    }));
    const timing = topology.timing({ silenceMs: 5000, known: true });
    const run = { topology, events, timing, plan: { assert: { outageBudgetMs } } };
    const finding = { ...failed('outage-within-budget'), neededBudgetMs };
    return explained(finding, { raisedTimeout: raisedTimeout(run, fault, finding) }).why;
  };

  test('is blamed for an outage that fits the new timeout', () => {
    expect(explain(13_000, 15_100)).toContain('from 5.0s to 13.0s');
  });

  test.each([
    ['the outage is longer than the new timeout explains', 13_000, 60_000, null],
    ['the timeout stays', 5000, 7000, null],
    ['the plan sets the budget', 13_000, 15_100, 3000],
  ])('is not blamed if %s', (_, ...values) => {
    expect(explain(...values)).toBe('The cause is unknown');
  });
});
