import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { renameRepository } from '../../../scripts/rename-repository.ts';
import { toolRepository } from '../../../src/model/repository.ts';
import { manualLink } from '../../../src/model/text/manual-link.ts';
import { folderOf } from '../kube/manifest-files.ts';

const root = join(import.meta.dirname, '../../..');
const files = {
  'package.json': '{"name": "chaos", "repository": "old/chaos"}',
  'README.md': 'https://github.com/old/chaos, not bold/chaos or old/chaos-mesh',
  'docs/other.md': 'nothing',
  'workflows/a.yml': 'uses: old/chaos@v1',
};

test('a fork gets its name in package.json, the docs and the examples', async () => {
  const folder = await folderOf(files);
  const changed = renameRepository(folder, 'new/fork');
  expect(changed.map((file) => readFileSync(join(folder, file), 'utf8'))).toEqual([
    'https://github.com/new/fork, not bold/chaos or old/chaos-mesh',
    '{"name": "chaos", "repository": "new/fork"}',
    'uses: new/fork@v1',
  ]);
});

test("the monitor's image follows each renaming, in lower case", async () => {
  const file = 'manifests/live/monitor.yaml';
  const folder = await folderOf({ ...files, [file]: 'ghcr.io/old/chaos:1.0.0 # old/chaos' });
  for (const name of ['New/Fork', 'Third/Fork']) renameRepository(folder, name);
  expect(readFileSync(join(folder, file), 'utf8')).toBe('ghcr.io/third/fork:1.0.0 # Third/Fork');
});

test.each(['', 'fork', 'https://github.com/new/fork', 'new/$&'])('%j is refused', async (name) => {
  const folder = await folderOf(files);
  expect(() => renameRepository(folder, name)).toThrow('expected OWNER/REPO');
  expect(readFileSync(join(folder, 'package.json'), 'utf8')).toBe(files['package.json']);
});

test('the code has the name from package.json alone', () => {
  const sources = globSync(['src/**/*.ts', '.github/workflows/*', 'action.yml'], { cwd: root });
  const spelling = sources.filter((file) =>
    readFileSync(join(root, file), 'utf8').includes(toolRepository),
  );
  expect(spelling).toEqual([]);
  expect(manualLink('cause', 'a')).toContain(`https://github.com/${toolRepository}/blob/`);
});
