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
  ['replicas: 1', "podManagementPolicy: ''"],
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

const service = (spec: string) =>
  `{apiVersion: v1, kind: Service, metadata: {name: more}, spec: {selector: {app: store}, ports: [{port: 6379}], ${spec}}}`;
const balancer = (name: string) => service(`type: LoadBalancer, loadBalancerClass: ${name}`);
const job = (spec: string) =>
  `{apiVersion: batch/v1, kind: Job, metadata: {name: seed}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: seed, image: seed}]}}, ${spec}}}`;
const binding = (role: string) =>
  `{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: reader}, roleRef: {kind: Role, ${role}}}`;
const indexed = (count: number) =>
  job(`completionMode: Indexed, completions: ${count}, parallelism: ${count}`);

test.each([
  [
    'a headless Service becomes a NodePort',
    service('clusterIP: None'),
    service('type: NodePort'),
    'error spec.type',
  ],
  ['a headless Service leaves out None', service('clusterIP: None'), service(''), null],
  ['a Service with an address becomes a NodePort', service(''), service('type: NodePort'), null],
  [
    'a load balancer changes its class',
    balancer('a.test/b'),
    balancer('a.test/c'),
    'error spec.loadBalancerClass',
  ],
  [
    'a load balancer gets a class',
    service('type: LoadBalancer'),
    balancer('a.test/b'),
    'warning spec.loadBalancerClass',
  ],
  ['a Service becomes a load balancer with a class', service(''), balancer('a.test/b'), null],
  ['a Job gets more completions', job(''), job('completions: 2'), 'warning spec.completions'],
  ['an indexed Job gets more completions', indexed(1), indexed(2), null],
  ['a Job gets a replacement policy', job(''), job('podReplacementPolicy: Failed'), null],
  ['a binding changes its role', binding('name: a'), binding('name: b'), 'warning roleRef'],
  [
    'a binding spells out its empty group',
    binding("name: a, apiGroup: ''"),
    binding('name: a, apiGroup: rbac.authorization.k8s.io'),
    null,
  ],
])('%s', (_, before, after, finding) => {
  expect(found(`${store}---\n${before}`, `${store}---\n${after}`)).toEqual(
    finding ? [finding] : [],
  );
});

test('OnDelete is refused only after the default strategy', () => {
  const withStrategy = (type: string) =>
    store.replace('replicas: 1', `updateStrategy: {type: ${type}}`);
  expect(found(store, withStrategy('OnDelete'))).toEqual(['warning spec.updateStrategy.type']);
  expect(found(withStrategy('RollingUpdate'), withStrategy('OnDelete'))).toEqual([]);
});

test.each([
  [
    'a StatefulSet keeps its claims',
    '1Gi',
    '2Gi',
    /--cascade=orphan, which keeps its pods and claims/,
  ],
  [
    'a claim can lose its data',
    '5Gi',
    '4Gi',
    /^Keep the old value; deleting this object can delete its data/,
  ],
])('the advice says that recreating %s', (_, from, to, advice) => {
  const [previous, next] = [base, base.replace(from, to)].map((text) =>
    parseManifests(text, 'a.yaml'),
  );
  const { findings } = lintObjects(next, { previous });
  expect(findings.find(({ id }) => id === 'immutable-field-changed').fix.summary).toMatch(advice);
});
