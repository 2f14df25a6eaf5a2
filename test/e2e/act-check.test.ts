import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { workflowPath, workflowText } from '../../src/init/workflow-file.ts';
import { start } from '../support/started-program.ts';
import { type ActionCopy, openActionCopy } from './action-copy.ts';
import { findLab } from './lab.ts';

/**
 * Goal: the check that `init` writes passes and blocks the right pull requests. Method: act on this
 * machine, one job at a time. A folder stands in for the storage of artifacts.
 */

const hasAct = spawnSync('act', ['--version'], { stdio: 'ignore', timeout: 10_000 }).status === 0;
if (!hasAct) console.log('skipped: act: `act --version` does not work');
const lab = findLab();

const plan = '.github/redis-chaos.yaml';
const workflow = workflowText('./', [{ name: 'redis', path: plan }]).replaceAll(
  'fail-fast: false',
  '$&\n      max-parallel: 1',
);
const standIn = (script: string) => `
const fs = require('node:fs'), { basename, join } = require('node:path');
const { STORE, INPUT_NAME, INPUT_PATH, INPUT_PATTERN } = process.env;
if (!STORE) throw new Error('the storage is full');
${script}`;
const standIns = {
  // act copies the repository itself, and needs only a folder for the checkout that it skips.
  checkout: 'process.exitCode = 1;',
  upload: standIn(`const filter = (path) => !basename(path).startsWith('.');
if (fs.existsSync(INPUT_PATH)) fs.cpSync(INPUT_PATH, join(STORE, INPUT_NAME), { recursive: true, filter });`),
  download: standIn(`for (const name of fs.globSync(INPUT_PATTERN, { cwd: STORE }))
  fs.cpSync(join(STORE, name), join(INPUT_PATH, name), { recursive: true });`),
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
  function write(folder: string, files: Record<string, string>) {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
  }

  beforeAll(async () => {
    copy = await openActionCopy();
    scratch = mkdtempSync(join(tmpdir(), 'rkc-act-'));
    for (const [name, script] of Object.entries(standIns))
      write(join(scratch, name), {
        'action.yml': 'runs: {using: node24, main: main.cjs}\n',
        'main.cjs': script,
      });
    cpSync(join(import.meta.dirname, '../../examples/guide/shop'), copy.dir, { recursive: true });
    write(copy.dir, {
      [workflowPath]: workflow,
      [plan]: 'setup: {manifests: deploy, onlyRedis: true}\n',
    });
    git('add', '.');
    git('commit', '--message=Add the check');
  });
  afterAll(() => {
    copy?.[Symbol.dispose]();
    rmSync(scratch, { recursive: true, force: true });
  });

  /** Checks the merge of a pull request. */
  async function check(base: Record<string, string>, change: typeof base, hasStorage = true) {
    git('switch', '--detach', 'main');
    const [parent, sha] = [base, change].map((files) => {
      write(copy.dir, files);
      git('commit', '--all', '--allow-empty', '--message=A commit');
      return git('rev-parse', 'HEAD');
    });
    git('switch', '--detach', parent);
    git('merge', '--no-ff', '--no-edit', sha);
    const event = join(scratch, 'event.json');
    writeFileSync(event, JSON.stringify({ pull_request: { head: { sha } } }));
    const replaced = [...workflow.matchAll(/actions\/([a-z]+)\S*@\w+/g)].map(
      ([action, name]) => `--local-repository=${action}=${join(scratch, name)}`,
    );
    const store = hasStorage ? mkdtempSync(join(scratch, 'store-')) : '';
    const args = ['pull_request', '-W', workflowPath, '-e', event, '--env', `STORE=${store}`];
    const started = start(
      'act',
      [...args, ...new Set(replaced), '-P', 'ubuntu-latest=-self-hosted'],
      {
        cwd: copy.dir,
        env: { ...process.env, XDG_STATE_HOME: scratch, XDG_CACHE_HOME: scratch },
      },
    );
    const { exitCode, output } = await started.ended.finally(() => started.kill());
    const linesOf = (job: string) =>
      output.match(new RegExp(`^\\[redis-chaos/${job} *\\].*`, 'gm'))?.join('\n') ?? '';
    const matrices = ['deploy', 'deploy-more'].filter((job) => linesOf(`${job}(-\\d+)?`));
    const passes = linesOf('redis-chaos').includes('Job succeeded');
    expect(exitCode, output).toBe(passes ? 0 : 1);
    const decided = linesOf('decide');
    expect(decided, 'the deciding job deploys nothing').not.toMatch(/\): testing /);
    return { passes, matrices, decided };
  }

  const edited = (file: string, from: string | RegExp, to: string) => ({
    [file]: git('show', `main:${file}`).replace(from, to),
  });

  test("passes the app's new image without a matrix, although the upload is refused", async () => {
    const { decided, ...result } = await check(
      {},
      edited('deploy/web.yaml', /image: \S+/, '$&-next'),
      false,
    );
    expect(result).toEqual({ passes: true, matrices: [] });
    expect(decided).toMatch(/PASS: Not blocked, because Redis is unchanged.*the storage is full/s);
  });

  test('blocks a renamed StatefulSet without a matrix', async () => {
    const name = 'StatefulSet\nmetadata:\n  name: ';
    const { decided, ...result } = await check(
      {},
      edited('deploy/redis.yaml', `${name}redis`, `${name}cache`),
    );
    expect(result).toEqual({ passes: false, matrices: [] });
    expect(decided).toContain('claims-left-behind');
  });

  describe.skipIf(lab.missing !== null)('on kind', { tags: 'nightly', timeout: 3_000_000 }, () => {
    const healthy = readFileSync(
      join(import.meta.dirname, '../fixtures/upgrade/standalone.yaml'),
      'utf8',
    )
      .replace('appendonly no', 'appendonly yes')
      .replace('redis:7.0', 'redis:8.0');
    const readyOnlyEmpty = healthy.replace('ping)" = PONG', 'dbsize)" = 0');
    const sides = (base: string, change: string) =>
      check(
        {
          [plan]:
            'setup: {manifests: deploy/redis.yaml}\nfaults: {crash: false}\nworkload: {rate: 30}\nassert: {greenWithin: 25s}\n',
          'deploy/redis.yaml': base,
        },
        { 'deploy/redis.yaml': change },
      );

    test('passes a harmless change after one matrix', async () => {
      const { decided, ...result } = await sides(
        healthy,
        healthy.replace('periodSeconds: 1', 'periodSeconds: 2'),
      );
      expect(result).toEqual({ passes: true, matrices: ['deploy'] });
      expect(decided).toContain('comparison=same');
    });

    test('credits a repair', async () => {
      const { decided, passes } = await sides(readyOnlyEmpty, healthy);
      expect([passes, decided]).toEqual([
        true,
        expect.stringContaining('cures a defect of the base'),
      ]);
    });

    test('blocks a harmful change after two', async () => {
      const { decided, ...result } = await sides(healthy, readyOnlyEmpty);
      expect(result).toEqual({ passes: false, matrices: ['deploy', 'deploy-more'] });
      expect(decided).toContain('worse than the base');
    });
  });
});
