import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { agentPrompt, otherWays } from '../../../src/init/other-ways.ts';
import { planPath, snapshotPath, snapshotPlanPath } from '../../../src/init/plan/plan-file.ts';
import { pasteCommand, printedWays, toolFunction } from '../../support/printed-ways.ts';
import { root as project } from '../../support/tool-program.ts';
import { folderWith, object, service, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

const { PATH } = process.env;
const lone = workload('kv') + service('kv');
const needsCertificate = workload(
  'kv',
  'image: redis:8.0\nenv: [{name: REDIS_CERT, valueFrom: {secretKeyRef: {name: tls, key: tls.crt}}}]',
);
const ownChart = { 'a/Chart.yaml': chart('redis'), 'a/templates/kv.yaml': lone };
const helm = (script: string) => ({ helm: `#!/bin/sh\n${script}\n` });

test.each([
  ['Ansible', { 'site.yml': '- helm:\n    chart_ref: shelf/redis' }],
  ['a script', { 'up.sh': 'helm install kv oci://charts.invalid/redis' }],
  [
    'an ApplicationSet',
    { 'redis.yaml': object('ApplicationSet', 'redis', '', 'argoproj.io/v1alpha1') },
  ],
  ['nothing', { 'README.md': '' }],
])('ends with the two ways when it finds %s', async (_, files) => {
  const output = await repository(files).refusal();
  expect(output).toContain(agentPrompt());
  expect(printedWays(output).export('shop')).toContain('init --live --namespace shop');
});

test.each([
  ['refused', { 'k8s/kv.yaml': needsCertificate }, {}],
  [
    'refused',
    { 'k8s/kv.yaml': object('RedisFailover', 'kv', 'spec: {}', 'databases.spotahome.com/v1') },
    {},
  ],
  ['unchecked', ownChart, {}],
  ['refused', ownChart, helm('echo "Error: broken template" >&2; exit 1')],
  ['accepted', { 'k8s/kv.yaml': lone, 'up.sh': 'helm install b oci://charts.invalid/redis' }, {}],
])('ends with the two ways after a plan that is %s (%#)', async (status, files, programs) => {
  const result = await repository(files, programs).written();
  expect(result).toMatchObject({ otherWays, agentPrompt: agentPrompt() });
  expect(result.output).toContain(agentPrompt());
  expect(printedWays(result.output).export('shop')).toContain('init --live --namespace shop');
  if (!('helm' in programs) && status !== 'unchecked') expect(result.status).toBe(status);
});

test('prints no other way for a Redis that it has rendered', async () => {
  expect((await repository({ 'k8s/kv.yaml': lone }).written()).output).not.toMatch(
    /--snapshot|SKILL/,
  );
});

const dragonfly = workload('cache', 'image: docker.dragonflydb.io/dragonflydb/dragonfly:v1.30.0');

test.each([
  ['another folder', { 'k8s/kv.yaml': lone, 'other/cache.yaml': dragonfly }],
  ["the plan's file", { 'kv.yaml': lone + dragonfly }],
  ['a script', { 'k8s/kv.yaml': lone, 'up.sh': 'helm install b oci://charts.invalid/keydb' }],
])('names another product in %s, and does not doubt a complete plan for it', async (_, files) => {
  const result = await repository(files).written();
  expect(result).toMatchObject({ status: 'accepted', otherWays: [] });
  expect(result.output).toMatch(/(Dragonfly|KeyDB) is not supported/);
  expect(result.output).not.toContain('To test what production runs');
});

test('offers no other way where it finds only another product', async () => {
  const output = await repository({ 'k8s/cache.yaml': dragonfly }).refusal();
  expect(output).toContain('Dragonfly is not supported');
  expect(output).not.toContain(agentPrompt());
});

test('still offers them for an unread Redis beside another product', async () => {
  const unread = { 'up.sh': 'helm install b oci://charts.invalid/redis' };
  const files = { 'k8s/kv.yaml': lone, 'other/cache.yaml': dragonfly, ...unread };
  expect((await repository(files).written()).otherWays).toEqual(otherWays);
});

test.skipIf(spawnSync('helm', ['version']).status !== 0)(
  "offers them for a chart's defaults, and its own rendering works beside that plan",
  async () => {
    const root = folderWith({ ...ownChart, 'prod.yaml': 'a: 1' });
    const ways = printedWays(await pasteCommand('redis-k8s-chaos init', root));
    const printed = await pasteCommand(ways.rendering('helm template a -f prod.yaml'), root);
    expect(printed).toContain(`Checked: plan accepts ${snapshotPlanPath}`);
    const withValues = 'rm -r .github; redis-k8s-chaos init --chart a --values prod.yaml';
    expect(await pasteCommand(withValues, root)).not.toContain('--snapshot');
  },
);

test('the manual has both commands', () => {
  const manual = readFileSync(join(project, 'docs', 'test-your-redis.md'), 'utf8');
  for (const command of otherWays) expect(manual).toContain(command.replace('NAMESPACE', 'shop'));
});

describe('--snapshot', () => {
  const input = (text: string) => join(folderWith({ 'all.yaml': text }), 'all.yaml');

  test('writes a plan and its objects, and no required check then or later', async () => {
    const { root, run, read } = repository({});
    const server = workload(
      'kv',
      'image: redis:8.0\nargs: [--requirepass, Xk29fLq0Zp, --appendonly, "yes"]',
    );
    const result = await run(['--snapshot', input(server + service('kv'))]);
    expect(result.written).toEqual([snapshotPlanPath, snapshotPath]);
    expect(result.plans).toMatchObject([{ status: 'accepted' }]);
    expect(result.plans[0]?.notes).toContain('stand-in: StatefulSet kv: main.args');
    expect(read(snapshotPath)).toMatch(
      /# - StatefulSet kv: main.args\n.*made-up-password-1.*"yes"/s,
    );
    await expect(run([])).rejects.toThrow('found no manifests');
    await expect(run(['--manifests', snapshotPath])).rejects.toThrow('is a snapshot');
    await expect(run(['--snapshot', input(lone)])).rejects.toThrow('never overwritten');
    expect(existsSync(join(root, '.github', 'workflows'))).toBe(false);
  });

  test('lists several set-ups, each with a selector that works', async () => {
    const { run, refusal, read } = repository({});
    const flags = ['--snapshot', input(lone + workload('jobs') + service('jobs'))];
    const [, selector = ''] = /--selector (\S*jobs)/.exec(await refusal(...flags)) ?? [];
    await run([...flags, '--selector', selector]);
    expect(read(snapshotPath)).not.toContain('kv');
  });

  test('names the committed file when something is missing', async () => {
    const { plans } = await repository({}).run(['--snapshot', input(needsCertificate)]);
    expect(plans[0]?.problem).toContain(`--manifests ${snapshotPath}`);
  });

  test.each([['--all'], ['--chart', 'a'], ['--action', './a']])('refuses %s', async (...flags) => {
    expect(await repository({}).refusal('--snapshot', input(lone), ...flags)).toContain(
      '--snapshot',
    );
  });
});

describe.skipIf(spawnSync('script', ['--version']).status !== 0)('the question', () => {
  const claim = 'volumes: [{name: data, persistentVolumeClaim: {claimName: kv}}]';
  const withClaim = workload(
    'kv',
    'image: redis:8.0\nvolumeMounts: [{name: data, mountPath: /data}]',
    claim,
  );

  function typed(answer: string, manifests: string, command: string, path = planPath) {
    const cwd = folderWith({ 'k8s/kv.yaml': manifests });
    const { stdout } = spawnSync('script', ['-qec', `${toolFunction()}; ${command}`, '/dev/null'], {
      cwd,
      input: answer,
      encoding: 'utf8',
      env: { ...process.env, PATH, SHELL: '/bin/bash' },
      timeout: 100_000,
    });
    const plan = parse(readFileSync(join(cwd, path), 'utf8'));
    return { isAsked: stdout.includes('disposable, as in a cache?'), loss: plan.assert?.loss };
  }

  test.each([
    ['y\n', 'any'],
    ['maybe\nno\n', 'window'],
    ['\n', undefined],
  ])('writes the answer %j into the plan', (answer, loss) => {
    expect(typed(answer, lone, 'redis-k8s-chaos init')).toEqual({ isAsked: true, loss });
  });

  test('is asked while a pipe brings the snapshot', () => {
    const command = 'cat k8s/kv.yaml | redis-k8s-chaos init --snapshot -';
    expect(typed('y\n', lone, command, snapshotPlanPath)).toEqual({ isAsked: true, loss: 'any' });
  });

  test.each([
    ['without a terminal', lone, 'echo y | redis-k8s-chaos init | cat'],
    ['about a server with a claim', withClaim, 'redis-k8s-chaos init'],
  ])('is not asked %s', (_, manifests, command) => {
    expect(typed('y\n', manifests, command)).toEqual({ isAsked: false, loss: undefined });
  });
});
