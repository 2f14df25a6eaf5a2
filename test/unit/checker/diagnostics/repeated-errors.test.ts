import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { repeatedErrorEvents } from '../../../../src/run/evidence/log-excerpts.ts';
import { podOf } from '../../topology/replication-world.ts';
import { scriptRun } from '../script.ts';
import { at } from '../small-index.ts';

const redact = (text: string) => text.replaceAll('hunter', '***');
const logged = (text: string, times: number) =>
  `1:X 01 Jan 2026 00:00:00.000 # ${text}\n`.repeat(times);

function read(index: number, text: string, earlier: readonly RunEvent[] = []): RunEvent[] {
  const log = { pod: podOf(index), container: 'main', previous: false, text };
  return repeatedErrorEvents({ redact }, [log], earlier).map((event) => at(5, event));
}

test("an unknown cause quotes the servers' most repeated error, without secrets", () => {
  const events = [
    ...(['redis', 'sentinel', 'other'] as const).map((part, index) =>
      at(1, { kind: 'pod', part, pod: podOf(index) }),
    ),
    ...read(0, logged('Disk error', 4) + logged('Cannot use hunter at 10.0.0.1', 3)),
    ...read(1, logged('Cannot use hunter at 10.0.0.2', 3)),
    ...read(2, 'error: no mail server\n'.repeat(50)),
    at(6, { kind: 'broken', message: 'no master' }),
  ];
  const { findings } = evaluate({ ...scriptRun(), events, operations: [] });
  expect(findings[0]?.observed).toBe(
    'no master; redis-0, redis-1 logged 6 lines like "Cannot use *** at 10.0.0.2"',
  );
  // That workload may be the one that should have formed Redis.
  expect(findings[0].diagnostics.map(({ kind, lines }) => [kind, ...lines])).toContainEqual([
    'repeated',
    'error: no mail server',
  ]);
});

test('the lines of a normal failover and a single error are not recorded', () => {
  expect(read(0, logged('+failover-end master m', 5) + logged('Disk error', 1))).toEqual([]);
});

test('a line is counted once although its log is read again', () => {
  const first = read(0, logged('Disk error', 4));
  expect(read(0, logged('Disk error', 4), first)).toEqual([]);
  expect(read(0, logged('Disk error', 7), first)).toMatchObject([{ errors: [{ count: 3 }] }]);
});
