// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Flux's variables

import { describe, expect, test } from 'vitest';
import * as api from '../../../src/api.ts';
import { isUnchecked } from '../../../src/change/result-text.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { applier, fleet, release, server } from '../source/gitops/fleet.ts';
import {
  application,
  checkoutOf,
  dataObject,
  encrypted,
  type Files,
} from '../source/gitops/repository-files.ts';

/** Goal: an edit to a file that feeds production's Redis is tested, or is named as not tested. */

const hasHelm = (await findOnPath('helm', process.env)) !== null;

async function check(setup: object, files: Files, edits: Files) {
  const before = { ...files, 'plan.yaml': { setup } };
  const [base, head] = [await checkoutOf(before), await checkoutOf({ ...before, ...edits })];
  const cwd = process.cwd();
  process.chdir(head);
  try {
    return await api.checkChange({ plan: 'plan.yaml', base, lintOnly: true });
  } finally {
    process.chdir(cwd);
  }
}

async function expectUntested(setup: object, files: Files, edits: Files): Promise<void> {
  const result = await check(setup, files, edits);
  const gaps = result.notes
    .filter(({ title }) => title === 'not tested')
    .map(({ text }) => text.split(' ')[0]);
  expect(gaps).toEqual(Object.keys(edits));
  expect([result.changed, isUnchecked(result)]).toEqual([true, true]);
  expect(result.reason).not.toContain('unchanged');
}

const flux = { chart: 'app/release.yaml' };
/** Without the root that applies itself, neither cluster is preferred. */
const twoSites = { ...fleet, 'clusters/prod/sync.yaml': '' };
const fewer = { 'clusters/prod/vars.env': 'PODS=1\n' };
const chart = Object.fromEntries(
  Object.entries(fleet).filter(([name]) => name.startsWith('store/')),
);
const argo = (more: object = {}) => ({
  repoURL: 'https://git.invalid/team/infra.git',
  path: 'store',
  helm: { valuesObject: { pods: 3 } },
  ...more,
});
const podsPatch = (kind: string, path: string, value: number) => [
  { target: { kind }, patch: JSON.stringify([{ op: 'replace', path, value }]) },
];

describe.skipIf(!hasHelm)('a release', { timeout: 60_000 }, () => {
  test('for a site is compared as that site gets it', async () => {
    const { differences, notes } = await check({ ...flux, site: 'clusters/prod' }, fleet, fewer);
    expect(differences).toMatchObject([{ before: '3', after: '1' }]);
    expect(notes.filter(({ isGap }) => isGap)).toEqual([]);
  });

  test.each<[string, object, Files]>([
    ['another site', { ...flux, site: 'clusters/dev' }, fewer],
    ['a file that no site reads', flux, { 'clusters/prod/notes.txt': 'soon' }],
  ])('is unchanged by an edit to %s', async (_, setup, edits) => {
    expect((await check(setup, fleet, edits)).reason).toBe('Redis is unchanged');
  });

  const overlays = (pods: number) => ({
    'prod/kustomization.yaml': {
      resources: ['../base'],
      patches: podsPatch('Application', '/spec/source/helm/valuesObject/pods', pods),
    },
  });
  test.each<[string, object, Files, Files]>([
    ["a site's variables, in a plan without a site", flux, twoSites, fewer],
    [
      'a site that first differs with this change',
      flux,
      { ...twoSites, 'clusters/prod/kustomization.yaml': { resources: ['../../base'] } },
      {
        'clusters/prod/kustomization.yaml': {
          resources: ['../../base'],
          configMapGenerator: [{ name: 'vars', behavior: 'merge', literals: ['PODS=1'] }],
        },
      },
    ],
    [
      "the file of kustomize's replacements",
      { ...flux, site: 'clusters/prod' },
      {
        ...fleet,
        'app/kustomization.yaml': {
          resources: ['release.yaml'],
          replacements: [{ path: 'copy.yaml' }],
        },
        'app/copy.yaml': { targets: [{ select: { kind: 'HelmRelease' } }] },
      },
      { 'app/copy.yaml': { targets: [{ select: { kind: 'HelmRelease' }, fieldPaths: ['spec'] }] } },
    ],
    [
      'an encrypted value that the plan supplies',
      { ...flux, set: ['pods=3'] },
      {
        ...chart,
        'apply.yaml': applier('app', {
          postBuild: { substituteFrom: [{ kind: 'Secret', name: 'vars' }] },
        }),
        'app/release.yaml': release(),
        'vars.yaml': dataObject('Secret', 'vars', { PODS: encrypted, SIZE: '1mb' }),
      },
      { 'vars.yaml': dataObject('Secret', 'vars', { PODS: `${encrypted} `, SIZE: '1mb' }) },
    ],
    [
      "an Application's other source",
      { chart: 'app.yaml' },
      {
        ...chart,
        'app.yaml': application({ sources: [argo(), argo({ path: 'extra', helm: undefined })] }),
        'extra/kustomization.yaml': { resources: ['../policies'] },
        'policies/deny.yaml': 'kind: NetworkPolicy',
      },
      { 'policies/deny.yaml': 'kind: NetworkPolicy\nspec: {}' },
    ],
    [
      "an overlay's patch of an Application",
      { chart: 'base/app.yaml' },
      {
        ...chart,
        'base/app.yaml': application({ source: argo() }),
        'base/kustomization.yaml': { resources: ['app.yaml'] },
        'dev/kustomization.yaml': { resources: ['../base'] },
        ...overlays(5),
      },
      overlays(1),
    ],
    [
      "a Helmfile's patch",
      { chart: 'helmfile.yaml' },
      {
        ...chart,
        'helmfile.yaml': {
          releases: [
            {
              name: 'store',
              chart: './store',
              values: [{ pods: 3 }],
              strategicMergePatches: ['pods.yaml'],
            },
          ],
        },
        'pods.yaml': 'spec: {replicas: 3}',
      },
      { 'pods.yaml': 'spec: {replicas: 1}' },
    ],
  ])('is not tested for an edit to %s', (_, setup, files, edits) =>
    expectUntested(setup, files, edits),
  );
});

describe('manifests', { timeout: 60_000 }, () => {
  const plain = { 'app/redis.yaml': server('3').replace('100mb', "'${SIZE}'") };
  const patching = (pods: number) => ({
    'apply.yaml': applier('app', { patches: podsPatch('StatefulSet', '/spec/replicas', pods) }),
  });
  const scaling = (count: number) => ({
    'argo.yaml': application({
      source: { path: 'app', kustomize: { replicas: [{ name: 'store', count }] } },
    }),
  });
  const into = (targetNamespace: string) => ({ 'apply.yaml': applier('app', { targetNamespace }) });
  const pinned = (targetRevision: string) => ({
    'argo.yaml': application({ source: { path: 'app', targetRevision } }),
  });
  const vars = (SIZE: string) => ({ 'vars.yaml': dataObject('ConfigMap', 'vars', { SIZE }) });

  test.each<[string, Files, Files]>([
    ["a Flux Kustomization's patch", patching(5), patching(1)],
    ['their variables', { 'apply.yaml': applier('app'), ...vars('1gb') }, vars('1mb')],
    ["an Application's kustomize settings", scaling(5), scaling(1)],
    ['the namespace that Flux puts them in', into('data'), into('other')],
    ['the revision that Argo CD takes them from', pinned('main'), pinned('v1')],
  ])('are not tested for an edit to %s', (_, files, edits) =>
    expectUntested({ manifests: 'app' }, { ...plain, ...files }, edits),
  );

  test("include an object of another namespace only if Flux moves it into Redis's", async () => {
    const mounting = server('1')
      .replaceAll('metadata: {name: store}', 'metadata: {name: store, namespace: data}')
      .replace('      containers:', '      volumes: [{name: c, configMap: {name: conf}}]\n$&');
    const conf = (size: string) => ({
      'app/conf.yaml': {
        ...dataObject('ConfigMap', 'conf', { size }),
        metadata: { name: 'conf', namespace: 'old' },
      },
    });
    const isChanged = async (apply: Files) => {
      const files = { 'app/redis.yaml': mounting, ...conf('1gb'), ...apply };
      return (await check({ manifests: 'app', onlyRedis: true }, files, conf('1mb'))).changed;
    };
    expect(await isChanged(into('data'))).toBe(true);
    expect(await isChanged({ 'apply.yaml': applier('app') })).toBe(false);
  });

  test('are unchanged by variables that they do not use', async () => {
    const files = { 'app/redis.yaml': server('3'), 'apply.yaml': applier('app'), ...vars('1gb') };
    expect((await check({ manifests: 'app' }, files, vars('1mb'))).reason).toBe(
      'Redis is unchanged',
    );
  });
});

describe('a base below an overlay', { timeout: 60_000 }, () => {
  const overlay = (more: object = {}) => ({
    'prod/kustomization.yaml': { resources: ['../app', 'web.yaml'], ...more },
  });
  const files = {
    'app/redis.yaml': server('3'),
    'app/kustomization.yaml': { resources: ['redis.yaml'] },
    'prod/web.yaml': dataObject('ConfigMap', 'web', {}),
    'argo.yaml': application({ source: { path: 'prod' } }),
    ...overlay(),
  };

  test.each<[string, Files]>([
    ["the overlay's replicas", overlay({ replicas: [{ name: 'store', count: 1 }] })],
    ["the overlay's namespace", overlay({ namespace: 'other' })],
    ['the overlay, which drops it', overlay({ resources: ['web.yaml'] })],
    ["the Application's path", { 'argo.yaml': application({ source: { path: 'other' } }) }],
    ["Argo CD's overrides", { 'prod/.argocd-source.yaml': { kustomize: { images: ['redis:7'] } } }],
  ])('is not tested for an edit to %s', (_, edits) =>
    expectUntested({ manifests: 'app/redis.yaml' }, files, edits),
  );

  test('is unchanged by an edit to the overlay that concerns another app', async () => {
    const edits = overlay({ images: [{ name: 'web', newTag: '2' }] });
    const { reason } = await check({ manifests: 'app/redis.yaml' }, files, edits);
    expect(reason).toBe('Redis is unchanged');
  });
});

describe.skipIf(!hasHelm)('a local chart of an ApplicationSet', { timeout: 60_000 }, () => {
  const set = (helm: object = {}, folder = 'store') => ({
    'set.yaml': {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata: { name: 'data' },
      spec: {
        generators: [{ list: { elements: [{ folder, site: 'prod' }] } }],
        template: {
          spec: {
            source: {
              path: '{{.folder}}',
              helm: { valueFiles: ['../{{.site}}.env.yaml'], ...helm },
            },
          },
        },
      },
    },
  });
  const files = { ...chart, 'prod.env.yaml': { pods: 3 }, 'dev.env.yaml': { pods: 1 }, ...set() };
  const ofProduction = { chart: 'store', values: ['prod.env.yaml'] };
  const parameters = [{ name: 'pods', value: '1' }];

  test("is not tested for an edit to the set's parameters", () =>
    expectUntested(ofProduction, files, set({ parameters })));

  test('is not tested for an edit to a values file that the plan lacks', () =>
    expectUntested({ chart: 'store', set: ['pods=3'] }, files, { 'prod.env.yaml': { pods: 1 } }));

  test.each<[string, Files, Files]>([
    ["another site's values", files, { 'dev.env.yaml': { pods: 2 } }],
    ['a set for another chart', { ...files, ...set({}, 'web') }, set({ parameters }, 'web')],
  ])('is unchanged by an edit to %s', async (_, before, edits) => {
    expect((await check(ofProduction, before, edits)).reason).toBe('Redis is unchanged');
  });
});
