import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { mainStep } from '../../../src/action/main-step.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { lintCommand } from '../../../src/cli/lint-command.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import {
  type ConditionalSeverity,
  whenPauseIsLong,
  whenScriptStartsContainer,
} from '../../../src/lint/severity.ts';
import { subjectsOf } from '../../../src/lint/subject.ts';
import { redactByPattern } from '../../../src/model/text/secret-patterns.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { objectsWith, type Parts, requestingText, shell } from './build.ts';

/** Goal: a job can gate on lint's errors, and learns what lint did not check. */

const { signal } = new AbortController();
const risky = ['appendonly yes', 'appendfsync no'];
const broken = [...risky, 'daemonize yes'];

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => runner[Symbol.dispose]());

function write(name: string, text: string): string {
  const path = join(runner.dir, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
  return path;
}

const fileWith = (conf: readonly string[]) => write('redis.yaml', requestingText({ conf }));

async function lint(...args: string[]): Promise<number> {
  const invocation = parseArguments(['lint', ...args]);
  if (invocation.command !== 'lint') throw new Error('not lint');
  return lintCommand(invocation, signal);
}

test.each([
  ['failure', broken, 0],
  ['error', broken, 1],
  ['error', risky, 0],
  ['warning', broken, 1],
  ['warning', risky, 1],
])('--fail-on %s with %j exits with %i', async (level, conf, code) => {
  expect(await lint('--manifests', fileWith(conf), '--fail-on', level)).toBe(code);
});

test('a run has no level error', () => {
  expect(() => parseArguments(['run', '--fail-on', 'error'])).toThrow('error is a level of lint');
});

test('an error comes first and is marked, also in SARIF', async () => {
  const sarif = join(runner.dir, 'lint.sarif');
  await lint('--manifests', fileWith(broken), '--quiet', '--sarif', sarif);
  expect(runner.log().trimEnd().split('\n')).toEqual([
    '1 error and 1 warning in 1 Redis workload',
    expect.stringContaining(': server-daemonizes (error): '),
    expect.stringContaining(': aof-never-synced (warning): '),
  ]);
  expect(JSON.parse(readFileSync(sarif, 'utf8')).runs[0].results).toMatchObject([
    { level: 'error' },
    { level: 'warning' },
  ]);
});

test('the first line says how many servers were not checked', async () => {
  await lint('--manifests', fileWith(['include /etc/other.conf']));
  expect(runner.log().trimEnd().split('\n')[0]).toMatch(
    /^0 warnings in 1 Redis workload; only a run can check the hidden settings of 1 workload/,
  );
});

test.each([
  [broken, 'failure', 'fail'],
  [risky, 'success', 'pass'],
])('the Action with fail-on: error ends %j as a %s', async (conf, outcome, verdict) => {
  runner.with({ lint: 'true', manifests: fileWith(conf), 'fail-on': 'error' });
  expect(await mainStep(signal)).toBe(outcome);
  expect(runner.values('GITHUB_OUTPUT').verdict).toBe(verdict);
});

test.each<[string, Parts, Parts]>([
  ['persistence-off', { conf: ['save ""'] }, { conf: ['save ""', 'maxmemory-policy allkeys-lru'] }],
  [
    'variable-not-expanded',
    { conf: ['cluster-announce-hostname $(NAME).redis'] },
    { conf: ['requirepass $(PASSWORD)'] },
  ],
  ['variable-not-expanded', { conf: ['port $(PORT)'] }, { conf: ['requirepass $(PASSWORD)'] }],
  [
    'quorum-needs-every-sentinel',
    { replicas: 3, sentinel: ['sentinel monitor main redis-0 6379 3'] },
    {
      replicas: 3,
      conf: ['sentinel monitor main other 6379 3'],
      container: { command: ['redis-sentinel', '/conf/redis.conf'] },
    },
  ],
])('%s is an error only where a default run surely fails', (id, sure, unsure) => {
  const severityIn = (parts: Parts) =>
    lintObjects(objectsWith(parts)).findings.find((one) => one.id === id)?.severity;
  expect([sure, unsure].map(severityIn)).toEqual(['error', 'warning']);
});

const withHook = (script: string): Parts => ({
  sentinel: ['sentinel monitor main redis-0 6379 2'],
  files: { 'stop.sh': '#!/bin/sh\r\nsleep 1\r\n' },
  container: { lifecycle: { preStop: shell(script) } },
});

test.each<[string, ConditionalSeverity, Parts, Parts]>([
  [
    'CRLF in a start script, not in a hook',
    whenScriptStartsContainer,
    { script: ['exec redis-server\r'] },
    withHook('/conf/stop.sh'),
  ],
  [
    'a long pause, not one that ends early',
    whenPauseIsLong,
    withHook('redis-cli client pause 20000; sleep 20'),
    withHook('redis-cli client pause 1000; sleep 20'),
  ],
])('an error is %s', (_, severity, sure, unsure) => {
  const isError = (parts: Parts) => subjectsOf(objectsWith(parts)).some(severity.isError);
  expect([sure, unsure].map(isError)).toEqual([true, false]);
});

describe('a chart', () => {
  /** Puts a script in helm's place that notes its arguments. */
  function chartWith(conf: readonly string[]): string {
    const script = `echo "$@" >>${runner.dir}/args\n[ "$1" = show ] || /bin/cat ${fileWith(conf)}`;
    write('bin/helm', `#!/bin/sh\n${script}\n`);
    vi.stubEnv('PATH', join(runner.dir, 'bin'));
    write('cache/Chart.yaml', 'apiVersion: v2\nname: cache\nversion: 1.0.0\n');
    return join(runner.dir, 'cache');
  }

  test.each([
    [{ name: 'embedded' }, /--kube-version v1\.\d+\.0/],
    [{ name: 'kind', nodeImage: 'kindest/node:v1.29.4' }, /--kube-version v1\.29\.4/],
  ])('is rendered for the Kubernetes version of %j', async (provider, flag) => {
    await lint(write('plan.yaml', JSON.stringify({ provider, setup: { chart: chartWith([]) } })));
    expect(readFileSync(join(runner.dir, 'args'), 'utf8')).toMatch(flag);
  });

  test('keeps the password after a misspelt directive hidden', async () => {
    const [line, sarif] = ['requirepas TypoPw9', join(runner.dir, 'lint.sarif')];
    await lint('--chart', chartWith([line]), '--set', `extraConfig=${line}`, '--sarif', sarif);
    expect(runner.log()).toContain('did you mean requirepass?');
    expect(`${runner.log()}${readFileSync(sarif, 'utf8')}`).not.toContain('TypoPw9');
  });
});

test.each([
  [">>> 'requirepas TypoPw9'", ">>> 'requirepas ******'"],
  ['redis-server --masteruath TypoPw9', 'redis-server --masteruath ******'],
  ['require-pass "Typo Pw9"', 'require-pass "******"'],
  ['Secret redis-master-auth exists', 'Secret redis-master-auth exists'],
  ['masteruser replica', 'masteruser replica'],
])('%s is shown as %s', (line, shown) => {
  expect(redactByPattern(line)).toBe(shown);
});
