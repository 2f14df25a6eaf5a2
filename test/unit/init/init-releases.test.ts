import { expect, test } from 'vitest';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { object, search, service, workload } from '../cli/searched-repository.ts';
import { repository } from './init-repository.ts';

const helmRelease = (name: string, spec: string) =>
  object('HelmRelease', name, `spec: {${spec}}`, 'helm.toolkit.fluxcd.io/v2');
const release = (chart: string, more = '') =>
  helmRelease(
    chart,
    `chart: {spec: {chart: ${chart}, sourceRef: {kind: HelmRepository, name: charts}}}, ${more}`,
  );
const overlay = (name: string) => ({
  [`${name}/kustomization.yaml`]: 'resources: [../base]\npatches: [{path: patch.yaml}]',
  [`${name}/patch.yaml`]: helmRelease('redis', `values: {site: ${name}}`),
});
const base = {
  'base/kustomization.yaml': 'resources: [release.yaml]',
  'base/release.yaml': release('redis', 'values: {existingClaim: data}'),
};
const patchedEverywhere = { ...base, ...overlay('develop'), ...overlay('production') };

test('a release that every overlay patches is listed only with those patches', async () => {
  const { candidates } = await search(patchedEverywhere);
  expect(candidates.map(({ source, stage }) => [source.chart, stage])).toEqual([
    ['production/patch.yaml', 'production'],
    ['develop/patch.yaml', 'development'],
  ]);
});

test('a release that one overlay deploys unchanged stays listed', async () => {
  const files = { ...patchedEverywhere, 'eu/kustomization.yaml': 'resources: [../base]' };
  expect((await search(files)).sources).toContainEqual({ chart: 'base/release.yaml', site: 'eu' });
});

test('a patch with a placeholder name is planned as its base, for each site', async () => {
  const files = {
    ...base,
    'production/kustomization.yaml':
      'resources: [../base]\npatches: [{path: patch.yaml, target: {name: redis}}]',
    'production/patch.yaml': helmRelease('any', 'values: {site: production}'),
  };
  expect((await search(files)).sources).toEqual([{ chart: 'base/release.yaml' }]);
  const { setup, plans } = await repository({
    ...files,
    'eu/kustomization.yaml': 'resources: [../base]',
  }).written('--all');
  expect(setup).toMatchObject({ chart: 'base/release.yaml', site: 'production' });
  expect(plans.map(({ notes }) => /not applied/.test(`${notes}`))).toEqual([false, false]);
});

test('examples do not replace the release that they patch', async () => {
  const { sources } = await search({ ...base, ...overlay('example'), ...overlay('demo') });
  expect(sources[0]).toEqual({ chart: 'base/release.yaml' });
});

test.each([
  ['data', '', ['base/claim.yaml']],
  ['other', '', undefined],
  ['data', `spec: {storageClassName: "\${CLASS}"}`, undefined],
])('the claim %s %s beside a release gives the manifests %j', async (name, rest, manifests) => {
  const { setup } = await repository({
    ...base,
    'base/kustomization.yaml': 'resources: [release.yaml, ./claim.yaml]',
    'base/claim.yaml': object('PersistentVolumeClaim', name, rest),
  }).written('--chart', 'base/release.yaml');
  expect(setup.manifests).toEqual(manifests);
});

test('prints the step for an operator that it cannot render, and a run on kind', async () => {
  const { problem, output } = await repository({
    'store.yaml': object('RedisFailover', 'store', 'spec: {}', 'databases.spotahome.com/v1'),
    'system/operator.yaml': release('redis-operator', 'targetNamespace: operators'),
    'system/other.yaml': release('postgres-operator'),
  }).written();
  expect(problem).toMatch(/steps:\n +- chart: system\/operator.yaml\n +namespace: operators$/);
  expect(output).toContain('--provider kind');
});

test.each([
  ['persistentVolumeClaim: {claimName: absent}', 'PersistentVolumeClaim absent'],
  ['csi: {driver: secrets.example}', 'the CSI driver secrets.example'],
  ['persistentVolumeClaim: {claimName: data}', undefined],
])('the volume %s lacks %s', async (volume, missing) => {
  const container = 'image: redis:8.0\nvolumeMounts: [{name: files, mountPath: /data}]';
  const claim = 'spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}';
  const { root, written } = repository({
    'store.yaml':
      workload('store', container, `volumes: [{name: files, ${volume}}]`) +
      service('store') +
      object('PersistentVolumeClaim', 'data', claim),
  });
  const { output, status } = await written();
  expect(status).toBe('accepted');
  // The plan of init has onlyRedis, so a claim gets a stand-in.
  expect(/will not start without ([^;]+)/.exec(output)?.[1]).toBe(
    volume.startsWith('csi') ? missing : undefined,
  );
  const plan = await planFrom(
    null,
    { values: { manifests: `${root}/store.yaml` }, origins: {} },
    'kind',
  );
  const warnings = async (more: object) =>
    (
      await checkPlan(
        { ...plan, provider: { ...plan.provider, ...more } },
        new AbortController().signal,
      )
    ).warnings;
  expect(await warnings({})).toEqual(missing ? [expect.stringContaining(missing)] : []);
  expect(await warnings({ reuseCluster: 'kept' })).toEqual([]);
});

test.each([
  ['login', ['before/login.yaml']],
  ['other', undefined],
])(
  "the template of Secret %s in an Application's other source gives %j",
  async (name, manifests) => {
    const chart =
      '{repoURL: "https://charts.invalid", chart: redis, helm: {values: "existingSecret: login"}}';
    const spec =
      'spec: {dataFrom: [{}], target: {template: {data: {conf: "requirepass {{ .a }}"}}}}';
    const { setup } = await repository({
      'app.yaml': object(
        'Application',
        'redis',
        `spec: {sources: [{path: before}, ${chart}]}`,
        'argoproj.io/v1alpha1',
      ),
      'before/login.yaml': object('ExternalSecret', name, spec, 'external-secrets.io/v1'),
    }).written('--chart', 'app.yaml', '--repo', 'https://mirror.invalid');
    expect(setup.manifests).toEqual(manifests);
  },
);
