import { expect, test } from 'vitest';
import { application, problemsOf, releaseOf, releasesOf } from './repository-files.ts';

const repoURL = 'https://git.invalid/team/infra.git';
const remote = { repoURL: 'https://charts.invalid', chart: 'cache', targetRevision: '1.2.3' };
const chart = { 'charts/cache/Chart.yaml': 'name: cache' };
const local = (helm: object, path = 'charts/cache') =>
  application({ source: { repoURL, path, helm } });

test('parameters win over inline values, and those over values files', async () => {
  const release = await releaseOf({
    ...chart,
    'charts/cache/live.yaml': '{a: file, b: file, c: file}',
    'app.yaml': local({
      valueFiles: ['live.yaml'],
      valuesObject: { b: 'inline', c: 'inline' },
      parameters: [
        { name: 'c', value: '3' },
        { name: 'd', value: '4', forceString: true },
      ],
    }),
  });
  expect(release.values).toEqual({ a: 'file', b: 'inline', c: 3, d: '4' });
  expect(release).toMatchObject({
    chart: { chart: 'charts/cache' },
    releaseName: 'store',
    namespace: 'data',
    inputs: ['app.yaml', 'charts/cache', 'charts/cache/live.yaml'],
  });
});

test('a values file of another source is read only if that source is this repository', async () => {
  const read = (url: string) =>
    releaseOf({
      'values/cache.yaml': 'replicas: 3',
      'app.yaml': application({
        sources: [
          { ...remote, helm: { valueFiles: ['$own/values/cache.yaml'] } },
          { repoURL: url, ref: 'own' },
        ],
      }),
    });
  expect(await read(repoURL)).toMatchObject({ values: { replicas: 3 }, problems: [] });
  expect(problemsOf(await read('https://git.invalid/team/other.git'))).toEqual([
    'app.yaml:14 values: $own/values/cache.yaml is not in this repository',
  ]);
});

test('a repository without a scheme is a registry', async () => {
  const source = { ...remote, repoURL: 'registry.invalid/charts' };
  expect((await releaseOf({ 'app.yaml': application({ source }) })).chart).toEqual({
    chart: 'oci://registry.invalid/charts/cache',
    chartVersion: '1.2.3',
  });
});

test.each<[string, object]>([
  ['a values file', { valueFiles: ['../../../outside.yaml'] }],
  ['a linked values file', { valueFiles: ['link.yaml'] }],
  ['a glob that matches a link', { valueFiles: ['l*.yaml'] }],
  ['a file parameter', { fileParameters: [{ name: 'text', path: 'link.yaml' }] }],
  ["Git's own file", { fileParameters: [{ name: 'text', path: '../../.git/config' }] }],
])('%s outside the repository is not read', async (_, helm) => {
  const link = { 'charts/cache/link.yaml': '->../../../outside.yaml' };
  const release = await releaseOf({ ...chart, ...link, 'app.yaml': local(helm) });
  expect(release.values).toEqual({});
  expect(problemsOf(release)).toEqual([expect.stringContaining('is outside the repository')]);
});

test('a chart outside the repository is not read', async () => {
  const release = await releaseOf({ 'app.yaml': local({}, '../cache') });
  expect(release.chart).toBeNull();
  expect(problemsOf(release)).toEqual([expect.stringContaining('is outside the repository')]);
});

test('an Application of plain manifests or of a plugin is no release', async () => {
  const sources = [{ path: 'manifests' }, { path: 'charts/cache', plugin: { name: 'own' } }];
  const applications = sources.map((one) => application({ source: { repoURL, ...one } }));
  expect(await releasesOf({ ...chart, 'apps.yaml': applications })).toEqual([]);
});

test.each(['oci://registry.invalid/charts/store', 'registry.invalid/charts'])(
  'the chart store at %s is pulled as Argo CD pulls it',
  async (repoURL) => {
    const { chart } = await releaseOf({
      'app.yaml': application({ source: { repoURL, chart: 'store' } }),
    });
    expect(chart).toEqual({ chart: 'oci://registry.invalid/charts/store' });
  },
);

test.each([true, false])('skipSchemaValidation: %s is kept', async (skipSchemaValidation) => {
  const source = { repoURL: 'registry.invalid', chart: 'store', helm: { skipSchemaValidation } };
  expect((await releaseOf({ 'app.yaml': application({ source }) })).skipsSchema).toBe(
    skipSchemaValidation,
  );
});
