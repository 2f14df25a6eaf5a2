import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { measureRealFixes, outcomeOf, pinned } from '../../../scripts/measure/real-fixes.ts';
import { openWorkspace } from '../../support/run-tool.ts';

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

test('the table has the kept results, and a run needs the clones', async () => {
  using workspace = openWorkspace('unused');
  const [{ commit }] = pinned.fixes;
  mkdirSync(join(workspace.dir, commit));
  const result = failing('fresh-install', 'topology-formed');
  writeFileSync(join(workspace.dir, commit, 'result.json'), JSON.stringify(result));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  vi.spyOn(console, 'error').mockImplementation(() => {});
  expect(await measureRealFixes(['--keep', workspace.dir])).toBe(64);
  expect(await measureRealFixes(['--again', '--keep', workspace.dir])).toBe(0);
  const [, first, second] = log.mock.calls.flat();
  expect([first, second]).toEqual([
    expect.stringContaining('| caught | topology-formed |'),
    expect.stringContaining('| not run |'),
  ]);
});
