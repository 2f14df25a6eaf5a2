import { expect, test } from 'vitest';
import { asGiven } from '../../../../src/kube/existing-objects.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { partOfPod } from '../../../../src/source/parts/part.ts';
import { missingPods } from '../../../../src/source/parts/wanted-pods.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { plan } from '../../checker/script-plan.ts';

/**
 * Nothing of an existing set-up is applied, its pods are classified, and our objects get unique
 * names.
 */
const pod = (name: string, owner: object | null, image = 'redis:8.0'): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name,
    uid: `uid-${name}`,
    labels: { app: 'myapp' },
    ...(owner && { ownerReferences: [{ controller: true, ...owner } as never] }),
  },
  spec: { containers: [{ name: 'main', image }] },
  status: { phase: 'Running' },
});
const cache = { kind: 'StatefulSet', name: 'cache', uid: 'uid-cache' };
const listed: readonly KubeObject[] = [
  {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'cache', uid: cache.uid, managedFields: [] },
    spec: {
      replicas: 2,
      template: {
        metadata: { labels: { app: 'cache' } },
        // nothing but the script says what it is
        spec: {
          containers: [
            {
              name: 'main',
              image: 'registry.example/x:1',
              command: ['/run/start.sh'],
              volumeMounts: [{ name: 'run', mountPath: '/run' }],
            },
          ],
          volumes: [{ name: 'run', configMap: { name: 'start' } }],
        },
      },
    },
    status: { replicas: 2 },
  },
  {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'start' },
    data: { 'start.sh': '#!/bin/sh\nexec redis-server --port 7000\n' },
  },
  pod('cache-0', cache, 'registry.example/x:1'),
  pod('made-by-an-operator', { kind: 'Cache', name: 'theirs', uid: 'uid-theirs' }),
  pod('backup-x', { kind: 'Job', name: 'backup', uid: 'uid-backup' }),
];

const prepared = (objects = asGiven(listed), selector: string | null = null, load = plan.load) =>
  prepareSetup(
    {
      ...plan,
      load,
      provider: { ...plan.provider, name: 'kubeconfig' },
      setup: { ...plan.setup, topology: null, existing: true, nodeTimeoutMs: null, selector },
      faults: { ...plan.faults, name: 'none', assertOnly: true },
    },
    'r1',
    { namespace: 'shop', clusterScoped: 'refuse', existing: objects },
  );

test('leaves out objects that a listed controller or a Job owns', () => {
  expect(asGiven(listed).map(({ metadata }) => metadata.name)).toEqual([
    'cache',
    'start',
    'made-by-an-operator',
  ]);
  expect(asGiven(listed)[0]).not.toHaveProperty('status');
});

test('applies only our pod, its token and its program, named after the run', async () => {
  const { applied, observerPod } = await prepared();
  expect(applied.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([
    'Secret rkc-token-r1',
    'ConfigMap hit-counter-app-r1',
    'Pod rkc-observer-r1',
  ]);
  expect(observerPod).toBe('rkc-observer-r1');
  const [, , observer] = applied;
  expect(observer).toMatchObject({
    metadata: {
      namespace: 'shop',
      // no mesh puts a proxy of its own into it
      labels: { 'redis-k8s-chaos/run': 'r1', 'sidecar.istio.io/inject': 'false' },
      annotations: { 'linkerd.io/inject': 'disabled' },
    },
    spec: {
      containers: [{ command: ['node', '/app/pod.cjs', 'observer'] }],
      volumes: [{ configMap: { name: 'hit-counter-app-r1' } }],
    },
  });
});

test('gives the observer time to delete the keys of --data when it is stopped', async () => {
  const specOf = async (dataBytes: number) =>
    (await prepared(undefined, null, { ...plan.load, dataBytes })).applied.at(-1)?.spec;
  expect(await specOf(2 ** 30)).toMatchObject({ terminationGracePeriodSeconds: 45 });
  expect(await specOf(0)).toMatchObject({ terminationGracePeriodSeconds: 2 });
});

test('classifies pods by their workload, and an operator’s pods by their containers', async () => {
  const setup = await prepared();
  const parts = listed
    .filter(({ kind }) => kind === 'Pod')
    .map((object) => `${object.metadata.name} ${partOfPod(object, setup)}`);
  expect(parts).toEqual(['cache-0 redis', 'made-by-an-operator redis', 'backup-x other']);
  expect(setup.redisPorts.get('cache/main')).toBe(7000);
});

test('a workload with fewer pods than it asks for is named', async () => {
  expect(missingPods(await prepared(), emptyWorld)).toEqual([
    'StatefulSet cache asks for 2 pods, but there are 0',
  ]);
});

test('excludes the Sentinels of a set-up that the selector leaves out', async () => {
  const set = (name: string): KubeObject => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      template: {
        metadata: { labels: { app: name } },
        spec: {
          containers: [
            { name: 'redis', image: 'redis:8.0' },
            { name: 'sentinel', image: 'redis:8.0', command: ['redis-sentinel', '/s.conf'] },
          ],
        },
      },
    },
  });
  const setup = await prepared([set('cache'), set('queue')], 'app=cache');
  const parts = ['cache', 'queue'].map((name) => {
    const made = pod(`${name}-0`, { kind: 'StatefulSet', name, uid: `uid-${name}` });
    return `${name} ${partOfPod(made, setup)}`;
  });
  expect(parts).toEqual(['cache redis', 'queue other']);
  expect([...setup.sentinelPorts.keys()]).not.toContain('queue/sentinel');
});

test('remarks that a CronJob may not have been tested', async () => {
  const nightly: KubeObject = {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'rebalance' },
    spec: { schedule: '0 3 * * *' },
  };
  const { remarks } = await prepared([...asGiven(listed), nightly]);
  expect(remarks).toContain(
    'CronJob rebalance (0 3 * * *): its effects were tested only if it ran during the run',
  );
});

test('does not report unselected pods as missing', async () => {
  const existing = new Map([['cache', 'other' as const]]);
  expect(missingPods({ ...(await prepared()), existing }, emptyWorld)).toEqual([]);
});
