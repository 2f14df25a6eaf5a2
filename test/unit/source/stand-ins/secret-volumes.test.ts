import { expect, test } from 'vitest';
import { podSpecOf, textsByKey } from '../../../../src/kube/resolved/objects.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { hiddenChanges } from '../../../../src/run/setup/upgrade/hidden-changes.ts';
import { type Completed, withStandIns } from '../../../../src/source/stand-ins/stand-ins.ts';

const driver = 'secrets-store.csi.k8s.io';
const volume = { name: 'v', csi: { driver, volumeAttributes: { secretProviderClass: 'vault' } } };
const plan = {
  provider: { name: 'kind', nodes: 1 },
  setup: { manifests: 'k8s', chart: null, selector: null, auth: null, onlyRedis: true },
} as Plan;

function object(apiVersion: string, kind: string, name: string, rest: object = {}): KubeObject {
  return { apiVersion, kind, metadata: { name }, ...rest };
}

function store(objects = 'redis/password'): KubeObject {
  const secretObjects = [{ secretName: 'login', data: [{ objectName: 'pw', key: 'password' }] }];
  return object('secrets-store.csi.x-k8s.io/v1', 'SecretProviderClass', 'vault', {
    spec: { provider: 'vault', parameters: { objects }, secretObjects },
  });
}

function complete(container: object, leftOut = [store()], before = {}): Completed {
  const volumeMounts = [{ name: 'v', mountPath: '/vault' }];
  const containers = [{ name: 'kv', image: 'redis:8.0', volumeMounts, ...container }];
  const spec = { template: { spec: { containers, volumes: [volume] } } };
  const objects = [object('apps/v1', 'StatefulSet', 'kv', { spec })];
  return withStandIns(plan, 'r1', { objects, leftOut }, before) as Completed;
}

const keysOf = ({ objects }: Completed) =>
  objects.flatMap((one) => [...textsByKey(one).keys()].map((key) => `${one.metadata.name}/${key}`));
const volumesOf = ({ servers }: Completed) => servers.flatMap((one) => podSpecOf(one).volumes);
const secretVolume = (optional: boolean) => [
  { name: 'v', secret: { secretName: 'vault-csi-volume', optional } },
];
const fromFile = { command: ['sh', '-c', 'redis-server --requirepass $(cat /vault/password)'] };
const fromKey = (key: string) => ({
  env: [{ name: 'REDIS_PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key } } }],
});

test.each([[[store()]], [[]]])(
  'a password file gets a stand-in, whether or not the source has the class',
  (leftOut) => {
    const completed = complete(fromFile, leftOut);
    expect(keysOf(completed)).toEqual(['vault-csi-volume/password']);
    expect(volumesOf(completed)).toEqual(secretVolume(false));
  },
);

test('a synced Secret has only the keys that the class lists', () => {
  const completed = complete(fromKey('password'));
  expect(keysOf(completed)).toEqual(['login/password']);
  expect(volumesOf(completed)).toEqual(secretVolume(true));
  expect(() => complete(fromKey('pass'))).toThrow(/SecretProviderClass vault with only password/);
});

test('other content takes the Secret that the error asks for', () => {
  const acl = { command: ['redis-server', '--aclfile', '/vault/users.acl'] };
  expect(() => complete(acl)).toThrow(/create secret generic vault-csi-volume/);
  const secret = object('v1', 'Secret', 'vault-csi-volume', { stringData: { 'users.acl': 'x' } });
  expect(keysOf(complete(acl, [store(), secret]))).toEqual(['vault-csi-volume/users.acl']);
});

test('the volume stays when a step installs its driver', () => {
  const ofSteps = [object('storage.k8s.io/v1', 'CSIDriver', driver)];
  expect(volumesOf(complete(fromFile, [], { ofSteps }))).toEqual([volume]);
});

test('an upgrade says that another path in the store may hold another password', () => {
  const first = complete(fromFile);
  const hiddenWith = (next: KubeObject) =>
    Object.values(hiddenChanges(plan, first, complete(fromFile, [next], { first }))).flat();
  expect(hiddenWith(store())).toEqual([]);
  expect(hiddenWith(store('other')).join()).toContain('key password of Secret vault-csi-volume');
});
