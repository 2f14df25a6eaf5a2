import { expect, test } from 'vitest';
import { changedFiles, noticedWithinMs } from '../../../../src/run/fault/rollout/changed-files.ts';
import { partLabel } from '../../../../src/source/parts/part.ts';
import { firstStepOf, nameOf, rolloutBetween } from '../../../../src/source/upgrade/rollout.ts';

const secret = (password: string, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'auth', annotations },
  data: { user: btoa('app'), password: btoa(password) },
});

function workload(
  name: string,
  { annotations = {}, ofPods = {}, mount = {}, volume = { secret: { secretName: 'auth' } } } = {},
) {
  const containers = [{ name, volumeMounts: [{ name: 'v', mountPath: '/auth', ...mount }] }];
  const metadata = { labels: { [partLabel]: name }, annotations: ofPods };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, annotations },
    spec: { template: { metadata, spec: { containers, volumes: [{ name: 'v', ...volume }] } } },
  };
}

const before = [secret('a'), workload('redis'), workload('web')];
const changed = { ofPods: { checksum: 'b' } };

test('the first step rolls only the workloads whose template changes', () => {
  const rollout = rolloutBetween(before, [
    secret('b'),
    workload('redis'),
    workload('web', changed),
  ]);
  expect(rollout.deferred.map(nameOf)).toEqual(['StatefulSet redis']);
  expect(firstStepOf(rollout)).toMatchObject({
    rolled: [],
    rolledOthers: [workload('web', changed)],
  });
});

test.each([
  ['every reader rolls', [secret('b'), workload('redis', changed), workload('web', changed)]],
  [
    'a Secret only moves its values to stringData',
    [
      { ...secret('a'), data: {}, stringData: { user: 'app', password: 'a' } },
      workload('redis'),
      workload('web', changed),
    ],
  ],
  ['no Secret changes', [secret('a'), workload('redis'), workload('web', changed)]],
])('there is one step when %s', (_, after) => {
  expect(rolloutBetween(before, after).deferred).toEqual([]);
});

test.each([
  ['Force=true,Replace=true', null, ['StatefulSet redis', 'StatefulSet web']],
  ['Force=true,Replace=true', [], []],
  ['Force=true', null, []],
])(
  'with %s and the objects of Helm %j, the first step replaces the pods of %j',
  (list, ofHelm, names) => {
    const annotations = { 'argocd.argoproj.io/sync-options': list };
    const after = [
      secret('b'),
      workload('redis', { annotations }),
      workload('web', { annotations }),
    ];
    const { rolled, rolledOthers } = firstStepOf(rolloutBetween(before, after, ofHelm));
    expect([...rolled, ...rolledOthers].map(nameOf)).toEqual(names);
  },
);

const auto = { 'reloader.stakater.com/auto': 'true' };
const search = { 'reloader.stakater.com/search': 'true' };

test.each([
  [{ annotations: auto }, {}, true],
  [{ ofPods: auto }, {}, true],
  [{ annotations: { 'reloader.stakater.com/auto': 'false' }, ofPods: auto }, {}, false],
  [{ annotations: { 'configmap.reloader.stakater.com/auto': 'true' } }, {}, false],
  [{ annotations: { 'secret.reloader.stakater.com/reload': 'x, au.*' }, volume: {} }, {}, true],
  [{ annotations: { 'secret.reloader.stakater.com/reload': 'au,(' } }, {}, false],
  [{ annotations: { ...auto, 'secrets.exclude.reloader.stakater.com/reload': 'auth' } }, {}, false],
  [{ annotations: auto }, { 'reloader.stakater.com/ignore': 'true' }, false],
  [{ annotations: search }, {}, false],
  [{ annotations: search }, { 'reloader.stakater.com/match': 'true' }, true],
])('Reloader restarts %j for a Secret with %j: %s', (options, ofSecret, restarts) => {
  const redis = workload('redis', options);
  const rollout = rolloutBetween([secret('a'), redis], [secret('b', ofSecret), redis]);
  expect(firstStepOf(rollout).rolled).toEqual(restarts ? [redis] : []);
  expect(rollout.restarted).toEqual(restarts ? [] : ['StatefulSet redis']);
});

const projecting = (key: string) => ({
  volume: { projected: { sources: [{ secret: { name: 'auth', items: [{ key, path: 'p' }] } }] } },
});

test.each([
  [{}, [{ path: '/auth/password', content: 'b' }]],
  [projecting('password'), [{ path: '/auth/p', content: 'b' }]],
  [projecting('user'), []],
  [{ mount: { subPath: 'password' } }, []],
])('with %j the kubelet updates %j', (options, files) => {
  expect(changedFiles(workload('redis', options), [secret('a')], [secret('b')])).toMatchObject(
    files,
  );
});

test.each([
  [{}, 0],
  [{ readinessProbe: { tcpSocket: {} } }, 0],
  [{ readinessProbe: { exec: {} } }, 31_000],
  [{ livenessProbe: { httpGet: {}, periodSeconds: 1, timeoutSeconds: 5 } }, 50_000],
  [{ livenessProbe: { exec: {}, terminationGracePeriodSeconds: 2 } }, 33_000],
])('a container that mounts nothing and has %j notices a change in %i ms', (container, ms) => {
  const web = { spec: { template: { spec: { containers: [container] } } } };
  expect(noticedWithinMs([workload('redis'), web])).toBe(ms);
});

test.each([
  ['ssa', 'IfNotPresent', null, 'a'],
  ['ssa', 'Ignore', null, 'a'],
  ['reconcile', 'disabled', null, 'a'],
  ['ssa', 'Merge', null, 'b'],
  ['ssa', 'IfNotPresent', [], 'b'],
])("with Flux's %s: %s and Helm's objects %j, the password is %s", (name, value, ofHelm, kept) => {
  const next = secret('b', { [`kustomize.toolkit.fluxcd.io/${name}`]: value });
  const { objects, deferred } = rolloutBetween(before, [next, ...before.slice(1)], ofHelm);
  expect(objects[0]).toMatchObject({ data: secret(kept).data });
  expect(deferred).toHaveLength(kept === 'a' ? 0 : 2);
});

test('one attempt of a probe takes its period and its timeout', () => {
  const web = { spec: { template: { spec: { containers: [{ livenessProbe: { exec: {} } }] } } } };
  expect(noticedWithinMs([web], 'attempt')).toBe(11_000);
});
