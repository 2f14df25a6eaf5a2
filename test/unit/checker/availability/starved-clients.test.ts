import { expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { at, indexedFault, initial, noMoments, request, runIndexOf } from '../small-index.ts';
import { outageFinding } from '../verdict/weighed-checks.ts';

/** Slots 100 and 9000: the fault's victim owns the first. */
const keys = ['hits', 'k1'] as const;

interface Silence {
  /** Seconds from 20 on in which no write of a key was acknowledged. */
  readonly hits: number;
  readonly k1: number;
  readonly cpuPressure?: number;
  /** The observer's own write to the other shard failed at 25 s. */
  readonly refused?: boolean;
  readonly ownApp?: boolean;
  /** The time from one request of a key to the next, s. */
  readonly every?: number;
}

const probe = (second: number, key: string, slot: number, ok: boolean): RunEvent =>
  at(second * 1000, { kind: 'probe', key, slot, ok, node: null, error: null, lastOkUs: null });

function judged({
  cpuPressure = 1,
  refused = false,
  ownApp = true,
  every = 0.5,
  ...silent
}: Silence) {
  const seconds = Array.from({ length: 80 / every }, (_, index) => 10 + index * every);
  const operations = keys.flatMap((key) =>
    seconds
      .filter((second) => second <= 20 || second >= 20 + silent[key])
      .map((second) => request({ id: `${key}${second}`, key, startUs: second * 1e6 })),
  );
  const events: RunEvent[] = [
    at(1000, initial('hits', 100)),
    at(1000, initial('k1', 9000)),
    at(1000, { kind: 'app', own: ownApp, service: 'web' }),
    probe(2, 'p0', 101, true),
    probe(2, 'p1', 9001, true),
    probe(21, 'p0', 101, false),
    ...(refused ? [probe(25, 'p1', 9001, false)] : []),
    ...seconds.map((second) =>
      at(second * 1000, { kind: 'host', cpuPressure, steal: 0, loopLagMs: 2, runDelay: 0.1 }),
    ),
    at(90_000, { kind: 'phase', name: 'drain', edge: 'begin' }),
  ];
  const fault = indexedFault({ predicted: { lowMs: 6000, highMs: 10_000 } });
  const rate = keys.length / every;
  const atRate = (plan: Plan): Plan => ({ ...plan, load: { ...plan.load, rate } });
  const run = { ...runIndexOf(events, operations, atRate), faults: [fault] };
  return outageFinding(run, fault, noMoments)?.verdict;
}

test('the app stalled: unaffected shards got no writes from it, but accepted the observer’s', () => {
  expect(judged({ hits: 30, k1: 20 })).toBe('inconclusive');
});
test('starvation excuses only as much outage as it lasted', () => {
  expect(judged({ hits: 30, k1: 3 })).toBe('fail');
  expect(judged({ hits: 30, k1: 0 })).toBe('fail');
});
test('the other shards are at fault where they refuse the observer too', () => {
  expect(judged({ hits: 30, k1: 20, refused: true })).toBe('fail');
});
test('client starvation is no excuse on a host with spare CPU', () => {
  expect(judged({ hits: 30, k1: 20, cpuPressure: 0.8 })).toBe('fail');
});
test('a user’s app may be what stalled', () => {
  expect(judged({ hits: 30, k1: 20, ownApp: false })).toBe('fail');
});
test('gaps between the requests of a slow load are not a stall', () => {
  expect(judged({ hits: 30, k1: 0, every: 1.25 })).toBe('fail');
});
test('an outage is not longer because requests are rare', () => {
  const rare = { k1: 0, cpuPressure: 0, every: 4 };
  expect(judged({ ...rare, hits: 14 })).toBe('inconclusive');
  expect(judged({ ...rare, hits: 30 })).toBe('fail');
  expect(judged({ ...rare, hits: 14, every: 0.4 })).toBe('fail');
});
