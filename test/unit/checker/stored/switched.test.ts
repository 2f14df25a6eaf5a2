import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { evidenceOf, storedRun } from './stored-run.ts';

/** Goal: `switchedMs` is when the second of three Sentinels names the new master. */
const run = storedRun('sentinel');
const namesAnother = (event: RunEvent) =>
  event.kind === 'view' &&
  (event.view.sentinel?.masters ?? []).some(({ ip }) => !ip.startsWith('redis-0.'));
const sayer = (event?: RunEvent) => (event?.kind === 'view' ? event.view.uid : null);
const first = run.events.find(namesAnother);
const switchedMs = (events: RunEvent[]) =>
  evaluate(evidenceOf({ ...run, events })).faults[0]?.timeline.switchedMs;

test('the second of three makes the majority', () => {
  const second = run.events.find((event) => namesAnother(event) && sayer(event) !== sayer(first));
  expect(switchedMs(run.events)).toBe(Math.round((second?.atUs ?? Number.NaN) / 1000));
});

test('one Sentinel alone is no majority, however often it reports the switch', () => {
  const events = run.events.filter((one) => !namesAnother(one) || sayer(one) === sayer(first));
  expect(switchedMs(events)).toBeNull();
});
