import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { evidenceOf, storedRun } from './stored-run.ts';

/**
 * Goal: a Sentinel that does not trust its clock when the fault begins is no broken set-up: the host stalled
 * for a moment, and that lasts for 30 s in a Sentinel. Method: a passing run in which one has said so since before the
 * load, and nothing else shows that moment.
 */
test('a Sentinel in TILT before the fault decides nothing', () => {
  const run = storedRun('sentinel');
  const faultUs = run.events.find(({ kind }) => kind === 'fault')?.atUs ?? 0;
  const last = run.events.findLast(
    (event) => event.kind === 'view' && event.view.sentinel && event.atUs < faultUs,
  );
  const events = run.events.map((event): RunEvent => {
    if (event !== last || event.kind !== 'view' || !event.view.sentinel) return event;
    return { ...event, view: { ...event.view, sentinel: { ...event.view.sentinel, tilt: true } } };
  });
  const { verdict, findings } = evaluate({ ...evidenceOf(run), events });
  const formed = findings.find(({ id }) => id === 'topology-formed');
  expect(formed?.observed).toContain('TILT');
  expect(formed).toMatchObject({ verdict: 'inconclusive', starved: true });
  expect(verdict).toBe('inconclusive');
});
