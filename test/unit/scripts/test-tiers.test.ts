import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { parts, tiers } from '../../../scripts/test-tiers.ts';

const root = join(import.meta.dirname, '..', '..', '..');

test('every test file is in exactly one tier', () => {
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const listed = JSON.parse(
    execFileSync(process.execPath, [vitest, 'list', '--filesOnly', '--json'], {
      cwd: root,
      encoding: 'utf8',
    }),
  ) as readonly { file: string; projectName: string }[];
  const run = Object.values(tiers)
    .flat()
    .flatMap((part): readonly string[] => parts[part])
    .flatMap((project) => listed.filter(({ projectName }) => projectName === project))
    .map(({ file }) => relative(root, file));
  const onDisk = globSync('{test,src,scripts,bench}/**/*.test.*', {
    cwd: root,
    exclude: ['**/node_modules', 'test/fixtures'],
  });
  expect(onDisk).toContain('test/unit/scripts/test-tiers.test.ts');
  expect(run.toSorted()).toEqual(onDisk.toSorted());
});
