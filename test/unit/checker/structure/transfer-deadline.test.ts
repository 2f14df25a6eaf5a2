import { expect, test } from 'vitest';
import { recoveryMs } from '../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const recover = at(20_000, { kind: 'phase', name: 'recover', edge: 'begin', faultId: 'f1' });
const loading = at(50_000, { kind: 'transfer', pod: 'a', stage: 'load', fromUs: 15e6, done: 9 });

function deadlineMs(events: readonly RunEvent[], greenWithinMs: number | null = null): number {
  const run = runIndexOf(events, [], (plan) => ({
    ...plan,
    assert: { ...plan.assert, greenWithinMs },
  }));
  return recoveryMs(run, indexedFault());
}

test('the default recovery deadline moves by the time in which a load advanced', () => {
  expect(deadlineMs([recover, loading]) - deadlineMs([recover])).toBe(30_000);
});

test('a data transfer does not extend an explicit --green-within', () => {
  expect(deadlineMs([recover, loading], 25_000)).toBe(25_000);
});

test("only the wait for this fault's recovery counts a load", () => {
  const earlier = [
    { ...recover, atUs: 5e6 },
    { ...recover, atUs: 12e6, name: 'hold' },
  ];
  expect(deadlineMs([...earlier, recover, loading])).toBe(deadlineMs([recover, loading]));
});
