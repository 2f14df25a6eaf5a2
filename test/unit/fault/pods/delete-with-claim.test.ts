import { expect, test } from 'vitest';
import { deleteWithClaim } from '../../../../src/fault/pods/delete-with-claim.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';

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
