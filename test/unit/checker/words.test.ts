import { describe, expect, test } from 'vitest';
import { compose, reasonsOf } from '../../../src/checker/compose.ts';
import { applies, withClaims, withoutIdleExcuses } from '../../../src/checker/expectations.ts';
import { traitsOf } from '../../../src/fault/catalogue.ts';
import { momentText } from '../../../src/model/duration.ts';
import type { FaultName } from '../../../src/model/fault.ts';
import { shortened } from '../../../src/model/verdict/evidence-lines.ts';
import type { CheckId, Finding } from '../../../src/model/verdict/finding.ts';

const finding = (verdict: Finding['verdict'], change: Partial<Finding> = {}): Finding => ({
  id: 'one-owner',
  verdict,
  expected: 'one',
  observed: 'seen',
  evidence: [],
  ...change,
});

describe('evidence is shortened', () => {
  const lines = (count: number) => Array.from({ length: count }, (_, index) => `${index}`);
  test('only beyond 12 lines, with a count of the rest', () => {
    expect(shortened(lines(12))).toEqual(lines(12));
    expect(shortened(lines(13))).toEqual([...lines(11), 'and 2 more']);
    expect(shortened([])).toEqual([]);
  });
  test('a timestamp is formatted in seconds', () => {
    expect(momentText(20_140_400)).toBe('20.140 s');
  });
});

describe('one verdict of many', () => {
  const expectedRed = true;
  test.each<[string, Finding[], string]>([
    ['nothing', [], 'inconclusive'],
    ['only what is expected', [finding('fail', { expectedRed })], 'inconclusive'],
    ['an expected failure', [finding('pass'), finding('fail', { expectedRed })], 'pass'],
    ['one inconclusive', [finding('pass'), finding('inconclusive')], 'inconclusive'],
    ['one failure', [finding('pass'), finding('inconclusive'), finding('fail')], 'fail'],
    [
      'inconclusive as expected',
      [finding('pass'), finding('inconclusive', { expectedRed })],
      'pass',
    ],
  ])('%s', (_, findings, verdict) => {
    expect(compose(findings)).toBe(verdict);
  });

  test('deciding findings come first, and a pass is listed only with a note', () => {
    const reasons = reasonsOf([
      finding('pass'),
      finding('pass', { note: 'odd' }),
      finding('fail', { expectedRed, observed: 'known' }),
      finding('inconclusive', { observed: 'unclear' }),
      finding('fail', { observed: 'broken', why: 'Because' }),
      finding('inconclusive', { observed: 'excused', expectedRed }),
    ]);
    expect(reasons).toEqual([
      'one-owner: broken. Because',
      'one-owner inconclusive: unclear',
      'one-owner (expected: not required): known',
      'one-owner (expected: not required): excused',
      'one-owner: odd',
    ]);
  });
});

describe('what is claimed', () => {
  test.each<[FaultName, string, boolean, boolean]>([
    ['two-masters', 'majority', false, false],
    ['shard-delete', 'shard', false, true],
    ['all-delete', 'all', false, false],
    ['master-delete', 'one-pod', true, true],
    ['partition', 'one-pod', true, true],
    ['node-drain', 'one-pod', true, true],
    ['maxmemory', 'one-pod', false, true],
  ])('%s takes away: %s', (name, fault, promotion, outage) => {
    expect(traitsOf(name).class).toBe(fault);
    expect(applies('promotion', { name })).toBe(promotion);
    expect(applies('outage-within-budget', { name })).toBe(outage);
    expect(applies('one-owner', { name })).toBe(true);
  });

  const excused = (change: Partial<Finding>, name: FaultName = 'all-delete') =>
    withClaims(finding('fail', change), name, ['one-pod']).expectedRed;
  test('what is not claimed is excused, but for guards and what comes before the fault', () => {
    expect(excused({})).toBe(true);
    expect(excused({ verdict: 'inconclusive', unanswered: true })).toBe(true);
    expect(excused({ verdict: 'inconclusive', unanswered: false })).toBeUndefined();
    expect(excused({ verdict: 'inconclusive' })).toBeUndefined();
    expect(excused({ verdict: 'pass' })).toBeUndefined();
    expect(excused({}, 'master-delete')).toBeUndefined();
    const guards = ['topology-formed', 'fault-landed', 'load-sufficient', 'auth-enforced'] as const;
    for (const id of guards) expect(excused({ id }), id).toBeUndefined();
  });
  test('a fault that removes the volume excuses only the failures that it causes by design', () => {
    const byDesign: readonly CheckId[] = [
      'ip-rewrite',
      'identity-kept',
      'topology-converged',
      'slots-covered',
      'replication-restored',
      'one-owner',
    ];
    for (const id of byDesign) expect(excused({ id }, 'delete-with-claim'), id).toBe(true);
    expect(excused({ id: 'data-kept' }, 'delete-with-claim')).toBeUndefined();
  });
  test('an inconclusive check is excused only by an expected failure', () => {
    const unclear = finding('inconclusive', { expectedRed: true });
    const verdicts = (findings: readonly Finding[]) =>
      withoutIdleExcuses(findings, new Set()).map(({ expectedRed }) => expectedRed);
    expect(verdicts([unclear, finding('fail')])).toEqual([undefined, undefined]);
    expect(verdicts([unclear, finding('pass')])).toEqual([undefined, undefined]);
    const broken = finding('fail', { expectedRed: true });
    expect(verdicts([unclear, broken])).toEqual([true, true]);
    expect(withoutIdleExcuses([unclear], new Set())[0]).toEqual(finding('inconclusive'));
    // whichever way it came out, it would not decide
    expect(withoutIdleExcuses([unclear], new Set([unclear]))[0]).toBe(unclear);
  });
});
