import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { base, type Files, pullRequest, redis } from './pull-request.ts';

/** Goal: a chart or a GitOps release runs when Redis's objects change, or may do so in an upgrade. */

const hasHelm = (await findOnPath('helm', process.env)) !== null;
const template = redis.replace(
  'appendonly no',
  'aof-use-rdb-preamble {{ .Values.aof }}\n    # {{ randAlphaNum 8 }}',
);
const values = (aof: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: tuning}\ndata: {values.yaml: "aof: '${aof}'"}\n`;
const chart: Files = {
  'plan.yaml': 'setup: {chart: store, values: [prod.yaml]}\n',
  'prod.yaml': "aof: 'no'\n",
  'store/Chart.yaml': `apiVersion: v2
name: store
version: 1.0.0
dependencies: [{name: common, version: 1.0.0, repository: 'file://../common'}]
`,
  'store/templates/redis.yaml': template,
  'common/Chart.yaml': 'apiVersion: v2\nname: common\nversion: 1.0.0\ntype: library\n',
};
const flux: Files = {
  'plan.yaml': 'setup: {chart: apps/release.yaml}\n',
  'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
  'store/templates/redis.yaml': template,
  'apps/tuning.yaml': values('no'),
  'apps/release.yaml': `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: store}
spec:
  chart: {spec: {chart: ./store, sourceRef: {kind: GitRepository, name: flux-system}}}
  valuesFrom: [{kind: ConfigMap, name: tuning}]
`,
};

describe.skipIf(!hasHelm)('with a template that is random', { timeout: 60_000 }, () => {
  test.each([
    ['chart', chart],
    ['GitOps release', flux],
  ])('a change beside the %s passes without a run', async (_, files) => {
    expect((await pullRequest(files, { 'README.md': 'Shop\n' })).faults).toEqual([]);
  });

  test('a change to the values of a chart is upgraded from the base', async () => {
    const changes = { 'prod.yaml': "aof: 'yes'\n" };
    expect((await pullRequest(chart, changes)).runs[1]).toMatchObject({
      setup: { chart: `${base}/store`, values: [`${base}/prod.yaml`], releaseName: 'store' },
      faults: { toChart: 'store', toValues: ['prod.yaml'] },
    });
  });

  test.each([
    ['an unused value', 'values: {web: 2}', []],
    ['a post-renderer', 'postRenderers: [{kustomize: {images: []}}]', ['master-delete']],
  ])('a HelmRelease that gains %s', async (_, line, faults) => {
    const changes = { 'apps/release.yaml': `${flux['apps/release.yaml']}  ${line}\n` };
    expect((await pullRequest(flux, changes)).faults).toEqual(faults);
  });

  test("a Helmfile's new namespace leaves the claims behind", async () => {
    const helmfile = (namespace: string) => ({
      'helmfile.yaml': `namespace: ${namespace}\nreleases: [{name: store, chart: ./store, set: [{name: aof, value: 'no'}]}]\n`,
    });
    const before = { ...flux, ...helmfile('a'), 'plan.yaml': 'setup: {chart: helmfile.yaml}\n' };
    expect((await pullRequest(before, helmfile('b'))).log).toContain(
      '::error title=claims-left-behind',
    );
  });

  test('a change to the ConfigMap of a HelmRelease is upgraded from the base', async () => {
    expect((await pullRequest(flux, { 'apps/tuning.yaml': values('yes') })).runs[1]).toMatchObject({
      setup: { chart: `${base}/apps/release.yaml` },
      faults: { toChart: 'apps/release.yaml' },
    });
  });

  test('a value that the plan no longer sets skips the upgrade, which would keep it', async () => {
    const before = { ...chart, 'plan.yaml': "setup: {chart: store, set: ['aof=yes']}\n" };
    const { faults, log } = await pullRequest(before, { 'plan.yaml': chart['plan.yaml'] ?? '' });
    expect(faults).toEqual(['master-delete']);
    expect(log).toMatch(/upgrade skipped::an upgrade cannot take a value out/);
  });
});

describe.skipIf(!hasHelm)('with an app in the chart', { timeout: 60_000 }, () => {
  const pod = (name: string, container: string, annotations = '{}') => `apiVersion: batch/v1
kind: Job
metadata: {name: ${name}, annotations: ${annotations}}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, ${container}}]
`;
  const web = 'image: "web:{{ .Values.tag }}", args: ["{{ .Release.Revision }}"]';
  const flush = 'image: redis:7.0, command: [redis-cli, -h, store, flushall]';
  const hook = '{helm.sh/hook: pre-upgrade}';
  const helper = (setting: string) =>
    `{{ define "later" }}{{ if lookup "v1" "Secret" "" "x" }}${setting} {{ .Values.later }}{{ end }}{{ end }}`;
  const plan = (more = '') =>
    `setup: {chart: store, values: [prod.yaml], onlyRedis: true${more}}\n`;
  const server = redis.replace('appendonly no', '{{ include "later" . }}');
  const shop: Files = {
    ...chart,
    'plan.yaml': plan(),
    'prod.yaml': 'tag: 1\n',
    'common/templates/_later.tpl': helper('maxmemory'),
    'store/templates/redis.yaml': server,
    'store/templates/web.yaml': pod('web', web),
    'store/templates/migrate.yaml': pod('migrate', web, hook),
  };
  const subchart: Files = {
    'store/templates/redis.yaml': '',
    'store/charts/kv/Chart.yaml': 'apiVersion: v2\nname: kv\nversion: 1.0.0\n',
    'store/charts/kv/templates/redis.yaml': server,
  };
  const newTag = { 'prod.yaml': 'tag: 2\n' };
  const inUpgrade = (text: string) => `{{ if .Release.IsUpgrade }}\n${text}{{ end }}`;

  test.each<[string, Files]>([
    ['the chart', {}],
    ['a subchart', subchart],
  ])('a new tag starts no run, with Redis in %s', async (_, files) => {
    const { outcome, faults } = await pullRequest({ ...shop, ...files }, newTag);
    expect([outcome, faults]).toEqual(['success', []]);
  });

  test.each<[string, Files, Files]>([
    ['a new tag of a deployed app', { 'plan.yaml': plan(', include: [Job/web]') }, newTag],
    ['a hook that flushes', {}, { 'store/templates/flush.yaml': pod('flush', flush, hook) }],
    ['a value behind lookup', {}, { 'prod.yaml': 'tag: 1\nlater: 1\n' }],
    ["a subchart's value behind lookup", subchart, { 'prod.yaml': 'tag: 1\nkv: {later: 1}\n' }],
    ["a dependency's text behind lookup", {}, { 'common/templates/_later.tpl': helper('port') }],
    ['an object behind IsUpgrade', {}, { 'store/templates/x.yaml': inUpgrade(pod('x', flush)) }],
  ])('%s is tested', async (_, files, changes) => {
    expect((await pullRequest({ ...shop, ...files }, changes)).outputs.changed).toBe('true');
  });
});
