import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  folderWith,
  object,
  search,
  searchIn,
  service,
  workload,
} from '../cli/searched-repository.ts';

const redis = workload('store');
const version = (tag: number) => workload('store', `image: redis:${tag}`);
const configured = workload('store', undefined, 'volumes: [{name: c, configMap: {name: conf}}]');
const conf = (text: string) => object('ConfigMap', 'conf', `data: {a: ${text}}`);
const inNamespace = (text: string, name: string) =>
  text.replace('metadata: {name:', `metadata: {namespace: ${name}, name:`);
const pathsOf = async (...args: Parameters<typeof search>) =>
  (await search(...args)).candidates.map(({ paths }) => paths);

describe('references into other folders', () => {
  test('adds what the servers need, and nothing else', async () => {
    const pod = `serviceAccountName: store
      imagePullSecrets: [{name: registry}]
      volumes:
        - {name: a, configMap: {name: conf}}
        - {name: b, secret: {secretName: login}}
        - {name: c, persistentVolumeClaim: {claimName: data}}`;
    const binding =
      'subjects: [{kind: ServiceAccount, name: store}]\nroleRef: {kind: Role, name: r}';
    const needed = {
      'k8s/config/conf.yaml': conf('b'),
      'k8s/config/login.yaml': object('Secret', 'login'),
      'k8s/storage/data.yaml': object('PersistentVolumeClaim', 'data'),
      'k8s/rbac/account.yaml': object('ServiceAccount', 'store'),
      'k8s/rbac/binding.yaml': object('RoleBinding', 'b', binding),
      'k8s/rbac/role.yaml': object('Role', 'r'),
      'k8s/services/front.yaml': service('front', 'store'),
    };
    const { candidates } = await search({
      'k8s/redis/store.yaml': workload('store', undefined, pod),
      ...needed,
      'k8s/config/web.yaml': object('ConfigMap', 'web'),
      'k8s/config/registry.yaml': object('Secret', 'registry'),
      'k8s/services/web.yaml': service('web'),
    });
    const expected = ['k8s/redis', ...Object.keys(needed)].sort();
    expect(candidates.map(({ paths }) => paths.toSorted())).toEqual([expected]);
    expect(candidates[0]?.inputs.toSorted()).toEqual(expected);
  });

  test("takes each environment's own ConfigMap", async () => {
    const files = { 'config/dev.yaml': conf('dev'), 'config/prod.yaml': conf('prod') };
    expect(
      await pathsOf({ ...files, 'dev/a.yaml': configured, 'prod/a.yaml': configured }),
    ).toEqual([
      ['prod', 'config/prod.yaml'],
      ['dev', 'config/dev.yaml'],
    ]);
  });

  test.each([
    ['another namespace', { 'config/a.yaml': inNamespace(conf('b'), 'other') }],
    ['test data', { 'testdata/a.yaml': conf('b') }],
    ['an example', { 'config/conf.example.yaml': conf('b') }],
    ['another set-up', { 'shop/config/a.yaml': conf('b'), 'shop/redis/a.yaml': workload('other') }],
    ['an encrypted file', { 'config/a.yaml': `${conf('b')}sops: {version: 3}` }],
  ])('takes nothing from %s', async (_, files) => {
    const paths = await pathsOf({ 'k8s/a.yaml': inNamespace(configured, 'own'), ...files });
    expect(paths[0]).toEqual(['k8s']);
  });

  test('names the files that it cannot choose from', async () => {
    const files = { 'k8s/a.yaml': configured, 'eu/c.yaml': conf('eu'), 'us/c.yaml': conf('us') };
    expect((await search(files)).candidates).toMatchObject([
      { paths: ['k8s'], advice: expect.stringMatching(/ConfigMap conf.*eu\/c.yaml, us\/c.yaml/) },
    ]);
  });
});

describe('one set-up or several', () => {
  const sentinel = (script: string) =>
    workload('watch', `image: redis:8.0\ncommand: [sh, -c, '${script}; redis-sentinel /s.conf']`);
  const servers = { 'k8s/servers/a.yaml': redis + service('store') };

  test.each([
    ['Sentinels', sentinel('echo sentinel monitor m store-0.store 6379 2 > /s.conf')],
    ['Sentinels that search for the master', sentinel('nodes=store-0.store,store-1.store')],
    ['replicas', workload('copy', 'image: redis:8.0\nargs: [--replicaof, store, "6379"]')],
  ])('joins servers and %s in another folder', async (_, text) => {
    expect(await pathsOf({ ...servers, 'k8s/more/a.yaml': text })).toEqual([
      ['k8s/servers', 'k8s/more'],
    ]);
  });

  test('does not join Sentinels that watch other servers', async () => {
    const text = sentinel('echo sentinel monitor store elsewhere 6379 2 > /s.conf');
    const { candidates } = await search({ ...servers, 'k8s/more/a.yaml': text });
    expect(candidates).toMatchObject([
      { paths: ['k8s/servers'] },
      { paths: ['k8s/more'], advice: expect.stringContaining('only Sentinels') },
    ]);
  });

  test('gives each set-up in a folder its selector, and a client none', async () => {
    const { candidates } = await search({
      'k8s/a.yaml': workload('queue') + workload('sessions') + workload('redis-client'),
    });
    expect(candidates.map(({ name, source }) => [name, source])).toEqual([
      ['queue', { manifests: 'k8s', selector: 'app=queue' }],
      ['sessions', { manifests: 'k8s', selector: 'app=sessions' }],
    ]);
  });

  test('tells set-ups with the same labels apart by their files', async () => {
    const files = {
      'k8s/a.yaml': inNamespace(version(7), 'a'),
      'k8s/b.yaml': inNamespace(redis, 'b'),
    };
    expect(await pathsOf(files)).toEqual([['k8s/a.yaml'], ['k8s/b.yaml']]);
  });

  test('lists the same Redis once, whatever is beside it', async () => {
    const { sources, others } = await search({
      'deploy/kustomization.yaml': 'resources: [a.yaml]',
      'deploy/a.yaml': redis,
      'release/all.yaml': inNamespace(redis, 'shop') + workload('web', 'image: shop/web:1'),
      'seven/a.yaml': version(7),
    });
    expect(sources).toEqual([{ manifests: 'deploy' }, { manifests: 'seven' }]);
    expect(others).toMatchObject([{ paths: ['release'] }]);
  });
});

describe('kustomizations', () => {
  const base = { 'base/kustomization.yaml': 'resources: [a.yaml]', 'base/a.yaml': redis };
  /** A kustomize that prints `text`, and leaves a file named `ran`. */
  const kustomize = (text: string) =>
    folderWith({ kustomize: `#!/bin/sh\n: > "\${0%/*}/ran"\nprintf '%s' '${text}'` });
  const overlay = (more: string) => ({
    ...base,
    'prod/kustomization.yaml': `resources: [../base]\n${more}`,
  });

  test('an overlay that deletes Redis is none, and does not hide its base', async () => {
    const patch = JSON.stringify(`${object('StatefulSet', 'store')}$patch: delete`);
    expect(await pathsOf(overlay(`patches: [{patch: ${patch}}]`))).toEqual([['base']]);
  });

  test('goes by what kustomize builds', async () => {
    const files = overlay('namePrefix: p-');
    expect(await pathsOf(files, kustomize(service('web')))).toEqual([['base']]);
    expect((await search(files, kustomize(workload('p-store')))).candidates).toMatchObject([
      {
        paths: ['prod'],
        description: 'StatefulSet p-store',
        inputs: ['prod', 'base', 'base/a.yaml'],
      },
    ]);
  });

  test.each([
    ['nothing to change', ''],
    ['a remote component', 'components: [https://git.invalid/a]'],
    ['a remote patch', 'patches: [{path: "https://git.invalid/a"}]'],
    ['a remote patch under another spelling', 'patches: [{Path: "https://git.invalid/a"}]'],
    ['a remote patch behind a merge key', 'patches: [{<<: {path: "https://git.invalid/a"}}]'],
    ['a plugin', 'generators: [plugin.yaml]'],
    ['a chart', 'helmCharts: [{name: web, repo: "https://charts.invalid"}]'],
  ])('builds no overlay with %s', async (_, more) => {
    const programs = kustomize('');
    expect(await pathsOf(overlay(more), programs)).toEqual([['prod']]);
    expect(existsSync(join(programs, 'ran'))).toBe(false);
  });

  test.each([
    ['builtin', 'LabelTransformer', true],
    ['builtin', 'PatchTransformer', false],
    ['plugins.invalid/v1', 'LabelTransformer', false],
  ])('builds an overlay with the transformer %s %s: %s', async (group, kind, isBuilt) => {
    const programs = kustomize(redis);
    const files = {
      ...overlay('transformers: [t.yaml]'),
      'prod/t.yaml': object(kind, 't', '', group),
    };
    expect(await pathsOf(files, programs)).toEqual([['prod']]);
    expect(existsSync(join(programs, 'ran'))).toBe(isBuilt);
  });

  test('names one that leads outside the repository, and does not offer it', async () => {
    const folder = folderWith({
      'repository/k8s/kustomization.yaml': 'resources: [a.yaml, ../../outside]',
      'repository/k8s/a.yaml': redis,
      'outside/kustomization.yaml': 'resources: []',
    });
    expect(await searchIn(join(folder, 'repository'))).toMatchObject({
      candidates: [],
      unsupported: [
        { file: 'k8s', description: expect.stringContaining('outside the repository') },
      ],
    });
  });

  test('an example or a test does not hide the base, and a patch is no manifest', async () => {
    const paths = await pathsOf({
      ...base,
      'tests/a/kustomization.yaml': 'resources: [../../base]',
      'examples/a/kustomization.yaml': 'resources: [../../base]\npatches: [{path: patches/a.yaml}]',
      'examples/a/patches/a.yaml': version(7),
    });
    expect(paths).toEqual([['base'], ['examples/a']]);
  });

  test('ends on kustomizations that list each other', async () => {
    const files = { ...overlay(''), 'base/kustomization.yaml': 'resources: [a.yaml, ../prod]' };
    expect(await pathsOf(files)).toHaveLength(1);
  });
});

test('ranks production first and archives last, and leaves out test data', async () => {
  const listed = [
    'envs/prod',
    'k8s',
    'envs/pre-prod',
    'envs/test',
    'examples/prod',
    '.archive/prod',
  ];
  const all = [...listed, 'pkg/testdata', 'test/manifests'];
  const { candidates } = await search(
    Object.fromEntries(all.map((folder, index) => [`${folder}/a.yaml`, version(index)])),
  );
  expect(candidates.map(({ paths }) => paths[0])).toEqual(listed);
  expect(new Set(candidates.map(({ name }) => name)).size).toBe(listed.length);
  expect(candidates.at(-1)?.description).toContain('an archive');
});

test('reports no Flux Kustomization, SOPS file or values file as invalid', async () => {
  const { invalid } = await search({
    'redis/ks.yaml': object('Kustomization', 'redis', '', 'kustomize.toolkit.fluxcd.io/v1'),
    'redis/secret.yaml': 'apiVersion: ENC[a]\nmetadata: ENC[redis]\nsops: {version: 3}',
    'redis/values.yaml': 'apiVersion: v1\nmetadata: {app: redis}',
    'redis/broken.yaml': redis.replace('  template:', '\ttemplate:'),
  });
  expect(invalid.map(({ file }) => file)).toEqual(['redis/broken.yaml']);
});

test('finds Redis in a file with a malformed object of the application', async () => {
  const malformed = object('ConfigMap', 'web, labels: {version: 1}');
  expect(await search({ 'k8s/all.yaml': redis + malformed })).toMatchObject({
    sources: [{ manifests: 'k8s' }],
    invalid: [],
  });
});

test("names Dragonfly and KeyDB, and takes neither them nor a cloud's Redis", async () => {
  const { candidates, unsupported } = await search({
    'a/a.yaml': object('Dragonfly', 'cache', '', 'dragonflydb.io/v1alpha1'),
    'b/b.yaml': workload('store', 'image: eqalpha/keydb:6\nports: [{containerPort: 6379}]'),
    'c/c.yaml': object('RedisInstance', 'managed', '', 'redis.cnrm.cloud.google.com/v1beta1'),
  });
  expect(candidates).toEqual([]);
  expect(unsupported).toEqual([
    {
      file: 'a/a.yaml',
      description: 'Dragonfly is not supported (Dragonfly cache)',
      isOtherProduct: true,
    },
    {
      file: 'b/b.yaml',
      description: 'KeyDB is not supported (StatefulSet store)',
      isOtherProduct: true,
    },
  ]);
});

test.each([
  ['dev', 'prod', ['prod', 'dev']],
  ['staging', 'prod', ['prod', 'staging']],
  ['dev', 'base', ['dev']],
])('an overlay %s on %s gives %j', async (overlay, base, listed) => {
  const { sources } = await search({
    [`${base}/store.yaml`]: workload('store'),
    [`${base}/kustomization.yaml`]: 'resources: [store.yaml]',
    [`${overlay}/store.yaml`]: service('store'),
    [`${overlay}/kustomization.yaml`]: `resources: [../${base}, store.yaml]`,
  });
  expect(sources.map(({ manifests }) => manifests)).toEqual(listed);
});

test("a helm command is a set-up in a chart's script, and none in its README", async () => {
  const command = 'helm install kv example/redis';
  const { unsupported } = await search({
    'shop/Chart.yaml': 'name: shop',
    'shop/deploy.sh': command,
    'shop/charts/redis/Chart.yaml': 'name: redis',
    'shop/charts/redis/README.md.gotmpl': command,
  });
  expect(unsupported).toMatchObject([{ file: 'shop/deploy.sh' }]);
});
