import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { type Files, folderWith, searchIn, service, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

/** Goal: a packed chart is found as its folder would be, and a plan's own files get no remark. */

const lone = workload('kv') + service('kv');
const redis = {
  'Chart.yaml': chart('redis'),
  'values.yaml': 'size: 1Gi',
  'templates/kv.yaml': lone,
};
const archive = 'deploy/redis-1.0.0.tgz';
const sized = 'size: 8Gi';

async function sourcesOf(files: Files, packed: Files = redis, path = archive) {
  const root = folderWith(files);
  const inner = Object.entries(packed).map(([name, text]) => [`chart/${name}`, text]);
  const content = execFileSync('tar', ['-czC', folderWith(Object.fromEntries(inner)), 'chart']);
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
  return (await searchIn(root)).sources;
}

const withValues = (name: string) => ({ chart: archive, values: [`deploy/${name}`] });

// biome-ignore format: one case in each line
test.each([
  ['nothing else', {}, [{ chart: archive }]],
  ["production's values", { 'deploy/values-prod.yaml': sized }, [withValues('values-prod.yaml')]],
  ['plain values', { 'deploy/values.yaml': sized }, [withValues('values.yaml')]],
  ['shared values and a site', { 'deploy/values.yaml': sized, 'deploy/values-prod.yaml': sized }, [withValues('values-prod.yaml')]],
  ["another chart's values", { 'deploy/values-prod.yaml': 'ingress: true' }, [{ chart: archive }]],
  ['the folder that it was packed from', { 'a/Chart.yaml': chart('redis') }, [{ chart: 'a' }]],
])('an archive with %s', async (_, files, sources) => {
  expect(await sourcesOf(files)).toEqual(sources);
});

test("finds the Redis in an application's archive, and takes no values file from inside", async () => {
  const packed = {
    'Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: redis.enabled}]'),
    'values.yaml': 'redis: {enabled: false}',
    'values-prod.yaml': 'redis: {enabled: true}',
  };
  expect(await sourcesOf({}, packed)).toEqual([{ chart: archive, set: ['redis.enabled=true'] }]);
});

test("does not list a chart's dependency, another chart or a damaged archive", async () => {
  const parent = { 'a/Chart.yaml': chart('shop', 'dependencies: [{name: redis}]') };
  const files = { ...parent, 'a/charts/values.yaml': sized };
  expect(await sourcesOf(files, redis, 'a/charts/redis-1.0.0.tgz')).toEqual([{ chart: 'a' }]);
  expect(await sourcesOf({ 'redis.tgz': 'no archive' }, { 'Chart.yaml': chart('mail') })).toEqual(
    [],
  );
});

test('drops the remark about the values that its plan uses, and only that one', async () => {
  const files = {
    'redis/values-prod.yaml': sized,
    'redis/values-dev.yaml': sized,
  };
  expect(await repository(files).refusal()).toContain(
    'values-prod.yaml: these values name no chart',
  );
  const flags = ['--chart', 'redis', '--values', 'redis/values-prod.yaml'];
  const { skipped } = await repository(files).written(...flags);
  expect(skipped.map((line) => line.split(':')[0])).toEqual(['redis/values-dev.yaml']);
});
