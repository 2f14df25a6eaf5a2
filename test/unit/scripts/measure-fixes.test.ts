import { expect, test } from 'vitest';
import { outcomeOf, pinned } from '../../../scripts/measure/real-fixes.ts';

test('each pinned commit names a chart, and each fix its signs', () => {
  for (const { commit, chart } of [...pinned.fixes, ...pinned.harmless])
    expect([typeof commit, chart in pinned.charts]).toEqual(['string', true]);
  expect(pinned.fixes.filter(({ signs }) => !signs?.length)).toEqual([]);
});

const failing = (stage, id) => ({
  blocks: true,
  verdict: 'fail',
  runs: [{ stage, report: { verdict: 'fail', checks: [{ id, verdict: 'fail' }] } }],
});

test.each([
  ['caught', failing('fresh-install', 'topology-formed')],
  ['blocked for another reason', failing('fresh-install', 'no-ghosts')],
  ['blocked for another reason', failing('upgrade', 'topology-formed')],
  ['no verdict', { blocks: true, verdict: 'inconclusive' }],
  ['missed', { blocks: false }],
])('a revert is %s only by the signs of its own defect (%#)', (outcome, result) => {
  expect(outcomeOf({ signs: ['topology-formed'] }, result)).toBe(outcome);
});
