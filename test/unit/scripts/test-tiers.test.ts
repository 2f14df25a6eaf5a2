import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { slowUnit } from '../../../scripts/test/slow-unit.ts';
import { nightlyTag, parts, selects, tiers } from '../../../scripts/test/tiers.ts';

const root = join(import.meta.dirname, '..', '..', '..');

test('every test is in exactly one tier, with or without the nightly tag', () => {
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const listed = JSON.parse(
    execFileSync(process.execPath, [vitest, 'list', '--filesOnly', '--json'], {
      cwd: root,
      encoding: 'utf8',
    }),
  ) as readonly { file: string; projectName: string }[];
  const run = (tags: readonly string[]) =>
    Object.values(tiers)
      .flat()
      .flatMap((part) => (selects(parts[part], tags) ? parts[part].projects : []))
      .flatMap((project) => listed.filter(({ projectName }) => projectName === project))
      .map(({ file }) => relative(root, file));
  const onDisk = globSync('{test,src,scripts,bench}/**/*.test.*', {
    cwd: root,
    exclude: ['**/node_modules', 'test/fixtures'],
  });
  expect(onDisk).toContain('test/unit/scripts/test-tiers.test.ts');
  expect(run([]).toSorted()).toEqual(onDisk.toSorted());
  expect(run([nightlyTag]).toSorted()).toEqual(onDisk.toSorted());
});

test('every slow unit test exists, so that none returns to `npm test` by being moved', () => {
  expect(slowUnit.filter((file) => !existsSync(join(root, file)))).toEqual([]);
});

test.each(tiers.nightly)('the nightly workflow runs %s, and a skip fails it', (part) => {
  const workflow = readFileSync(join(root, '.github/workflows/nightly.yml'), 'utf8');
  expect(workflow).toContain(`npm run test:nightly -- ${part} --no-skip`);
});
