import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { checkChange, lint } from '../../../src/api.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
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

test.skipIf(!(await findOnPath('kustomize', process.env)))(
  "a change that loses a generator's file is refused, unless Git ignores the file",
  async () => {
    rmSync('.git', { recursive: true });
    mkdirSync('k8s');
    renameSync('redis.yaml', 'k8s/redis.yaml');
    const generators = '[{name: app, envs: [app.env]}, {name: never, envs: [never.env]}]';
    writeFileSync(
      'k8s/kustomization.yaml',
      `resources: [redis.yaml]\nsecretGenerator: ${generators}\n`,
    );
    writeFileSync('k8s/app.env', 'KEY=value\n');
    commitAsMain(process.cwd());
    const check = () =>
      checkChange({ manifests: 'k8s', onlyRedis: true, base: 'main', lintOnly: true });
    expect((await check()).blocks).toBe(false);
    rmSync('k8s/app.env');
    await expect(check()).rejects.toThrow('k8s/app.env: a secretGenerator needs this file');
    writeFileSync('.gitignore', 'app.env\n');
    expect((await check()).blocks).toBe(false);
  },
);
