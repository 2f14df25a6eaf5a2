import { existsSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryFiles } from '../../../src/init/repository-files.ts';
import { runOrThrow, runProcess } from '../../../src/platform/process.ts';
import { type Files, folderWith } from '../cli/searched-repository.ts';

const { signal } = new AbortController();
const options = { timeoutMs: 60_000, signal };

/** A Git repository with these files in its index. */
async function checkoutWith(files: Files) {
  const root = folderWith(files);
  const git = (...args: string[]) => runOrThrow('git', ['-C', root, ...args], options);
  await git('init');
  await git('add', '.');
  return { root, git, marker: join(root, 'ran') };
}

test("listing a repository's files starts no file monitor of its Git configuration", async () => {
  const files = { 'redis.yaml': '', 'ignored.yaml': '', '.gitignore': 'ignored.yaml' };
  const { root, git, marker } = await checkoutWith(files);
  await git('config', 'core.fsmonitor', `touch '${marker}'; :`);

  expect(await repositoryFiles(root, signal)).toEqual(['redis.yaml']);
  expect(existsSync(marker)).toBe(false);

  await git('ls-files', '--others');
  expect(existsSync(marker)).toBe(true);
});

test('listing the files of a partial clone starts no program to fetch from its remote', async () => {
  const { root, git, marker } = await checkoutWith({ 'redis.yaml': '' });
  await git('update-index', '--add', '--cacheinfo', `100644,${'1'.repeat(40)},.gitignore`);
  await git('update-index', '--skip-worktree', '.gitignore');
  await git('rm', '--cached', 'redis.yaml'); // Git reads .gitignore only for an untracked file
  await git('config', 'remote.origin.url', root);
  await git('config', 'remote.origin.promisor', 'true');
  await git('config', 'remote.origin.uploadpack', `touch '${marker}'; :`);

  expect(await repositoryFiles(root, signal)).toEqual(['redis.yaml']);
  expect(existsSync(marker)).toBe(false);

  await runProcess('git', ['-C', root, 'ls-files', '--others', '--exclude-standard'], options);
  expect(existsSync(marker)).toBe(true);
});

test('a file of the index is not listed when its folder is a link out of the repository', async () => {
  const { root } = await checkoutWith({ 'own/redis.yaml': '', 'linked/redis.yaml': '' });
  rmSync(join(root, 'linked'), { recursive: true });
  symlinkSync(folderWith({ 'redis.yaml': '' }), join(root, 'linked'));

  expect(await repositoryFiles(root, signal)).toEqual(['own/redis.yaml']);
});
