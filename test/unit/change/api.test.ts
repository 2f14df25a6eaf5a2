import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { checkChange, lint } from '../../../src/api.ts';
import { commitAsMain, openSample } from '../../support/tutorial.ts';

/** Goal: the API compares uncommitted files with a revision, and refuses what would compare them with themselves. */

const options = { plan: 'plan.yaml', base: 'main', lintOnly: true };

beforeEach(() => {
  const [sample, cwd] = [openSample('swap'), process.cwd()];
  commitAsMain(sample.dir);
  process.chdir(sample.dir);
  return () => {
    process.chdir(cwd);
    sample[Symbol.dispose]();
  };
});

test('a grown claim blocks, also when the plan is named by its absolute path', async () => {
  expect(await checkChange(options)).toMatchObject({ blocks: false, changed: false });
  writeFileSync('redis.yaml', readFileSync('redis.yaml', 'utf8').replace('1Gi', '2Gi'));
  expect(await checkChange({ ...options, plan: join(process.cwd(), 'plan.yaml') })).toMatchObject({
    blocks: true,
    differences: [{ before: '1Gi', after: '2Gi', place: { file: 'redis.yaml' } }],
  });
});

test('manifests that both sides would share are refused', async () => {
  const manifests = join(process.cwd(), 'redis.yaml');
  await expect(checkChange({ ...options, manifests })).rejects.toThrow('no relative path');
});

test('a name that is a folder and a branch is refused, with a spelling that works', async () => {
  mkdirSync('main');
  await expect(checkChange(options)).rejects.toThrow('write ./main or main~0');
  expect((await checkChange({ ...options, base: 'main~0' })).changed).toBe(false);
});

test('no call overlaps the check', async () => {
  const check = checkChange(options);
  await expect(lint({ plan: 'plan.yaml' })).rejects.toThrow('cannot overlap');
  await check;
});
