import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isAdvisory } from '../../../src/lint/catalogue.ts';
import { lint } from '../../../src/lint/lint.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { object, service, workload } from '../cli/searched-repository.ts';
import { chart, repository } from './init-repository.ts';

const realHelm = await findOnPath('helm', process.env);

const store = (container = '', pod = '') =>
  workload('store', `image: redis:8.0\n${container}`, pod) + service('store');
const planFor = (manifests: string) => repository({ 'k8s/all.yaml': manifests }).written();

test('the plan leaves out the application, and the output says so', async () => {
  const { plan, status, output } = await planFor(store() + workload('shop', 'image: shop/web:1'));
  expect(status).toBe('accepted');
  expect(plan).toEqual({
    apiVersion: expect.any(String),
    setup: { manifests: ['k8s'], onlyRedis: true },
    faults: { crash: true },
  });
  expect(output).toContain('leaves out StatefulSet shop');
});

describe('a ConfigMap that Redis mounts', () => {
  const redis = store(
    'volumeMounts: [{name: c, mountPath: /etc/redis}]',
    'volumes: [{name: c, configMap: {name: settings}}]',
  );

  test('is added from another folder', async () => {
    const { setup, status } = await repository({
      'k8s/redis/store.yaml': redis,
      'k8s/config/settings.yaml': object('ConfigMap', 'settings', 'data: {redis.conf: ""}'),
    }).written();
    expect(status).toBe('accepted');
    expect(setup.manifests).toContainEqual(expect.stringContaining('k8s/config'));
  });

  test('is named when nothing creates it, and the plan is still written', async () => {
    const { status, output, next } = await planFor(redis);
    expect(status).toBe('refused');
    expect(output).toMatch(/Incomplete: .*\n.*ConfigMap settings/);
    expect(next[0]).toContain('Supply what is named above');
  });
});

describe('nodes and zones', () => {
  const pods = 'labelSelector: {matchLabels: {app: store}}';
  const term = `{topologyKey: kubernetes.io/hostname, ${pods}}`;
  const apart = (rule: string) => `affinity: {podAntiAffinity: {${rule}}}`;
  const required = apart(`requiredDuringSchedulingIgnoredDuringExecution: [${term}]`);
  const preferred = apart(
    `preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: ${term}}]`,
  );
  const spread = `topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, maxSkew: 1, minDomains: 3, whenUnsatisfiable: DoNotSchedule, ${pods}}]`;

  test.each([
    ['a worker for each pod', required, { nodes: 4 }],
    ['a zone for each pod', spread, { nodes: 4, zones: 3 }],
    ['none for a preference', preferred, undefined],
  ])('%s', async (_, rule, provider) => {
    const three = store('', rule).replace('spec:\n', 'spec:\n  replicas: 3\n');
    const { plan, status } = await planFor(three);
    expect(status).toBe('accepted');
    expect(plan.provider).toEqual(provider);
  });

  test.each([
    ['replicas: 3', 5],
    ['replicas: 4', 5],
    ['replicas: 3\n  strategy: {rollingUpdate: {maxUnavailable: 1}}', 4],
    ['replicas: 3\n  strategy: {type: Recreate}', 4],
  ])('a Deployment with %j can roll out on %i nodes', async (fields, nodes) => {
    const manifests = store('', required).replace('StatefulSet', 'Deployment');
    const { plan } = await planFor(manifests.replace('spec:\n', `spec:\n  ${fields}\n`));
    expect(plan.provider).toEqual({ nodes });
  });
});

describe('loss: any', () => {
  const withArguments = (args: string) => planFor(store(`args: [redis-server, ${args}]`));

  test('is written for an evident cache, with the reason', async () => {
    const { planText } = await withArguments('--save, ""');
    expect(planText).toMatch(/# This is a cache \(no persistence, no replica.*\n *loss: any\n/);
  });

  test.skipIf(realHelm === null).each([
    ['yes', undefined],
    ['no', 'any'],
  ])('with appendonly %s in unused common values is %s', { timeout: 60_000 }, async (aof, loss) => {
    const files = {
      'redis/Chart.yaml': chart('redis'),
      'redis/templates/all.yaml': store('args: [--save, "", --appendonly, "{{ .Values.aof }}"]'),
      'redis/values.yaml': 'aof: "no"',
      'redis/values-common.yaml': `aof: "${aof}"`,
      'redis/values-prod.yaml': 'site: prod',
    };
    const { plan, status } = await repository(files, {
      helm: `#!/bin/sh\nexec '${realHelm}' "$@"`,
    }).written();
    expect([status, plan.assert?.loss]).toEqual(['accepted', loss]);
  });

  test.each([
    ['default snapshots', '--maxmemory-policy, allkeys-lru'],
    ['snapshots', '--maxmemory-policy, allkeys-lru, --save, "60 1"'],
    ['an append-only file', '--maxmemory-policy, allkeys-lru, --save, "", --appendonly, "yes"'],
    ['a file that we cannot see', '/etc/own.conf, --maxmemory-policy, allkeys-lru, --save, ""'],
  ])('is not written with %s', async (_, args) => {
    expect((await withArguments(args)).planText).not.toContain('loss');
  });
});

describe('a chart', () => {
  const files = {
    'shop/Chart.yaml': chart('shop', 'dependencies: [{name: redis, condition: cache.enabled}]'),
    'shop/values.yaml': 'cache: {enabled: false}\ndatabase: {url: ""}',
  };
  const best = { chart: 'shop', set: ['cache.enabled=true'], onlyRedis: true };
  const switchOn = ['--set', 'cache.enabled=true'];
  const failing = (message: string) => `echo "Error: ${message}" >&2; exit 1`;

  test.each([
    ['Helm', {}, 'helm is not on PATH'],
    [
      'the network',
      {
        helm: `#!/bin/sh
case $1 in
  template) ${failing('found in Chart.yaml, but missing in charts/ directory: redis')};;
  dependency) ${failing('dial tcp: lookup charts.invalid: no such host')};;
esac`,
      },
      'no such host',
    ],
  ])(
    'gets its best plan without %s, and the output says what is not checked',
    async (_, programs, reason) => {
      const { setup, status, output } = await repository(files, programs).written(...switchOn);
      expect([setup, status]).toEqual([best, 'unchecked']);
      expect(output).toMatch(new RegExp(`Not checked: .*\\n.*${reason}`));
    },
  );

  test('gets a marked placeholder for a value that only the application requires', async () => {
    const helm = `#!/bin/sh
case "$*" in
  *database.url=*) printf '%s' '${store()}';;
  *) ${failing('execution error at (shop/templates/app.yaml:3:4): database.url is required')};;
esac`;
    const { status, planText } = await repository(
      { ...files, 'shop/charts/redis/Chart.yaml': chart('redis') },
      { helm },
    ).written(...switchOn);
    expect(status).toBe('accepted');
    expect(planText).toMatch(/# Placeholders.*\n *setString:\n *- database\.url=placeholder/);
  });
});

test.each([
  ['', 'k8s'],
  ['apiVersion: batch/v1\nkind: Job\nmetadata: {generateName: migrate-}', 'k8s'],
  ['kind: [', 'k8s/!(other.yaml)'],
])('beside the file %j, the plan names %s and reads later files', async (other, path) => {
  const { root, written } = repository({ 'k8s/store.yaml': store(), 'k8s/other.yaml': other });
  expect(await written()).toMatchObject({ status: 'accepted', setup: { manifests: [path] } });
  const read = () =>
    lint(null, { values: { manifests: join(root, path), onlyRedis: true }, origins: {} });
  writeFileSync(join(root, 'k8s/later.yaml'), workload('later'));
  expect((await read()).servers).toHaveLength(2);
  writeFileSync(join(root, 'k8s/later.yaml'), 'kind: [');
  await expect(read()).rejects.toThrow('later.yaml');
});

test('lint warns of the loss that init foretells, unless the plan accepts it', async () => {
  const { root, written } = repository({ 'k8s/store.yaml': store() });
  expect((await written()).output).toContain('the run will fail for lost data');
  const findings = async (more: object) =>
    (
      await lint(null, { values: { manifests: join(root, 'k8s'), ...more }, origins: {} })
    ).findings.filter((one) => !isAdvisory(one));
  expect(await findings({})).toMatchObject([
    { id: 'only-server-without-claim', severity: 'warning' },
  ]);
  expect(await findings({ loss: 'any' })).toEqual([]);
});
