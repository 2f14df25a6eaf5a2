import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { folderWith, object, search, searchIn, workload } from '../cli/searched-repository.ts';

const chart = (more = '', name = 'shop') =>
  `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;
const shop = (values: string, template: string) => ({
  'shop/Chart.yaml': chart(),
  'shop/values.yaml': values,
  'shop/templates/a.yaml': template,
});
const expected = (set: readonly string[]) => [{ chart: 'shop', ...(set.length > 0 && { set }) }];
const redis = workload('store');

describe('the value that switches Redis on', () => {
  test.each([
    ['{name: redis, condition: "a.up,b.up"}', 'b: {up: false}', ['b.up=true']],
    ['{name: redis, condition: a.up}', '', []],
    ['{name: redis, tags: [cache, all]}', 'tags: {cache: false}', ['tags.cache=true']],
    ['{name: redis, tags: [cache, all]}', 'tags: {cache: false, all: true}', []],
    ['{name: redis, tags: [all], condition: a.up}', 'tags: {all: false}\na: {up: true}', []],
    ['{name: redis, tags: [all], condition: a.up}', 'tags: {all: false}', ['a.up=true']],
    ['{name: redis, condition: a}, {name: valkey, condition: b}', 'a: false\nb: true', []],
  ])('of the dependency %s with %j', async (entry, values, set) => {
    const files = {
      'shop/Chart.yaml': chart(`dependencies: [${entry}]`),
      'shop/values.yaml': values,
    };
    expect((await search(files)).sources).toEqual(expected(set));
  });

  test.each([
    ['{{- if .Values.a.up -}}', ['a.up=true']],
    ['{{ if .Values.a.up }}{{ end }}', []],
    ['{{ if and .Values.a.up (not $.Values.b) }}', ['a.up=true', 'b=false']],
    ['{{ if or .Values.a.up .Values.b }}', []],
    ['{{ if .Values.b }}{{ range .Values.c }}{{ end }}{{ else }}', ['b=false']],
    ['{{ if eq .Values.mode "internal" }}', ['mode=internal']],
    ['{{ if (index .Values "a" "up") }}', ['a.up=true']],
    ['{{ if include "shop.wanted" . }}', []],
  ])('in a template after %s', async (condition, set) => {
    const files = shop('a: {up: false}\nb: true\nmode: external', `${condition}\n${redis}`);
    expect((await search(files)).sources).toEqual(expected(set));
  });

  test('beside an image that a library chart runs', async () => {
    const values = 'cache: {enabled: false, main: {image: {repository: valkey/valkey}}}';
    const { sources, candidates } = await search(shop(values, '{{ include "library.all" . }}'));
    expect(sources).toEqual(expected(['cache.enabled=true']));
    expect(candidates[0]?.description).toContain('off by default, on with cache.enabled=true');
  });

  test('of a subchart, under its alias', async () => {
    const entry = '{name: shop, alias: web, repository: "file://../shop"}';
    const { sources } = await search({
      ...shop('cache: false', `{{ if .Values.cache }}\n${redis}`),
      'all/Chart.yaml': chart(`dependencies: [${entry}]`, 'all'),
    });
    expect(sources).toEqual([{ chart: 'all', set: ['web.cache=true'] }]);
  });

  test.each([
    ['cache: true', { values: ['shop/values-prod.yaml'] }],
    ['cache: false', { set: ['cache=true'] }],
  ])('with production values %j', async (text, settings) => {
    const files = shop('cache: false', `{{ if .Values.cache }}\n${redis}`);
    expect((await search({ ...files, 'shop/values-prod.yaml': text })).sources).toEqual([
      { chart: 'shop', ...settings },
    ]);
  });
});

describe('images in a chart', () => {
  const image = 'image: {{ .Values.cache.image }}';
  const values = (name: string) => `cache: {image: ${name}}`;

  test("finds a vendor's image", async () => {
    const files = shop(values('acme/valkey-hardened'), workload('store', image));
    expect((await search(files)).sources).toEqual(expected([]));
  });

  test.each([
    ['an exporter', shop(values('acme/redis-exporter'), workload('store', image))],
    ['an init container', shop(values('redis'), `spec:\n  initContainers:\n    - ${image}`)],
    ['a Job', shop('', redis.replace('StatefulSet', 'Job'))],
    ["a helper's values", shop('waitForRedis: {image: redis}', '')],
  ])('takes no server from %s', async (_, files) => {
    expect((await search(files)).sources).toEqual([]);
  });

  /** A Helm that prints `text`, and leaves a file named `ran`. */
  const helm = (text: string) =>
    folderWith({ helm: `#!/bin/sh\n: > "\${0%/*}/ran"\nprintf '%s' '${text}'` });

  test('drops a chart that Helm shows to run only a client', async () => {
    const files = shop(values('redis'), workload('store', image));
    const client = workload('store', 'image: redis:8\ncommand: [redis-cli, monitor]');
    expect((await search(files, helm(client))).sources).toEqual([]);
    expect((await search(files, helm(redis))).sources).toEqual(expected([]));
  });

  test('gives Helm a Kubernetes version, and a path with a comma as one path', async () => {
    const root = folderWith({
      'a,b/Chart.yaml': chart(),
      'a,b/values-prod.yaml': '',
      'a,b/templates/a.yaml': redis,
    });
    const programs = folderWith({ helm: `#!/bin/sh\nprintf '%s\\n' "$@" > "\${0%/*}/args"` });
    await searchIn(root, programs);
    const args = readFileSync(join(programs, 'args'), 'utf8').split('\n');
    expect(args).toContain(`--values="${root}/a,b/values-prod.yaml"`);
    expect(args).toContainEqual(expect.stringMatching(/^--kube-version=v1\.\d+/));
  });

  test('does not render a chart with a link out of the repository', async () => {
    const root = folderWith(shop('', redis));
    const programs = helm(redis);
    symlinkSync(programs, join(root, 'shop/files'));
    expect(await searchIn(root, programs)).toMatchObject({
      sources: [],
      unsupported: [{ file: 'shop' }],
    });
    expect(existsSync(join(programs, 'ran'))).toBe(false);
  });
});

describe('releases', () => {
  const source = object(
    'HelmRepository',
    'vendor',
    'spec: {url: "https://charts.invalid"}',
    'source.toolkit.fluxcd.io/v1',
  );
  const flux = (name: string, values = '{}') =>
    object(
      'HelmRelease',
      name,
      `spec:\n  chart: {spec: {chart: ${name}, sourceRef: {kind: HelmRepository, name: vendor}}}\n  values: ${values}`,
      'helm.toolkit.fluxcd.io/v2',
    );

  test.each([
    ['redis', '{}', true],
    ['shop', '{redis: {enabled: true}}', true],
    ['shop', '{valkey: {architecture: standalone}}', true],
    ['generic', '{containers: {cache: {image: {repository: valkey/valkey}}}}', true],
    ['shop', '{redis: {enabled: false, architecture: standalone}}', false],
    ['shop', '{redis: {enabled: true, host: elsewhere}}', false],
    ['generic', '{initContainers: {a: {image: {repository: redis}}}}', false],
    ['redis-operator', '{}', false],
  ])('a HelmRelease of %s with %s has Redis: %s', async (name, values, hasRedis) => {
    const { sources } = await search({ 'app/a.yaml': flux(name, values), 'source.yaml': source });
    expect(sources).toEqual(hasRedis ? [{ chart: 'app/a.yaml' }] : []);
  });

  test('names the release in a Helmfile with several', async () => {
    const entry = (name: string) => `- {name: my-${name}, chart: "oci://charts.invalid/${name}"}`;
    const { sources } = await search({
      'helmfile.yaml': `releases:\n${entry('web')}\n${entry('redis')}`,
    });
    expect(sources).toEqual([{ chart: 'helmfile.yaml', releaseName: 'my-redis' }]);
  });

  test.each([
    ['true', [{ chart: 'helmfile.yaml' }]],
    ['false', [{ chart: 'shop', set: ['cache=true'] }]],
  ])(
    "a release with cache: %s stands for the repository's chart only with Redis",
    async (on, sources) => {
      const result = await search({
        ...shop('cache: false', `{{ if .Values.cache }}\n${redis}`),
        'helmfile.yaml': `releases: [{name: a, chart: ./shop, values: [{cache: ${on}}]}]`,
      });
      expect(result.sources).toEqual(sources);
    },
  );

  test('finds an Application', async () => {
    const spec =
      'spec: {source: {repoURL: "https://charts.invalid", chart: valkey, targetRevision: 1.0.0}}';
    const { candidates } = await search({
      'a.yaml': object('Application', 'cache', spec, 'argoproj.io/v1alpha1'),
    });
    expect(candidates).toMatchObject([
      { kind: 'release', description: 'Application cache: chart valkey' },
    ]);
  });

  test('names a release of KeyDB as not supported', async () => {
    expect(await search({ 'a.yaml': flux('keydb') + source })).toMatchObject({
      sources: [],
      unsupported: [{ description: 'KeyDB is not supported (HelmRelease keydb)' }],
    });
  });
});
