import { expect, onTestFinished, test } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import { knownResource } from '../../../../src/kube/client/read.ts';
import { runLabel } from '../../../../src/kube/labels.ts';
import { ensureNamespace } from '../../../../src/provider/kubeconfig/namespace.ts';
import { getAfterRemoval } from '../../../../src/provider/kubeconfig/removal.ts';
import { refuse, scriptedApi } from '../../kube/client/scripted-api.ts';

/** Goal: a run that follows another in the same namespace, as in a suite, waits for its removal. */
const { signal } = new AbortController();
const deletionTimestamp = '2026-01-01T00:00:00Z';
const ofRun = (runId: string) => ({ labels: { [runLabel]: runId } });

/** A cluster in which the object `shop` is there for two reads, and then gone. */
async function clusterWith(metadata: object) {
  let reads = 0;
  const api = await scriptedApi({
    answer: ({ method, url }, response) => {
      if (method !== 'GET' || !url?.endsWith('/shop')) return void response.end('{}');
      if (++reads <= 2) return void response.end(JSON.stringify({ metadata }));
      refuse(response, 404, 'NotFound', 'object "shop" not found');
    },
  });
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null });
  onTestFinished(async () => {
    await connection.close();
    await api.close();
  });
  return { connection, methods: () => api.seen.map((line) => line.split(' ')[0]) };
}

test("an earlier run's terminating namespace is created again once it is gone", async () => {
  const { connection, methods } = await clusterWith({ deletionTimestamp, ...ofRun('r1') });
  await ensureNamespace(connection, 'shop', 'r2', signal);
  expect(methods()).toEqual(['GET', 'GET', 'GET', 'POST', 'GET']);
});

test.each([
  ['an earlier run kept', ofRun('r1')],
  ['this run deletes', { deletionTimestamp, ...ofRun('r2') }],
  ['no run created', { deletionTimestamp }],
])('an object that %s is not waited for', async (_, metadata) => {
  const { connection } = await clusterWith(metadata);
  const run = { namespace: 'ns', runId: 'r2' };
  const found = await getAfterRemoval(connection, run, knownResource('Service'), 'shop', signal);
  expect(found).toEqual({ metadata });
});
