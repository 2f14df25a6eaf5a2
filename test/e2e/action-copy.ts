import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildEntries, buildPod } from '../../scripts/build.ts';
import { type Ended, start } from '../support/started-program.ts';

const root = join(import.meta.dirname, '..', '..');

/** A repository with nothing but what a release of the Action has, built from the present sources. */
export interface ActionCopy extends Disposable {
  readonly dir: string;
}

/** Built once a test file; a workflow of the fixtures is its only one. */
export async function openActionCopy(): Promise<ActionCopy> {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-action-'));
  const dist = join(dir, 'dist');
  mkdirSync(dist);
  await buildPod(dist);
  await buildEntries(dist);
  cpSync(join(root, 'action.yml'), join(dir, 'action.yml'));
  for (const name of ['manifests', 'clients']) {
    cpSync(join(root, name), join(dir, name), { recursive: true });
  }
  cpSync(join(root, 'test', 'fixtures', 'act'), join(dir, '.github', 'workflows'), {
    recursive: true,
  });
  const git = (...args: string[]) => {
    const name = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
    const { status, stderr } = spawnSync('git', [...name, ...args], { cwd: dir, encoding: 'utf8' });
    if (status !== 0) throw new Error(`git ${args.join(' ')}: ${stderr}`);
  };
  git('init', '--quiet', '--initial-branch=main');
  git('add', '.');
  git('commit', '--quiet', '--message=A release');
  return { dir, [Symbol.dispose]: () => rmSync(dir, { recursive: true, force: true }) };
}

/**
 * Runs the workflow of `copy` to its end under act; the report folder is inside the job's own workspace.
 *
 * @param platform the runner's image, or `-self-hosted` for this machine
 * @param variables what the workflow has as `env`
 * @param stateDir where the tool keeps its journal on this machine
 */
export async function runUnderAct(
  copy: ActionCopy,
  platform: string,
  variables: Readonly<Record<string, string>>,
  stateDir: string,
): Promise<Ended> {
  const env = Object.entries(variables).flatMap(([name, value]) => ['--env', `${name}=${value}`]);
  const args = ['push', '-P', `ubuntu-latest=${platform}`, '--pull=false', '--rm', ...env];
  const started = start('act', args, {
    cwd: copy.dir,
    env: { ...process.env, XDG_STATE_HOME: stateDir },
  });
  try {
    return await started.ended;
  } finally {
    started.kill();
  }
}
