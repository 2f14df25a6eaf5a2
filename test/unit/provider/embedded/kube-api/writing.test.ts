import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { applyObjects } from '../../../../../src/provider/embedded/agent/apply.ts';
import type { ApiError } from '../../../../../src/provider/embedded/agent/kube-api/api-error.ts';
import { answer } from '../../../../../src/provider/embedded/agent/kube-api/requests.ts';
import { issueToken } from '../../../../../src/provider/embedded/agent/kubelet/account-tokens.ts';
import { fakeCluster, template } from '../cluster.ts';

/** Goal: what an operator does through the API comes about as on a cluster. Method: its requests, one by one. */
const addresses = { clusterIp: () => '10.96.0.30', loadBalancerIp: () => '172.18.255.1' };
const caches = '/apis/example.org/v1/namespaces/test/caches';
const pods = '/api/v1/namespaces/test/pods';
const definition: KubeObject = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'caches.example.org' },
  spec: {
    group: 'example.org',
    scope: 'Namespaced',
    names: { kind: 'Cache', plural: 'caches' },
    versions: [{ name: 'v1', served: true, storage: true, subresources: { status: {} } }],
  },
};

function cluster() {
  const { store, settle } = fakeCluster();
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } };
  const admin = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'all' },
    subjects: [{ kind: 'ServiceAccount', name: 'default' }],
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
  };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'me' }, spec: template().spec };
  applyObjects(store, [account, admin, pod] as KubeObject[], addresses);
  const me = store.get('Pod', 'me');
  if (!me) throw new Error('no pod');
  const authorization = `Bearer ${issueToken(store, me)}`;
  const ask = async (method: string, path: string, body: object = {}) => {
    const url = new URL(path, 'https://kubernetes.default.svc');
    const contentType = 'application/merge-patch+json';
    const text = async () => JSON.stringify(body);
    const request = { method, url, authorization, contentType, body: text };
    return answer(store, request, { relabelled: () => {}, cannotServe: () => {}, addresses }).then(
      (found) => ({ code: 200, value: found.kind === 'value' ? found.value : found }),
      (error: ApiError) => ({ code: error.code, value: error.status }),
    );
  };
  return { store, settle, ask };
}

test('a custom kind is served once it is defined, and found by discovery', async () => {
  const { store, ask } = cluster();
  const cache = { apiVersion: 'example.org/v1', kind: 'Cache', metadata: { name: 'c' }, spec: {} };
  expect(() => applyObjects(store, [cache], addresses)).toThrow('does not know the kind Cache');
  expect(await ask('GET', caches)).toMatchObject({ code: 404 });
  applyObjects(store, [definition, cache], addresses);
  expect(await ask('GET', caches)).toMatchObject({
    value: { items: [{ metadata: { name: 'c' } }] },
  });
  expect(await ask('GET', '/apis/example.org/v1')).toMatchObject({
    value: { resources: [{ name: 'caches', kind: 'Cache' }] },
  });
  expect(await ask('POST', caches, cache)).toMatchObject({
    code: 409,
    value: { reason: 'AlreadyExists' },
  });
});

test('the status of a custom resource is separate, and is kept when the resource is applied again', async () => {
  const { store, ask } = cluster();
  const cache = {
    apiVersion: 'example.org/v1',
    kind: 'Cache',
    metadata: { name: 'c' },
    spec: { size: 3 },
  };
  applyObjects(store, [definition, cache], addresses);
  await ask('PATCH', `${caches}/c/status`, { spec: { size: 9 }, status: { ready: 3 } });
  await ask('PATCH', `${caches}/c`, { spec: { size: 4 }, status: { ready: 0 } });
  expect(await ask('GET', `${caches}/c`)).toMatchObject({
    value: { spec: { size: 4 }, status: { ready: 3 } },
  });
  const old = { metadata: { resourceVersion: '1' }, spec: { size: 5 } };
  expect(await ask('PATCH', `${caches}/c`, old)).toMatchObject({ code: 409 });
});

test('pods that an operator makes go with their owner, once its finalizer is off', async () => {
  const { store, settle, ask } = cluster();
  const metadata = { name: 'c', finalizers: ['example.org/data'] };
  const cache = { apiVersion: 'example.org/v1', kind: 'Cache', metadata, spec: {} };
  applyObjects(store, [definition, cache], addresses);
  const uid = store.get('Cache', 'c')?.metadata.uid;
  const owner = { apiVersion: 'example.org/v1', kind: 'Cache', name: 'c', uid, controller: true };
  const pod = { metadata: { generateName: 'c-', ownerReferences: [owner] }, spec: template().spec };
  expect(await ask('POST', pods, pod)).toMatchObject({
    value: {
      metadata: { name: expect.stringMatching(/^c-[a-z0-9]{5}$/) },
      status: { phase: 'Pending' },
    },
  });
  settle();
  await ask('DELETE', `${caches}/c`);
  settle();
  expect(store.list('Pod')).toHaveLength(2);
  await ask('PATCH', `${caches}/c`, { metadata: { finalizers: null } });
  settle();
  expect(store.get('Cache', 'c')).toBeUndefined();
  expect(store.list('Pod').map(({ metadata: { name } }) => name)).toEqual(['me']);
});

test('what Kubernetes would refuse, or embedded cannot do, is a 422 that says so', async () => {
  const { ask } = cluster();
  const bad = { metadata: { name: 'p' }, spec: { containers: [], nonsense: 1 } };
  expect(await ask('POST', pods, bad)).toMatchObject({ code: 422, value: { reason: 'Invalid' } });
  expect(await ask('DELETE', `${pods}/me`, { preconditions: { uid: 'x' } })).toMatchObject({
    code: 409,
  });
});
