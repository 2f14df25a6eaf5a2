import { afterEach, expect, test } from 'vitest';
import { applyObjects } from '../../../../src/kube/client/apply.ts';
import { connectKube, type KubeConnection } from '../../../../src/kube/client/connection.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { type ScriptedApi, scriptedApi } from './scripted-api.ts';

/** Goal: what only a monitoring reads is no reason not to run. Method: an API server that knows Services alone. */
let api: ScriptedApi | null = null;
let connection: KubeConnection | null = null;
afterEach(async () => {
  await connection?.close();
  await api?.close();
});

async function apply(apiVersion: string, kind: string, ...more: KubeObject[]) {
  api = await scriptedApi({
    answer: (request, response, body) => {
      const known = request.method === 'PATCH';
      response.writeHead(known ? 200 : 404, { 'content-type': 'application/json' });
      response.end(known ? body : JSON.stringify({ kind: 'Status', reason: 'NotFound' }));
    },
  });
  connection = await connectKube({ kubeconfig: api.kubeconfig, context: 'scripted' });
  const objects = [
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'redis' }, spec: {} },
    { apiVersion, kind, metadata: { name: 'other' }, spec: {} },
    ...more,
  ];
  return applyObjects(connection, 'ns', objects, AbortSignal.timeout(10_000));
}

test('a ServiceMonitor is applied only where its API is served', async () => {
  const leftOut = await apply('monitoring.coreos.com/v1', 'ServiceMonitor');
  expect(leftOut.map(({ kind }) => kind)).toEqual(['ServiceMonitor']);
  expect(api?.seen.filter((line) => line.startsWith('PATCH') && !line.includes('dryRun'))).toEqual([
    expect.stringContaining('/services/redis?'),
  ]);
});

test('a ServiceMonitor is also left out beside the definition of another kind', async () => {
  const leftOut = await apply('monitoring.coreos.com/v1', 'ServiceMonitor', {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'caches.example.org' },
  });
  expect(leftOut.map(({ kind }) => kind)).toEqual(['ServiceMonitor']);
});

test.each([
  ['is applied', { strategy: { type: 'Recreate' } }, null],
  ['is applied with a null', { strategy: { type: 'Recreate', rollingUpdate: null } }, null],
  [
    'is refused with its own rollingUpdate',
    { strategy: { type: 'Recreate', rollingUpdate: {} } },
    'Forbidden',
  ],
  [
    'touches nothing if another field is invalid',
    { strategy: { type: 'Recreate' }, replicas: -1 },
    'negative',
  ],
])('a change to the strategy Recreate %s', async (_, spec, refusal) => {
  const written: unknown[] = [];
  api = await scriptedApi({
    answer: ({ headers, url = '' }, response, body) => {
      const sent = JSON.parse(body).spec;
      const hasDefaults = written.length === 0 && !headers['content-type']?.includes('merge-patch');
      const message =
        (hasDefaults && sent.strategy && 'spec.strategy.rollingUpdate: Forbidden') ||
        (sent.replicas < 0 && 'spec.replicas: negative');
      if (!message && !url.includes('dryRun')) written.push(sent);
      response.writeHead(message ? 422 : 200, { 'content-type': 'application/json' });
      response.end(message ? JSON.stringify({ reason: 'Invalid', message }) : body);
    },
  });
  connection = await connectKube({ kubeconfig: api.kubeconfig, context: 'scripted' });
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'redis' }, spec };
  const applied = applyObjects(connection, 'ns', [object], AbortSignal.timeout(10_000));
  await (refusal ? expect(applied).rejects.toThrow(refusal) : applied);
  expect(written).toEqual(
    refusal ? [] : [{ strategy: { type: 'Recreate', rollingUpdate: null } }, spec],
  );
});

test('any other kind that the API does not serve is refused, and nothing is touched', async () => {
  await expect(apply('databases.example.com/v1', 'Redis')).rejects.toThrow(
    'this cluster knows no kind Redis in databases.example.com/v1',
  );
  expect(api?.seen.filter((line) => line.startsWith('PATCH'))).toEqual([]);
});
