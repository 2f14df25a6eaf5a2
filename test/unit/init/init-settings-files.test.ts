import { describe, expect, test } from 'vitest';
import { type Files, folderWith, object, search, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

/** Goal: `init` is never silent about a file that may hold production's settings. */

const overlay = 'resources:\n- ../base\n';
const sites = (prod: string): Files => ({
  'base/kustomization.yaml': 'resources: [kv.yaml]',
  'base/kv.yaml': workload('kv'),
  'staging/kustomization.yaml': overlay,
  'prod/kustomization.yaml': prod,
});
const umbrella = (values: string): Files => ({
  'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: redis.enabled}]'),
  'shop/values.yaml': 'redis: {enabled: false}',
  'shop/values-prod.yaml': values,
});

test.each([
  ['a final ---', `${overlay}---\n`],
  ['an unindented list in brackets', 'resources: [\n../base\n]\n'],
  ['a quoted text over two lines', `${overlay}commonAnnotations:\n  a: "b\n  c"\n`],
  ['CR line ends', overlay.replaceAll('\n', '\r')],
])("finds production's overlay with %s", async (_, text) => {
  const { sources, invalid } = await search(sites(text));
  expect(sources[0]).toEqual({ manifests: 'prod' });
  expect(invalid).toEqual([]);
});

test.each(['redis: {enabled: true}\n---\n', 'redis: {enabled: yes}'])(
  'reads the values %j as Helm does',
  async (text) => {
    const { sources } = await search(umbrella(text));
    expect(sources).toEqual([{ chart: 'shop', values: ['shop/values-prod.yaml'] }]);
  },
);

test.each([
  ['prod/kustomization.yaml', sites('resources:\n\t- ../base\n'), []],
  ['shop/values-prod.yaml', umbrella('a:\n\t- b\n'), ['--set', 'redis.enabled=true']],
])('lists %s if it cannot be parsed', async (file, files, flags) => {
  const { output } = await repository(files).written(...flags);
  expect(output).toMatch(new RegExp(`cannot be parsed.*\n {2}${file}:2:`));
});

test("does not list another program's template", async () => {
  const { invalid } = await search({ ...umbrella(''), 'app.yaml': 'redis: {{ host }}' });
  expect(invalid).toEqual([]);
});

test('does not build with a file of transformers whose second one may download', async () => {
  const [plain, patch] = ['Label', 'Patch'].map((one) =>
    object(`${one}Transformer`, 'a', '', 'builtin'),
  );
  const programs = folderWith({ kustomize: `#!/bin/sh\necho '${workload('built')}'` });
  const described = async (text: string) => {
    const files = { ...sites(`${overlay}transformers: [t.yaml]`), 'prod/t.yaml': text };
    return (await search(files, programs)).candidates[0]?.description;
  };
  expect(await described(`${plain}${plain}`)).toBe('StatefulSet built');
  expect(await described(`${plain}${patch}`)).toBe('StatefulSet kv');
});

test('takes sites that differ only in commonAnnotations for copies', async () => {
  const annotated = workload('kv').replaceAll('metadata: {', 'metadata: {annotations: {a: b}, ');
  const programs = folderWith({ kustomize: `#!/bin/sh\necho '${annotated}'` });
  const { candidates } = await search(sites(`${overlay}commonAnnotations: {a: b}`), programs);
  expect(candidates).toMatchObject([{ paths: ['prod'], copies: [{ manifests: 'staging' }] }]);
});

describe("a plan with a chart's defaults", () => {
  const files = {
    'charts/valkey/Chart.yaml': chart('valkey'),
    'charts/valkey/templates/kv.yaml': workload('kv'),
    'roles/valkey/tasks/main.yml': '- helm: {chart_ref: "{{ source }}"}',
    'roles/valkey/vars/main.yml': 'settings: {tls: true}',
    'deploy.sh': 'install_chart "$ROOT/valkey"',
    'roles/mail/tasks/main.yml': '# like valkey\n- helm: {chart_ref: "{{ source }}"}',
    'compose.yaml': 'services: {valkey: {}}',
    'out.yaml': object('ConfigMap', 'a', 'data: {chart: valkey}'),
  };
  const named = async (more: Files, ...flags: string[]) =>
    /real values.*: (.*)/.exec(
      (await repository({ ...files, ...more }).written(...flags)).output,
    )?.[1];

  test.each([[[]], [['--chart', 'charts/valkey']]])(
    'names what may install it (%j)',
    async (flags) => {
      expect(await named({}, ...flags)).toBe(
        'deploy.sh, roles/valkey/tasks/main.yml, roles/valkey/vars/main.yml',
      );
    },
  );

  test('counts the files after the tenth', async () => {
    const more = Array.from({ length: 9 }, (_, n) => [`roles/valkey/vars/${n}.yml`, '']);
    expect(await named(Object.fromEntries(more))).toMatch(/7\.yml and 2 more$/);
  });

  test('names none once the plan has values', async () => {
    expect(await named({ 'charts/valkey/values-prod.yaml': 'tls: true' })).toBeUndefined();
  });
});
