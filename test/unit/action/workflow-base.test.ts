import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { mainStep } from '../../../src/action/main-step.ts';
import { withBaseFolder } from '../../../src/action/pull-request-base.ts';
import { type FakeRunner, openRunner } from './runner.ts';

const root = join(import.meta.dirname, '../../..');
const { signal } = new AbortController();
const shop = join(root, 'examples/guide/shop');
const plan = '.github/redis-chaos.yaml';

/** Pull requests of two commits, merged into a base branch that has since changed Redis. */
const history = `git init -q -b main .
git config user.name test; git config user.email test@example.invalid
commit() { git add .; git commit -q --allow-empty -m "$1"; }
echo '*.png filter=lfs' > .gitattributes; echo pointer > logo.png
mkdir -p .github/workflows; echo 'plan: ${plan}' > .github/workflows/redis-chaos.yml
echo 'setup: {manifests: deploy, onlyRedis: true}' > ${plan}
commit old; git switch -qc feature; commit one; commit two
git switch -q main; sed -i '/kind: StatefulSet/,+2s/name: redis/name: cache/' deploy/redis.yaml; commit tip
git switch -qc merged; git merge -q --no-ff -m merged feature
git switch -qc updated feature; git merge -q --no-ff -m updated main`;

/** A runner's LFS filter in a private repository: without a token, it can only leave the pointer. */
const lfsFilter = `git config filter.lfs.required true; git config filter.lfs.clean cat
git config filter.lfs.smudge '[ "$GIT_LFS_SKIP_SMUDGE" = 1 ] && cat'`;

let runner: FakeRunner;
const sh = (script: string, cwd = '.', env = {}) =>
  execFileSync('sh', ['-ec', script], {
    cwd,
    env: { ...env, PATH: process.env.PATH },
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim();
const commitOf = (ref: string) => sh(`git rev-parse ${ref}`, join(runner.dir, 'origin'));

beforeEach(() => {
  runner = openRunner();
  process.chdir(runner.dir);
  cpSync(shop, 'origin', { recursive: true });
  sh(history, 'origin');
});
afterEach(() => {
  process.chdir(root);
  runner[Symbol.dispose]();
});

/** @param head the branch of the event's pull request */
function checkOut(ref: string, head: string | null, depth = 2, flags = ''): void {
  const event = head === null ? {} : { pull_request: { head: { sha: commitOf(head) } } };
  writeFileSync('event.json', JSON.stringify(event));
  vi.stubEnv('GITHUB_EVENT_PATH', join(runner.dir, 'event.json'));
  sh(
    `git clone -q --depth ${depth} ${flags} -b ${ref} "file://$PWD/origin" shop; cd shop\n${lfsFilter}`,
  );
  process.chdir('shop');
}

test('HEAD^1 is the first parent of the merge commit, without LFS downloads, and leaves nothing', async () => {
  checkOut('merged', 'feature');
  const folder = await withBaseFolder('HEAD^1', signal, async (base) => {
    expect(sh('cat deploy/redis.yaml logo.png', base)).toMatch(/name: cache.*pointer$/s);
    return base;
  });
  expect(existsSync(folder)).toBe(false);
  expect(sh('git worktree list; git status --short').split('\n')).toHaveLength(1);
});

test("a change of the base branch is not taken for the pull request's", async () => {
  checkOut('merged', 'feature');
  runner.with({ plan, base: 'HEAD^1' });
  expect(await mainStep(signal)).toBe('success');
  expect(runner.values('GITHUB_OUTPUT')).toMatchObject({ verdict: 'pass', changed: 'false' });
});

test('find-base only names that commit', async () => {
  checkOut('merged', 'feature');
  runner.with({ 'find-base': 'true' });
  expect(await mainStep(signal)).toBe('success');
  expect(runner.values('GITHUB_OUTPUT')['base-commit']).toBe(commitOf('main'));
  runner.with({ plan });
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.log()).toContain('input plan: give find-base its own step');
});

test.each([
  ["the pull request's head", 'feature', 'feature', 2, 'HEAD is not the merge'],
  ['a head that merged the base branch', 'updated', 'updated', 2, 'HEAD is not the merge'],
  ['the merge of another commit', 'merged', 'feature~', 2, 'HEAD is not the merge'],
  ['a checkout without parents', 'merged', 'feature', 1, 'fetch-depth: 2'],
  ['an event without a pull request', 'merged', null, 2, 'this event has no pull request'],
])('%s is refused', async (_, ref, head, depth, message) => {
  checkOut(ref, head, depth);
  await expect(withBaseFolder('HEAD^1', signal, async () => {})).rejects.toThrow(message);
  runner.with({ 'find-base': 'true' });
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.log()).toContain(message);
  expect(runner.values('GITHUB_OUTPUT')).not.toHaveProperty('base-commit');
});

test('HEAD^1 is refused only once the head has a submodule checked out', async () => {
  checkOut('merged', 'feature');
  writeFileSync('.gitmodules', '[submodule "a"]\n\tpath = shared\n');
  const open = () => withBaseFolder('HEAD^1', signal, async () => 'opened');
  expect(await open()).toBe('opened');
  sh('git init -q shared');
  await expect(open()).rejects.toThrow('would lack the submodule shared');
});

test('the plan and the workflow of release 1.8.0 pass no change, and block a harmful one', async () => {
  const released = join(root, 'test/fixtures/released-init/4fc3ec93');
  const { steps } = parse(readFileSync(join(released, 'redis-chaos.yml'), 'utf8')).jobs[
    'redis-chaos'
  ];
  sh(
    `git switch -q main; cp '${released}/redis-chaos.yaml' ${plan}; git commit -qam plan
git switch -qC merged; git merge -q --no-ff -m merged feature`,
    'origin',
  );
  checkOut('merged', 'feature');
  runner.with({ ...steps.find(({ id = '' }) => id === 'chaos').with, base: 'HEAD^1' });
  expect(await mainStep(signal)).toBe('success');
  expect(runner.values('GITHUB_OUTPUT').changed).toBe('false');
  cpSync(shop, '.', { recursive: true });
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.summary()).toContain('claims-left-behind');
});

test('a step without a set-up checks the only plan, and refuses its removal', async () => {
  checkOut('merged', 'feature');
  runner.with({ base: 'HEAD^1' });
  cpSync(shop, '.', { recursive: true });
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.summary()).toContain('claims-left-behind');
  sh(`rm ${plan}`);
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.summary()).toContain(`this change removes ${plan}`);
});

test('a partial clone is completed, or else explained', async () => {
  sh('git config uploadpack.allowFilter true', 'origin');
  checkOut('merged', 'feature', 2, '--filter=blob:none --sparse');
  const open = () => withBaseFolder('HEAD^1', signal, async (base) => existsSync(join(base, plan)));
  sh('mv ../origin ../away');
  await expect(open()).rejects.toThrow(/partial clone.*find-base/);
  sh('mv ../away ../origin');
  expect(await open()).toBe(true);
});
