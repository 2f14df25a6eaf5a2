import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { type Files, folderWith, object } from '../cli/searched-repository.ts';
import { definition, operator, resource } from '../source/target/operator-objects.ts';
import { chart, repository } from './init-repository.ts';

const { PATH } = process.env;
const helm = await findOnPath('helm', process.env);
const kustomize = await findOnPath('kustomize', process.env);

function operatorChart(folder: string, templates = operator(), crds = definition()): Files {
  return {
    [`${folder}/Chart.yaml`]: chart('redis-operator'),
    [`${folder}/values.yaml`]: 'certManager: {enabled: true}',
    [`${folder}/crds/all.yaml`]: crds,
    [`${folder}/templates/all.yaml`]: templates,
  };
}

/** Helm downloads nothing: `https://NAME.invalid` is the folder NAME, or else unreachable. */
function init(files: Files, ...args: string[]) {
  const charts = folderWith({
    ...operatorChart('public/redis-operator'),
    ...operatorChart('fork/redis-operator', operator('example/fork:1')),
    ...operatorChart('other/redis-operator', operator(), definition('v2')),
  });
  const programs = {
    kustomize: `#!/bin/sh\nexec '${kustomize}' "$@"`,
    ...Object.fromEntries(
      ['mkdir', 'mv'].map((name) => [name, `#!/bin/sh\nPATH='${PATH}' exec ${name} "$@"`]),
    ),
    helm: `#!/bin/sh
PATH='${PATH}'
[ "$1" = pull ] || exec '${helm}' "$@"
for word do case $word in *.invalid) host=\${word##*[/@]} ;; esac; done
chart='${charts}'/\${host%.invalid}/redis-operator
[ -d "$chart" ] || { echo 'Error: dial tcp: no such host' >&2; exit 1; }
[ "$2" = --untar ] || exec '${helm}' package "$chart" --destination "$3"
mkdir -p "$word" && cp -r "$chart" "$word"`,
  };
  return repository({ 'apps/prod/store.yaml': resource, ...files }, programs).written(...args);
}

function application(host: string): string {
  const source = `{repoURL: "https://${host}.invalid", chart: redis-operator, targetRevision: 1.0.0}`;
  const spec = `spec: {source: ${source}, destination: {namespace: operators}}`;
  return object('Application', 'operator', spec, 'argoproj.io/v1alpha1');
}

test('a snapshot keeps the resource, and asks for its operator', async () => {
  const { root, run, read } = repository({ 'all.yaml': definition() + operator() + resource });
  const { plans, written } = await run(['--snapshot', `${root}/all.yaml`]);
  expect(read(written[1] ?? '').match(/^kind: (?!Role).*/gm)).toEqual(['kind: RedisFailover']);
  expect(plans[0]?.problem).toContain('chartVersion: VERSION');
});

describe.skipIf(helm === null)("an operator's chart", () => {
  test('is the step if it defines the resource, whatever else has its name', async () => {
    const { status, plan, output } = await init({
      'a.yaml': application('other'),
      'b.yaml': application('public'),
    });
    expect(status).toBe('accepted');
    expect(plan.provider).toEqual({ name: 'kind' });
    expect(plan.setup.steps).toEqual([{ chart: 'b.yaml', namespace: 'operators' }]);
    expect(output).not.toContain('warning');
  });

  test("is the step for a resource without an image in a chart's template", async () => {
    const { setup } = await init({
      'apps/prod/store.yaml': '',
      'shop/Chart.yaml': chart('shop'),
      'shop/templates/store.yaml': resource,
      'b.yaml': application('public'),
    });
    expect(setup).toMatchObject({ chart: 'shop', steps: [{ chart: 'b.yaml' }] });
  });

  test('is found in a Helmfile, which stands for its local chart', async () => {
    const { setup } = await init({
      ...operatorChart('redis-operator'),
      'helmfile.yaml': 'releases: [{name: operator, namespace: system, chart: ./redis-operator}]',
    });
    expect(setup.steps).toEqual([{ chart: 'helmfile.yaml', namespace: 'system' }]);
  });

  test.each([
    [
      'defines another version',
      { 'a.yaml': application('other') },
      'refused',
      /a.yaml does not install.*chartVersion: VERSION/s,
    ],
    ['has only definitions', operatorChart('redis-operator', ''), 'refused', /chart: NAME/],
    [
      'has a fork beside it',
      { 'a.yaml': application('fork'), 'b.yaml': application('public') },
      'refused',
      /the one of these.*a.yaml.*b.yaml/s,
    ],
    ['is unreachable', { 'a.yaml': application('private') }, 'unchecked', /public repo.*a.yaml/s],
  ])('is asked for if it %s', async (_, files, expected, question) => {
    const { status, problem, setup } = await init(files);
    expect([status, setup.steps]).toEqual([expected, undefined]);
    expect(problem).toMatch(question);
  });

  test("is that of the resource's site", async () => {
    const { setup } = await init({
      'dev.yaml': application('fork'),
      'prod.yaml': application('public'),
    });
    expect(setup.steps).toMatchObject([{ chart: 'prod.yaml' }]);
  });

  test("comes from the repository's other address for it if its own is unreachable", async () => {
    const { status, setup, output } = await init({
      'dev.yaml': application('public'),
      'prod.yaml': application('private'),
    });
    expect(status).toBe('accepted');
    expect(setup.steps).toMatchObject([{ chart: 'prod.yaml', repo: 'https://public.invalid' }]);
    expect(output).toContain('prod.yaml cannot be rendered here, so the step installs the same');
  });

  test('gets the namespace that its objects name', async () => {
    const fixed = operator() + object('ConfigMap', 'settings, namespace: fixed');
    const { status, setup } = await init(operatorChart('redis-operator', fixed));
    expect(status).toBe('accepted');
    expect(setup.steps).toEqual([{ chart: 'redis-operator', namespace: 'fixed' }]);
  });

  test('needs no step if it has the resource too', async () => {
    const { status, plan } = await init(
      operatorChart('shop', operator() + resource),
      '--chart',
      'shop',
    );
    expect([status, plan.provider.name, plan.setup.steps]).toEqual(['accepted', 'kind', undefined]);
  });

  test.each([
    ['loses', object('Secret', 'tls'), ['certManager.enabled=false'], 'step sets certManager'],
    ['keeps', '', undefined, 'warning: nothing in the plan is seen to define Certificate'],
  ])('%s cert-manager, by whether it can make the Secret', async (_, instead, set, note) => {
    const templates = [
      operator(undefined, 'volumes: [{name: tls, secret: {secretName: tls}}]'),
      '{{ if .Values.certManager.enabled }}',
      object('Certificate', 'webhook', 'spec: {secretName: tls}', 'cert-manager.io/v1'),
      `{{ else }}\n${instead}{{ end }}`,
    ];
    const { setup, output } = await init(operatorChart('redis-operator', templates.join('\n')));
    expect(setup.steps[0].set).toEqual(set);
    expect(output).toContain(note);
  });
});

describe.skipIf(helm === null || kustomize === null)("an operator's kustomization", () => {
  const inflating = (more: string, host = 'public'): string =>
    `helmCharts: [{name: redis-operator, repo: "https://${host}.invalid", version: 1.0.0, ${more}}]\n`;

  test('is the step, without a namespace', async () => {
    const { status, setup } = await init({
      'system/kustomization.yaml': inflating('includeCRDs: true'),
    });
    expect([status, setup.steps]).toEqual(['accepted', [{ manifests: 'system' }]]);
  });

  test('gives way to its chart if it leaves out the definitions', async () => {
    const { status, setup, output } = await init({
      'system/kustomization.yaml': inflating('namespace: operators, valuesFile: values.yaml'),
      'system/values.yaml': 'replicas: 1',
    });
    expect(status).toBe('accepted');
    expect(setup.steps).toEqual([
      {
        chart: 'redis-operator',
        repo: 'https://public.invalid',
        chartVersion: '1.0.0',
        namespace: 'operators',
        values: ['system/values.yaml'],
      },
    ]);
    expect(output).toContain('system lacks the definition of RedisFailover');
  });

  test.each([
    ['another image', `${inflating('')}images: [{name: example/operator, newTag: "2"}]`],
    ['inline values', inflating('valuesInline: {token: hunter2}')],
    ['a login', inflating('', 'user:hunter2@public')],
  ])('does not give way to its chart if it has %s', async (_, text) => {
    const { status, setup, output } = await init({ 'system/kustomization.yaml': text });
    expect([status, setup.steps]).toEqual(['refused', undefined]);
    expect(output).not.toContain('hunter2');
  });

  test('keeps the login of an unreachable address out of the question', async () => {
    const { status, output } = await init({
      'system/kustomization.yaml': inflating('', 'user:hunter2@private'),
    });
    expect(status).toBe('unchecked');
    expect(output).not.toContain('hunter2');
  });
});
