// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Flux's variables

import { describe, expect, test } from 'vitest';
import { remarkTexts } from '../../../../src/model/remark.ts';
import {
  dataObject,
  encrypted,
  fluxKustomization,
  fluxSource,
  helmRelease,
  problemsOf,
  releaseOf,
  releasesOf,
} from './repository-files.ts';

const source = { 'source.yaml': fluxSource('HelmRepository', { url: 'https://charts.invalid/' }) };

describe('the chart of a HelmRelease', () => {
  test('comes from its HelmRepository in another file, which is one of its inputs', async () => {
    expect(await releaseOf({ ...source, 'app/release.yaml': helmRelease() })).toMatchObject({
      chart: { chart: 'cache', repo: 'https://charts.invalid', chartVersion: '1.2.3' },
      releaseName: 'store',
      namespace: 'data',
      inputs: ['app/release.yaml', 'source.yaml'],
      problems: [],
    });
  });

  test('comes from an OCIRepository with its tag', async () => {
    const { chart } = await releaseOf({
      'source.yaml': fluxSource('OCIRepository', {
        url: 'oci://registry.invalid/charts/cache',
        ref: { tag: '2.0.0_b1' },
      }),
      'release.yaml': helmRelease({ chartRef: { kind: 'OCIRepository', name: 'charts' } }),
    });
    expect(chart).toEqual({
      chart: 'oci://registry.invalid/charts/cache',
      chartVersion: '2.0.0+b1',
    });
  });

  test('needs a repository from the user when its source is missing', async () => {
    expect(problemsOf(await releaseOf({ 'release.yaml': helmRelease() }))).toEqual([
      'release.yaml:11 repo: HelmRepository charts is not in the repository',
    ]);
  });

  test("loses the login of its repository's URL", async () => {
    const release = await releaseOf({
      'source.yaml': fluxSource('HelmRepository', { url: 'https://me:word@charts.invalid' }),
      'release.yaml': helmRelease(),
    });
    expect(release.chart?.repo).toBe('https://charts.invalid');
  });
});

test('a target namespace is the first part of the name that Helm gets', async () => {
  const files = { ...source, 'release.yaml': helmRelease({ targetNamespace: 'shop' }) };
  expect(await releaseOf(files)).toMatchObject({ releaseName: 'shop-store', namespace: 'shop' });
});

describe('the values of a HelmRelease', () => {
  const valuesFrom = [{ kind: 'ConfigMap', name: 'base' }];
  const generating = (file: string) => ({
    ...source,
    'app/release.yaml': helmRelease({ valuesFrom }),
    'app/kustomization.yaml': {
      resources: ['release.yaml'],
      configMapGenerator: [{ name: 'base', files: [`values.yaml=${file}`] }],
    },
  });

  test('are those of valuesFrom, then the inline ones, then those with a targetPath', async () => {
    const password = { kind: 'Secret', name: 'login', valuesKey: 'word', targetPath: 'password' };
    const release = await releaseOf({
      ...source,
      'base.yaml': dataObject('ConfigMap', 'base', { 'values.yaml': 'a: {b: 1, c: 1}' }),
      'login.yaml': dataObject('Secret', 'login', { word: 'from-the-secret' }),
      'release.yaml': helmRelease({
        valuesFrom: [...valuesFrom, password],
        values: { a: { c: 2 }, password: 'inline' },
      }),
    });
    expect(release.values).toEqual({ a: { b: 1, c: 2 }, password: 'from-the-secret' });
    expect(release.secrets).toEqual(['from-the-secret']);
    expect(release.inputs).toEqual(expect.arrayContaining(['base.yaml', 'login.yaml']));
  });

  test('come from the file of a generated ConfigMap', async () => {
    const release = await releaseOf({ ...generating('own.yaml'), 'app/own.yaml': 'replicas: 3' });
    expect(release.values).toEqual({ replicas: 3 });
    expect(release.inputs).toContain('app/own.yaml');
  });

  test.each([
    ['a path', generating('../../outside.yaml')],
    ['a link', { ...generating('own.yaml'), 'app/own.yaml': '->../../outside.yaml' }],
  ])('are not read from outside the repository by %s', async (_, files) => {
    const release = await releaseOf(files);
    expect(release.values).toEqual({});
    expect(problemsOf(release)).toEqual([expect.stringMatching(/values: .*outside the repo/)]);
  });

  test('need a file from the user for a missing ConfigMap, unless it is optional', async () => {
    const problems = async (optional: boolean) => {
      const release = helmRelease({ valuesFrom: [{ ...valuesFrom[0], optional }] });
      return problemsOf(await releaseOf({ ...source, 'release.yaml': release }));
    };
    expect(await problems(false)).toEqual([
      'release.yaml:15 values: ConfigMap base is not in the repository',
    ]);
    expect(await problems(true)).toEqual([]);
  });

  test("have an overlay's patch when that patch is the file that was named", async () => {
    const patch = { ...helmRelease(), spec: { values: { replicas: 5 } } };
    const releases = await releasesOf({
      ...source,
      'base/release.yaml': helmRelease({ values: { replicas: 1, size: 'small' } }),
      'base/kustomization.yaml': { resources: ['release.yaml'] },
      'test/kustomization.yaml': { resources: ['../base'] },
      'live/kustomization.yaml': { resources: ['../base'], patches: [{ path: 'patch.yaml' }] },
      'live/patch.yaml': patch,
    });
    expect(releases.map(({ file, values }) => [file, values])).toEqual([
      ['base/release.yaml', { replicas: 1, size: 'small' }],
      ['live/patch.yaml', { replicas: 5, size: 'small' }],
    ]);
    expect(remarkTexts(releases[0]?.remarks ?? []).join()).toContain(
      'this patch of HelmRelease store is not applied',
    );
  });
});

describe("Flux's variables", () => {
  const substituted = (values: object, metadata: object = {}) =>
    releaseOf({
      ...source,
      'settings.yaml': dataObject('ConfigMap', 'settings', { SIZE: 'small', ZONE: 'east' }),
      'secret.yaml': dataObject('Secret', 'hidden', { DOMAIN: encrypted }),
      'apply.yaml': fluxKustomization({
        substitute: { SIZE: 'large', COUNT: '3' },
        substituteFrom: [
          { kind: 'ConfigMap', name: 'settings' },
          { kind: 'Secret', name: 'hidden' },
        ],
      }),
      'app/release.yaml': { ...helmRelease({ values }), metadata: { name: 'store', ...metadata } },
    });

  test.each([
    ['${SIZE}', 'large'],
    ['in-${ZONE}', 'in-east'],
    ['${COUNT}', 3],
    ['${UNSET:=usual}', 'usual'],
    ['${ZONE:-usual}', 'east'],
    ['a${UNSET:=}b', 'ab'],
    ['$${SIZE}', '${SIZE}'],
    ['$SIZE', '$SIZE'],
  ])('make %s into %s', async (text, value) => {
    expect((await substituted({ text })).values).toEqual({ text: value });
  });

  test('make the files that define them inputs of the release', async () => {
    const { inputs } = await substituted({ text: '${ZONE}' });
    expect(inputs).toEqual(expect.arrayContaining(['apply.yaml', 'settings.yaml']));
  });

  test('are unknown when they are not set, which Flux refuses', async () => {
    const { unknowns } = await substituted({ text: 'a${UNSET}b' });
    expect(unknowns).toMatchObject([{ why: expect.stringContaining('Flux refuses') }]);
  });

  test.each([
    [{ substituteStrategy: 'Always' }, 'usual'],
    [{}, '${SIZE:=usual}'],
  ])('with only %j make a default into %s', async (postBuild, size) => {
    const { values } = await releaseOf({
      'apply.yaml': fluxKustomization(postBuild),
      'app/release.yaml': helmRelease({ values: { size: '${SIZE:=usual}' } }),
    });
    expect(values).toEqual({ size });
  });

  test('are unknown when encrypted, also with a default', async () => {
    const { unknowns } = await substituted({ host: '${DOMAIN:=usual}' });
    expect(unknowns).toMatchObject([
      { variable: 'DOMAIN', position: { line: 14 }, why: expect.stringContaining('is encrypted') },
    ]);
  });

  test('stay as written in an object that switches them off', async () => {
    const annotations = { 'kustomize.toolkit.fluxcd.io/substitute': 'disabled' };
    const { values } = await substituted({ text: '${SIZE}' }, { annotations });
    expect(values).toEqual({ text: '${SIZE}' });
  });
});

test('a post-renderer is named as not applied', async () => {
  const files = { ...source, 'release.yaml': helmRelease({ postRenderers: [{ kustomize: {} }] }) };
  expect((await releaseOf(files)).remarks).toEqual([
    {
      kind: 'not-applied',
      files: [expect.stringMatching(/release.yaml$/)],
      text: expect.stringMatching(/release.yaml:\d+: postRenderers is not applied/),
    },
  ]);
});

describe('the actions of a HelmRelease', () => {
  const plain = { timeoutMs: null, waits: true, waitsForJobs: true };

  test.each([
    [{}, {}, {}],
    [
      { timeout: '10m', upgrade: { timeout: '1h0m30s' } },
      { timeoutMs: 600_000 },
      { timeoutMs: 3_630_000 },
    ],
    [
      { install: { disableWait: true }, upgrade: { disableWaitForJobs: true, disableWait: false } },
      { waits: false },
      { waitsForJobs: false },
    ],
  ])('follow %j', async (spec, install, upgrade) => {
    expect((await releaseOf({ 'release.yaml': helmRelease(spec) })).actions).toEqual({
      install: { ...plain, ...install },
      upgrade: { ...plain, ...upgrade },
    });
  });

  test.each([
    [{ timeout: '10m' }, { timeoutMs: 600_000 }],
    [{ upgrade: { disableWait: true } }, { waits: false }],
  ])('follow a patch with only %j', async (spec, upgrade) => {
    const patch = JSON.stringify({ kind: 'HelmRelease', metadata: { name: 'store' }, spec });
    const { actions } = await releaseOf({
      'release.yaml': helmRelease(),
      'kustomization.yaml': {
        resources: ['release.yaml'],
        patches: [{ target: { kind: 'HelmRelease' }, patch }],
      },
    });
    expect(actions?.upgrade).toEqual({ ...plain, ...upgrade });
  });
});

describe("a patch's target", () => {
  const patchedBy = (target: object | undefined, name = 'store', namespace?: string) => {
    const patch = JSON.stringify({
      kind: 'HelmRelease',
      metadata: { name, namespace },
      spec: { values: { isPatched: true } },
    });
    return releaseOf({
      'base/release.yaml': helmRelease({ values: { isPatched: false } }, name),
      'base/kustomization.yaml': { resources: ['release.yaml'], namespace: 'inner' },
      'app/kustomization.yaml': {
        resources: ['../base'],
        namespace: 'outer',
        patches: [{ target, patch }],
      },
    });
  };

  test.each([
    [{ namespace: 'data' }, true],
    [{ namespace: 'inner' }, true],
    [{ namespace: 'outer' }, false],
    [{ name: 'preview-[0-9]+' }, false],
    [{ name: 'st[a-z]{3}|web' }, true],
    [{ name: 'sto|web' }, false],
    [{ version: 'v2beta1' }, false],
  ])('%j selects the release: %s', async (target, isPatched) => {
    expect(await patchedBy(target)).toMatchObject({ values: { isPatched }, remarks: [] });
  });

  test("is by default the patch's own name and namespace", async () => {
    expect((await patchedBy(undefined, 'store', 'data')).values).toEqual({ isPatched: true });
    expect((await patchedBy(undefined, 'store', 'other')).values).toEqual({ isPatched: false });
  });

  test('is matched without backtracking', async () => {
    expect(await patchedBy({ name: '(a+)+b' }, 'a'.repeat(50))).toMatchObject({
      values: { isPatched: false },
      remarks: [],
    });
  });

  test.each(['[[:alpha:]]+', '(?i)STORE'])(
    '%s cannot be evaluated, and a remark says so',
    async (name) => {
      expect((await patchedBy({ name })).remarks).toMatchObject([
        { kind: 'not-applied', text: expect.stringContaining('is not applied') },
      ]);
    },
  );
});

test.each([
  [{ labels: [{ pairs: { a: 'b' } }] }, { labelSelector: 'a=b' }],
  [{ commonLabels: { a: 'b' } }, { labelSelector: 'a=b' }],
  [{ commonAnnotations: { a: 'b' } }, { annotationSelector: 'a=b' }],
  [{ namePrefix: 'x-', nameSuffix: '-y' }, { name: 'x-store-y' }],
])('the target sees %j of a lower kustomization, but not of its own', async (fields, target) => {
  const patches = [{ target, patch: 'spec: {values: {isPatched: true}}' }];
  const read = (lower: object, own: object) =>
    releaseOf({
      'base/release.yaml': helmRelease(),
      'base/kustomization.yaml': { resources: ['release.yaml'], ...lower },
      'app/kustomization.yaml': { resources: ['../base'], patches, ...own },
    });
  expect((await read(fields, {})).values).toEqual({ isPatched: true });
  expect((await read({}, fields)).values).toEqual({});
});

test('a patch with a placeholder name is each release that its target selects', async () => {
  const [base, , ...patched] = await releasesOf({
    'base/releases.yaml': [helmRelease(), helmRelease({}, 'queue')],
    'base/kustomization.yaml': { resources: ['releases.yaml'] },
    'eu/kustomization.yaml': { resources: ['../base'] },
    'us/kustomization.yaml': {
      resources: ['../base'],
      patches: [{ path: 'patch.yaml', target: { kind: 'HelmRelease' } }],
    },
    'us/patch.yaml': helmRelease({ values: { site: 'us' } }, 'any'),
  });
  expect(patched).toMatchObject(
    ['store', 'queue'].map((name) => ({ name, values: { site: 'us' } })),
  );
  expect(remarkTexts(base?.remarks ?? []).join()).toContain('--site us tests');
});
