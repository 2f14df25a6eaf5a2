import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { evidenceOf, knownBadRun, type StoredRun, storedRun } from '../stored/stored-run.ts';

const verdictsOf = (run: StoredRun, edit = (event: RunEvent) => event) =>
  evaluate({ ...evidenceOf(run), events: run.events.map(edit) }).faults.map(
    ({ verdict }) => verdict,
  );

test('a fault that lost writes fails, unless the plan allows that loss', () => {
  expect(verdictsOf(knownBadRun('sentinel-plain-start'))).toEqual(['fail']);
  expect(verdictsOf(storedRun('wiped-sentinel'))).toEqual(['pass', 'pass', 'pass']);
});

test('a write that is lost after the second fault leaves the first a pass', () => {
  const verdicts = verdictsOf(storedRun('sentinel'), (event) =>
    event.kind === 'ledger' && event.last
      ? { ...event, entries: event.entries.slice(0, -1) }
      : event,
  );
  expect(verdicts).toEqual(['pass', 'fail']);
});

test('neither of two faults passes if either may have lost a key', () => {
  const verdicts = verdictsOf(storedRun('sentinel'), (event) =>
    event.kind === 'canary' && event.stage === 'after' && event.expected !== null
      ? { ...event, value: null }
      : event,
  );
  expect(verdicts).toEqual(['inconclusive', 'inconclusive']);
});
