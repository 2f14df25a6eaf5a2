import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { snapshotPath } from '../../../src/init/plan/plan-file.ts';
import { nightlyPath, workflowPath } from '../../../src/init/workflow-file.ts';
import { openWorkspace, runTool } from '../../support/run-tool.ts';
import { type Files, folderWith, service, workload } from '../cli/searched-repository.ts';
import { manifestText } from '../lint/build.ts';

const redis = workload('kv') + service('kv');

async function init(plan: string, files: Files = {}, args = ['ci/plan.yaml']) {
  const dir = folderWith({ 'k8s/kv.yaml': redis, 'ci/plan.yaml': plan, ...files });
  const workspace = openWorkspace();
  onTestFinished(() => workspace[Symbol.dispose]());
  const result = await runTool({ ...workspace, dir }, ['init', ...args]);
  const read = (path: string) =>
    existsSync(join(dir, path)) ? readFileSync(join(dir, path), 'utf8') : null;
  return { ...result, read };
}

const plain = 'setup: {manifests: k8s}';

test('writes the two workflows for a plan, and leaves the plan as it is', async () => {
  const { exitCode, stdout, read } = await init(plain, {}, ['./ci/plan.yaml']);
  expect(exitCode).toBe(0);
  expect(stdout).toContain('Checked: plan accepts ci/plan.yaml.');
  for (const path of [workflowPath, nightlyPath]) {
    expect(read(path)).toContain('plan: ci/plan.yaml');
    expect(read(path)).not.toContain('setup.render');
  }
  expect(read('ci/plan.yaml')).toBe(plain);
});

const spread = (replicas) => ({
  replicas,
  conf: ['cluster-enabled yes', 'save ""'],
  pod: {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
    ],
  },
});

test.each([
  ['a claim', {}, '', {}],
  ['three spread pods', spread(3), '', { nodes: 4 }],
  ['nine spread pods', spread(9), '', { nodes: 7 }],
  ['enough nodes', spread(3), 'provider: {nodes: 5}', {}],
  ['pods that nothing spreads', { ...spread(6), pod: {} }, '', {}],
])('the nightly of a plan with %s gets the inputs that it lacks', async (_, parts, more, added) => {
  const files = { 'k8s/kv.yaml': `${manifestText(parts)}---\n${service('redis')}` };
  const { read, stderr } = await init(`${plain}\n${more}`, files);
  expect(read(nightlyPath), stderr).not.toBeNull();
  const { strategy, steps } = parse(read(nightlyPath)).jobs.suite;
  expect(strategy.matrix.include).toEqual([{ name: 'redis', plan: 'ci/plan.yaml', ...added }]);
  for (const name of Object.keys(added)) expect(steps[1].with[name]).toContain(`matrix.${name}`);
  expect(read(workflowPath)).not.toMatch(/claims|nodes/);
});

test("names the plan's own report folder for .gitignore", async () => {
  const { stdout } = await init(`${plain}\nreportDir: ./out/chaos`);
  expect(stdout).toContain('Add out/chaos/ to .gitignore');
  expect(stdout).not.toContain('left as it is');
});

test('never overwrites a workflow', async () => {
  const refused = await init(plain, { [workflowPath]: 'mine' });
  expect(refused.stderr).toContain('never overwritten');
  expect([refused.read(workflowPath), refused.read(nightlyPath)]).toEqual(['mine', null]);
  const kept = await init(plain, { [nightlyPath]: 'mine' });
  expect([kept.exitCode, kept.read(nightlyPath)]).toEqual([0, 'mine']);
});

test('fetches a submodule below a watched glob', async () => {
  const { read } = await init(
    'setup: {render: {command: cat k8s/kv.yaml, watch: ["k8s/**"]}, assumes: []}',
    { '.gitmodules': '[submodule "a"]\npath = k8s/vendor' },
    ['ci/plan.yaml', '--run-render'],
  );
  expect(read(workflowPath)).toContain('submodules: recursive');
});

test.each([
  ['must be a file in this repository', plain, ['../plan.yaml']],
  ['give only --action', plain, ['ci/plan.yaml', '--manifests', 'k8s']],
  ['for a plan that you wrote', plain, ['--run-render']],
  ['names no Redis of yours', 'setup: {}', undefined],
  ['no workflow can read', 'setup: {manifests: /srv/k8s}', undefined],
  ['is a snapshot', `setup: {manifests: ${snapshotPath}}`, undefined],
  ['no credentials', `${plain}\nprovider: {name: kubeconfig}`, undefined],
  ['broken.yaml:', 'setup: {manifests: broken.yaml}', undefined],
])('refuses and writes nothing: %s', async (message, plan, args) => {
  const files = { [snapshotPath]: redis, 'broken.yaml': 'kind: [' };
  const { exitCode, stderr, read } = await init(plan, files, args);
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining(message)]);
  expect([read(workflowPath), read(nightlyPath)]).toEqual([null, null]);
});

test('a restore drill gets the check of pull requests, and a nightly with the suite and the drill', async () => {
  const { exitCode, read } = await init(`${plain}\nassert: {restoreLoss: 1h}`);
  expect(exitCode).toBe(0);
  expect(read(workflowPath)).toContain('ci/plan.yaml');
  const { strategy, steps } = parse(read(nightlyPath) ?? '').jobs.suite;
  expect(strategy.matrix.include).toEqual([
    { name: 'redis', plan: 'ci/plan.yaml' },
    { name: 'redis-drill', plan: 'ci/plan.yaml', drill: true },
  ]);
  expect(steps[1].with.suite).toBe(`\${{ !matrix.drill }}`);
});
