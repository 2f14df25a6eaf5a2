import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { object, search, service, workload } from '../cli/searched-repository.ts';
import { repository } from './init-repository.ts';

const store = service('store') + workload('store');
const inNamespace = (name: string) =>
  store.replaceAll('{name: store}', `{name: store, namespace: ${name}}`);
const gitmodules = { '.gitmodules': '[submodule "shared"]\n\tpath = shared\n\turl = ../shared\n' };

test('names an ApplicationSet with Redis beside another set-up', async () => {
  const set = (chart: string) =>
    object(
      'ApplicationSet',
      'a',
      `spec: {template: {spec: {source: {chart: ${chart}}}}}`,
      'argoproj.io/v1alpha1',
    );
  const { unsupported } = await search({
    'argo/a.yaml': set('redis'),
    'argo/b.yaml': set('web'),
    'k8s/a.yaml': store,
  });
  expect(unsupported).toEqual([
    { file: 'argo/a.yaml', description: expect.stringContaining('appset generate') },
  ]);
});

test('reads a template that is a manifest, and names one with actions', async () => {
  const { sources, unsupported } = await search({
    'a/prod.tmpl': store,
    'b/prod.tmpl': `{{ if .on }}\n${store}{{ end }}`,
  });
  expect(sources).toEqual([{ manifests: 'a/prod.tmpl' }]);
  expect(unsupported).toMatchObject([{ file: 'b/prod.tmpl' }]);
});

test('passes over a template beside its output', async () => {
  expect(await search({ 'k8s/a.yaml.tmpl': store, 'k8s/a.yaml': store })).toMatchObject({
    sources: [{ manifests: 'k8s' }],
    unsupported: [],
  });
});

test('offers the sites in one folder apart, production first', async () => {
  const { sources } = await search({
    'k8s/dev.yaml': inNamespace('dev').replace('8.0', '8.2'),
    'k8s/prod.yaml': inNamespace('prod'),
  });
  expect(sources).toEqual([{ manifests: 'k8s/prod.yaml' }, { manifests: 'k8s/dev.yaml' }]);
});

test.each([
  ['replicas: 0', store.replace('spec:\n', 'spec:\n  replicas: 0\n')],
  ['a run works in one namespace', inNamespace('a') + inNamespace('b')],
])('writes no plan for a source that cannot run: %s', async (reason, text) => {
  expect(await repository({ 'k8s/all.yaml': text }).refusal()).toContain(reason);
});

test.each([
  ['shared/redis', 'recursive'],
  ['k8s', undefined],
])('for Redis in %s, both checkouts have submodules: %s', async (folder, submodules) => {
  const { root, written } = repository({
    ...gitmodules,
    'shared/README': '',
    [`${folder}/a.yaml`]: store,
  });
  for (const path of [root, join(root, 'shared')]) execFileSync('git', ['init', '-q', path]);
  const { steps } = (await written()).jobs.deploy;
  const [head, base, chaos] = [steps[0], steps.at(-3), steps.at(-2)];
  expect([head.with.submodules, base.with.submodules]).toEqual([submodules, submodules]);
  expect(chaos.with.base === base.with.path).toBe(submodules !== undefined);
});

test('names a submodule that is not checked out', async () => {
  expect(await repository(gitmodules).refusal()).toContain(
    'shared: this submodule is not checked out',
  );
});
