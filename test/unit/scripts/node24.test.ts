import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOf } from '../kube/manifest-files.ts';

const read = (file: string) => readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');
const { scripts, allowScripts } = JSON.parse(read('package.json')) as {
  readonly scripts: Readonly<Record<string, string>>;
  readonly allowScripts: Readonly<Record<string, boolean>>;
};

test('npm 12 may run the install script that fetches Node', () => {
  expect(allowScripts.node).toBe(true);
});

test('no script makes npm prepare a git dependency, which breaks a global install', () => {
  const preparing = ['build', 'prepare', 'prepack', 'preinstall', 'install', 'postinstall'];
  expect(preparing.filter((name) => name in scripts)).toEqual([]);
});

/** Runs a script in a copy of the launcher whose npm runs no install scripts. */
async function launchOn(nodeVersion: string) {
  const copied = ['scripts/on-node24.cjs', 'scripts/node24.cjs', 'scripts/apt.cjs'];
  const folder = await folderOf({
    ...Object.fromEntries(copied.map((file) => [file, read(file)])),
    'package-lock.json': '{"packages": {}}',
    'bin/npm': '#!/bin/sh\nmkdir -p node_modules\n',
    'version.cjs': `Object.defineProperty(process.versions, 'node', { value: '${nodeVersion}' });`,
    'script.cjs': 'console.log(process.execPath);',
  });
  chmodSync(join(folder, 'bin/npm'), 0o755);
  const args = ['--require', './version.cjs', 'scripts/on-node24.cjs', 'script.cjs'];
  const env = { PATH: `${folder}/bin:${process.env.PATH}` };
  return spawnSync(process.execPath, args, { cwd: folder, env, encoding: 'utf8', timeout: 60_000 });
}

test('without the pinned Node, the running one is used if it is new enough', async () => {
  expect(await launchOn('24.2.0')).toMatchObject({ status: 0, stdout: `${process.execPath}\n` });
});

test('an older one is refused with the remedy', async () => {
  const { status, stderr } = await launchOn('22.22.0');
  expect(status).toBe(3);
  expect(stderr).toMatch(/this is Node 22\.22\.0.*Install Node 24/s);
});
