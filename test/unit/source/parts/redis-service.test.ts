import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { redisService, sentinelService } from '../../../../src/source/parts/redis-service.ts';
import { proxyService } from '../../../../src/source/parts/services/proxy.ts';

/** Goal: our app is pointed at the servers, not at what else a Service of the same pods may lead to. */
const object = (kind: string, name: string, spec: object) =>
  ({ apiVersion: 'v1', kind, metadata: { name }, spec }) as unknown as KubeObject;
const service = (name: string, ports: readonly object[], more: object = {}) =>
  object('Service', name, { selector: { app: 'kv' }, ports, ...more });
const servers = object('StatefulSet', 'kv', {
  template: {
    metadata: { labels: { app: 'kv', tier: 'data' } },
    spec: {
      containers: [
        {
          name: 'exporter',
          image: 'redis_exporter',
          ports: [{ name: 'metrics', containerPort: 9121 }],
        },
        { name: 'redis', image: 'redis:8', ports: [{ name: 'client', containerPort: 6379 }] },
      ],
    },
  },
});
const pointedAt = (...services: readonly KubeObject[]) => redisService(services, [servers]);

const metrics = service('kv-metrics', [{ port: 9121, targetPort: 'metrics' }]);
const bus = service('kv-bus', [{ port: 16_379 }], { clusterIP: 'None' });

test.each<[string, KubeObject, number]>([
  ['6379', service('kv', [{ port: 6379 }]), 6379],
  ['another port, by its number', service('kv', [{ port: 80, targetPort: 6379 }]), 80],
  ['another port, by its name', service('kv', [{ port: 80, targetPort: 'client' }]), 80],
  ['the second of two', service('kv', [{ port: 9121 }, { port: 16_379 }, { port: 6379 }]), 6379],
  ['the pods themselves', service('kv', [{ port: 6379 }], { clusterIP: 'None' }), 6379],
])('prefers the Service that leads to the data port, at %s', (_, kv, port) => {
  expect(pointedAt(metrics, bus, kv)).toEqual({ name: 'kv', port });
  expect(pointedAt(kv, metrics)).toEqual({ name: 'kv', port });
});

test('falls back to the first Service that selects the pods', () => {
  const own = service('kv', [{ port: 7000 }]);
  expect(pointedAt(own, metrics)).toEqual({ name: 'kv', port: 7000 });
  // A headless Service ignores its targetPort.
  const headless = service('kv-h', [{ port: 80, targetPort: 6379 }], { clusterIP: 'None' });
  expect(pointedAt(headless, service('kv', [{ port: 6379 }]))).toEqual({ name: 'kv', port: 6379 });
});

test.each([
  ["the Sentinels' port", service('kv', [{ port: 6379, targetPort: 26_379 }])],
  ["an exporter's port", metrics],
  ['the cluster bus', service('kv', [{ port: 16_379 }])],
])('never falls back to %s', (_, astray) => {
  expect(pointedAt(astray)).toBeNull();
});

test.each([
  ['that lists another port', bus],
  ['without a port', service('kv-bus', [], { clusterIP: 'None' })],
])('the servers by their own port through a headless Service %s', (_, headless) => {
  const astray = service('kv', [{ port: 7000 }]);
  expect(pointedAt(astray, metrics, headless)).toEqual({ name: 'kv-bus', port: 6379 });
});

test('uses a headless Service’s port when a script computes the server’s', () => {
  const command = ['sh', '-c', 'exec redis-server --port $((7000 + n))'];
  const scripted = object('StatefulSet', 'kv', {
    template: {
      metadata: { labels: { app: 'kv' } },
      spec: { containers: [{ name: 'redis', image: 'redis:8', command }] },
    },
  });
  const listed = service('kv', [{ port: 7000 }, { port: 7001 }], { clusterIP: 'None' });
  expect(redisService([listed], [scripted])).toEqual({ name: 'kv', port: 7000 });
  expect(redisService([listed], [servers])).toEqual({ name: 'kv', port: 6379 });
});

test('is null when no Service selects the servers', () => {
  const other = service('web', [{ port: 6379 }], { selector: { app: 'web' } });
  const none = service('ext', [{ port: 6379 }], { selector: {} });
  const name = service('dns', [{ port: 6379 }], { type: 'ExternalName', externalName: 'a.b' });
  expect(pointedAt(other, none, name)).toBeNull();
});

test('Sentinels beside the servers are found by the headless Service of their pods, which lists the data port alone', () => {
  const sentinel = { name: 'sentinel', image: 'redis:8', command: ['redis-sentinel', '/s.conf'] };
  const pods = object('StatefulSet', 'kv', {
    template: { metadata: { labels: { app: 'kv' } }, spec: { containers: [sentinel] } },
  });
  const headless = service('kv', [{ port: 6379 }], { clusterIP: 'None' });
  expect(sentinelService([headless], [pods])).toEqual({ name: 'kv', port: 26_379 });
  expect(sentinelService([service('kv', [{ port: 6379 }])], [pods])).toBeNull();
});

function proxyWith(container: object) {
  const labels = { app: 'front' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', ...container }] } };
  const front = service('front', [{ port: 6379, targetPort: 'redis' }], { selector: labels });
  return proxyService([servers, object('Deployment', 'front', { template }), front], [servers]);
}
const clientPort = { name: 'redis', containerPort: 6379 };

test('a proxy may declare the port of its probes first', () => {
  const ports = [{ name: 'probe', containerPort: 8888 }, clientPort];
  expect(proxyWith({ image: 'haproxy:3', ports })).toEqual({ name: 'front', port: 6379 });
});

test('the server of another set-up is no proxy', () => {
  expect(proxyWith({ image: 'redis:8', ports: [clientPort] })).toBeNull();
});

test('the Service of the master, by a label that an operator puts on its pod', () => {
  const all = service('kv', [{ port: 6379 }]);
  const master = (app: string) =>
    service(`${app}-master`, [{ port: 6379 }], { selector: { app, 'redis-role': 'master' } });
  expect(pointedAt(all, master('kv'))?.name).toBe('kv-master');
  expect(pointedAt(all, master('queue'))?.name).toBe('kv');
});

test('not the Service of another workload that has this label from the start', () => {
  const selector = { app: 'kv', role: 'master' };
  const other = object('StatefulSet', 'queue', {
    template: {
      metadata: { labels: selector },
      spec: { containers: [{ name: 'redis', image: 'redis:8' }] },
    },
  });
  const master = service('queue-master', [{ port: 6379 }], { selector });
  expect(pointedAt(service('kv', [{ port: 6379 }]), master, other)?.name).toBe('kv');
});
