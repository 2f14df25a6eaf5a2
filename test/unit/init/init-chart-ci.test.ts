import { describe, expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { search, service, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

const helm = await findOnPath('helm', process.env);

const servers = workload('store').replace('spec:\n', 'spec:\n  replicas: {{ .Values.size }}\n');
const sentinels = workload('watch', 'image: redis:8.0\ncommand: [redis-sentinel, /etc/s.conf]');
const published = {
  'redis/Chart.yaml': chart('redis'),
  'redis/values.yaml': 'size: 1\nwatch: false\nnote: ""',
  'redis/templates/store.yaml': servers + service('store'),
  'redis/templates/watch.yaml': `{{ if .Values.watch }}\n${sentinels}{{ end }}`,
};
// The names say the opposite of what the files render.
const cases = {
  'redis/ci/cluster-values.yaml': 'note: one server',
  'redis/ci/test-standalone.yaml': 'size: 3',
};
const withValues = (file: string) => ({ chart: 'redis', values: [`redis/${file}`] });

describe("the values files in a chart's ci folder", () => {
  test('are offered after the defaults, unless their keys show another kind of file', async () => {
    const { sources } = await search({
      ...published,
      'redis/ci/production.yml': 'size: 3',
      'redis/ci/unlisted-values.yaml': 'tolerations: []',
      'redis/ci/default-values.yaml': '# the defaults',
      'redis/ci/pipeline.yaml': 'jobs: []',
      'redis/ci/secrets/size.yaml': 'size: 2',
    });
    expect(sources).toEqual([
      { chart: 'redis' },
      withValues('ci/production.yml'),
      withValues('ci/unlisted-values.yaml'),
    ]);
  });

  test.each([
    [{ 'redis/values-prod.yaml': 'size: 2' }, withValues('values-prod.yaml')],
    [{ 'helmfile.yaml': 'releases: [{name: a, chart: ./redis}]' }, { chart: 'helmfile.yaml' }],
  ])('are not offered where the repository deploys the chart with %j', async (files, source) => {
    expect((await search({ ...published, ...cases, ...files })).sources).toEqual([source]);
  });

  test("are offered for an application's chart only if they change its Redis", async () => {
    const { sources } = await search({
      'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: redis.up}]'),
      'shop/values.yaml': 'redis: {up: true}\nhost: a',
      'shop/ci/external-values.yaml': 'redis: {up: false}',
      'shop/ci/ha-values.yaml': 'redis: {size: 3}',
      'shop/ci/ingress-values.yaml': 'host: b',
    });
    expect(sources.map(({ values }) => values)).toEqual([undefined, ['shop/ci/ha-values.yaml']]);
  });

  test('are listed with their flags, and give way to --values', async () => {
    const { refusal, run } = repository({ ...published, ...cases, 'own.yaml': 'size: 2' });
    expect(await refusal()).toContain('--chart redis --values redis/ci/test-standalone.yaml');
    expect((await run(['--values', 'own.yaml'])).plans).toHaveLength(1);
  });

  test('get no plan from --all if they cannot be rendered', async () => {
    const { plans, unplanned } = await repository({ ...published, ...cases }).run(['--all']);
    expect(plans.map(({ name }) => name)).toEqual(['redis']);
    expect(unplanned).toEqual(
      Object.keys(cases).map((file) => expect.stringContaining(`${file}  # could not be rendered`)),
    );
  });
});

describe.skipIf(helm === null)('with Helm', { timeout: 120_000 }, () => {
  const files = { ...published, ...cases, 'redis/ci/small-values.yaml': 'watch: true' };
  const open = () => repository(files, { helm: `#!/bin/sh\nexec '${helm}' "$@"` });

  test('--all plans the files that render replicas or Sentinels', async () => {
    const { plans, unplanned, jobs } = await open().written('--all');
    expect(plans.map(({ name }) => name)).toEqual([
      'redis',
      'redis-small',
      'redis-test-standalone',
    ]);
    expect(jobs['redis-chaos'].needs).toHaveLength(3);
    expect(`${plans[2]?.notes}`).not.toMatch(/for development|does not use/);
    expect(unplanned).toEqual([
      '--chart redis --values redis/ci/cluster-values.yaml  # renders no replica, Sentinel or cluster',
    ]);
  });

  test('a single server gets a plan when its file is named', async () => {
    const file = 'redis/ci/cluster-values.yaml';
    const { setup, status } = await open().written('--chart', 'redis', '--values', file);
    expect([status, setup.values]).toEqual(['accepted', [file]]);
  });
});
