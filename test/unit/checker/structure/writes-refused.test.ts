import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { proven } from '../proven.ts';
import { plan } from '../script-plan.ts';
import { at, initial, request } from '../small-story.ts';

/** A run that ends before its fault, because every request got OOM. */
const judged = (...events: RunEvent[]) =>
  evaluate({
    plan,
    topology: 'cluster',
    events: proven([
      at(0, initial('hits', 100)),
      at(20_000, { kind: 'phase', name: 'drain', edge: 'begin' }),
      ...events,
    ]),
    operations: [request({ outcome: 'rejected', value: null, error: 'OOM' })],
  });

test('topology-formed fails with the cause when a master refuses all writes', () => {
  const message = 'OOM command not allowed';
  const { verdict, reasons } = judged(
    at(21_000, { kind: 'writes-refused', pod: 'redis-0', error: 'OOM', message }),
    at(21_001, { kind: 'broken', message: `redis-0 refuses all writes: ${message}` }),
  );
  expect(verdict).toBe('fail');
  expect(reasons[0]).toMatch(
    /^topology-formed: redis-0 refuses all writes: OOM .* Raise maxmemory/,
  );
});

test('errors of the app alone prove nothing about Redis', () => {
  const { verdict, reasons } = judged();
  expect(verdict).toBe('inconclusive');
  expect(reasons).toEqual([expect.stringMatching(/^load-sufficient .*OOM 1$/)]);
});
