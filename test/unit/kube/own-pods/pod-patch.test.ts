import { expect, test } from 'vitest';
import { ownPod, shippedPod } from '../../../../src/kube/own-pods/own-pod.ts';
import { parsePodPatch, readPodPatch } from '../../../../src/kube/own-pods/read-pod-patch.ts';
import { observerManifests, shippedManifests } from '../../../../src/kube/shipped.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { asMap, fieldAt, type JsonMap, valueAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';

const observer = (await observerManifests()).find(
  ({ kind }) => kind === 'Deployment',
) as KubeObject;
const templateOf = (object: unknown): JsonMap => asMap(valueAt(object, ['spec', 'template']));
const resourcesOf = (object: unknown): unknown =>
  fieldAt(templateOf(object), ['spec', 'containers', 0, 'resources']);

function patched(text: string, object: KubeObject = observer): KubeObject {
  return ownPod(object, { patch: parsePodPatch(text, 'p.yaml'), memoryMib: { observer: 512 } });
}

test('without a patch a pod gets a memory limit and no CPU limit', () => {
  expect(resourcesOf(ownPod(observer, { patch: {}, memoryMib: { observer: 512 } }))).toEqual({
    requests: { cpu: '50m', memory: '64Mi' },
    limits: { memory: '512Mi' },
  });
});

test('a patch adds to what the pod has, and a second time changes nothing', () => {
  const text = `
metadata: { labels: { team: cache }, annotations: { note: hello } }
spec:
  imagePullSecrets: [{ name: registry }]
  tolerations: [{ key: pool, operator: Exists }]`;
  const once = patched(text);
  expect(templateOf(once)).toMatchObject({
    metadata: { labels: { app: 'rkc-observer', team: 'cache' }, annotations: { note: 'hello' } },
    spec: {
      imagePullSecrets: [{ name: 'registry' }],
      tolerations: [{ key: 'node-role.kubernetes.io/control-plane' }, { key: 'pool' }],
      containers: [{ image: 'node:26-slim' }],
    },
  });
  expect(patched(text, once)).toEqual(once);
});

test.each([
  ['{ resources: { requests: { memory: 1Gi } } }', '1Gi', '1Gi'],
  ['{ resources: { limits: { memory: 32Mi } } }', '32Mi', '32Mi'],
  ['{ name: client, resources: { limits: { memory: 2Gi } } }', '64Mi', '512Mi'],
  ['{ resources: { limits: { memory: null } } }', '64Mi', undefined],
  [
    '{ name: observer, resources: { limits: { memory: 2Gi } } }, { resources: { limits: { memory: 1Gi } } }',
    '64Mi',
    '2Gi',
  ],
])('containers [%s] give the request %s and the limit %s', (containers, request, limit) => {
  const resources = resourcesOf(patched(`spec: { containers: [${containers}] }`));
  expect(valueAt(resources, ['requests', 'memory'])).toBe(request);
  expect(valueAt(resources, ['limits', 'memory'])).toBe(limit);
});

test('a shipped server takes tolerations, but keeps its resources', async () => {
  const objects = await shippedManifests('cluster', { nodeTimeoutMs: 2000 });
  const servers = objects.find(({ kind }) => kind === 'StatefulSet') as KubeObject;
  const text =
    'spec: { tolerations: [{ operator: Exists }], containers: [{ resources: { limits: { cpu: 1 } } }] }';
  const result = shippedPod(servers, parsePodPatch(text, 'p.yaml'));
  expect(valueAt(templateOf(result), ['spec', 'tolerations'])).toEqual([{ operator: 'Exists' }]);
  expect(resourcesOf(result)).toEqual(resourcesOf(servers));
});

test.each([
  ['metadata:\n  labels:\n    app: mine', 3, 'finds its pods by app'],
  ['metadata:\n  labels:\n    redis-k8s-chaos/part: null', 3, 'finds its pods by'],
  ['metadata:\n  labels: null', 2, 'expected a map'],
  ['metadata:\n  labels:\n    team: 1', 3, 'put it in quotes'],
  ['spec:\n  containers:\n    - image: other', 3, 'image cannot be patched'],
  ['spec:\n  containers:\n    - env: []', 3, 'env cannot be patched'],
  ['spec:\n  containers:\n    - name: redis', 3, 'no container of ours'],
  ['spec:\n  containers:\n    - resources: { limits: { memory: lots } }', 3, 'a quantity'],
  ['spec:\n  toleration: []', 2, 'tolerations'],
  ['spec:\n  tolerations:\n    - operator: Maybe', 3, 'Maybe'],
  ['spec:\n  securityContext:\n    runAsUser: 0', 3, 'root'],
  ['spec: {}\n---\nspec: {}', 3, 'one YAML document'],
  ['- spec', 1, 'expected a map'],
])('%j is refused at line %i', (text, line, words) => {
  const refusal = expect.objectContaining({
    message: expect.stringContaining(words),
    position: expect.objectContaining({ file: 'p.yaml', line }),
  });
  expect(() => parsePodPatch(text, 'p.yaml')).toThrow(refusal);
});

test('a missing or empty file is a usage error', async () => {
  await expect(readPodPatch('no-such-patch.yaml')).rejects.toThrow(UsageError);
  expect(() => parsePodPatch('', 'p.yaml')).toThrow(UsageError);
});
