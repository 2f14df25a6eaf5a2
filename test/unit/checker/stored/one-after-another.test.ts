import { expect, test } from 'vitest';
import { withEarlierDamage } from '../../../../src/checker/earlier-damage.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { responsibleFault } from '../../../../src/checker/responsible-fault.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import { indexedFault, runIndexOf } from '../small-index.ts';
import { evidenceOf, storedRun } from './stored-run.ts';

/**
 * Goal: of two faults, one of which nobody claims to survive, each answers for what it did. Method: a real run that
 * lost all its data, with the record of another fault behind it or under another name.
 */
const failing = (id: CheckId, faultId?: string, more: Partial<Finding> = {}): Finding => ({
  id,
  verdict: 'fail',
  expected: '',
  observed: 'red',
  evidence: [],
  ...(faultId === undefined ? {} : { faultId }),
  ...more,
});
const data: readonly CheckId[] = ['counter-continuity', 'linearizable', 'data-kept'];

/** All was lost with the first: whether that is expected, and how each of them ended. */
function afterBoth(first: FaultName, second: FaultName) {
  const run = storedRun('wiped-sentinel');
  const events = run.events.flatMap((event): RunEvent[] => {
    if (event.kind !== 'fault') return [event];
    const later = { ...event, faultId: 'f2', name: second, atUs: event.atUs + 27e6 };
    return [{ ...event, name: first }, later];
  });
  events.sort((a, b) => a.atUs - b.atUs);
  const told = evaluate({
    ...evidenceOf(run),
    events: events.map((event, index) => ({ ...event, seq: index + 1 })),
  });
  const expected = data.map(
    (id) =>
      told.findings.find((finding) => finding.id === id && finding.verdict === 'fail')?.expectedRed,
  );
  return {
    expected,
    wiped: told.faults.filter(({ mode }) => mode === 'wiped').map(({ id }) => id),
  };
}

test('a loss is expected of the fault that took the data, whatever came after it', () => {
  const unclaimed = afterBoth('shard-delete', 'master-delete');
  expect(unclaimed).toEqual({ expected: [true, true, true], wiped: ['f1', 'f1', 'f1'] });
  const { expected } = afterBoth('master-delete', 'shard-delete');
  expect(expected).toEqual([undefined, undefined, undefined]);
});

test('a loss that could not be counted after the last fault is unknown for the first too', () => {
  const account = (id: string, name: FaultName) => ({
    fault: indexedFault({ id, name }),
    recovery: { parts: [], baseUs: null, recoveredUs: null },
    victims: [],
    findings: [],
  });
  const both = [account('f1', 'master-delete'), account('f2', 'all-delete')];
  const answers = responsibleFault(runIndexOf([]), both, new Set());
  const of = (id: CheckId, more: Partial<Finding> = {}) =>
    answers({ ...failing(id, undefined, more), verdict: 'inconclusive' })?.fault.id;
  expect(of('counter-continuity')).toBe('f1');
  expect(of('one-owner')).toBe('f2');
  expect(of('promotion', { faultId: 'f1' })).toBe('f1');
  expect(responsibleFault(runIndexOf([]), [], new Set())(failing('data-kept'))).toBeUndefined();
});

test('what one has broken for good says nothing about the next', () => {
  const broken = failing('replication-restored', 'f1', { expectedRed: true });
  const verdicts = (recoveredUs: number | null, ...others: readonly Finding[]) => {
    const faults = [recoveredUs, null].map((us, index) => ({
      fault: { id: `f${index + 1}` },
      recovery: { recoveredUs: us },
    }));
    return withEarlierDamage([broken, ...others], faults).map(({ verdict }) => verdict);
  };
  const next = [
    failing('replication-restored', 'f2'),
    failing('promotion', 'f2'),
    failing('one-owner'),
  ];
  const doubt = 'inconclusive';
  expect(verdicts(null, ...next)).toEqual(['fail', doubt, doubt, doubt]);
  expect(verdicts(9e6, ...next)).toEqual(['fail', 'fail', 'fail', 'fail']);
  // another failure, and what no claim excuses
  const own = [
    failing('ip-rewrite', 'f2'),
    failing('one-owner', undefined, { contradiction: 'sure' }),
  ];
  expect(verdicts(null, ...own)).toEqual(['fail', 'fail', 'fail']);
  expect(
    withEarlierDamage([failing('promotion', 'f1'), failing('promotion', 'f2')], [])[1]?.verdict,
  ).toBe('fail');
});
