import { expect, test } from 'vitest';
import { deleteWithClaim } from '../../../../src/fault/pods/delete-with-claim.ts';
import { claimsOfDisk } from '../../../../src/kube/claims.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { faultObstacle } from '../../../../src/source/target/fault-fit.ts';

const set = (spec: object, kind = 'StatefulSet'): KubeObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'redis' },
  spec,
});
const why = (...workloads: KubeObject[]) =>
  deleteWithClaim.unmetRequirement?.({ workloads, toImages: [], operators: [] });
const mounted = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };

test('is refused up front when no server has a claim', () => {
  const inMemory = { template: { spec: { volumes: [{ name: 'data', emptyDir: {} }] } } };
  expect(why(set(inMemory))).toContain('none has a PersistentVolumeClaim');
  expect(why(set({ template: { spec: {} } }))).toContain('none has a PersistentVolumeClaim');
});

test('accepts a claim of a StatefulSet, Deployment or pod, and unreadable workloads', () => {
  expect(why(set({ volumeClaimTemplates: [{}], template: { spec: {} } }))).toBeNull();
  expect(why(set({ template: { spec: mounted } }, 'Deployment'))).toBeNull();
  expect(why(set(mounted, 'Pod'))).toBeNull();
  expect(why()).toBeNull();
});

const volume = (name: string, claimName: string) => ({
  name,
  persistentVolumeClaim: { claimName },
});
const container = (name: string, volumes: readonly string[]) => ({
  name,
  image: `${name}:7.4`,
  volumeMounts: volumes.map((one) => ({ name: one, mountPath: `/${one}` })),
});

test.each([
  ['a sidecar', ['data'], 'data-redis-0', 'copies-redis-0'],
  ['the server', ['data', 'copies'], 'data-redis-0', 'copies'],
  ["a sidecar of an operator's pod", ['data'], 'disk-7', 'copies'],
])('leaves a backup that %s mounts', (_, mounts, data, copies) => {
  const spec = {
    containers: [container('backup', ['data', 'copies']), container('redis', mounts)],
    volumes: [volume('data', data), volume('copies', copies)],
  };
  expect(claimsOfDisk({ name: 'redis-0', container: 'redis' }, spec)).toEqual([data]);
});

test.each([
  [['data', 'copies'], 'data', null],
  [['data', 'copies'], 'copies', 'PersistentVolumeClaim own-data'],
  [['data'], 'copies', 'PersistentVolumeClaim own-data'],
  [[], 'data', "no server's container mounts"],
])('with the mounts %j and the template %s, the refusal is %s', async (mounts, name, refusal) => {
  const spec = {
    containers: [container('redis', mounts)],
    volumes: [volume('data', 'own-data'), volume('copies', 'own-copies')],
  };
  const servers = [set({ template: { spec }, volumeClaimTemplates: [{ metadata: { name } }] })];
  const plan = await planFrom(
    null,
    { values: { fault: 'delete-with-claim' }, origins: {} },
    'kind',
  );
  expect(faultObstacle(plan, { provider: 'kind', servers, objects: servers })).toEqual(
    refusal && expect.stringContaining(refusal),
  );
});
