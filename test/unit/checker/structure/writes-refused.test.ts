import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { proven } from '../proven.ts';
import { plan } from '../script-plan.ts';
import { at, initial, request } from '../small-index.ts';

/** A run that ends before its fault, because every request got this error. */
const judged = (events: readonly RunEvent[] = [], error = 'OOM') =>
  evaluate({
    plan,
    topology: 'cluster',
    events: proven([
      at(0, initial('hits', 100)),
      at(20_000, { kind: 'phase', name: 'drain', edge: 'begin' }),
      ...events,
    ]),
    operations: [request({ outcome: 'rejected', value: null, error })],
  });

test('topology-formed fails with the cause when a master refuses all writes', () => {
  const message = 'OOM command not allowed';
  const { verdict, reasons } = judged([
    at(21_000, { kind: 'writes-refused', pod: 'redis-0', error: 'OOM', message }),
    at(21_001, { kind: 'broken', message: `redis-0 refuses all writes: ${message}` }),
  ]);
  expect(verdict).toBe('fail');
  expect(reasons[0]).toMatch(
    /^topology-formed: redis-0 refuses all writes: OOM .* Raise maxmemory/,
  );
});

test.each([
  ['MISCONF', 'cannot-save'],
  ['NOREPLICAS', 'min-replicas-unmet'],
] as const)('topology-formed fails on %s from a master, with the cause %s', (error, id) => {
  const refused = at(21_000, { kind: 'writes-refused', pod: 'redis-0', error, message: error });
  const broken = at(21_001, { kind: 'broken', message: `redis-0 refuses all writes: ${error}` });
  const failures = (...events: RunEvent[]) =>
    judged(events, error).findings.filter(({ verdict }) => verdict === 'fail');
  expect(failures(refused, broken)).toMatchObject([{ id: 'topology-formed', cause: { id } }]);
  expect(failures()).toEqual([]);
});

test('errors of the app alone prove nothing about Redis', () => {
  const { verdict, reasons } = judged();
  expect(verdict).toBe('inconclusive');
  expect(reasons).toEqual([expect.stringMatching(/^load-sufficient .*OOM 1$/)]);
});

test('topology-formed fails with the cause when the clients’ Service refuses connections', () => {
  const message = 'kv:6379 refused every connection';
  const { verdict, findings } = judged(
    [
      at(21_000, { kind: 'service-refuses', service: 'kv', message }),
      at(21_001, { kind: 'broken', message }),
    ],
    'no-server',
  );
  expect(verdict).toBe('fail');
  expect(findings[0]).toMatchObject({
    id: 'topology-formed',
    cause: { id: 'service-leads-nowhere' },
  });
  expect(judged([], 'no-server').verdict).toBe('inconclusive');
});
