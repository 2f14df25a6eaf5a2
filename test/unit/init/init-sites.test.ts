import { writeFileSync } from 'node:fs';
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
import { chart, repository } from './init-repository.ts';

const redis = workload('store') + service('store');
const shop = {
  'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, alias: db, condition: db.up}]'),
  'shop/values.yaml': 'db: {up: true}',
};

describe('a values file for each site', () => {
  const sites = {
    ...shop,
    'shop/values-eudev.yaml': 'db: {size: 1}',
    'shop/values-euprod.yaml': 'db: {size: 2}\nhost: eu',
    'shop/values-usprod.yaml': 'db: {size: 2}\nhost: us',
    'shop/envs/lab/values.yaml': 'db: {size: 2}\nglobal: {class: fast}',
    'shop/values-cloud.yaml': 'db: {up: false}',
    'shop/values-example.yaml': 'db: {size: 3}',
  };

  test.each([[[]], [['--chart', 'shop']]])('--all %j plans each distinct Redis', async (flags) => {
    const { plans, unplanned } = await repository(sites).run(['--all', ...flags]);
    expect(plans.map(({ name }) => name)).toEqual(['shop-euprod', 'shop-lab', 'shop-eudev']);
    expect(unplanned).toEqual([
      '--chart shop --values shop/values-usprod.yaml  # today the same Redis as shop/values-euprod.yaml',
    ]);
    expect(`${plans[0]?.notes}`).not.toMatch(/default values|for development/);
    expect(`${plans[2]?.notes}`).toContain('for development');
  });

  test('says when it tests the defaults, and names the files', async () => {
    const { plans } = await repository(sites).run(['--chart', 'shop']);
    expect(`${plans[0]?.notes}`).toMatch(/default values.*--values.*values-euprod/);
  });

  test('names a values file by its keys, whatever its name', async () => {
    const { plans } = await repository({
      ...shop,
      'shop/override-prod.yaml': 'db: {size: 2}\nglobal: {class: fast}\nextra: 1',
      'live/eu.yaml': 'db: {image: redis}',
      'shop/artifacthub.yaml': 'owners: []\nlinks: []\ndb: x',
      'shop/templates/part.yaml': 'db: 1',
      'live/other.yaml': 'db: {image: postgres}',
    }).run();
    expect(plans[0]?.notes).toContain(
      'values files that the plan does not use: shop/override-prod.yaml, live/eu.yaml',
    );
  });

  test('lists the defaults first where no file is for production', async () => {
    expect((await search({ ...shop, 'shop/values-dev.yaml': 'db: {size: 1}' })).sources).toEqual([
      { chart: 'shop' },
      { chart: 'shop', values: ['shop/values-dev.yaml'] },
    ]);
  });
});

test('--all plans equal applications, and names an equal site and an archive', async () => {
  const { plans, unplanned } = await repository({
    'prod/billing/a.yaml': redis,
    'prod/mailer/a.yaml': redis,
    'staging/mailer/a.yaml': redis,
    'archive/a.yaml': workload('other'),
  }).run(['--all']);
  expect(plans.map(({ name }) => name)).toEqual(['billing', 'mailer']);
  expect(unplanned).toEqual([
    '--manifests staging/mailer  # today the same Redis as prod/mailer',
    '--manifests archive  # an archive, by its path',
  ]);
});

test("lists Redis's chart before an application's, and no chart that only has the word", async () => {
  const { sources } = await search({
    ...shop,
    'valkey/Chart.yaml': chart('valkey'),
    'blog/Chart.yaml': chart('blog', 'dependencies: [{name: common}]'),
    'blog/values.yaml': 'imageSizes: {adapter: Redis}',
    'unused/Chart.yaml': chart('unused'),
    'unused/values.yaml': 'cache: {image: redis}',
  });
  expect(sources).toEqual([{ chart: 'valkey' }, { chart: 'shop' }]);
});

describe('a templated Helmfile', () => {
  const files = {
    'helmfile.yaml.gotmpl': `environments:
  default: {}
  trial: {}
  live:
    values: [a.yaml]
---
releases:
  - name: web
    chart: ./web
{{ if true }}
  - chart: https://charts.invalid/redis-1.2.3.tgz
    set:
      - name: size
    name: sessions
{{ end }}`,
  };

  test('is listed for each environment, with the flags that were given', async () => {
    const lines = (await repository(files).refusal('--run-helmfile')).split('\n').slice(1);
    expect(lines.map((line) => line.split('#')[0]?.trim())).toEqual(
      ['live', 'trial'].map(
        (name) =>
          `--chart helmfile.yaml.gotmpl --release-name sessions --helmfile-environment ${name} --run-helmfile`,
      ),
    );
  });

  test('keeps its environment, and gets helmfile in the workflow and the commands', async () => {
    const { setup, jobs, output } = await repository(files).written('--helmfile-environment=live');
    expect(setup.helmfileEnvironment).toBe('live');
    expect(jobs.plan.steps.slice(2, 4)).toMatchObject([
      { run: expect.stringMatching(/sha256sum --check\ntar/) },
      { id: 'chaos' },
    ]);
    expect(output).toContain('lint .github/redis-chaos.yaml --run-helmfile');
  });

  test('a plain one needs no helmfile', async () => {
    const { run, read } = repository({ 'helmfile.yaml': 'releases:\n- name: a\n  chart: b/redis' });
    await run();
    expect(read('.github/workflows/redis-chaos.yml')).not.toContain('helmfile');
  });
});

describe.each([
  ['a.yaml', 'utf8'],
  ['a.yaml', 'utf16le'],
  ['a.YAML', 'utf8'],
] as const)('%s in %s with a byte order mark', (name, encoding) => {
  const flux = object(
    'HelmRelease',
    'a',
    'spec: {chart: {spec: {chart: redis, sourceRef: {kind: HelmRepository, name: b}}}}',
    'helm.toolkit.fluxcd.io/v2',
  );

  test.each([
    ['manifests', redis],
    ['chart', flux],
    ['chart', 'releases:\n- name: a\n  chart: b/redis'],
  ])('is found as %s (%#)', async (field, text) => {
    const root = folderWith({});
    writeFileSync(join(root, name), `\ufeff${text}`, encoding);
    expect((await searchIn(root)).sources).toEqual([{ [field]: name }]);
  });
});

test.each([
  ['image: redis:8.0', /Try it: .*yaml$/m],
  ['image: bitnami/redis:8.0', /Docker or Podman.* --provider kind$/m],
])('prints the run command that works for %s', async (container, command) => {
  const { next } = await repository({ 'a.yaml': workload('a', container) + service('a') }).run();
  expect(next.join('\n')).toMatch(command);
});
