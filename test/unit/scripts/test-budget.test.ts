import { globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chooseOverBudget, foldersTestedBy, overBudget } from '../../../scripts/test/budget.ts';
import { keepDurations, keptDurations } from '../../../scripts/test/durations.ts';
import { slowUnit } from '../../../scripts/test/slow-unit.ts';
import { root } from '../../support/tool-program.ts';
import { folderOf } from '../kube/manifest-files.ts';

const foldersOf = (file: string) => [file.charAt(0)];

test('the cheapest files fill the budget', () => {
  const durations = { a4: 65, a1: 5, a3: 20, a2: 10 };
  expect(chooseOverBudget(durations, 0.2, foldersOf)).toEqual(['a3', 'a4']);
  expect(chooseOverBudget(durations, 1, foldersOf)).toEqual([]);
});

test('the layer test and the cheapest test of each folder stay, and use up the budget', () => {
  const durations = { t1: 1, 'test/unit/layers.test.ts': 9, a1: 1, a2: 2, b1: 40, b2: 47 };
  expect(chooseOverBudget(durations, 0.2, foldersOf)).toEqual(['a2', 'b2']);
});

test('`npm test` has tests of every folder of src/', () => {
  const tested = globSync('test/unit/**/*.test.ts', { cwd: root })
    .filter((file) => !slowUnit.includes(file) && !overBudget.includes(file))
    .flatMap(foldersTestedBy);
  const folders = readdirSync(join(root, 'src'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
  expect(folders).toContain('checker');
  expect(folders.filter((name) => !tested.includes(name))).toEqual([]);
});

test('a run of one file renews its duration, and keeps the others', async () => {
  const dir = await folderOf({});
  keepDurations(dir, 'unit', { a: 1, b: 2 });
  keepDurations(dir, 'unit', { b: 3 });
  expect(keptDurations(dir, 'unit')).toEqual({ a: 1, b: 3 });
  expect(keptDurations(dir, 'slow')).toEqual({});
});
