/** What a migration asks of the live objects. test/e2e/migration.test.ts runs the commands on kind. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fix } from '../../../src/api.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { evidenceOf, type Quoting } from '../../../src/patch/migration/evidence.ts';
import { password, printedSteps, singleServer } from '../../support/migration-setups.ts';
import { folderOf } from '../kube/manifest-files.ts';

const quoting: Quoting = {
  random: new Set(['ConfigMap kv,data,token']),
  directives: ['appendonly yes'],
  isQuotable: (text) => !text.includes(password),
};

function asked(kind: string, from: object, to: object): readonly string[] {
  const objects = (content: object) => [
    { apiVersion: 'v1', kind, metadata: { name: 'kv' }, ...content } as KubeObject,
  ];
  const { probes, unchecked } = evidenceOf(objects(from), objects(to), quoting);
  return [
    ...probes.map(({ relation, path, phrases }) => [relation, path, ...phrases].join('|')),
    ...unchecked,
  ];
}

describe('the evidence of a patch', () => {
  test.each([
    [
      'a changed line',
      { a: 'port 1\nsave  1 1\n' },
      { a: 'port 1\nsave  2 1\n' },
      ['has|.spec.a|save 2 1'],
    ],
    ['a line that was a comment', { a: '# save 1 1' }, { a: 'save 1 1' }, ['has|.spec.a|save 1 1']],
    ['a removed line', { a: 'port 1\nsave 1 1' }, { a: 'port 1' }, ['lacks|.spec.a|save 1 1']],
    [
      'a flag',
      { a: ['--x', 'yes', '--y', 'no'] },
      { a: ['--x', 'yes', '--y', 'yes'] },
      ['has|.spec.a[*]|--y yes'],
    ],
    [
      'a new order',
      { a: ['--x', '1', '/conf'] },
      { a: ['/conf', '--x', '1'] },
      ['lacks|.spec.a[*]|--x 1 /conf'],
    ],
    [
      'a flag with a password',
      { a: ['/conf'] },
      { a: ['/conf', '--requirepass', password] },
      ['has|.spec.a[*]|--requirepass'],
    ],
    ['a switch that the API server drops', { a: true }, { a: false }, ['lacks|.spec.a|true']],
    [
      'a quantity',
      { resources: { a: '1Gi' } },
      { resources: { a: '2048Mi' } },
      ['lacks|.spec.resources.a|1Gi'],
    ],
    ['a number that may have a default', { a: 3 }, {}, []],
    ['a checksum', { annotations: { sum: 'a' } }, { annotations: { sum: 'b' } }, []],
    ['a generated name', { a: 'kv-bcdfghkmt2' }, { a: 'kv-2tmkhgfdcb' }, []],
    [
      'a named item',
      { a: [{ name: 'x', b: 1 }] },
      { a: [{ name: 'x', b: 2 }] },
      ['has|.spec.a[?(@.name=="x")].b|2'],
    ],
  ])('covers %s', (_, from, to, expected) => {
    expect(asked('StatefulSet', { spec: from }, { spec: to })).toEqual(expected);
  });

  test('leaves out what each rendering draws anew', () => {
    expect(asked('ConfigMap', { data: { token: 'a' } }, { data: { token: 'b' } })).toEqual([]);
  });

  test("quotes of a Secret only the patch's directives, and names the rest", () => {
    const secret = (mode: string, key: string) => ({
      stringData: { 'redis.conf': `appendonly ${mode}\nuser ${key}`, key },
    });
    expect(asked('Secret', secret('no', 'old'), secret('yes', 'new'))).toEqual([
      String.raw`has|.data.redis\.conf|appendonly yes`,
      'stringData.key of Secret kv',
    ]);
  });
});

describe('the hooks of a deployment', () => {
  async function stepsFor(
    files: Record<string, string>,
    source: 'chart' | 'manifests',
    path = 'store',
  ) {
    const root = await folderOf(files);
    execFileSync('git', ['init', '-q', root]);
    const { procedure } = await fix({
      [source]: join(root, path),
      lintOnly: true,
      reportDir: join(root, 'report'),
    });
    const markdown = readFileSync(procedure?.path ?? '', 'utf8');
    const titles = printedSteps(markdown).map(({ title }) => title);
    return {
      markdown,
      titles: titles
        .filter((title) => /hooks|^(Delete|Restore|Start)/.test(title))
        .map((title) => title.split(' ')[0])
        .join(' '),
    };
  }

  test('of Argo CD run after the restore, in both directions', async () => {
    const hook = `apiVersion: batch/v1
kind: Job
metadata: {name: schema, annotations: {argocd.argoproj.io/hook: PostSync}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: app, image: 'node:26'}]}}}`;
    const redis = singleServer({ config: ['appendonly yes'] });
    const { markdown, titles } = await stepsFor(
      { 'store/a.yaml': redis, 'store/b.yaml': hook },
      'manifests',
    );
    expect(titles).toBe('Prepare Delete Apply Restore Run Start Delete Apply Restore Run Start');
    expect(markdown).toContain('does not: Job schema.');
  });

  const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec: {source: {repoURL: 'https://example.com/shop.git', path: store}, destination: {namespace: shop}}`;
  const helmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop, namespace: flux-system}
spec: {targetNamespace: shop, chart: {spec: {chart: ./store, sourceRef: {kind: GitRepository, name: flux-system}}}}`;

  test.skipIf(spawnSync('helm', ['version']).status !== 0).each([
    ['Argo CD', 'post-install', true, application],
    ['Flux', 'post-install', false, helmRelease],
    ['Flux', 'pre-upgrade', true, helmRelease],
  ])('by %s include a %s hook: %s', async (_, event, runs, release) => {
    const files = {
      'release.yaml': release,
      'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
      'store/templates/redis.yaml': singleServer({ config: ['appendonly yes'] }),
      'store/templates/hook.yaml': `apiVersion: batch/v1
kind: Job
metadata: {name: schema, annotations: {helm.sh/hook: ${event}}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: app, image: 'node:26'}]}}}`,
    };
    const { markdown } = await stepsFor(files, 'chart', 'release.yaml');
    expect(markdown.includes('does not: Job schema.')).toBe(runs);
    expect(markdown).not.toContain('helm get');
    expect(markdown.split('. Delete the')[0]).toContain('a new version in Chart.yaml');
  });

  test.skipIf(spawnSync('helm', ['version']).status !== 0)(
    "of a chart are confirmed by Helm's record, and its random values are not asked for",
    async () => {
      const chart = join(import.meta.dirname, '../../fixtures/migration/hook');
      const files = Object.fromEntries(
        ['Chart.yaml', 'values.yaml', 'templates/hook.yaml', 'templates/redis.yaml'].map((name) => [
          `store/${name}`,
          readFileSync(join(chart, name), 'utf8'),
        ]),
      );
      files['store/templates/random.yaml'] =
        'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: drawn}\ndata: {id: "{{ randAlpha 20 }}"}\n';
      const { markdown, titles } = await stepsFor(files, 'chart');
      expect(titles).toBe(
        'Prepare Delete Apply Restore Run Check Start Delete Apply Restore Run Check Start',
      );
      expect(markdown).toContain('helm get all store');
      expect(markdown).not.toContain('drawn');
    },
  );
});
