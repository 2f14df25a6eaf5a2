import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { store } from './releases.ts';

/** Goal: lint names the updates that the API server refuses, and no others. */

const base = `${store}---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: spare}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 5Gi}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: login}, immutable: true, stringData: {key: a}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: seed}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: seed, image: 'seed:1'}]}}}
`;

function found(before: string, after: string): string[] {
  const previous = parseManifests(before, 'old.yaml');
  return lintObjects(parseManifests(after, 'new.yaml'), { previous })
    .findings.filter(({ id }) => id === 'immutable-field-changed')
    .map(({ severity, message }) => `${severity} ${message.split(' ')[0]}`);
}

test.each([
  ['1Gi', '2Gi', 'error spec.volumeClaimTemplates'],
  ['{name: data}', '{name: data, labels: {type: Opaque}}', 'error spec.volumeClaimTemplates'],
  ['app: store', 'app: kv', 'error spec.selector'],
  ['replicas: 1', 'podManagementPolicy: Parallel', 'error spec.podManagementPolicy'],
  ['selector: {app: store}', '$&\n  clusterIP: None', 'error spec.clusterIP'],
  ['selector: {app: store}', '$&\n  clusterIP: 10.96.0.7', 'warning spec.clusterIP'],
  ['5Gi', '4Gi', 'error spec.resources.requests.storage'],
  ['ReadWriteMany', 'ReadWriteOnce', 'error spec.accessModes'],
  ['[ReadWriteMany]', '$&, storageClassName: fast', 'warning spec.storageClassName'],
  ['key: a', 'key: b', 'error data'],
  ['seed:1', 'seed:2', 'warning spec.template'],
])('from %j to %j gives %s', (from, to, finding) => {
  expect(found(base, base.replaceAll(from, to))).toEqual([finding]);
});

test.each([
  ['1Gi', '1024Mi'],
  ['5Gi', '6Gi'],
  ['redis:7.0', 'redis:7.2'],
  ['replicas: 1', 'podManagementPolicy: OrderedReady'],
  ['{accessModes', '{volumeMode: Filesystem, accessModes'],
  ['{name: data}', '{name: data, labels: {}, creationTimestamp: null}'],
  ['{name: data}', '$&\n      apiVersion: v1\n      kind: PersistentVolumeClaim'],
  ['stringData: {key: a}', 'type: Opaque, data: {key: YQ==}'],
  ["'seed:1'", '$&, imagePullPolicy: IfNotPresent'],
])('from %j to %j is accepted', (from, to) => {
  expect(base).toContain(from);
  expect(found(base, base.replaceAll(from, to))).toEqual([]);
});

const withMetadata = (entry: string) => store.replace('StatefulSet\nmetadata: {', `$&${entry}, `);

test.each([
  ["annotations: {argocd.argoproj.io/sync-options: 'Force=true,Replace=true'}", 0],
  ['annotations: {argocd.argoproj.io/sync-options: Replace=true}', 1],
  ['annotations: {kustomize.toolkit.fluxcd.io/force: enabled}', 0],
  ['namespace: other', 0],
  ['namespace: shop', 1],
])('a larger claim template with %s has %i findings', (entry, count) => {
  const next = withMetadata(entry).replace('1Gi', '2Gi');
  expect(found(withMetadata('namespace: shop'), next)).toHaveLength(count);
});

test.each([true, false])('a claim grows with allowVolumeExpansion: %s', (isAllowed) => {
  const before = `${base.replace('[ReadWriteMany]', '$&, storageClassName: fast')}---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: a, allowVolumeExpansion: ${isAllowed}}`;
  expect(found(before, before.replace('5Gi', '6Gi'))).toHaveLength(isAllowed ? 0 : 1);
});
