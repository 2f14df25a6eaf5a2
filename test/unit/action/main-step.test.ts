import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { mainStep } from '../../../src/action/main-step.ts';
import { InterruptedError } from '../../../src/model/errors.ts';
import { withOutlet } from '../../../src/platform/outlet.ts';
import { filterOf } from '../../../src/redact/filter.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { redis } from './pull-request.ts';
import { type FakeRunner, openRunner } from './runner.ts';

/** Goal: a step that cannot start says why and touches nothing. The whole step: test/e2e/act.test.ts. */

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => runner[Symbol.dispose]());
const never = new AbortController().signal;

test('a wrong input is an annotation, and nothing is saved for post', async () => {
  runner.with({ rate: 'fast' });
  expect(await mainStep(never)).toBe('failure');
  expect(runner.log()).toMatch(/^::error .*input rate: expected/m);
  expect(runner.values('GITHUB_OUTPUT')).toEqual({
    verdict: 'error',
    'report-dir': existsSync('report') ? expect.stringContaining(runner.dir) : resolve('report'),
    'comment-file': expect.stringContaining(join(runner.dir, 'temp')),
  });
  expect(runner.values('GITHUB_STATE')).toEqual({});
  expect(existsSync(join(runner.dir, 'temp', 'redis-k8s-chaos'))).toBe(false);
});

test("neither the log nor the summary quotes a Secret's value from an error", async () => {
  const manifests = join(runner.dir, 'secret.yaml');
  const secret =
    'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {k: tq7mw2p-zk41x}';
  writeFileSync(manifests, secret);
  runner.with({ lint: 'true', manifests, selector: 'app=tq7mw2p-zk41x' });
  expect(await withOutlet(filterOf, () => mainStep(never))).toBe('failure');
  for (const text of [runner.log(), runner.summary()]) {
    expect(text).toContain('app=******');
    expect(text).not.toContain('tq7mw2p');
  }
});

test('after a wrong input the report folder is still the one that was asked for', async () => {
  const dir = join(runner.dir, 'out');
  runner.with({ rate: 'fast', 'report-dir': dir });
  await mainStep(never);
  expect(runner.values('GITHUB_OUTPUT')['report-dir']).toBe(dir);
  expect(existsSync(dir)).toBe(false);
});

test.each([
  ['a wrong input', { rate: 'fast' }],
  ['missing manifests', { manifests: 'missing.yaml' }],
])('after %s, no output leads to an earlier report', async (_, inputs) => {
  const dir = join(runner.dir, 'out');
  openReportFolder(dir).write('report.json', '{}');
  runner.with({ ...inputs, provider: 'embedded', 'report-dir': dir });
  expect(await mainStep(never)).toBe('failure');
  const outputs = runner.values('GITHUB_OUTPUT');
  expect(Object.values(outputs).join()).not.toContain(dir);
  expect(readdirSync(outputs['report-dir'] ?? '')).toEqual(['comment.md']);
  expect(existsSync(join(dir, 'report.json'))).toBe(true);
});

test('the log names the versions of the programs that the runner brings for this plan', async () => {
  const scripts = { kind: 'echo "kind v9 $1"', podman: 'exit 1', helm: 'echo v4' };
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(runner.dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  vi.stubEnv('PATH', runner.dir);
  runner.with({ manifests: join(runner.dir, 'missing.yaml') });
  expect(await mainStep(never)).toBe('failure');
  expect(runner.log().match(/^runner's .*/gm)).toEqual([
    "runner's podman: version unknown",
    "runner's kind: kind v9 version",
  ]);
});

test('a pull request that scales Redis to zero fails, and is told how to retire it', async () => {
  const manifests = join(runner.dir, 'redis.yaml');
  writeFileSync(manifests, redis.replace('replicas: 1', 'replicas: 0'));
  const inputs = { manifests, provider: 'embedded', 'report-dir': join(runner.dir, 'report') };
  runner.with({ ...inputs, base: runner.dir });
  expect(await mainStep(never)).toBe('failure');
  expect(runner.log()).toMatch(/^::error .*replicas: 0/m);
  expect(runner.comment()).toContain('remove this step from the workflow and keep its job');
});

test('a wrong plan is annotated where it stands', async () => {
  const plan = join(runner.dir, 'chaos.yaml');
  writeFileSync(plan, 'faults:\n  name: master-delet\n');
  runner.with({ plan });
  expect(await mainStep(never)).toBe('failure');
  expect(runner.log()).toMatch(
    /^::error [^\n]*file=chaos\.yaml,line=2[^\n]*did you mean master-delete/m,
  );
});

test('a report folder with a clash of names is refused before anything is created', async () => {
  const dir = join(runner.dir, 'mine');
  mkdirSync(dir);
  writeFileSync(join(dir, 'summary.md'), '');
  runner.with({ 'report-dir': dir, seed: '42' });
  expect(await mainStep(never)).toBe('failure');
  expect(runner.log()).toMatch(/^::error [^\n]*summary\.md/m);
  expect(runner.values('GITHUB_OUTPUT')).toEqual({
    verdict: 'error',
    seed: '42',
    'report-dir': expect.stringContaining(join(runner.dir, 'temp')),
    'comment-file': expect.stringContaining(join(runner.dir, 'temp')),
  });
  // saved before anything is made, so that post knows where to look whatever happens
  expect(runner.values('GITHUB_STATE')).toMatchObject({
    journalDir: join(runner.dir, 'temp', 'redis-k8s-chaos', 'journal'),
    keep: 'never',
  });
});

test('a step that was cancelled before it began fails as interrupted', async () => {
  runner.with({ provider: 'embedded', 'report-dir': join(runner.dir, 'report') });
  const reason = new InterruptedError('stopped by SIGINT');
  expect(await mainStep(AbortSignal.abort(reason))).toBe('failure');
  expect(runner.log()).toMatch(/^::error title=redis-k8s-chaos%3A interrupted::stopped by SIGINT/m);
});

test('a password from the environment is masked before the run', async () => {
  runner.with({
    auth: 'env:HUSH',
    provider: 'embedded',
    topology: 'cluster',
    'report-dir': join(runner.dir, 'report'),
  });
  process.env.HUSH = 's3cret-word';
  try {
    await mainStep(AbortSignal.abort(new InterruptedError('stopped')));
  } finally {
    delete process.env.HUSH;
  }
  expect(runner.log()).toContain('::add-mask::s3cret-word');
});
