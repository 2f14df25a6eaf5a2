import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { declareWorkloads } from '../../../../../src/run/applications/workloads/declare.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import * as build from '../../../source/select/objects.ts';

const object = (kind: string, name: string, rest: object): KubeObject =>
  ({ apiVersion: 'v1', kind, metadata: { name }, ...rest }) as KubeObject;

function workload(kind: string, name: string, container: object, labels: object = {}): KubeObject {
  const containers = [{ name: 'main', image: 'shop:1', ...container }];
  const spec = { containers, imagePullSecrets: [{ name: 'registry' }] };
  return object(kind, name, {
    spec: { template: { metadata: { labels: { app: name, ...labels } }, spec } },
  });
}

const service = (name: string, app: string) =>
  object('Service', name, { spec: { selector: { app }, ports: [{ port: 6379 }] } });
const url = (host: string) => ({ env: [{ name: 'URL', value: `redis://${host}:6379/0` }] });
const password = { envFrom: [{ secretRef: { name: 'login' } }] };
const setup = [
  workload('StatefulSet', 'store', { image: 'redis:7', ...password }, { [partLabel]: 'redis' }),
  service('cache', 'store'),
  object('ConfigMap', 'settings', { data: { BROKER: 'redis://cache:6379' } }),
];

function declared(...own: readonly KubeObject[]) {
  const all = declareWorkloads({ objects: [...setup, ...own], ports: [] });
  return all.map((one) => one.workload);
}

test.each<[string, object, string | null]>([
  ['a variable', url('cache'), 'Service cache'],
  ['a ConfigMap', { envFrom: [{ configMapRef: { name: 'settings' } }] }, 'Service cache'],
  ["the servers' Secret", password, null],
  ['another host and the Secret for images', url('elsewhere'), null],
])('finds what a workload names of Redis in %s', (_, container, names) => {
  const [found, ...rest] = declared(workload('Deployment', 'worker', container));
  expect([found?.name, found?.names, found?.supportsRedis, rest]).toEqual([
    'Deployment/worker',
    names,
    undefined,
    [],
  ]);
});

test('a proxy is a part of the set-up, and its Service leads to Redis', () => {
  const proxy = workload('Deployment', 'front', { image: 'haproxy:3', ...url('cache') });
  expect(
    declared(proxy, service('entry', 'front'), workload('Deployment', 'worker', url('entry'))),
  ).toMatchObject([{ supportsRedis: true }, { names: 'Service entry' }]);
});

test("an exporter and a forming Job are parts of the set-up, and a test Job is the user's", () => {
  const script = (text: string) => ({ command: ['sh', '-c', text] });
  const found = declared(
    workload('Deployment', 'metrics', { image: 'oliver006/redis_exporter', ...url('cache') }),
    workload('Job', 'form', script('redis-cli --cluster create store-0.cache:6379')),
    workload('Job', 'test', script('redis-cli -h cache incr visits')),
  );
  expect(found.map(({ supportsRedis }) => supportsRedis)).toEqual([true, true, undefined]);
});

test('an upgrade deploys what it adds or replaces, and not what it keeps or removes', () => {
  const app = (name: string) => workload('Deployment', name, url('cache'));
  const all = declareWorkloads({
    objects: [...setup, ...['kept', 'rolled', 'gone'].map(app)],
    upgrade: {
      objects: [...setup, ...['kept', 'rolled', 'new'].map(app)],
      rolledOthers: [app('rolled')],
      deleted: ['Deployment gone'],
    },
    ports: [],
  });
  const deployed = all.filter((one) => one.workload.deployedByUpgrade);
  expect(deployed.map((one) => one.object.metadata.name)).toEqual(['rolled', 'new']);
});

const wait = build.script('redis-cli ping');
const launch = build.script('redis-cli lpop tasks; kubectl create -f task.yaml');

test.each([
  ['rights to pods and a route', '', { ...wait, ...url('cache') }, false],
  ['rights to pods and no route', '', wait, false],
  ['kubectl and a route', '', { ...launch, ...url('cache') }, false],
  ['kubectl and no route', '', launch, true],
  ['rights to a custom resource', 'example.com', {}, true],
])('tells an app from a part by %s', (_, group, container, isPart) => {
  const objects = [
    ...setup,
    object('Redis', 'store', { apiVersion: 'example.com/v1' }),
    ...build.account('own', { apiGroups: [group], resources: ['pods'], verbs: ['patch'] }),
    build.workload('Deployment', 'worker', { container, pod: { serviceAccountName: 'own' } }),
  ];
  const [found] = declareWorkloads({ objects, ports: [] });
  expect([found?.workload.supportsRedis ?? false, found?.isPresumedPart]).toEqual([isPart, isPart]);
});

test.each([
  ['patch Services', ['services'], ['patch'], url('cache'), true],
  ['patch Services, without a route', ['services'], ['patch'], {}, undefined],
  ['launch pods', ['pods'], ['create', 'patch'], url('cache'), undefined],
  ['patch anything', ['*'], ['patch'], url('cache'), undefined],
])('whether a workload steers traffic if it may %s', (_, resources, verbs, container, steers) => {
  const objects = [
    ...setup,
    ...build.account('own', { resources, verbs }),
    build.workload('Deployment', 'worker', { container, pod: { serviceAccountName: 'own' } }),
  ];
  expect(declareWorkloads({ objects, ports: [] })[0]?.workload.steersTraffic).toBe(steers);
});
