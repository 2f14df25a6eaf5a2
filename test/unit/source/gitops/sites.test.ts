// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Flux's variables

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { chooseRelease } from '../../../../src/source/gitops/find-releases.ts';
import { searchIn } from '../../cli/searched-repository.ts';
import { applier, fleet, live, release } from './fleet.ts';
import { checkoutOf, dataObject, type Files, fluxSource } from './repository-files.ts';

/** Goal: a release is read as one cluster gets it, and `init` offers each cluster. */

const kustomize = await findOnPath('kustomize', process.env);
const search = { env: process.env, signal: new AbortController().signal };

async function read(more: Files, site = 'clusters/prod') {
  const path = join(await checkoutOf({ ...fleet, ...more }), 'app/release.yaml');
  return (await chooseRelease({ path, site, namespace: 'data' }, search)).release;
}

const json = (kind: string, ...operations: object[]) => ({
  target: { kind },
  patch: JSON.stringify(operations),
});
const merge = (kind: string, rest: object) => ({
  target: { kind },
  patch: JSON.stringify({ kind, metadata: { name: 'any' }, ...rest }),
});
const setPods = json('HelmRelease', { op: 'replace', path: '/spec/values/pods', value: 5 });
const ofApplier = (spec: object) =>
  live({
    patches: [
      { ...merge('Kustomization', { spec }), target: { kind: 'Kustomization', name: 'app' } },
    ],
  });

describe('a site', () => {
  test.each([
    ['clusters/prod', 3],
    ['./clusters/dev/', 1],
  ])('%s merges its own variables into those of the base', async (site, pods) => {
    expect(await read({}, site)).toMatchObject({ values: { pods, size: '100mb' }, remarks: [] });
  });

  test.each<[string, Files]>([
    [
      'a merge patch of its variables',
      live({ patches: [merge('ConfigMap', { data: { PODS: '5' } })] }),
    ],
    [
      'a JSON patch of its variables',
      live({ patches: [json('ConfigMap', { op: 'add', path: '/data/PODS', value: '5' })] }),
    ],
    [
      'variables that it patches into the Flux Kustomization',
      ofApplier({ postBuild: { substitute: { PODS: '5' } } }),
    ],
    ['patches that it patches into the Flux Kustomization', ofApplier({ patches: [setPods] })],
    [
      'a component of the Flux Kustomization',
      {
        ...ofApplier({ components: ['../large'] }),
        'large/kustomization.yaml': { kind: 'Component', patches: [setPods] },
      },
    ],
  ])('applies %s, and no other site does', async (_, files) => {
    expect(await read(files)).toMatchObject({ values: { pods: 5 }, remarks: [] });
    expect((await read(files, 'clusters/dev')).values.pods).toBe(1);
  });

  test('that replaces the variables loses those of the base', async () => {
    const configMapGenerator = [{ name: 'vars', behavior: 'replace', literals: ['PODS=5'] }];
    expect((await read(live({ configMapGenerator }))).unknowns).toMatchObject([
      { variable: 'SIZE' },
    ]);
  });

  test("never takes another site's ConfigMap", async () => {
    const files = {
      'base/kustomization.yaml': { resources: ['apply.yaml'] },
      ...live({ configMapGenerator: [] }),
      'clusters/dev/kustomization.yaml': { resources: ['../../base', 'vars.yaml'] },
      'clusters/dev/vars.yaml': dataObject('ConfigMap', 'vars', { PODS: '1', SIZE: '1mb' }),
    };
    expect((await read(files, 'clusters/dev')).values).toEqual({ pods: 1, size: '1mb' });
    expect((await read(files)).unknowns).toHaveLength(2);
  });

  test("patches the source of the release's chart", async () => {
    const { chartVersion } = await read({
      ...ofApplier({ patches: [merge('OCIRepository', { spec: { ref: { tag: '2.0.0' } } })] }),
      'app/release.yaml': [
        release({ chartRef: { kind: 'OCIRepository', name: 'charts' } }),
        fluxSource('OCIRepository', { url: 'oci://registry.invalid/redis', ref: { tag: '1.0.0' } }),
      ],
    });
    expect(chartVersion).toBe('2.0.0');
  });

  test('that does not deploy the release is refused', async () => {
    await expect(read({}, 'clusters/eu')).rejects.toThrow(
      'its sites are clusters/dev, clusters/prod',
    );
  });
});

test.skipIf(kustomize === null)('JSON patches give what kustomize builds', async () => {
  const values = parse('{list: [a, b], map: {a/b: 1, gone: 2}}');
  const operations = [
    { op: 'add', path: '/spec/values/list/-', value: 'c' },
    { op: 'add', path: '/spec/values/list/0', value: 'first' },
    { op: 'remove', path: '/spec/values/list/1' },
    { op: 'replace', path: '/spec/values/list/1', value: { b: true } },
    { op: 'replace', path: '/spec/values/map/a~1b', value: 7 },
    { op: 'replace', path: '/spec/values/map/new', value: 8 },
    { op: 'remove', path: '/spec/values/map/gone' },
    { op: 'replace', path: '/metadata/name', value: 'renamed' },
  ];
  const root = await checkoutOf({
    ...fleet,
    'app/release.yaml': release({ values }),
    'app/kustomization.yaml': {
      resources: ['release.yaml'],
      patches: [json('HelmRelease', ...operations)],
    },
  });
  const built = execFileSync(kustomize ?? '', ['build', join(root, 'app')]).toString();
  const { metadata, spec } = parseAllDocuments(built)[0]?.toJS() ?? {};
  const choice = { path: join(root, 'app/release.yaml'), namespace: 'data' };
  const { release: own } = await chooseRelease(choice, search);
  expect([own.releaseName, own.values]).toEqual([metadata.name, spec.values]);
});

describe('init', () => {
  const sources = async (more: Files) =>
    (await searchIn(await checkoutOf({ ...fleet, ...more }))).sources;

  test('offers each cluster, with production first', async () => {
    expect(await sources({})).toEqual([
      { chart: 'app/release.yaml', site: 'clusters/prod' },
      { chart: 'app/release.yaml', site: 'clusters/dev' },
    ]);
  });

  test('offers one plan for clusters that get the same', async () => {
    const same = { resources: ['../../base'] };
    const files = {
      'clusters/dev/kustomization.yaml': same,
      'clusters/prod/kustomization.yaml': same,
    };
    expect(await sources(files)).toEqual([{ chart: 'app/release.yaml' }]);
  });

  test('offers each deployment of a base that one cluster has twice', async () => {
    const user = (name: string, pods: number) => ({
      [`${name}/kustomization.yaml`]: { resources: ['../app'], patches: [{ path: 'patch.yaml' }] },
      [`${name}/patch.yaml`]: release({ values: { pods } }),
    });
    const found = await sources({
      ...user('shop', 4),
      ...user('wiki', 5),
      'base/apply.yaml': [applier('shop'), applier('wiki')],
      'clusters/dev/kustomization.yaml': { resources: [] },
    });
    expect(found).toEqual([{ chart: 'shop/patch.yaml' }, { chart: 'wiki/patch.yaml' }]);
  });
});

test('a patch may rename the release, and a later patch of the new name is noted', async () => {
  const renaming = {
    ...merge('HelmRelease', { spec: { values: { pods: 2 } } }),
    options: { allowNameChange: true },
  };
  const later = { ...setPods, target: { kind: 'HelmRelease', name: 'any' } };
  const { releaseName, remarks } = await read({
    'app/kustomization.yaml': { resources: ['release.yaml'], patches: [renaming] },
    'base/apply.yaml': applier('app', { patches: [later] }),
  });
  expect(releaseName).toBe('any');
  expect(remarks).toMatchObject([
    { kind: 'not-applied', text: expect.stringContaining('apply.yaml') },
  ]);
});

test.each([
  ['local/more.yaml', undefined, ['not-applied']],
  ['app/more.yaml', 9, []],
])('optional values in %s count only if the site deploys them', async (file, extra, kinds) => {
  const valuesFrom = [{ kind: 'ConfigMap', name: 'more', optional: true }];
  const resources = ['release.yaml', ...(file.startsWith('app/') ? ['more.yaml'] : [])];
  const { values, remarks } = await read({
    'app/release.yaml': release({ valuesFrom }),
    'app/kustomization.yaml': { resources },
    [file]: dataObject('ConfigMap', 'more', { 'values.yaml': 'extra: 9' }),
  });
  expect(values.extra).toBe(extra);
  expect(remarks.map(({ kind }) => kind)).toEqual(kinds);
});
