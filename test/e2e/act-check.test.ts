import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { workflowPath, workflowText } from '../../src/init/workflow-file.ts';
import { start } from '../support/started-program.ts';
import { type ActionCopy, openActionCopy } from './action-copy.ts';

/**
 * Goal: the check that `init` writes passes one pull request and blocks another. Method: act on this
 * machine, with changes that need no run. Every remote action is replaced by one that fails.
 */

const hasAct = spawnSync('act', ['--version'], { stdio: 'ignore', timeout: 10_000 }).status === 0;
if (!hasAct) console.log('skipped: act: `act --version` does not work');

const plan = '.github/redis-chaos.yaml';
const workflow = workflowText('./', [{ name: 'redis', path: plan }]);
const files = {
  [workflowPath]: workflow,
  [plan]:
    'provider: {name: embedded}\nsetup: {manifests: deploy, onlyRedis: true}\nworkload: {rate: 30}\n',
  'refusing/action.yml': 'runs: {using: node24, main: main.cjs}\n',
  'refusing/main.cjs': "console.log('the storage is full'); process.exitCode = 1;\n",
};

describe.skipIf(!hasAct)('the required check under act', () => {
  let copy: ActionCopy;
  let scratch: string;
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], {
      cwd: copy.dir,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();

  beforeAll(async () => {
    copy = await openActionCopy();
    scratch = mkdtempSync(join(tmpdir(), 'rkc-act-'));
    cpSync(join(import.meta.dirname, '../../examples/guide/shop'), copy.dir, { recursive: true });
    mkdirSync(join(copy.dir, 'refusing'));
    for (const [path, text] of Object.entries(files)) writeFileSync(join(copy.dir, path), text);
    git('add', '.');
    git('commit', '--message=Add the check');
  });
  afterAll(() => {
    copy?.[Symbol.dispose]();
    rmSync(scratch, { recursive: true, force: true });
  });

  /** Checks the merge of a pull request that replaces one text. */
  async function check(file: string, from: string | RegExp, to: string) {
    git('switch', '--detach', 'main');
    const path = join(copy.dir, file);
    writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
    git('commit', '--all', '--message=A change');
    const sha = git('rev-parse', 'HEAD');
    git('switch', '--detach', 'main');
    git('merge', '--no-ff', '--no-edit', sha);
    const event = join(scratch, 'event.json');
    writeFileSync(event, JSON.stringify({ pull_request: { head: { sha } } }));
    const replaced = [...new Set(workflow.match(/actions\/\S+@\w+/g))].map(
      (action) => `--local-repository=${action}=${join(copy.dir, 'refusing')}`,
    );
    const args = ['pull_request', '-W', workflowPath, '-e', event, ...replaced];
    const started = start('act', [...args, '-P', 'ubuntu-latest=-self-hosted'], {
      cwd: copy.dir,
      env: { ...process.env, XDG_STATE_HOME: scratch, XDG_CACHE_HOME: scratch },
    });
    try {
      return await started.ended;
    } finally {
      started.kill();
    }
  }

  test("passes the app's new image, although the upload is refused", async () => {
    const { exitCode, output } = await check('deploy/web.yaml', /image: \S+/, '$&-next');
    expect(output).toContain('PASS: Redis is unchanged');
    expect(output).toContain('the storage is full');
    expect(exitCode, output).toBe(0);
  });

  test('blocks a renamed StatefulSet', async () => {
    const name = 'StatefulSet\nmetadata:\n  name: ';
    const { exitCode, output } = await check('deploy/redis.yaml', `${name}redis`, `${name}cache`);
    expect(output).toContain('claims-left-behind');
    expect(exitCode, output).toBe(1);
  });
});
