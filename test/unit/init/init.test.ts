import { execFileSync } from 'node:child_process';
import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { planPath } from '../../../src/init/plan/plan-file.ts';
import { nightlyPath, requiredCheck, workflowPath } from '../../../src/init/workflow-file.ts';
import { toolRepository } from '../../../src/model/repository.ts';
import { toolVersion } from '../../../src/platform/tool-version.ts';
import { service } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

const workload = (name: string, image: string) =>
  `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: main, image: '${image}'}]
  selector: {matchLabels: {app: ${name}}}
`;
const redis = workload('store', 'redis:8.0') + service('store');
const app = `${workload('web', 'shop/web:1')}# connects to redis\n`;

test('writes a plan and a workflow for the one folder with Redis', async () => {
  const { written } = repository({ 'k8s/redis/redis.yaml': redis, 'k8s/web/web.yaml': app });
  const { found, setup, status, jobs, next } = await written();
  expect(found).toBe('manifests k8s/redis (StatefulSet store)');
  expect(setup).toEqual({ manifests: ['k8s/redis'], onlyRedis: true });
  expect(status).toBe('accepted');
  expect(jobs.plan.steps[2]).toMatchObject({
    id: 'chaos',
    uses: `${toolRepository}@v${toolVersion}`,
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

test('names an invalid manifest or values file of Redis, but no template and no other YAML', async () => {
  const { written } = repository({
    'k8s/redis.yaml': redis,
    'k8s/beside.yaml': misindented(workload('beside', 'shop/web:1')),
    'k8s/template.yaml': `{{- if .Values.on }}\n${redis}{{- end }}\n`,
    'k8s/values.yaml': 'redis: [',
    'web/web.yaml': misindented(workload('web', 'shop/web:1')),
    'old/redis.yaml': misindented(redis),
  });
  const result = await written();
  expect(result.setup).toEqual({
    manifests: ['k8s/!(beside.yaml|template.yaml|values.yaml)'],
    onlyRedis: true,
  });
  expect(result.output.match(/\S+\.yaml:\d+/g)).toEqual([
    'k8s/beside.yaml:5',
    'k8s/values.yaml:1',
    'old/redis.yaml:5',
  ]);
});

test('excludes only the YAML of a folder that a run cannot leave out', async () => {
  const files = { 'ops/redis.yaml': redis, 'ops/compose.yml': 'services: {}', 'ops/x.yml': ': [' };
  expect(await repository(files).written()).toMatchObject({
    setup: { manifests: ['ops/!(x.yml)'] },
  });
});

test('takes the overlay and not its base', async () => {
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
  expect((await written()).setup).toEqual({ chart: 'charts/cache', onlyRedis: true });
});

test('finds Redis as a dependency, and switches it on with the flag that it prints', async () => {
  const { written, refusal } = repository({
    'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: cache.enabled}]'),
    'shop/values.yaml': 'cache: {enabled: false}',
    'shop/charts/redis/Chart.yaml': chart('redis'),
  });
  expect(await refusal()).toContain('  --chart shop --set cache.enabled=true  #');
  expect(await written('--chart', 'shop', '--set', 'cache.enabled=true')).toMatchObject({
    output: expect.stringContaining('off by default, on with cache.enabled=true'),
    setup: { chart: 'shop', set: ['cache.enabled=true'] },
  });
});

test("says that an operator's resource needs its operator", async () => {
  const resource = 'apiVersion: example.org/v1\nkind: RedisFailover\nmetadata: {name: store}\n';
  const { status, problem } = await repository({ 'k8s/store.yaml': resource }).written();
  expect(status).toBe('refused');
  expect(problem).toMatch(/RedisFailover store .* until its operator runs.*setup\.steps/);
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
    jobs: { plan: { steps: [{}, {}, { uses: './' }] } },
  });
});

test('takes a remote chart and a glob as they are given', async () => {
  const remote = await repository({}).written('--chart=redis', '--repo=https://charts.invalid');
  expect(remote.setup).toEqual({ chart: 'redis', repo: 'https://charts.invalid', onlyRedis: true });
  expect(await repository({ 'k8s/a.yaml': redis }).written('--manifests=k8s/*.yaml')).toMatchObject(
    {
      setup: { manifests: ['k8s/*.yaml'] },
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
  expect((await written()).setup).toEqual({ manifests: ['.k8s'], onlyRedis: true });
});

test('keeps a nightly that exists, and writes the rest', async () => {
  const { run, read } = repository({ 'k8s/redis.yaml': redis, [nightlyPath]: 'mine' });
  const { written, next } = await run();
  expect(written).toEqual([planPath, workflowPath]);
  expect(next).toContainEqual(expect.stringContaining(`${nightlyPath} exists and was left`));
  expect(next).toContainEqual(expect.stringContaining('Add report/ to .gitignore'));
  expect(read(nightlyPath)).toBe('mine');
});

test.each([planPath, workflowPath])('overwrites nothing when %s exists', async (path) => {
  const { root, run, read } = repository({ 'k8s/redis.yaml': redis, [path]: 'mine' });
  await expect(run()).rejects.toThrow(`${path} exists`);
  expect(read(path)).toBe('mine');
  expect(
    [planPath, workflowPath, nightlyPath].filter((one) => existsSync(join(root, one))),
  ).toEqual([path]);
});

test('does not write through a link', async () => {
  const { root, run } = repository({ 'k8s/redis.yaml': redis });
  symlinkSync('k8s', join(root, '.github'));
  await expect(run()).rejects.toThrow('.github is not a folder');
});

test.each([
  // biome-ignore lint/suspicious/noTemplateCurlyInString: a workflow expression
  '${{ github.sha }}',
  "!a [b] $(c) 'd': #e",
  'true',
])('a folder named %s stays text', async (name) => {
  const { setup, status, jobs } = await repository({ [`${name}/redis.yaml`]: redis }).written();
  expect(setup).toEqual({ manifests: [name], onlyRedis: true });
  expect(status).toBe('accepted');
  expect(jobs.plan.steps[2].with.plan).toBe(planPath);
});

test('a name is never read as a flag or as two paths', async () => {
  const { setup } = await repository({ '-/redis.yaml': redis }).written();
  expect(setup).toEqual({ manifests: ['./-'], onlyRedis: true });
  expect(await repository({ 'a\nb/redis.yaml': redis }).refusal()).toContain('line break');
});

test('manifests in UTF-16, as PowerShell saves them, are found', async () => {
  const saved = Buffer.from(`\ufeff${redis.replaceAll('\n', '\r\n')}`, 'utf16le');
  const { root, written } = repository({ 'k8s/redis.yaml': '' });
  writeFileSync(join(root, 'k8s/redis.yaml'), saved);
  const { found } = await written();
  expect(found).toBe('manifests k8s (StatefulSet store)');
});

const stages = {
  'dev/redis.yaml': workload('store', 'redis:7.4') + service('store'),
  'prod/redis.yaml': redis,
};

test('lists production first', async () => {
  expect(await repository(stages).refusal()).toMatch(
    /--all.*\n {2}--manifests prod .*\n {2}--manifests dev /,
  );
});

test('--all writes a plan for each set-up, and one workflow that runs them', async () => {
  const { written, read, root } = repository(stages);
  const { plans, jobs } = await written('--all');
  expect(plans.map(({ path }) => parse(read(path)).setup.manifests)).toEqual([['prod'], ['dev']]);
  expect(jobs[requiredCheck].needs.map((id) => jobs[id].steps.at(-2).with.plan)).toEqual(
    plans.map(({ path }) => path),
  );
  expect(existsSync(join(root, planPath))).toBe(false);
});

test.each([
  [[], 6, true],
  [['--single-job'], 1, false],
])('init %j writes %d jobs, and names the cost of several', async (flags, count, namesCost) => {
  const { jobs, output } = await repository({ 'k8s/redis.yaml': redis }).written(...flags);
  expect([Object.keys(jobs).length, output.includes('four deployments')]).toEqual([
    count,
    namesCost,
  ]);
});

test('--all writes nothing when one of its plans exists', async () => {
  const { plans } = await repository(stages).written('--all');
  const [first = '', second = ''] = plans.map(({ path }) => path);
  const { root, run, read } = repository({ ...stages, [second]: 'mine' });
  await expect(run(['--all'])).rejects.toThrow(`${second} exists`);
  expect(read(second)).toBe('mine');
  expect([first, workflowPath].filter((one) => existsSync(join(root, one)))).toEqual([]);
});

test('set-ups in one file are listed with selectors, and a selector chooses one', async () => {
  const { refusal, written } = repository({
    'k8s/all.yaml': `${redis}---\n${workload('queue', 'redis:7.4')}${service('queue')}`,
  });
  expect((await refusal()).match(/--selector \S+/g)?.sort()).toEqual([
    '--selector app=queue',
    '--selector app=store',
  ]);
  const { setup, status, output } = await written('--selector', 'app=queue');
  expect([setup.selector, status]).toEqual(['app=queue', 'accepted']);
  expect(output).toContain('leaves out StatefulSet store');
});
