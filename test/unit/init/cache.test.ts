import { expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { cacheReason, lossWarning } from '../../../src/source/parts/data-loss.ts';

function judged(
  args: string[],
  replicas = 1,
  volume: object = { emptyDir: {} },
  more = {},
  beside: KubeObject[] = [],
) {
  const containers = [
    {
      name: 'kv',
      image: 'redis:7.0',
      args,
      volumeMounts: [{ name: 'disk', mountPath: '/data' }],
      ...more,
    },
  ];
  const spec = {
    replicas,
    template: { spec: { containers, volumes: [{ name: 'disk', ...volume }] } },
  };
  const all = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'kv' }, spec }];
  const objects = [...all, ...beside];
  return { objects, reason: cacheReason(objects, all), warning: lossWarning(objects, all) };
}

const off = ['--save', ''];
const policy = ['--maxmemory-policy', 'allkeys-lru'];

test.each([
  [off, 1, 'no persistence, no replica'],
  [off, 3, null],
  [[...off, ...policy], 3, null],
  [[...off, ...policy, '--maxmemory', '1gb'], 3, 'maxmemory-policy allkeys-lru, no persistence'],
  [['/etc/unseen.conf', ...off], 1, null],
  [policy, 1, null],
  [[...off, '--maxmemory-policy', 'noeviction'], 1, null],
  [[...off, '--shutdown-on-sigterm', 'save'], 1, null],
  [[...off, '--shutdown-on-sigterm', 'nosave'], 1, 'no persistence, no replica'],
])('%j with %i pods is a cache because of %s', (args, replicas, reason) => {
  expect(judged(args, replicas).reason).toBe(reason);
});

test('only a single server that saves without a claim is told that it will fail', () => {
  expect(judged([]).warning).toMatch(
    /will fail.*claim at \/data.*a cache, set assert.loss to any in the plan$/,
  );
  expect(judged([], 1, { persistentVolumeClaim: { claimName: 'kv' } }).warning).toBeNull();
  expect(judged([], 3).warning).toBeNull();
  expect(judged(off).warning).toBeNull();
});

const extra = (value: string) => ({
  image: 'valkey/valkey:8',
  env: [{ name: 'VALKEY_EXTRA_FLAGS', value }],
});
const preStop = (...command: string[]) => ({ lifecycle: { preStop: { exec: { command } } } });

test.each([
  [extra('--appendonly yes'), false],
  [extra('$(UNKNOWN)'), false],
  [extra('--loglevel debug'), true],
  [preStop('sh', '-c', 'redis-cli save'), false],
  [preStop('redis-cli', 'shutdown', 'nosave'), true],
])('a server with %j is a cache: %s', (container, isCache) => {
  expect(judged(off, 1, undefined, container).reason !== null).toBe(isCache);
});

test('a server with a claim is no cache, and is told that it saves nothing', () => {
  expect(judged(off, 1, { persistentVolumeClaim: { claimName: 'kv' } })).toMatchObject({
    reason: null,
    warning: expect.stringContaining('saves nothing to its volume'),
  });
});

test('a single server that saves only at its stop is told that a crash fails it', () => {
  const claim = { persistentVolumeClaim: { claimName: 'kv' } };
  expect(judged([...off, '--shutdown-on-sigterm', 'save'], 1, claim).warning).toMatch(
    /will fail.*no save rule for a crash.*set appendonly yes/,
  );
});

const cluster = ['--cluster-enabled', 'yes'];
const evicts = [...policy, '--maxmemory', '8gb'];

test.each([
  [[...cluster, ...evicts], true],
  [cluster, false],
  [evicts, false],
  [[...cluster, ...evicts, '--cluster-config-file', '/tmp/nodes.conf'], false],
])('init and lint take the claim of %j as only for nodes.conf: %s', (args, isCache) => {
  const { reason, objects } = judged([...off, ...args], 6, {
    persistentVolumeClaim: { claimName: 'kv' },
  });
  expect(reason !== null).toBe(isCache);
  expect(lintObjects(objects).findings.some(({ id }) => id === 'persistence-off')).toBe(!isCache);
});

test.each([
  [6379, false],
  [9121, true],
])('beside a workload with port %i a server has no replica: %s', (containerPort, isAlone) => {
  const spec = { containers: [{ name: 'other', image: 'own:1', ports: [{ containerPort }] }] };
  const beside = [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' }, spec }];
  expect(judged(off, 1, undefined, {}, beside).reason !== null).toBe(isAlone);
  expect(judged([], 1, undefined, {}, beside).warning !== null).toBe(isAlone);
});
