import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { valueArguments } from '../../../../src/kube/helm/chart-values.ts';
import { schemaFlags } from '../../../../src/kube/helm/schema-references.ts';
import { lint } from '../../../../src/lint/lint.ts';
import { writeSarif } from '../../../../src/lint/sarif.ts';
import { emptySource } from '../../../../src/plan/plan-source.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { commandPaths } from '../../../../src/platform/own-checkout.ts';
import { planFrom, readPlan } from '../../../../src/source/plan-from.ts';
import {
  chartReferences,
  guardReferences,
  manifestReferences,
} from '../../../../src/source/render/outside-references.ts';
import { openWorkspace } from '../../../support/run-tool.ts';

/**
 * Goal: on an event with secrets, a fork gets nothing beyond its checkout, and all else works as before.
 * Method: one commit beside a mock job's files, judged as a fork's, as an own one, and without secrets.
 * Remote addresses are only judged, and never handed to a program.
 */

const pod =
  '{apiVersion: v1, kind: Pod, metadata: {name: kv}, spec: {containers: [{name: redis, image: "redis:8"}]}}';
const chart = (name: string, rest = '') => `{apiVersion: v2, name: ${name}, version: 1.0.0${rest}}`;
/** A text that begins with `->` makes a link. */
type Files = Readonly<Record<string, string>>;
const usual: Files = {
  '../job/token': 'made-up',
  '../job/redis.yaml': pod,
  '../job/base/kustomization.yaml': 'resources: []',
  '../job/chart/Chart.yaml': chart('job'),
  '../job/chart/templates/redis.yaml': pod,
  'k8s/redis.yaml': pod,
  'values.yaml': '{}',
  'chart/Chart.yaml': chart('kv'),
  'chart/templates/redis.yaml': pod,
  out: '->../job',
  in: '->k8s',
};
const { signal } = new AbortController();
const hasHelm = (await findOnPath('helm', process.env)) !== null;
const hasKustomize = (await findOnPath('kustomize', process.env)) !== null;
const refusal = /On pull_request_target, .* is at another commit/;

function commit(folder: string): string {
  const git = (line: string) =>
    execFileSync('git', `-c user.name=a -c user.email=a@example.org ${line}`.split(' '), {
      cwd: folder,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  return ['init', 'add .', 'commit -m head', 'rev-parse HEAD'].map(git).at(-1) ?? '';
}

/** @returns what starts the job anew, for a pull request of that owner */
function openJob(files: Files, checkouts = ['.']) {
  const [workspace, before] = [openWorkspace(), process.cwd()];
  onTestFinished(() => {
    process.chdir(before);
    vi.unstubAllEnvs();
    workspace[Symbol.dispose]();
  });
  for (const [name, text] of Object.entries({ ...usual, ...files })) {
    const path = join(workspace.dir, 'repo', name);
    mkdirSync(dirname(path), { recursive: true });
    if (text.startsWith('->')) symlinkSync(text.slice(2), path);
    else writeFileSync(path, text);
  }
  process.chdir(join(workspace.dir, 'repo'));
  const [sha] = checkouts.map(commit);
  return (owner: 'fork' | 'own', event = 'pull_request_target') => {
    const head = { sha, repo: { full_name: `${owner}/shop` } };
    writeFileSync('../event.json', JSON.stringify({ pull_request: { head } }));
    vi.stubEnv('GITHUB_EVENT_NAME', event);
    vi.stubEnv('GITHUB_EVENT_PATH', join(workspace.dir, 'event.json'));
    vi.stubEnv('GITHUB_REPOSITORY', 'own/shop');
    vi.stubEnv('XDG_CACHE_HOME', join(workspace.dir, 'cache'));
    vi.stubEnv('REDIS_K8S_CHAOS_OWN_PATHS', '[]');
    commandPaths.plans.clear();
  };
}

async function expectOnlyForkRefused(files: Files, work: () => Promise<unknown>, why = '') {
  const start = openJob(files);
  start('fork');
  const said = String(await work().catch((error: unknown) => error));
  expect(said).toMatch(refusal);
  expect(said).toContain(why);
  for (const allow of [
    () => start('own'),
    () => start('fork', 'pull_request'),
    () => start('fork', ''),
  ]) {
    allow();
    await work();
  }
}

const lintWith = (values: PlanValues) => lint(null, { values, origins: {} }, signal, 'kind');

describe("a plan's fields", () => {
  const outside = 'leads outside the checkout';
  test.each([
    ['setup: {setFile: ["a=values.yaml,b=../job/token"]}', `setup.setFile ${outside}`],
    ['setup: {setFile: [a=out/token]}', outside],
    ['setup: {setFile: [a=out/../job/token]}', outside],
    ['setup: {setFile: [a=.git/config]}', outside],
    ['setup: {values: [../job/token]}', outside],
    ['setup: {values: ["http://charts.invalid/values.yaml"]}', outside],
    ['setup: {values: ["values.yaml\\r"]}', outside],
    ['setup: {manifests: [k8s, ../job]}', outside],
    ['setup: {manifests: "{..,k8s}/job/*.yaml"}', outside],
    ['setup: {manifests: "{k8s,out}/*.yaml"}', outside],
    ['setup: {chart: ../job/chart}', outside],
    ['setup: {chart: out/chart}', outside],
    ['setup: {repo: "file://../job"}', outside],
    ['setup: {tls: "file:../job/token"}', outside],
    ['setup: {tlsClient: "file:values.yaml,../job/token"}', outside],
    ['setup: {steps: [{manifests: ../job}]}', `setup.steps ${outside}`],
    ['setup: {steps: [{chart: chart, setFile: [a=../job/token]}]}', outside],
    ['faults: {toSteps: [{chart: chart, values: [../job/token]}]}', outside],
    ['faults: {toManifests: ../job}', outside],
    ['faults: {toChart: ../job/chart}', outside],
    ['faults: {toValues: [../job/token]}', outside],
    ['provider: {podPatch: ../job/token}', outside],
    ['reportDir: ../job/new', outside],
    ['reportDir: out/new', outside],
    ['setup: {auth: "env:MOCK"}', 'reads a variable'],
    ['setup: {sentinelAuth: "env:MOCK"}', 'reads a variable'],
    ['setup: {render: {command: a, watch: [k8s]}}', 'starts a program'],
    ['setup: {steps: [{command: a}]}', 'starts a program'],
    ['setup: {images: [redis=./server]}', 'starts a program'],
    ['setup: {chart: "s3://bucket.invalid/redis.tgz"}', 'starts a program'],
    ['provider: {kubeconfig: values.yaml}', 'starts a program'],
    ['provider: {nodeImage: fork/node}', 'starts a program'],
    ['provider: {kindVersion: v0.30.0/../other}', 'starts a program'],
    ['provider: {name: kubeconfig}', 'reaches another host'],
    ['provider: {confine: false}', 'reaches another host'],
    ['setup: {existing: true}', 'reaches another host'],
  ])("only a fork's plan is refused for %s", (text, why) =>
    expectOnlyForkRefused({ 'plan.yaml': text }, () => readPlan('plan.yaml'), why),
  );

  test.each([
    'setup: {manifests: [in, "k8s/*.yaml", chart/../k8s, "-"], auth: "secret:a/b", tls: "file:values.yaml"}',
    'setup: {chart: chart, values: [values.yaml], setFile: [a=values.yaml], set: [a=../b]}',
    'setup: {chart: redis, repo: "https://charts.invalid", steps: [{chart: "oci://charts.invalid/a"}]}',
    'provider: {name: kind, confine: true, nodeImage: "kindest/node:v1.34.0", kindVersion: v0.30.0}',
    'setup: {images: [redis=valkey/valkey], existing: false}\nreportDir: new/report',
    'probes: ["http://web/", "deployment/web: true"]\nworkload: {clients: [ioredis, {name: jedis, options: {}}]}',
    'faults: {steps: [{fault: process-kill, pause: 1s}]}',
  ])('a fork may have %s', async (text) => {
    openJob({ 'plan.yaml': text })('fork');
    expect((await readPlan('plan.yaml')).values).not.toEqual({});
  });

  test("a fork in a subfolder gets nothing of the workspace's checkout", async () => {
    const files = {
      'pr/own.yaml': 'setup: {chart: bitnami/redis, values: [pr/own.yaml]}',
      'pr/other.yaml': 'setup: {values: [values.yaml]}',
    };
    openJob(files, ['pr', '.'])('fork');
    await readPlan('pr/own.yaml');
    await expect(readPlan('pr/other.yaml')).rejects.toThrow(refusal);
  });
});

describe("the workflow's own paths", () => {
  test('may lead outside', async () => {
    openJob({})('fork');
    expect(await lintWith({ manifests: '../job/redis.yaml' })).toHaveProperty('findings');
  });

  test.each<[string, Files, () => Promise<unknown>]>([
    [
      'a folder',
      { 'k8s/z.yaml': '->../../job/other.yaml', '../job/other.yaml': pod.replace('kv', 'b') },
      () => lintWith({ manifests: 'k8s' }),
    ],
    [
      'a values file',
      { 'own.yaml': '->../job/token' },
      () =>
        planFrom(null, { values: { chart: 'chart', values: ['own.yaml'] }, origins: {} }, 'kind'),
    ],
    [
      'the plan',
      { 'plan.yaml': '->../job/plan.yaml', '../job/plan.yaml': 'seed: 1' },
      () => readPlan('plan.yaml'),
    ],
    [
      'the default report folder',
      { report: '->../job' },
      () => planFrom(null, emptySource, 'kind'),
    ],
  ])("but not through a fork's link in %s", (_, files, work) => expectOnlyForkRefused(files, work));

  test("the SARIF file is not written through a fork's link", async () => {
    openJob({})('fork');
    const result = await lintWith({ manifests: 'k8s' });
    await expect(writeSarif('out/a.sarif', result)).rejects.toThrow(refusal);
    expect(existsSync('../job/a.sarif')).toBe(false);
    await writeSarif('../job/a.sarif', result);
    expect(existsSync('../job/a.sarif')).toBe(true);
  });
});

describe('kustomizations', () => {
  const plugin = '{apiVersion: builtin, kind: PatchTransformer, path: "https://files.invalid/a"}';
  const walk = () => guardReferences('app', manifestReferences('app', new Set()));
  test.each([
    'resources: [../../job/base]',
    'components: [../out/base]',
    'resources: [../deeper]',
    'resources: ["file://../../job"]',
    'resources: ["https://git.invalid/a/b"]',
    'resources: ["git@git.invalid:a/b"]',
    'bases: [github.com/a/b]',
    'patches: [{path: "https://files.invalid/a"}]',
    'configMapGenerator: [{name: a, files: ["a=http://files.invalid/a"]}]',
    'helmCharts: [{name: a, valuesFile: "https://files.invalid/a"}]',
    '{helmGlobals: {chartHome: ../../job}, helmCharts: [{name: chart}]}',
    'transformers: [plugin.yaml]',
    `transformers: ['${plugin}']`,
    'transformers: [../k8s]',
  ])("only a fork's is refused for %s", (text) => {
    const others = {
      'app/plugin.yaml': plugin,
      'deeper/kustomization.yaml': 'resources: [../../job/base]',
    };
    return expectOnlyForkRefused({ 'app/kustomization.yaml': text, ...others }, walk);
  });

  test.each([
    'helmCharts: [{name: redis, repo: "https://charts.invalid", version: 1.0.0}]',
    'commonAnnotations: {docs: "https://docs.invalid"}',
    'configMapGenerator: [{name: a, literals: ["URL=https://web.invalid"]}]',
    'transformers: ["apiVersion: builtin\\nkind: LabelTransformer"]',
  ])('a fork may have %s', async (text) => {
    openJob({ 'app/kustomization.yaml': text })('fork');
    await expect(walk()).resolves.toBeUndefined();
  });

  test('the guard comes before the build', async () => {
    openJob({ 'app/kustomization.yaml': 'resources: [../../job/base]' })('fork');
    await expect(lintWith({ manifests: 'app' })).rejects.toThrow(refusal);
  });

  test
    .skipIf(!hasKustomize)
    .each([
      'configMapGenerator: [{name: a, files: [../../job/token]}]',
      'secretGenerator: [{name: a, envs: [link]}]',
      'patches: [{path: ../out/redis.yaml}]',
    ])('no build reads the file of %s', async (text) => {
    openJob({ 'app/kustomization.yaml': text, 'app/link': '->../../job/token' })('fork');
    await expect(lintWith({ manifests: 'app' })).rejects.toThrow('leads outside');
  });

  test.skipIf(!hasKustomize)("a fork's overlay is built", async () => {
    const base = { 'k8s/kustomization.yaml': 'resources: [redis.yaml]' };
    openJob({ 'app/kustomization.yaml': 'resources: [../k8s]', ...base })('fork');
    expect(await lintWith({ manifests: 'app' })).toHaveProperty('findings');
  });
});

describe('charts', () => {
  const dependency = (path: string) =>
    chart('kv', `, dependencies: [{name: job, version: 1.0.0, repository: "file://${path}"}]`);
  const release = (path: string) => `releases:\n  - {name: kv, chart: "${path}"}\n`;
  test.each<[string, Files]>([
    ['chart', { 'chart/note': '->../../job/token' }],
    ['chart', { 'chart/Chart.yaml': dependency('../../job/chart') }],
    ['linked', { linked: '->../job/chart' }],
    ['helmfile.yaml', { 'helmfile.yaml': release('../job/chart') }],
    ['helmfile.yaml', { 'helmfile.yaml': release('out/chart') }],
    ['out/helmfile.yaml', { '../job/helmfile.yaml': release('./chart') }],
  ])("a fork's %s is refused with %j", async (path, files) => {
    openJob(files)('fork');
    await expect(lintWith({ chart: path })).rejects.toThrow(/outside/);
  });

  const walk = () => guardReferences('chart', chartReferences({ path: 'chart' }, new Set(), true));
  const needing = (url: string) => ({
    'chart/Chart.yaml': chart('kv', `, dependencies: [{name: a, repository: "${url}"}]`),
  });

  test("only a fork's is refused for a dependency that needs a plugin", () =>
    expectOnlyForkRefused(needing('s3://bucket.invalid/charts'), walk));

  test('a fork may have a dependency that Helm downloads itself', async () => {
    openJob(needing('oci://charts.invalid/a'))('fork');
    await expect(walk()).resolves.toBeUndefined();
  });

  test.skipIf(!hasHelm).each(['chart', 'helmfile.yaml', '../job/chart'])(
    '%s is rendered',
    async (path) => {
      openJob({ 'chart/note': '->../values.yaml', 'helmfile.yaml': release('./chart') })('fork');
      expect(await lintWith({ chart: path })).toHaveProperty('findings');
    },
  );

  test('a schema that refers to a file is followed only without secrets', async () => {
    const start = openJob({ 'chart/values.schema.json': '{"$ref": "../../job/token"}' });
    start('fork');
    expect(await schemaFlags('chart')).toEqual(['--skip-schema-validation']);
    start('fork', 'pull_request');
    expect(await schemaFlags('chart')).toEqual([]);
  });

  test("Helm does not take a file's name for a list of other paths", async () => {
    expect(await valueArguments({ setFile: ['a={b}'] }, '.')).toEqual(['--set-file', 'a=\\{b}']);
  });
});
