import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { clientLibraries } from '../../../../src/model/client/catalogue.ts';
import type { ClientName } from '../../../../src/model/client/library.ts';
import { InfrastructureError, UsageError } from '../../../../src/model/errors.ts';
import { bundlerVersion } from '../../../../src/run/client-package/node-package.ts';
import { packageClient } from '../../../../src/run/client-package/package-client.ts';

const root = join(import.meta.dirname, '..', '..', '..', '..');

/** An empty cache, and a PATH with only the given programs, which are Node scripts. */
function machine(programs: Record<string, string> = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-script-package-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const head = `#!${process.execPath}
const fs = require('node:fs');
const args = process.argv.slice(2);
const after = (flag) => args[args.indexOf(flag) + 1];
fs.appendFileSync(${JSON.stringify(join(dir, 'calls'))}, args.join(' ') + '\\n');\n`;
  writeFileSync(join(dir, 'calls'), '');
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(dir, name), head + text, { mode: 0o755 });
  }
  const env = { PATH: dir, XDG_CACHE_HOME: dir };
  const { signal } = new AbortController();
  return {
    dir,
    calls: () => readFileSync(join(dir, 'calls'), 'utf8').split('\n').slice(0, -1),
    pack: (name: ClientName, version: string | null = null) =>
      packageClient({ name, version }, { provider: 'kind', env, signal, progress: () => {} }),
  };
}

/** What `expression` is in a folder with only the ConfigMap's files. */
function evaluate(dir: string, files: Readonly<Record<string, string>>, expression: string) {
  const app = join(dir, 'app');
  mkdirSync(app);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(app, name), text);
  const options = { cwd: app, env: { NODE_PATH: app }, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(process.execPath, ['-p', expression], options);
  return (stdout + stderr).trim();
}

describe('a Node client', () => {
  const npm = `const modules = after('--prefix') + '/node_modules';
fs.mkdirSync(modules + '/redis', { recursive: true });
fs.writeFileSync(modules + '/redis/package.json', '{"version":"5.9.1"}');
fs.writeFileSync(modules + '/redis/index.js', 'exports.answer = require("part");');
fs.writeFileSync(modules + '/part.js', 'module.exports = 42;');
fs.symlinkSync(${JSON.stringify(join(root, 'node_modules', 'esbuild'))}, modules + '/esbuild');`;

  test('the pinned ioredis needs no npm and no node_modules', async () => {
    const { dir, pack } = machine();
    const { version, files } = await pack('ioredis');
    expect(version).toBe(clientLibraries.ioredis.version);
    expect(Object.keys(files)).toEqual(expect.arrayContaining(['server.cjs', 'ledger.lua']));
    expect(evaluate(dir, files, "typeof require('./counter.cjs').open")).toBe('function');
  });

  test('another library is fetched once, without scripts, and has its real version', async () => {
    const { dir, pack, calls } = machine({ npm });
    const packed = await pack('node-redis', '5');
    expect(packed.version).toBe('5.9.1');
    expect(evaluate(dir, packed.files, "require('redis').answer")).toBe('42');
    expect(await pack('node-redis', '5')).toEqual(packed);
    expect(calls()).toEqual([expect.stringMatching(/--ignore-scripts .* redis@5 /)]);
  });

  test('the pinned versions are those of package.json', () => {
    const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    expect(devDependencies).toMatchObject({
      esbuild: bundlerVersion,
      ioredis: clientLibraries.ioredis.version,
      redis: clientLibraries['node-redis'].version,
    });
  });
});

describe('the Python client', () => {
  const pip = (bytes: number) =>
    `fs.writeFileSync(after('--dest') + '/redis-7.4.1-py3-none-any.whl', Buffer.alloc(${bytes}));`;

  test('has its wheels on PYTHONPATH, and their real version', async () => {
    const { pack, calls } = machine({ python3: pip(3) });
    expect(await pack('redis-py', '7')).toMatchObject({
      version: '7.4.1',
      env: { PYTHONPATH: '/app/redis-7.4.1-py3-none-any.whl' },
      binaryFiles: { 'redis-7.4.1-py3-none-any.whl': 'AAAA' },
      files: { 'counter.py': expect.any(String), 'ledger.lua': expect.any(String) },
    });
    expect(calls()).toEqual([expect.stringMatching(/--only-binary=:all: .* redis==7\.\* /)]);
  });

  test('is refused when it does not fit a ConfigMap', async () => {
    const { pack } = machine({ python3: pip(1024 * 1024) });
    await expect(pack('redis-py')).rejects.toThrow('a ConfigMap holds 1048576');
  });
});

const fails = (text: string) => `console.log(${text}); console.error(${text}); process.exit(1);`;
const npmError = (code: string, summary: string) => ({
  npm: fails(`JSON.stringify(${JSON.stringify({ error: { code, summary } })})`),
});
const pipError = (versions: string) => ({
  python3: fails(`'satisfies the requirement redis==9.9.9 (from versions: ${versions})'`),
});

test.each([
  ['ioredis', npmError('ETARGET', 'for ioredis@9.9.9.'), UsageError, 'npm knows no ioredis@9.9.9'],
  ['ioredis', npmError('ENOTFOUND', 'offline'), InfrastructureError, '(ENOTFOUND)'],
  ['redis-py', pipError('8.2.1'), UsageError, 'pip knows no redis==9.9.9'],
  ['redis-py', pipError('none'), InfrastructureError, 'pip could not fetch'],
] as const)('a failed fetch of %s leaves no cache entry (%#)', async (name, tools, type, text) => {
  const { dir, pack } = machine(tools);
  const failure = pack(name, '9.9.9');
  await expect(failure).rejects.toThrow(type);
  await expect(failure).rejects.toThrow(text);
  expect(readdirSync(join(dir, 'redis-k8s-chaos', 'clients'))).toEqual([]);
});

test.each([
  ['node-redis', null, 'npm, which is not on PATH'],
  ['redis-py', null, 'no python3 with pip is on PATH'],
  ['ioredis', '1.tgz', 'is not a version'],
  ['redis-py', '../1', 'is not a version'],
] as const)('%s@%s is a usage error: %s', async (name, version, text) => {
  const failure = machine().pack(name, version);
  await expect(failure).rejects.toThrow(UsageError);
  await expect(failure).rejects.toThrow(text);
});
