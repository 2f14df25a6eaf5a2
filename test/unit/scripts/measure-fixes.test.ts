import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import {
  measureRealFixes,
  outcomeOf,
  pinned,
  sourceOf,
} from '../../../scripts/measure/real-fixes.ts';
import { openWorkspace } from '../../support/run-tool.ts';

test('each pinned commit names a chart, and each fix its signs', () => {
  for (const { commit, chart } of [...pinned.fixes, ...pinned.harmless])
    expect([typeof commit, chart in pinned.charts]).toEqual(['string', true]);
  expect(pinned.fixes.filter(({ signs }) => !signs?.length)).toEqual([]);
});

test('twenty harmless commits are held out, and half have a base with a known defect', () => {
  const { heldOut, fixes, harmless } = pinned;
  expect(heldOut).toHaveLength(20);
  expect(heldOut.filter(({ baseDefect }) => baseDefect).length).toBeGreaterThanOrEqual(10);
  for (const { commit, change, defect, chart, values } of heldOut) {
    expect([typeof commit, typeof change, defect]).toEqual(['string', 'string', undefined]);
    expect(Boolean(values)).toBe(Boolean(chart));
  }
  const ids = [...fixes, ...harmless, ...heldOut].map(({ commit }) => commit);
  expect(new Set(ids).size).toBe(ids.length);
});

test('the held-out commits are from four or more repositories that supply no other harmless one', () => {
  const clonesOf = (commits) => new Set(commits.map((one) => sourceOf(one).clone));
  const clones = clonesOf(pinned.heldOut);
  expect(clones.size).toBeGreaterThanOrEqual(4);
  expect([...clones.intersection(clonesOf(pinned.harmless))]).toEqual([]);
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

test('the held-out commits are taken only on request, and counted on their own', async () => {
  using workspace = openWorkspace('unused');
  const defective = pinned.heldOut.filter(({ baseDefect }) => baseDefect);
  const [{ commit }] = defective;
  mkdirSync(join(workspace.dir, commit));
  const result = failing('fresh-install', 'topology-formed');
  writeFileSync(join(workspace.dir, commit, 'result.json'), JSON.stringify(result));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  vi.spyOn(console, 'error').mockImplementation(() => {});
  const again = ['--again', '--keep', workspace.dir];
  expect(await measureRealFixes([commit, ...again])).toBe(64);
  log.mockClear();
  expect(await measureRealFixes(['--held-out', ...again])).toBe(0);
  expect(log.mock.calls.flat().slice(1 + pinned.heldOut.length)).toEqual([
    '\n20 held-out commits: 1 blocked, 19 not run',
    `${defective.length} of them on a base with a known defect: 1 blocked, ${defective.length - 1} not run`,
  ]);
});
