import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryFiles } from '../../../src/cli/init/repository-files.ts';
import { runOrThrow } from '../../../src/platform/process.ts';
import { folderOf } from '../kube/manifest-files.ts';

test("listing a repository's files starts no program of its Git configuration", async () => {
  const root = await folderOf({
    'redis.yaml': '',
    'ignored.yaml': '',
    '.gitignore': 'ignored.yaml',
  });
  const { signal } = new AbortController();
  const git = (...args: string[]) =>
    runOrThrow('git', ['-C', root, ...args], { timeoutMs: 60_000, signal });
  const marker = join(root, 'ran');
  await git('init');
  await git('add', 'redis.yaml');
  await git('config', 'core.fsmonitor', `touch '${marker}'; :`);

  expect(await repositoryFiles(root, signal)).toEqual(['redis.yaml']);
  expect(existsSync(marker)).toBe(false);

  await git('ls-files', '--others');
  expect(existsSync(marker)).toBe(true);
});
