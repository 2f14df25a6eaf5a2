import { expect, test } from 'vitest';
import {
  isHarmless,
  keepsDataOnNode,
  wasApplied,
} from '../../../../src/provider/kind/empty-cluster.ts';

const objectOf = (kind: string, spec: object = {}, annotations: Record<string, string> = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'data', annotations },
  spec,
});
const provisioned = { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' };

test.each([
  ['a provisioned volume', objectOf('PersistentVolume', {}, provisioned), true, false],
  ['a static volume', objectOf('PersistentVolume'), false, true],
  ['a pod with a hostPath', objectOf('Pod', { volumes: [{ hostPath: {} }] }), false, true],
  ['a pod with an emptyDir', objectOf('Pod', { volumes: [{ emptyDir: {} }] }), false, false],
  ["a node's event", { ...objectOf('Event'), involvedObject: { kind: 'Node' } }, true, false],
  ["a pod's event", { ...objectOf('Event'), involvedObject: { kind: 'Pod' } }, false, false],
  ["the set-up's ConfigMap", objectOf('ConfigMap'), false, false],
])('what %s means for the next deployment', (_, object, harmless, lasting) => {
  expect([isHarmless(object), keepsDataOnNode(object)]).toEqual([harmless, lasting]);
});

test.each([
  ['redis-k8s-chaos', 'Apply', true],
  ['redis-k8s-chaos', 'Update', false],
  ['kubeadm', 'Apply', false],
])('an object with fields from %s by %s was overwritten by a run: %s', (manager, operation, is) => {
  const metadata = { name: 'standard', managedFields: [{ manager, operation }] };
  expect(wasApplied({ ...objectOf('StorageClass'), metadata })).toBe(is);
});
