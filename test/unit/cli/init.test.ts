import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createLinter } from 'actionlint';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { init, initText } from '../../../src/cli/init/init.ts';
import { planPath, workflowPath } from '../../../src/cli/init/starter-files.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { planFrom } from '../../../src/run/setup/plan-from.ts';

const workload = (name: string, image: string) =>
  `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  template:
    spec:
      containers: [{name: main, image: '${image}'}]
`;
const redis = workload('store', 'redis:8.0');
const app = `${workload('web', 'shop/web:1')}# connects to redis\n`;
const chart = (name: string, more = '') => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;

function repository(files: Readonly<Record<string, string | Buffer>>) {
  const root = mkdtempSync(join(tmpdir(), 'rkc-init-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const run = (args: readonly string[] = [], folder = '.') => {
    const invocation = parseArguments(['init', ...args]);
    if (invocation.command !== 'init') throw new Error('not init');
    return init(join(root, folder), invocation, new AbortController().signal);
  };
  /** What it wrote, once `run` has accepted the plan and actionlint the workflow. */
  const written = async (...args: string[]) => {
    const result = await run(args);
    await planFrom(join(root, planPath), emptySource, 'kind');
    const workflow = read(workflowPath);
    expect((await createLinter())(workflow, workflowPath)).toEqual([]);
    const { on, jobs } = parse(workflow);
    expect(on.pull_request.paths.slice(-2)).toEqual([planPath, workflowPath]);
    const filters: string[] = on.pull_request.paths.slice(0, -2);
    return { ...result, setup: parse(read(planPath)).setup, filters, steps: jobs.chaos.steps };
  };
  const refusal = async (...args: string[]) => {
    const error = await run(args).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UsageError);
    expect(existsSync(join(root, '.github'))).toBe(false);
    return String(error);
  };
  return { root, read, run, written, refusal };
}

test('writes a plan and a workflow for the one folder with Redis', async () => {
  const { written } = repository({ 'k8s/redis/redis.yaml': redis, 'k8s/web/web.yaml': app });
  const { found, setup, filters, steps, next } = await written();
  expect(found).toBe('manifests k8s/redis (StatefulSet store)');
  expect(setup).toEqual({ manifests: ['k8s/redis'] });
  expect(filters).toEqual(['k8s/redis/**']);
  expect(steps[1]).toEqual({
    id: 'chaos',
    uses: expect.stringMatching(/^org\/redis-k8s-chaos@v\d/),
    with: { plan: planPath },
  });
  expect(next).toContain(`Try it: redis-k8s-chaos run ${planPath}`);
});

const misindented = (text: string) => text.replace('  template:', '\ttemplate:');

test.each([
  ['a plain manifest', {}],
  ['a resource of a kustomization', { 'k8s/kustomization.yaml': 'resources: [store.yaml]' }],
])('names the line at which the only Redis cannot be parsed: %s', async (_, more) => {
  const { refusal } = repository({ 'k8s/store.yaml': misindented(redis), ...more });
  expect(await refusal()).toMatch(/cannot be parsed.*\n {2}k8s\/store\.yaml:5:/);
});

test('names an invalid manifest that it leaves out, but no template and no other YAML', async () => {
  const { written } = repository({
    'k8s/redis.yaml': redis,
    'k8s/beside.yaml': misindented(workload('beside', 'shop/web:1')),
    'k8s/template.yaml': `{{- if .Values.on }}\n${redis}{{- end }}\n`,
    'k8s/values.yaml': 'redis: [',
    'web/web.yaml': misindented(workload('web', 'shop/web:1')),
    'old/redis.yaml': misindented(redis),
  });
  const result = await written();
  expect(result.setup).toEqual({ manifests: ['k8s/redis.yaml'] });
  expect(initText(result).match(/\S+\.yaml:\d+/g)).toEqual([
    'k8s/beside.yaml:5',
    'old/redis.yaml:5',
  ]);
});

test('names the manifests one by one where their folder has other YAML', async () => {
  const files = { 'ops/redis.yaml': redis, 'ops/compose.yml': 'services: {}', 'ops/x.yml': ': [' };
  expect(await repository(files).written()).toMatchObject({
    setup: { manifests: ['ops/redis.yaml'] },
    filters: ['ops/redis.yaml'],
  });
});

test('takes the overlay and not its base, and watches both', async () => {
  const { written } = repository({
    'base/kustomization.yaml': 'resources: [objects/redis.yaml]',
    'base/objects/redis.yaml': redis,
    'prod/kustomization.yaml': 'resources: [../base/]\npatches: [{path: patch.yaml}]',
    'prod/patch.yaml': redis,
    'web/kustomization.yaml': 'resources: [web.yaml]',
    'web/web.yaml': app,
  });
  expect(await written()).toMatchObject({
    setup: { manifests: ['prod'] },
    filters: ['prod/**', 'base/**'],
  });
});

test('finds a chart by its templates, and not one that only connects to Redis', async () => {
  const { written } = repository({
    'charts/cache/Chart.yaml': chart('cache'),
    'charts/cache/templates/set.yaml': redis,
    'charts/web/Chart.yaml': chart('web'),
    'charts/web/values.yaml': 'url: redis://store:6379\n# image: redis:8\n',
    'charts/redis-exporter/Chart.yaml': chart('redis-exporter'),
  });
  expect((await written()).setup).toEqual({ chart: 'charts/cache' });
});

test('finds Redis as a dependency, and switches it on', async () => {
  const { written } = repository({
    'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: cache.enabled}]'),
    'shop/values.yaml': 'cache: {enabled: false}',
    'shop/charts/redis/Chart.yaml': chart('redis'),
  });
  expect(await written()).toMatchObject({
    found: 'chart shop (depends on the chart redis)',
    setup: { chart: 'shop', set: ['cache.enabled=true'] },
    filters: ['shop/**'],
  });
});

test("says that an operator's resource needs its operator", async () => {
  const resource = 'apiVersion: example.org/v1\nkind: RedisFailover\nmetadata: {name: store}\n';
  const { next } = await repository({ 'k8s/store.yaml': resource }).written();
  expect(next[0]).toContain('setup.steps');
});

test('lists several set-ups with their flags, and takes the one that is named', async () => {
  const { refusal, written } = repository({
    'a b/one.yaml': redis,
    'a b/two.yaml': workload('store', 'redis:7.4'),
    'chart/Chart.yaml': chart('valkey'),
    'prod.yaml': 'replicas: 3',
  });
  const message = await refusal();
  expect(message).toContain('found 3 Redis set-ups');
  expect(message).toContain("--manifests 'a b/two.yaml'");
  expect(message).toContain('--chart chart');
  expect(await written('--chart', './chart/', '-f', 'prod.yaml', '--action', './')).toMatchObject({
    setup: { chart: 'chart', values: ['prod.yaml'] },
    filters: ['chart/**', 'prod.yaml'],
    steps: [{}, { uses: './' }, {}],
  });
});

test('takes a remote chart and a glob as they are given', async () => {
  const remote = await repository({}).written('--chart=redis', '--repo=https://charts.invalid');
  expect(remote.setup).toEqual({ chart: 'redis', repo: 'https://charts.invalid' });
  expect(await repository({ 'k8s/a.yaml': redis }).written('--manifests=k8s/*.yaml')).toMatchObject(
    {
      setup: { manifests: ['k8s/*.yaml'] },
      filters: ['k8s/**'],
    },
  );
});

test.each([
  [[], 'name yours with --manifests PATH or --chart CHART'],
  [['--manifests', 'missing'], 'no such file'],
  [['--manifests', '..'], 'outside the repository'],
  [['--manifests', 'web.yaml', '--values', 'web.yaml'], 'values belong to a chart'],
  [['--chart', 'stable/redis'], '--repo URL'],
  [['--action', 'a b'], 'OWNER/REPO@REF'],
])('writes nothing for %j', async (args, message) => {
  expect(await repository({ 'web.yaml': app }).refusal(...args)).toContain(message);
});

test('leaves out ignored files, packages and report folders, and needs the root', async () => {
  const { root, run, written } = repository({
    '.gitignore': 'rendered/\n',
    '.k8s/redis.yaml': redis,
    'rendered/redis.yaml': redis,
    'node_modules/a/redis.yaml': redis,
    'report/.redis-k8s-chaos': '',
    'report/manifests.yaml': redis,
  });
  execFileSync('git', ['init', '--quiet'], { cwd: root });
  await expect(run([], '.k8s')).rejects.toThrow('run it in the root');
  expect((await written()).setup).toEqual({ manifests: ['.k8s'] });
});

test.each([planPath, workflowPath])('overwrites nothing when %s exists', async (path) => {
  const { root, run, read } = repository({ 'k8s/redis.yaml': redis, [path]: 'mine' });
  await expect(run()).rejects.toThrow(`${path} exists`);
  expect(read(path)).toBe('mine');
  expect([planPath, workflowPath].filter((one) => existsSync(join(root, one)))).toEqual([path]);
});

test('does not write through a link', async () => {
  const { root, run } = repository({ 'k8s/redis.yaml': redis });
  symlinkSync('k8s', join(root, '.github'));
  await expect(run()).rejects.toThrow('.github is not a folder');
});

test.each([
  // biome-ignore lint/suspicious/noTemplateCurlyInString: a workflow expression
  ['${{ github.sha }}', '*github.sha*/**'],
  ["!a [b] $(c) 'd': #e", '*a*b*c*d*e/**'],
  ['true', 'true/**'],
])('a folder named %s stays text', async (name, filter) => {
  const { setup, filters, steps } = await repository({ [`${name}/redis.yaml`]: redis }).written();
  expect(setup).toEqual({ manifests: [name] });
  expect(filters).toEqual([filter]);
  expect(steps[1].with).toEqual({ plan: planPath });
});

test('a name is never read as a flag or as two paths', async () => {
  const { setup } = await repository({ '-/redis.yaml': redis }).written();
  expect(setup).toEqual({ manifests: ['./-'] });
  expect(await repository({ 'a\nb/redis.yaml': redis }).refusal()).toContain('line break');
});

test('manifests in UTF-16, as PowerShell saves them, are found', async () => {
  const saved = Buffer.from(`\ufeff${redis.replaceAll('\n', '\r\n')}`, 'utf16le');
  const { found } = await repository({ 'k8s/redis.yaml': saved }).written();
  expect(found).toBe('manifests k8s (StatefulSet store)');
});
