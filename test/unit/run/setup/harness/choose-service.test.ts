import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { chooseService } from '../../../../../src/run/setup/harness/choose-service.ts';
import { serviceClients } from '../../../../../src/source/routes/routing.ts';

function object(kind: string, name: string, spec: object, namespace = 'shop'): KubeObject {
  return {
    apiVersion: kind === 'Service' ? 'v1' : 'apps/v1',
    kind,
    metadata: { name, namespace },
    spec,
  };
}
function service(name: string, selector: object = {}, more: object = {}): KubeObject {
  return object('Service', name, {
    selector: { app: 'kv', ...selector },
    ports: [{ port: 6379 }],
    ...more,
  });
}
function servers(name: string, replicas: number, container: object = {}): KubeObject {
  const containers = [{ name: 'redis', image: 'redis:8', ...container }];
  const template = { metadata: { labels: { app: 'kv', set: name } }, spec: { containers } };
  return object('StatefulSet', name, { replicas, template });
}
function app(values: readonly string[], image = 'web', namespace = 'shop'): KubeObject {
  const env = values.map((value, index) => ({ name: `V${index}`, value }));
  const spec = { containers: [{ name: 'web', image, env }] };
  return object('Deployment', 'web', { template: { metadata: {}, spec } }, namespace);
}

const headless = service('all', {}, { clusterIP: 'None' });
const single = [servers('kv', 1), headless, service('kv')];
const pair = (replica: object): KubeObject[] => [
  ...[servers('a', 1, replica), service('a', { set: 'a' })],
  ...[servers('b', 1), service('b', { set: 'b' }), headless],
];
const split = pair({ args: ['--replicaof', 'b', '6379'] });
const three = [servers('kv', 3), headless, service('any')];
const ofPod = (name: string, pod: string): KubeObject =>
  service(name, { 'statefulset.kubernetes.io/pod-name': pod });
const redisOf = (objects: readonly KubeObject[]): KubeObject[] =>
  objects.filter(({ kind }) => kind === 'StatefulSet');

test.each<[string, KubeObject[], KubeObject[], string]>([
  ['a cluster IP', single, [], 'kv'],
  ['the first name of two that are alike', [...single, service('cache')], [], 'cache'],
  ['what a left-out client names', single, [app(['redis://all:6379'])], 'all'],
  ['not what an exporter names', single, [app(['redis://all:6379'], 'redis_exporter')], 'kv'],
  ['not a namesake in another namespace', single, [app(['redis://all:6379'], 'web', 'blog')], 'kv'],
  ['the master, by replicaof', split, [], 'b'],
  ['the master, by a variable', pair({ env: [{ name: 'MODE', value: 'replica' }] }), [], 'b'],
  ['the master, although a client names the replica', split, [app(['redis://a:6379'])], 'b'],
  ['the first pod of a StatefulSet', [...three, ofPod('a', 'kv-1'), ofPod('rw', 'kv-0')], [], 'rw'],
  [
    'a role over a pod',
    [...three, ofPod('a', 'kv-0'), service('master', { is: 'up' })],
    [],
    'master',
  ],
  ['no role that nothing can set', [...three, service('a', { role: 'master' })], [], 'any'],
  [
    'any pod of a cluster',
    [servers('kv', 6, { args: ['--cluster-enabled', 'yes'] }), ofPod('a', 'kv-0'), headless],
    [],
    'all',
  ],
])('chooses %s, in either order', (_, given, leftOut, name) => {
  for (const objects of [given, given.toReversed()]) {
    expect(chooseService({ objects, leftOut, redis: redisOf(objects) })?.name).toBe(name);
  }
});

test('says why, and what else there was', () => {
  expect(chooseService({ objects: [...single, app(['kv'])], redis: redisOf(single) })).toEqual({
    name: 'kv',
    port: 6379,
    reason: 'Deployment/web names it, it leads only to the master, and it has a cluster IP',
    others: ['all'],
  });
});

test.each<[string[], string[]]>([
  [['kv.shop.svc:6379', 'redis'], ['kv']],
  [['redis'], ['redis']],
  [['redis://typo'], ['typo']],
  [['kv.blog.svc:6379'], []],
  [['kv-0.all:6379'], []],
  [['kv:26379'], []],
])('a workload with the values %j is a plain client of %j', (values, expected) => {
  const objects = [...single, service('redis'), service('typo', { app: 'vk' }), app(values)];
  const plain = serviceClients({ objects, redis: redisOf(objects) }).filter((one) => one.isPlain);
  expect(plain.map((one) => one.service)).toEqual(expected);
});
