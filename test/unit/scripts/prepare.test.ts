import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOf } from '../kube/manifest-files.ts';

const read = (file: string) => readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');
const { scripts, engines, devDependencies } = JSON.parse(read('package.json'));

test('no script makes npm prepare a git dependency, which breaks a global install', () => {
  const preparing = ['build', 'prepare', 'prepack', 'preinstall', 'install', 'postinstall'];
  expect(preparing.filter((name) => name in scripts)).toEqual([]);
});

/** Runs a script in a copy of the clone's start-up files, with that shell script for npm. */
async function launchOn(nodeVersion, npm = 'mkdir -p node_modules') {
  const copied = ['scripts/run.cjs', 'scripts/prepare.cjs', 'scripts/apt.cjs'];
  const folder = await folderOf({
    ...Object.fromEntries(copied.map((file) => [file, read(file)])),
    'package.json': read('package.json'),
    'package-lock.json': read('package-lock.json'),
    'bin/npm': `#!/bin/sh\n${npm}\n`,
    'version.cjs': `Object.defineProperty(process.versions, 'node', { value: '${nodeVersion}' });`,
    'script.cjs': "console.log('started');",
  });
  chmodSync(join(folder, 'bin/npm'), 0o755);
  const args = ['--require', './version.cjs', 'scripts/run.cjs', 'script.cjs'];
  const env = { PATH: `${folder}/bin:${process.env.PATH}` };
  return spawnSync(process.execPath, args, { cwd: folder, env, encoding: 'utf8', timeout: 60_000 });
}

test('a Node that is new enough installs the packages and runs the script', async () => {
  expect(await launchOn('26.0.0')).toMatchObject({
    status: 0,
    stdout: 'started\n',
    stderr: 'installing npm packages\n',
  });
});

test('an older one is refused with the remedy, before anything is installed', async () => {
  const { status, stdout, stderr } = await launchOn('25.9.0');
  expect({ status, stdout }).toEqual({ status: 3, stdout: '' });
  expect(stderr).toMatch(/^redis-k8s-chaos needs Node 26 or newer; this is Node 25\.9\.0.*\n$/);
});

test('a failed install is not hidden', async () => {
  const { status, stdout, stderr } = await launchOn('26.0.0', 'exit 1');
  expect({ status, stdout }).toEqual({ status: 3, stdout: '' });
  expect(stderr).toMatch(/npm ci failed; the lines above say why\n$/);
});

test("the type checker knows only the APIs of the Action's Node", () => {
  const major = Number.parseInt(devDependencies['@types/node'], 10);
  expect(read('action.yml')).toContain(`using: node${major}\n`);
});

test.each([
  'README.md',
  'scripts/build.ts',
  'docs/reference/api.md',
  'docs/reference/install.md',
  'docs/troubleshooting.md',
])('%s names the oldest Node of package.json', (file) => {
  expect(read(file)).toContain(`Node ${engines.node.replace('>=', '')} or newer`);
});
