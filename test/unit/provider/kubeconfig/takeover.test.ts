import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { takeovers } from '../../../../src/provider/kubeconfig/takeover.ts';

const object = (kind: string, name: string, spec: object = {}, labels = {}): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, labels },
  spec,
});
const claim = (name: string) => object('PersistentVolumeClaim', name);
const service = (name: string, selector: object, more = {}) =>
  object('Service', name, { selector, ...more });
const template = (spec: object = {}) => ({
  metadata: { labels: { app: 'redis', tier: 'cache' } },
  spec: { containers: [], ...spec },
});
const set = object('StatefulSet', 'redis', {
  replicas: 3,
  template: template(),
  volumeClaimTemplates: [{ metadata: { name: 'data' } }],
});
const ours = [set, service('master', { app: 'redis', role: 'master' })];
const taken = (existing: KubeObject, objects = ours) =>
  takeovers(objects, [existing]).map(({ effect }) => effect);

test.each([
  ['data-redis-0', 'pod redis-0'],
  ['data-redis-12', 'pod redis-12'],
])('claim %s would be mounted by %s, now or after scaling', (name, pod) => {
  expect(taken(claim(name))).toEqual([expect.stringContaining(`${pod} of StatefulSet redis`)]);
});

test.each(['data-redis', 'data-redis-old-0', 'logs-redis-0', 'data-redis-01'])(
  'claim %s is none of the StatefulSet',
  (name) => {
    expect(taken(claim(name))).toEqual([]);
  },
);

test('a claim that a pod names is taken over unless it is mounted read-only', () => {
  const mounting = (readOnly: boolean) => [
    object('Deployment', 'redis', {
      template: template({
        containers: [{ volumeMounts: [{ name: 'data', readOnly }] }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'live' } }],
      }),
    }),
  ];
  expect(taken(claim('live'), mounting(false))).toHaveLength(1);
  expect(taken(claim('live'), mounting(true))).toEqual([]);
});

test.each([
  { app: 'redis' },
  { tier: 'cache' },
  { app: 'redis', role: 'master' },
  { 'statefulset.kubernetes.io/pod-name': 'redis-2' },
])('a Service with selector %j would reach our pods', (selector) => {
  expect(taken(service('live', selector))).toEqual([
    'it would send its clients to pods of StatefulSet redis',
  ]);
});

test.each([
  service('live', {}),
  service('live', { app: 'redis', instance: 'live' }),
  service('live', { app: 'postgres', role: 'master' }),
  service('live', { 'statefulset.kubernetes.io/pod-name': 'live-2' }),
  service('live', { app: 'redis' }, { type: 'ExternalName' }),
])('a Service with $spec would not', (foreign) => {
  expect(taken(foreign)).toEqual([]);
});

test('our Service must not lead to a running pod of others beside our own', () => {
  const pod = object('Pod', 'live-0', {}, { app: 'redis', role: 'master' });
  expect(taken(pod)).toEqual(["the run's Service master would send it traffic"]);
  expect(taken({ ...pod, status: { phase: 'Succeeded' } })).toEqual([]);
  expect(taken(object('Pod', 'web', {}, { app: 'web' }))).toEqual([]);
});
