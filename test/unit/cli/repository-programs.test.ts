import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { mainStep } from '../../../src/action/main-step.ts';
import * as api from '../../../src/api.ts';
import { openWorkspace, startTool, type Workspace } from '../../support/run-tool.ts';
import { openRunner } from '../action/runner.ts';

/**
 * Goal: only `run` and `suite` start a program that can run the repository's commands, unless a flag allows it.
 * Method: a `helmfile` and a render command that note their start and fail, so that no run follows.
 */

const template =
  'releases:\n{{- range list "kv" }}\n  - {name: {{ . }}, chart: ./redis}\n{{- end }}\n';
const renderPlan =
  "setup:\n  render: {command: ': > ../bin/render.started; exit 1', watch: [plan.yaml]}\n  assumes: []\n";
let workspace: Workspace;

beforeEach(() => {
  const [opened, cwd] = [openWorkspace(), process.cwd()];
  const [bin, dir] = [join(opened.dir, 'bin'), join(opened.dir, 'head')];
  for (const folder of [bin, dir, join(opened.dir, 'base')]) {
    mkdirSync(join(folder, '.git'), { recursive: true });
    writeFileSync(join(folder, 'helmfile.yaml.gotmpl'), template);
    writeFileSync(join(folder, 'plan.yaml'), 'setup: {chart: helmfile.yaml.gotmpl}\n');
    writeFileSync(join(folder, 'render.yaml'), renderPlan);
  }
  writeFileSync(join(bin, 'helmfile'), '#!/bin/sh\n: > "$0.started"\nexit 1\n', { mode: 0o755 });
  const env = { ...opened.env, PATH: `${bin}:${process.env.PATH}` };
  vi.stubEnv('PATH', env.PATH);
  vi.stubEnv('XDG_STATE_HOME', env.XDG_STATE_HOME);
  process.chdir(dir);
  workspace = { ...opened, dir, env };
  return () => {
    process.chdir(cwd);
    opened[Symbol.dispose]();
  };
});

const hasStarted = () => existsSync('../bin/helmfile.started');

test.each([
  ['run plan.yaml', true],
  ['run plan.yaml --base ../base', true],
  ['suite plan.yaml', true],
  ['lint plan.yaml', false],
  ['lint plan.yaml --base ../base', false],
  ['lint plan.yaml --base ../base --run-helmfile', true],
  ['lint plan.yaml --run-render', false],
  ['plan plan.yaml', false],
  ['fix plan.yaml', false],
  ['fix plan.yaml --lint-only', false],
  ['fix plan.yaml --base ../base', false],
  ['fix plan.yaml --base ../base --run-helmfile', true],
  ['init --chart helmfile.yaml.gotmpl', false],
])('%s starts helmfile: %s', async (line, starts) => {
  const { stdout, stderr } = await startTool(workspace, line.split(' ')).result;
  expect(hasStarted(), stderr).toBe(starts);
  if (!starts) expect(stdout + stderr).toContain('--run-helmfile');
});

const base = '../base';

test.each([
  ['run', {}, true],
  ['checkChange', { base }, true],
  ['checkChange', { base, lintOnly: true }, false],
  ['lint', {}, false],
  ['fix', {}, false],
  ['judgeEdits', { base }, false],
])('the function %s with %j starts helmfile: %s', async (name, options, starts) => {
  // biome-ignore lint/performance/noDynamicNamespaceImportAccess: the table names the function
  await expect(api[name]({ plan: 'plan.yaml', ...options })).rejects.toThrow(/helmfile/);
  expect(hasStarted()).toBe(starts);
});

test.each([
  [{}, true],
  [{ base }, true],
  [{ suite: 'true' }, true],
  [{ lint: 'true' }, false],
])('the Action with %j starts helmfile: %s', async (inputs, starts) => {
  using runner = openRunner();
  runner.with({ plan: 'plan.yaml', provider: 'embedded', ...inputs });
  expect(await mainStep(new AbortController().signal)).toBe('failure');
  expect(hasStarted(), runner.log()).toBe(starts);
});

test("lint does not start helmfile for a base's Helmfile, and says that it compared nothing", async () => {
  const containers = [{ name: 'redis', image: 'redis:8' }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'kv' }, spec: { containers } };
  writeFileSync('redis.yaml', JSON.stringify(pod));
  writeFileSync('plan.yaml', 'setup: {manifests: redis.yaml}\n');
  const result = await api.checkChange({ plan: 'plan.yaml', base, lintOnly: true });
  expect([result.isCompared, hasStarted()]).toEqual([false, false]);
  expect(result.notes[0].text).toContain('--run-helmfile');
});

const hasRendered = () => existsSync('../bin/render.started');

test.each([
  ['run render.yaml', true],
  ['run render.yaml --base ../base', true],
  ['suite render.yaml', true],
  ['lint render.yaml', false],
  ['lint render.yaml --run-helmfile', false],
  ['lint render.yaml --run-render', true],
  ['lint render.yaml --base ../base', false],
  ['plan render.yaml', false],
  ['fix render.yaml --run-render', false],
  ['fix render.yaml --base ../base', false],
  ['fix render.yaml --base ../base --run-render', true],
])('%s renders: %s', async (line, starts) => {
  const { exitCode, stderr } = await startTool(workspace, line.split(' ')).result;
  expect([hasRendered(), exitCode], stderr).toEqual([starts, 64]);
  if (!starts) expect(stderr).toContain('--run-render');
});

test.each([
  ['run', {}, true],
  ['checkChange', { base }, true],
  ['checkChange', { base, lintOnly: true }, false],
  ['lint', {}, false],
  ['judgeEdits', { base }, false],
])('the function %s with %j renders: %s', async (name, options, starts) => {
  // biome-ignore lint/performance/noDynamicNamespaceImportAccess: the table names the function
  await expect(api[name]({ plan: 'render.yaml', ...options })).rejects.toThrow(/setup.render/);
  expect(hasRendered()).toBe(starts);
});

test.each([
  [{}, 'pull_request', true],
  [{ base }, 'pull_request', true],
  [{ lint: 'true' }, 'pull_request', false],
  [{ lint: 'true', 'run-render': 'true' }, 'pull_request', true],
  [{ 'run-render': 'true' }, 'pull_request_target', false],
  [{ base }, 'pull_request_target', false],
])('the Action with %j on %s renders: %s', async (inputs, event, starts) => {
  using runner = openRunner();
  runner.with({ plan: 'render.yaml', provider: 'embedded', ...inputs });
  vi.stubEnv('GITHUB_EVENT_NAME', event);
  expect(await mainStep(new AbortController().signal)).toBe('failure');
  expect(hasRendered(), runner.log()).toBe(starts);
});

test('a plan file cannot allow its own command', async () => {
  writeFileSync('render.yaml', `${renderPlan}  runRender: true\n`);
  await expect(api.lint({ plan: 'render.yaml' })).rejects.toThrow(/:4:.*cannot allow that/);
  expect(hasRendered()).toBe(false);
});
