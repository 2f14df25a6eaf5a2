import { describe, expect, test } from 'vitest';
import { withEarlierDamage } from '../../../../src/checker/earlier-damage.ts';
import { finding } from './small-finding.ts';

describe('where the set-up never recovers', () => {
  const faults = ['f1', 'f2', 'f3'].map((id) => ({
    fault: { id },
    recovery: { recoveredUs: null },
  }));
  const damage = (faultId: string) => finding('slots-covered', { faultId, expectedRed: true });

  test('a later failure is put down to the first fault that broke it', () => {
    const findings = [damage('f1'), damage('f2'), finding('promotion', { faultId: 'f3' })];
    expect(withEarlierDamage(findings, faults)[2]?.observed).toContain('not recovered from f1');
  });
  test.each([
    ['a later pass', finding('promotion', { faultId: 'f2', verdict: 'pass' })],
    ['a later failure that is expected', damage('f2')],
    ['a failure after the same fault', finding('promotion', { faultId: 'f1' })],
  ])('%s stays as it is', (_, other) => {
    expect(withEarlierDamage([damage('f1'), other], faults)[1]).toEqual(other);
  });
});

describe.each([
  'outage-within-budget',
  'consumers-resume',
  'subscribers-resume',
  'app-consumers-resume',
] as const)('a failure of %s in a second fault', (id) => {
  const findings = [
    finding('replication-restored', { faultId: 'f1', expectedRed: true }),
    finding(id, { faultId: 'f2' }),
  ];
  const verdictAfter = (recoveredUs: number | null) =>
    withEarlierDamage(findings, [
      { fault: { id: 'f1' }, recovery: { recoveredUs } },
      { fault: { id: 'f2' }, recovery: { recoveredUs: 90e6 } },
    ])[1]?.verdict;

  test('is inconclusive when the set-up had not recovered from the first', () => {
    expect(verdictAfter(null)).toBe('inconclusive');
  });
  test('stands when it had recovered', () => {
    expect(verdictAfter(40e6)).toBe('fail');
  });
});
