import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { requiredTools } from '../../../src/provider/embedded/agent/image/tools.ts';

/** Goal: another apt at work is waited for, not taken for the end. Method: an apt-get that says what apt says. */

interface Apt {
  aptGet(args: readonly string[], patience: object): { status: number | null; stderr: Buffer };
  openPatience(options: {
    waitMs?: number;
    everyMs?: number;
    say?: (text: string) => void;
  }): object;
}
const scripts = join(import.meta.dirname, '..', '..', '..', 'scripts');
const required = createRequire(join(scripts, 'prepare.cjs'));
const { aptGet, openPatience } = required('./apt.cjs') as Apt;

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-apt-'));
  vi.stubEnv('PATH', `${dir}:${process.env.PATH}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true, force: true });
});

/** Fails `times` times with these words, then succeeds. */
function fakeApt(times: number, words: string): void {
  const script = `#!/bin/sh
echo "$@" >> '${dir}/calls'
[ "$(wc -l < '${dir}/calls')" -gt ${times} ] && exit 0
echo '${words}' >&2
exit 100
`;
  writeFileSync(join(dir, 'apt-get'), script);
  chmodSync(join(dir, 'apt-get'), 0o755);
}
const calls = () => readFileSync(join(dir, 'calls'), 'utf8').trim().split('\n').length;

test.each([
  'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 42 (apt-get)',
  'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 42 (apt)',
  'E: Unable to lock directory /var/cache/apt/archives/',
])('it is waited for, and said once: %s', (words) => {
  fakeApt(3, words);
  const said: string[] = [];
  const patience = openPatience({ everyMs: 1, say: (text) => said.push(text) });
  expect(aptGet(['install', 'a'], patience).status).toBe(0);
  expect(calls()).toBe(4);
  expect(said).toEqual([
    expect.stringMatching(
      /^another apt is at work \((Could not|Unable to).*waiting for it, \d+ s at most/,
    ),
  ]);
});

test('the wait has an end, with apt’s own words, for all calls together', () => {
  fakeApt(1e6, 'E: Could not get lock /var/lib/dpkg/lock-frontend');
  const patience = openPatience({ waitMs: 20, everyMs: 5, say: () => {} });
  expect(String(aptGet(['update'], patience).stderr)).toContain('lock-frontend');
  const before = calls();
  expect(aptGet(['install'], patience).status).toBe(100);
  expect(calls()).toBe(before + 1);
});

test('any other failure is one at once', () => {
  fakeApt(1e6, 'E: Unable to locate package nope');
  const said: string[] = [];
  const patience = openPatience({ everyMs: 1, say: (text) => said.push(text) });
  expect(aptGet(['install', 'nope'], patience).status).toBe(100);
  expect([calls(), said]).toEqual([1, []]);
});

/** scripts/prepare.cjs as root on a Linux that has no program but apt-get, with this patience. */
function bareMachine(patience: object): { ensurePackages(): void } {
  const standIns: Readonly<Record<string, object>> = {
    'node:fs': { existsSync: (path: string) => path === join(dir, 'apt-get') },
    './apt.cjs': { aptGet, openPatience: () => patience },
  };
  const exit = (code: number) => {
    throw new Error(`exit ${code}`);
  };
  const module = { exports: { ensurePackages: () => {} } };
  const scope = {
    module,
    __dirname: scripts,
    require: (name: string): unknown => standIns[name] ?? required(name),
    process: { platform: 'linux', env: process.env, getuid: () => 0, exit },
    console: { error: () => {} },
  };
  const source = readFileSync(join(scripts, 'prepare.cjs'), 'utf8');
  compileFunction(source, Object.keys(scope))(...Object.values(scope));
  return module.exports;
}

test('`npm start` and `npm test` install what is missing with that wait', () => {
  fakeApt(3, 'E: Could not get lock /var/lib/dpkg/lock-frontend');
  const said: string[] = [];
  bareMachine(openPatience({ everyMs: 1, say: (text) => said.push(text) })).ensurePackages();
  expect(readFileSync(join(dir, 'calls'), 'utf8')).toMatch(/^(install .*redis-tools.*\n){4}$/);
  expect(said).toEqual([expect.stringContaining('another apt is at work')]);
});

test('pivot_root is installed from the package that newer systems have it in', () => {
  fakeApt(0, '');
  bareMachine(openPatience({})).ensurePackages();
  expect(readFileSync(join(dir, 'calls'), 'utf8').split(/\s/)).toContain('util-linux-extra');
  expect(requiredTools.pivot_root).toBe('util-linux-extra');
});
