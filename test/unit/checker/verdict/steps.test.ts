import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

const findingOf = (evidence: Evidence, id: CheckId) =>
  evaluate(evidence).findings.find((finding) => finding.id === id);

test('a finding that no step changed has no adjustments', () => {
  const { findings } = evaluate(evidenceOf(storedRun('cluster')));
  expect(findings.filter(({ adjustments }) => adjustments)).toEqual([]);
});

test('host-stall makes a long outage on a stalled host inconclusive', () => {
  const outage = findingOf(evidenceOf(storedRun('starved-kind')), 'outage-within-budget');
  expect(outage?.adjustments).toEqual([{ step: 'host-stall', from: 'fail', to: 'inconclusive' }]);
  expect(outage).not.toHaveProperty('dependsOnHost');
});

test('missing-evidence makes a pass inconclusive when the outage ended only with the victim’s return', () => {
  const evidence = evidenceOf(storedRun('partition'));
  expect(findingOf(evidence, 'outage-within-budget')?.adjustments).toEqual([
    { step: 'missing-evidence', from: 'pass', to: 'inconclusive' },
  ]);
});

test('claims excuses a failure after a fault that the plan does not require Redis to survive', () => {
  const { findings } = evaluate(evidenceOf(storedRun('wiped-sentinel')));
  const excused = findings.filter(({ expectedRed }) => expectedRed);
  expect(excused.length).toBeGreaterThan(0);
  for (const { adjustments } of excused)
    expect(adjustments?.at(-1)).toMatchObject({ step: 'claims', to: 'excused' });
});

test('expected-failure excuses the failure that the plan asks for', () => {
  const evidence = evidenceOf(storedRun('partition'));
  const assert = {
    ...evidence.plan.assert,
    loss: 'strict',
    mustFail: ['counter-continuity'],
  } as const;
  const plan = { ...evidence.plan, assert };
  expect(findingOf({ ...evidence, plan }, 'counter-continuity')?.adjustments).toEqual([
    { step: 'expected-failure', from: 'fail', to: 'excused' },
  ]);
});

test.each([
  ['partition', 'fail', 'inconclusive'],
  ['cluster', 'pass', 'pass'],
] as const)('snapshot-changes turns the verdict of %s from %s to %s', (name, without, verdict) => {
  const stored = evidenceOf(storedRun(name));
  const assert = { ...stored.plan.assert, loss: 'strict' } as const;
  const evidence = { ...stored, plan: { ...stored.plan, assert } };
  const changes = { atUs: 0, kind: 'snapshot-changes', message: 'the snapshot has less' } as const;
  const result = evaluate({ ...evidence, events: [changes, ...evidence.events] });
  expect([evaluate(evidence).verdict, result.verdict]).toEqual([without, verdict]);
  expect(result.reasons.join().includes(changes.message)).toBe(verdict !== 'pass');
});
