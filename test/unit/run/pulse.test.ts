import { expect, test } from 'vitest';
import type { RunEvent } from '../../../src/model/event.ts';
import { announceOutages, pulseText } from '../../../src/run/watch/pulse.ts';

test('shows rate, p50 latency and masters, and omits the latency without a success', () => {
  const load = { latenciesMs: [9, 2.2, 4.1], failed: 0 };
  expect(pulseText(load, ['redis-0', 'redis-1'])).toBe(
    '3 ok/s; p50 5 ms; masters redis-0, redis-1',
  );
  expect(pulseText({ latenciesMs: [], failed: 7 }, [])).toBe('0 ok/s, 7 failed/s; no master');
});

test('announces each outage once, when it exceeds the budget', () => {
  const lines: string[] = [];
  const add = announceOutages({ say: (text) => lines.push(text) }, 5000);
  const at = (s: number, outcome: 'ok' | 'rejected') => {
    for (const key of ['a', 'b']) add({ key, outcome, endUs: s * 1e6 });
    return lines.length;
  };
  expect([at(1, 'ok'), at(6, 'rejected'), at(7, 'rejected'), at(8, 'rejected')]).toEqual([
    0, 0, 1, 1,
  ]);
  expect([at(9, 'ok'), at(10, 'rejected'), at(15, 'rejected')]).toEqual([1, 1, 2]);
  expect(lines[0]).toBe(
    'outage-within-budget is at risk: no write to a acknowledged for over 5.0s',
  );
});

test('counts the outage of a fault that refuses writes from its healing', () => {
  const lines: string[] = [];
  const fault = (stage: string, atUs: number) =>
    ({ kind: 'fault', name: 'busy-script', stage, atUs }) as RunEvent;
  const events = [fault('inject', 1e6)];
  const add = announceOutages({ say: (text) => lines.push(text) }, 5000, () => events);
  add({ key: 'a', outcome: 'ok', endUs: 1e6 });
  add({ key: 'a', outcome: 'rejected', endUs: 15e6 });
  events.push(fault('released', 16e6));
  add({ key: 'a', outcome: 'rejected', endUs: 20e6 });
  expect(lines).toEqual([]);
  add({ key: 'a', outcome: 'rejected', endUs: 22e6 });
  expect(lines).toHaveLength(1);
});
