import { expect, test } from 'vitest';
import { runLabel } from '../../../../src/kube/labels.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { foreignObjects } from '../../../../src/provider/kubeconfig/namespace-contents.ts';

function object(kind: string, name: string, manager: string, metadata = {}): KubeObject {
  const fields = 'ownerReferences' in metadata ? { 'f:ownerReferences': {} } : {};
  const managedFields = [{ manager, fieldsV1: { 'f:metadata': fields } }];
  const creationTimestamp = '2026-01-01T00:00:10Z';
  return {
    apiVersion: 'v1',
    kind,
    metadata: { name, uid: `uid-${name}`, creationTimestamp, managedFields, ...metadata },
  };
}
const controller = 'kube-controller-manager';
const resource = object('Redis', 'cache', 'redis-k8s-chaos', { labels: { [runLabel]: 'r1' } });
const operatorsSet = {
  ...object('StatefulSet', 'db', 'operator', { ownerReferences: [{ uid: 'uid-cache' }] }),
  spec: {
    selector: { matchLabels: { app: 'db' } },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  },
};
const claim = (name: string, metadata = {}) =>
  object('PersistentVolumeClaim', name, controller, { labels: { app: 'db' }, ...metadata });
const foreign = (left: KubeObject) =>
  foreignObjects([left], [resource, operatorsSet], { runId: 'r1', namespaceUid: 'uid-ns' });

test.each([
  resource,
  operatorsSet,
  claim('data-db-0'),
  object('ServiceAccount', 'default', controller),
  object('ConfigMap', 'kube-root-ca.crt', controller),
  object('Secret', 'written-by-the-operator', 'operator'),
  object('NetworkPolicy', 'generated', 'kyverno', { labels: { trigger: 'uid-ns' } }),
  object('ConfigMap', 'being-deleted', 'kubectl-create', { deletionTimestamp: 'now' }),
])('$kind $metadata.name does not keep the namespace', (left) => {
  expect(foreign(left)).toEqual([]);
});

test.each([
  object('Secret', 'by-hand', 'kubectl-create'),
  object('ConfigMap', 'by-another-tool', 'Terraform'),
  object('ConfigMap', 'of-another-run', 'redis-k8s-chaos', { labels: { [runLabel]: 'r2' } }),
  object('Pod', 'orphan', 'operator'),
  claim('data-other-0'),
  claim('data-db-1', { labels: {} }),
  claim('data-db-2', { creationTimestamp: '2026-01-01T00:00:05Z' }),
])('$kind $metadata.name keeps the namespace', (left) => {
  expect(foreign(left)).toEqual([left]);
});
