import { expect, test } from 'vitest';
import { isDown, timelinesOf } from '../../../src/checker/applications/workloads/timeline.ts';
import { isStillReturning } from '../../../src/expectations/client-return.ts';
import { clientIds } from '../../../src/fault/node/long-outage.ts';
import type { PodEvent } from '../../../src/model/event/kube.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import { mayGetPod, newPodsProof, surges } from '../../../src/run/fault/inject/client-outage.ts';
import { workerPod } from '../checker/applications/workload-pods.ts';

test('closes only the connections of clients', () => {
  const listing = [
    'id=1 addr=10.0.0.2:4000 fd=8 name= flags=S db=0',
    'id=2 addr=10.96.0.7:6379 fd=9 name= flags=M db=0',
    'id=3 addr=/run/redis.sock:0 fd=10 name= flags=U db=0',
    'id=4 addr=[::1]:4000 fd=11 name= flags=N db=0',
    'id=5 addr=10.0.0.20:4000 fd=12 name= flags=P db=0',
  ].join('\n');
  expect(clientIds(listing, ['10.0.0.2', '::1'])).toEqual(['5']);
});

test.each([
  [{}, true],
  [{ strategy: { rollingUpdate: { maxSurge: '25%' } } }, true],
  [{ strategy: { rollingUpdate: { maxSurge: '0%' } } }, false],
  [{ strategy: { type: 'Recreate' } }, false],
  [{ paused: true }, false],
])('a Deployment with %j gets a new pod: %s', (spec, expected) => {
  const metadata = { name: 'web' };
  expect(surges({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec })).toBe(expected);
});

test('the dose needs a new pod that has run', () => {
  const hits = (change: Parameters<typeof workerPod>[0]) =>
    newPodsProof(new Map([['worker', (workerPod(change) as PodEvent).pod]])).hit;
  expect(hits({})).toBe(true);
  expect(hits({ state: 'waiting', lastExit: { reason: 'Error', exitCode: 1 } })).toBe(true);
  expect(hits({ state: 'waiting' })).toBe(false);
  expect(newPodsProof(new Map([['worker', undefined]])).hit).toBe(false);
});

test.each([
  ['in its back-off', { isInBackOff: true, waitedMs: 80_000 }, true],
  ['that crashed again', { isInBackOff: true, wasRestarted: true }, false],
  ['that may yet reconnect', {}, true],
  ['that had its time', { waitedMs: 30_000 }, false],
  ['that is back', { isBack: true }, false],
])('the wait for a pod %s', (_, change, expected) => {
  const pod = { isInBackOff: false, wasRestarted: false, isBack: false, waitedMs: 0, ...change };
  expect(isStillReturning(pod, 30_000)).toBe(expected);
});

test.each([
  ['long-outage', false, true],
  ['long-outage', true, false],
  ['master-delete', false, false],
])('after %s, a workload whose new pod has ready=%s is down: %s', (name, ready, expected) => {
  const events = [
    workerPod(),
    { kind: 'fault', stage: 'inject', name },
    workerPod({ ready }, { name: 'worker-5d-b' }),
  ].map((event, atUs) => ({ ...event, atUs }) as RunEvent);
  expect(timelinesOf(events, { fromUs: 1, toUs: Infinity }).map(isDown)).toEqual([expected]);
});

test('a Deployment with a claim gets a second pod only if it was seen connected', () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const database = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'sql' },
    spec: { template: { spec: { containers: [], volumes } } },
  };
  expect([true, false].map((isConnected) => mayGetPod(database, isConnected))).toEqual([
    true,
    false,
  ]);
});
