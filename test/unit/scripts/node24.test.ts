import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOf } from '../kube/manifest-files.ts';

const read = (file: string) => readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');
const { scripts, allowScripts, engines } = JSON.parse(read('package.json')) as {
  readonly engines: { readonly node: string };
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

const npmWithoutScripts = 'mkdir -p node_modules';
const npmWithoutNode = `if grep -qE '"node": "24|"node_modules/node"' package.json package-lock.json; then exit 1; fi
mkdir -p node_modules/yaml && touch node_modules/yaml/index.js`;

/** Runs a script in a copy of the launcher, with that shell script for npm. */
async function launchOn(nodeVersion: string, npm = npmWithoutScripts, script = '') {
  const copied = ['scripts/on-node24.cjs', 'scripts/node24.cjs', 'scripts/apt.cjs'];
  const folder = await folderOf({
    ...Object.fromEntries(copied.map((file) => [file, read(file)])),
    'package.json': read('package.json'),
    'package-lock.json': read('package-lock.json'),
    'bin/npm': `#!/bin/sh\n${npm}\n`,
    'version.cjs': `Object.defineProperty(process.versions, 'node', { value: '${nodeVersion}' });`,
    'script.cjs': `${script}console.log(process.execPath);`,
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
  expect(stderr).toMatch(/this is Node 22\.22\.0.*Install Node 24\.2 or newer/s);
});

test('where the package node cannot be installed, the others are, for the running Node', async () => {
  const launched = await launchOn('24.2.0', npmWithoutNode, "require('yaml');");
  expect(launched).toMatchObject({ status: 0, stdout: `${process.execPath}\n` });
  expect(launched.stderr).toContain('to use this Node 24.2.0');
});

test('a Node that is too old for that is told which to install', async () => {
  const { status, stderr } = await launchOn('24.1.0', npmWithoutNode);
  expect(status).toBe(3);
  expect(stderr).toMatch(/This is Node 24\.1\.0.*install Node 24\.2 or newer/);
});

test('a failure of another package is not hidden', async () => {
  const { status, stdout, stderr } = await launchOn('24.2.0', 'exit 1');
  expect({ status, stdout }).toEqual({ status: 3, stdout: '' });
  expect(stderr).toMatch(/npm ci failed; the lines above say why\n$/);
});

test.each([
  'scripts/build.ts',
  'docs/reference/api.md',
  'docs/reference/install.md',
  'docs/troubleshooting.md',
])('%s names the oldest Node of package.json', (file) => {
  expect(read(file)).toContain(`Node ${engines.node.replace('>=', '')} or newer`);
});
