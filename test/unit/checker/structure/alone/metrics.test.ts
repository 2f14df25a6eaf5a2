import { expect, test } from 'vitest';
import type { EventOf, RunStory } from '../../../../../src/checker/run-story.ts';
import { metricsFinding } from '../../../../../src/checker/structure/metrics.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { worldOf } from '../../../topology/replication-world.ts';
import { faultStory } from '../../small-story.ts';
import { bareStory, stillFrom, us } from './bare-story.ts';

/** The plan claims to survive f2 and f3, and not f1. */
const faults = [
  faultStory({ name: 'all-delete' }),
  faultStory({ id: 'f2' }),
  faultStory({ id: 'f3' }),
].map((fault) => ({ ...fault, after: worldOf() }));
const said = (change: Partial<EventOf<'metrics'>> = {}): RunEvent => ({
  atUs: us(90),
  kind: 'metrics',
  pod: 'redis-0',
  uid: 'uid-0',
  container: 'exporter',
  faultId: 'f1',
  stage: 'after',
  up: true,
  role: 'master',
  asked: 1,
  error: null,
  ...change,
});
const judged = (events: readonly RunEvent[], change: Partial<RunStory> = {}) =>
  metricsFinding(bareStory(events, { faults, ...change }));

test.each([
  ['before', 'inconclusive', 'no exporter was asked after a fault'],
  ['after', 'pass', 'all the same'],
] as const)('a single right answer %s the fault is %s', (stage, verdict, observed) => {
  const finding = judged([said({ stage })]);
  expect(finding?.verdict).toBe(verdict);
  expect(finding?.observed).toContain(observed);
});

test.each([
  ['the first fault that is claimed', ['f1', 'f2', 'f3'], 'f2'],
  ['the first fault where none is claimed', ['f1'], 'f1'],
])('wrong answers are blamed on %s', (_, ids, blamed) => {
  expect(judged(ids.map((faultId) => said({ faultId, up: false })))?.faultId).toBe(blamed);
});

test.each([
  [70, 80, 'fail'],
  [80, 82, 'inconclusive'],
])('only a standstill in the 10 s of asking excuses "down": from %d s to %d s is %s', (from, to, verdict) => {
  expect(judged([said({ up: false })], stillFrom(from, to))?.verdict).toBe(verdict);
});

test('an exporter that fell silent is shown with its error', () => {
  expect(
    judged([said({ stage: 'before' }), said({ up: null, error: 'timeout' })])?.evidence,
  ).toEqual(['redis-0: no answer (timeout)']);
});
