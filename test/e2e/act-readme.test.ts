import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { start } from '../support/started-program.ts';
import { openActionCopy } from './action-copy.ts';
import { findLab } from './lab.ts';

/**
 * Goal: the README's workflow passes on kind under the README's command, both as printed. Method: an
 * `.actrc` maps the remote actions to local folders. The upload fails if act does not skip it.
 */

const root = join(import.meta.dirname, '../..');
const readme = readFileSync(join(root, 'README.md'), 'utf8');
const workflow = /^```yaml\n(on:[\s\S]*?)^```/m.exec(readme)[1];
const [program, ...args] = /^act push .*/m.exec(readme)[0].split(' ');

const lab = findLab();
const hasAct = spawnSync('act', ['--version'], { stdio: 'ignore', timeout: 10_000 }).status === 0;
const missing = lab.missing ?? (hasAct ? null : '`act --version` does not work');
if (missing !== null) console.log(`skipped: the README's workflow: ${missing}`);

test.skipIf(missing !== null)("the README's workflow", { tags: 'nightly' }, async () => {
  using action = await openActionCopy();
  const scratch = mkdtempSync(join(tmpdir(), 'rkc-act-'));
  onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
  const [cwd, upload] = ['repository', 'upload'].map((name) => join(scratch, name));
  const [ours, theirs] = ['redis-k8s-chaos', 'upload-artifact'].map(
    (name) => new RegExp(`\\S+/${name}@\\S+`).exec(workflow)[0],
  );
  const files = {
    'repository/.github/workflows/chaos.yml': workflow,
    'repository/.actrc': `--local-repository ${ours}=${action.dir}\n--local-repository ${theirs}=${upload}\n`,
    'upload/action.yml': 'inputs: {path: {}}\nruns: {using: node24, main: main.cjs}\n',
    'upload/main.cjs': 'process.exitCode = 1;\n',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(scratch, path, '..'), { recursive: true });
    writeFileSync(join(scratch, path), text);
  }
  cpSync(join(root, 'manifests/cluster.yaml'), join(cwd, 'deploy/redis/cluster.yaml'));
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  for (const words of [['init'], ['add', '.'], ['commit', '--message=Add Redis']])
    execFileSync('git', [...user, ...words], { cwd, stdio: 'pipe' });

  const env = { KIND_NODE_IMAGE: lab.nodeImage, XDG_STATE_HOME: scratch, XDG_CACHE_HOME: scratch };
  const started = start(program, args, { cwd, env: { ...process.env, ...env } });
  onTestFinished(() => void started.kill());
  const { exitCode, output } = await started.ended;
  expect(output).toMatch(/PASS\b.*Master/);
  expect(output).toContain('cluster on kind');
  expect(exitCode, output).toBe(0);
});
