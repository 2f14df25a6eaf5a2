import { expect, test } from 'vitest';
import { eitherOutcome, untilHealed } from '../../../../../src/fault/dose.ts';
import type { FaultEvent } from '../../../../../src/model/event/fault.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { parsePlan } from '../../../../../src/plan/parse.ts';
import { probesOf } from '../../../../../src/plan/probes.ts';
import { tryTimeoutMs } from '../../../../../src/run/applications/probes/try-timeout.ts';

const plan = parsePlan("probes: ['http://web/', {url: 'http://web/', timeout: 2s}]", 'p.yaml');
const probes = probesOf(plan.values, undefined);

function event(changes: Partial<FaultEvent> = {}): RunEvent {
  return {
    kind: 'fault',
    atUs: 0,
    faultId: 'f2',
    name: 'delay',
    hold: 'auto',
    stage: 'inject',
    targets: [],
    predicted: null,
    dose: { durationMs: 20_000, strength: 50 },
    detail: '',
    ...changes,
  };
}

test.each<[string, number, readonly RunEvent[]]>([
  ['before any fault', 2000, []],
  ['under a delay', 7000, [event(), event({ stage: 'injected', held: false })]],
  ['after it', 2000, [event(), event({ stage: 'released' })]],
  ['under another fault', 2000, [event({ name: 'blackhole' })]],
  ['beside a held fault', 2000, [event({ faultId: 'f1', stage: 'injected', held: true }), event()]],
  [
    'under a delay that suspends the budget',
    2000,
    [event({ traits: { ...eitherOutcome, ...untilHealed } })],
  ],
])("%s, the default timeout is %i ms and the user's stays", (_, ms, events) => {
  expect(probes.map((probe) => tryTimeoutMs(probe, events))).toEqual([ms, 2000]);
});
