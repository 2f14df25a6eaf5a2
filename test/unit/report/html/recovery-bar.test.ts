import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { FaultRecord, FaultTimeline } from '../../../../src/model/fault.ts';
import { recoveryBar } from '../../../../src/report/html/recovery-bar.ts';
import { scriptRun } from '../../checker/script.ts';

/**
 * Goal: nobody reads an outage off the bar that there was not. Method: timelines of faults as real
 * runs gave them, on a scale of 10 s.
 */
const [fault] = evaluate(scriptRun()).faults;
if (!fault) throw new Error('the script has a fault');

function partsOf(
  moments: Partial<FaultTimeline>,
  change: Partial<FaultRecord> = {},
  staysShort = false,
): string[] {
  const none = Object.fromEntries(Object.keys(fault?.timeline ?? {}).map((key) => [key, null]));
  const timeline = { ...(none as unknown as FaultTimeline), injectedMs: 1000, ...moments };
  const { markup } = recoveryBar(
    { ...(fault as FaultRecord), timeline, ...change },
    10_000,
    staysShort,
  );
  return [...markup.matchAll(/class="(\w*)" style="width:([\d.]+)%/g)].map(
    ([, name, width]) => `${name || 'well'} ${width}`,
  );
}

test('write outage until a replica took over, then degraded', () => {
  const killed = { stoppedMs: 1000, lastAckMs: 980, firstOkMs: 6000, redundantMs: 9000 };
  expect(partsOf(killed)).toEqual(['silent 50.0', 'short 30.0']);
});

test('a replica that never came back is short to the end', () => {
  const killed = { stoppedMs: 1000, lastAckMs: 980, firstOkMs: 6000 };
  expect(partsOf(killed, {}, true)).toEqual(['silent 50.0', 'short 50.0']);
});

test('a master that is cut off takes writes for a while', () => {
  const cut = { lastAckMs: 4000, firstOkMs: 8000, redundantMs: 7000 };
  expect(partsOf(cut)).toEqual(['well 30.0', 'silent 40.0']);
});

test('a fault that no client noticed has no outage segment', () => {
  expect(partsOf({ redundantMs: 5000 }, { mode: 'restarted' })).toEqual(['short 40.0']);
});

test('the outage fills the bar when writes never resume', () => {
  expect(partsOf({ lastAckMs: 990 }, { mode: 'unrecovered' })).toEqual(['silent 100.0']);
});
