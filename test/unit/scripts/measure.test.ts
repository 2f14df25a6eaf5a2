import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientRuns } from '../../../scripts/measure/clients.ts';
import { measurements } from '../../../scripts/measure/measurements.ts';
import { summarize, withRow } from '../../../scripts/measure/summary.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { openWorkspace } from '../../support/run-tool.ts';
import { balancedSeeds } from '../../support/variations/draw.ts';

const page = readFileSync(join(import.meta.dirname, '../../../bench/results.md'), 'utf8');

test('each measurement has one row, with its result or among the long series', () => {
  const series = readFileSync(join(import.meta.dirname, '../../../bench/series.md'), 'utf8');
  const rows = [...(page + series).matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => name);
  expect(rows.sort()).toEqual([...measurements.keys()].sort());
});

// `versions` needs Docker to build its flags.
const plannable = [...measurements].filter(([name]) => name !== 'versions');
test.each(plannable)('the runs of %s can be planned', async (_, { runs, trial }) => {
  for (let index = 0; index < Math.min(runs, 8); index++) {
    using workspace = openWorkspace();
    const { flags } = trial(index, index + 1, workspace.dir);
    const invocation = parseArguments(['run', ...flags]);
    if (invocation.command !== 'run') throw new Error(`${flags.join(' ')} is not a run`);
    const plan = planFrom(invocation.planPath, invocation.flags, 'auto');
    await expect(plan).resolves.toHaveProperty('seed');
  }
});

test.each([...clientRuns(['--rate', '40'])])('the run %s can be planned', async (_, flags) => {
  const invocation = parseArguments(['run', ...flags]);
  if (invocation.command !== 'run') throw new Error(`${flags.join(' ')} is not a run`);
  const plan = await planFrom(invocation.planPath, invocation.flags, 'auto');
  expect(plan.load.rate).toBe(40);
  expect(plan.load.clients?.[0]).toMatchObject({ name: 'all' });
});

test('the documented command for the variations takes the balanced seeds', () => {
  const script = join(import.meta.dirname, '../../../scripts/measure.ts');
  const args = ['variations', '--balanced', '--seed', '5001', '--runs', '20', '--list'];
  const listed = execFileSync(process.execPath, [script, ...args], { encoding: 'utf8' });
  expect(listed.match(/^\d+/gm)?.map(Number)).toEqual(balancedSeeds(5001, 20));
});

test('the documented command for the causes takes 60 seeds', () => {
  const script = join(import.meta.dirname, '../../../scripts/measure.ts');
  const args = ['causes', '--seed', '200001', '--jobs', '4', '--list'];
  const listed = execFileSync(process.execPath, [script, ...args], { encoding: 'utf8' });
  expect(listed.match(/^\d+/gm)?.map(Number)).toEqual(
    Array.from({ length: 60 }, (_, at) => 200001 + at),
  );
});

test('counts results by group, sums lost writes and keeps the longest outage', () => {
  const result = { group: 'healthy', label: 'pass', expected: true };
  expect(
    summarize([
      { ...result, figures: { lostWrites: 2, outageMs: 7100 } },
      { ...result, group: 'broken', label: 'fail' },
      { ...result, label: 'inconclusive' },
      { ...result, figures: { lostWrites: 3, outageMs: null } },
    ]),
  ).toBe('healthy: 2 pass, 1 inconclusive (5 writes lost, longest outage 7.1 s); broken: 1 fail');
});

test('overwrites the result and host of one row and nothing else', () => {
  const other = '| `soak-sentinel` | b | 9 pass | old |';
  const before = `${other}\n| \`soak\` | a | 9 pass | old |\n`;
  expect(withRow(before, 'soak', ['1 fail', 'new'])).toBe(
    `${other}\n| \`soak\` | a | 1 fail | new |\n`,
  );
  expect(() => withRow(before, 'kill', ['', ''])).toThrow('no row for kill');
});
