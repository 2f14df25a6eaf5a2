import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { shippedTextWithApp } from '../../../src/kube/shipped.ts';
import { valueAt } from '../../../src/model/json-value.ts';
import { topologyNames } from '../../../src/model/plan.ts';
import { providerTraits } from '../../../src/model/provider-traits.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { matchImage } from '../../../src/provider/embedded/agent/image/image-match.ts';
import { packageRootOf } from '../../../src/provider/embedded/agent/image/package-root.ts';
import * as tools from '../../../src/provider/embedded/agent/image/tools.ts';
import { inNamespace } from '../../../src/provider/in-namespace.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { fittingRequests } from '../../../src/run/setup/fit-requests.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import {
  requestCeilings,
  withLoweredRequests,
} from '../../../src/source/scheduling/lower-requests.ts';
import { obstacleOf, refuseObstacle } from '../../../src/source/target/choose-provider.ts';

const { signal } = new AbortController();
const folder = mkdtempSync(join(tmpdir(), 'first-run-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const server = { name: 'redis', image: 'redis:7', ports: [{ containerPort: 6379 }] };
const unknown = { name: 'other', image: 'shop/other:1' };
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'db' },
  spec: { selector: { app: 'db' }, ports: [{ port: 6379 }] },
};
function workload(containers: object[], name = 'db', replicas = 1, volumes: object[] = []) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers, volumes } };
  const spec = { replicas, serviceName: name, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec };
}

async function checked(source: string | object[], provider: 'auto' | 'kind' = 'auto') {
  const path = join(folder, 'all.yaml');
  writeFileSync(
    path,
    typeof source === 'string'
      ? source
      : [service, ...source].map((one) => JSON.stringify(one)).join('\n---\n'),
  );
  const flags = parsePlan(`apiVersion: redis-k8s-chaos/v1\nsetup: {manifests: ${path}}`, 'plan');
  const plan = await planFrom(null, flags, provider);
  return { plan, ...(await checkPlan(plan, signal)) };
}

test("a vendor's scripts need kind, and are refused without a container runtime", async () => {
  vi.stubEnv('PATH', folder);
  const { plan, needsKind } = await checked([workload([{ ...server, image: 'bitnami/redis:7' }])]);
  await expect(refuseObstacle(plan, needsKind, signal)).rejects.toThrow(
    /the entry point.*needs Docker or Podman/,
  );
});

test('a plan for kind, as init checks it, is told that it needs kind and is not refused', async () => {
  const vendors = workload([{ ...server, image: 'bitnami/redis:7' }]);
  const { plan, needsKind } = await checked([vendors], 'kind');
  expect(needsKind).toContain('the entry point');
  await expect(refuseObstacle(plan, needsKind, signal)).resolves.toBeUndefined();
});

test("Bitnami's image needs kind only where a container uses its scripts", async () => {
  const own = { ...server, image: 'bitnami/redis:7', command: ['redis-server'] };
  expect((await checked([workload([own])])).needsKind).toBeNull();
  const sidecar = { name: 'backup', image: 'bitnami/os-shell', command: ['/run.sh'] };
  expect((await checked([workload([own, sidecar])])).needsKind).toContain('/run.sh');
});

test("a Job that uses Bitnami's entry point needs kind, also if only an upgrade brings it", async () => {
  const { plan, setup } = await checked([workload([server])]);
  const spec = { template: { spec: { containers: [{ name: 'form', image: 'bitnami/redis' }] } } };
  const upgrade = { objects: [{ kind: 'Job', metadata: { name: 'form' }, spec }] };
  expect(await obstacleOf(plan, { ...setup, upgrade })).toMatch(/form.*the entry point/);
});

test('an unknown image needs kind only where a run waits for it', async () => {
  const beside = (replicas: number) =>
    checked([workload([server, unknown]), workload([unknown], 'web', replicas)]);
  expect((await beside(0)).needsKind).toBeNull();
  expect((await beside(1)).needsKind).toMatch(/web: image shop\/other:1.*--only-redis/);
});

test('an image whose local program is missing needs kind', async () => {
  const objects = [
    workload([server]),
    workload([{ name: 'proxy', image: 'haproxy:3.0' }], 'proxy'),
  ];
  const find = vi.spyOn(tools, 'findProgram').mockReturnValue(null);
  expect((await checked(objects)).needsKind).toMatch(/haproxy is not installed.*--provider kind/);
  find.mockReturnValue('/usr/sbin/haproxy');
  expect((await checked(objects)).needsKind).toBeNull();
});

test.each([
  ['kind', expect.stringMatching(/^The requests of StatefulSet db.* are lowered/)],
  ['kubeconfig', undefined],
] as const)('on %s, the report says whether requests were lowered', async (name, line) => {
  const big = await checked([workload([{ ...server, resources: { requests: { cpu: '8' } } }])]);
  const provider = {
    traits: providerTraits[name],
    list: async () => [{ status: { allocatable: { cpu: '2' } } }],
    environment: () => ({}),
  };
  const fitted = await fittingRequests(provider as never, big, () => {}, signal);
  expect(fitted.environment().loweredRequests).toEqual(line);
});

test('requests are also lowered for a step in another namespace', async () => {
  const { setup } = await checked([workload([server])]);
  const operator = workload([{ ...unknown, resources: { requests: { cpu: '8' } } }], 'operator');
  const apply = vi.fn();
  const provider = {
    traits: providerTraits.kind,
    list: async () => [{ status: { allocatable: { cpu: '2' } } }],
    inNamespace: () => ({ apply }),
  };
  const steps = [{ objects: [operator] }] as never;
  const fitted = await fittingRequests(provider as never, { setup, steps }, () => {}, signal);
  const other = inNamespace(fitted, 'operators');
  await other?.apply([operator], signal);
  const applied = apply.mock.calls[0]?.[0][0];
  expect(applied.spec.template.spec.containers[0].resources.requests.cpu).toMatch(/^\d{1,3}m$/);
  // Helm installs a chart without `apply`.
  expect(other?.fitRequests?.(operator)).toEqual(applied);
});

test('an unknown kind needs kind', async () => {
  const { template } = workload([unknown], 'web').spec;
  const controller = { ...service, kind: 'ReplicationController', spec: { template } };
  expect((await checked([workload([server]), controller])).needsKind).toContain(
    'does not know the kind',
  );
});

test.each(topologyNames)('what manifests %s prints is accepted', async (topology) => {
  expect((await checked(await shippedTextWithApp(topology))).needsKind).toBeNull();
});

test('an app without Redis is shown the shipped manifests', async () => {
  await expect(checked([workload([unknown], 'web')])).rejects.toThrow('manifests sentinel');
});

test.each([
  ['mirror.example/valkey-io/valkey:9.0', 'valkey'],
  ['/app/node-tools/smoke', 'program'],
  ['/python/bin/pytest', 'program'],
  ['/venv/bin/python3.13', 'python'],
])('%s is of the family %s', (image, family) => {
  expect(matchImage(image)?.family).toBe(family);
});

test('a program brings its venv or node_modules', () => {
  expect(packageRootOf('/app/node_modules/.bin/load')).toBe('/app/node_modules');
  expect(packageRootOf(join(folder, 'bin/python'))).toBeNull();
  writeFileSync(join(folder, 'pyvenv.cfg'), '');
  expect(packageRootOf(join(folder, 'bin/python'))).toBe(folder);
});

test('a ceiling leaves room for the pods that an operator will create', () => {
  const node = { ...service, kind: 'Node', status: { allocatable: { cpu: '2' } } };
  const operator = workload([{ ...unknown, resources: { requests: { cpu: '500m' } } }], 'op', 1);
  const resource = { apiVersion: 'cache.example/v1', kind: 'Redis', metadata: { name: 'cache' } };
  expect(requestCeilings([[operator]], [node])).toEqual({ cpu: '425m' });
  expect(requestCeilings([[operator, resource]], [node])).toEqual({ cpu: '32m' });
});

test('only a resource that is short on either side of an upgrade gets a ceiling', () => {
  const node = { ...service, kind: 'Node', status: { allocatable: { cpu: '2', memory: '8Gi' } } };
  const side = (cpu: string) => [
    workload([{ ...server, resources: { requests: { cpu, memory: '1Gi' } } }], 'db', 3),
  ];
  expect(requestCeilings([side('100m')], [node])).toEqual({});
  expect(requestCeilings([side('100m'), side('500m')], [node])).toEqual({ cpu: '141m' });
});

test.each([
  ['ResourceQuota', { hard: { 'requests.cpu': '2' } }, {}],
  ['ResourceQuota', { hard: { cpu: '8' } }, { cpu: '141m' }],
  ['LimitRange', { limits: [{ min: { cpu: '200m' } }] }, { cpu: '200m' }],
  ['LimitRange', { limits: [{ maxLimitRequestRatio: { cpu: '2' } }] }, {}],
])('lowered requests do not change what a %s with %j admits', (kind, spec, ceilings) => {
  const node = { ...service, kind: 'Node', status: { allocatable: { cpu: '2' } } };
  const servers = workload([{ ...server, resources: { requests: { cpu: '1' } } }], 'db', 3);
  expect(requestCeilings([[servers, { ...service, kind, spec }]], [node])).toEqual(ceilings);
});

test('lowered requests keep limits, what a pod reads, and the difference between templates', () => {
  const resourceFieldRef = { containerName: 'redis', resource: 'requests.memory', divisor: '1Mi' };
  const env = [{ name: 'MIB', valueFrom: { resourceFieldRef } }];
  const ceilings = { memory: '64Mi' };
  const lowered = (resources: object, volumes: object[] = []) =>
    withLoweredRequests(workload([{ ...server, env, resources }], 'db', 1, volumes), ceilings);
  const limits = { memory: '2Gi' };
  const one = lowered({ limits });
  expect(valueAt(one, ['spec', 'template', 'spec', 'containers'])).toMatchObject([
    { resources: { limits, requests: ceilings }, env: [{ name: 'MIB', value: '2048' }] },
  ]);
  expect(withLoweredRequests(one, ceilings)).toBe(one);
  const path = ['spec', 'template', 'metadata'];
  expect(valueAt(lowered({ limits, requests: { memory: '1Gi' } }), path)).not.toEqual(
    valueAt(one, path),
  );
  const shown = lowered({ limits }, [{ downwardAPI: { items: [{ resourceFieldRef }] } }]);
  expect(JSON.stringify(shown)).not.toContain('64Mi');
});
