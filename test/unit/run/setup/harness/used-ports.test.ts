import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { validateObject } from '../../../../../src/kube/validate.ts';
import { asList, asMap, valueAt } from '../../../../../src/model/json-value.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import type { Setup } from '../../../../../src/source/setup.ts';
import { plan } from '../../../checker/script-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'rkc-ports-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const workload = (kind: string, name: string, containers: string) => `---
apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [${containers}]}
`;
const service = (name: string, port: string, more = '') => `---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [${port}]${more}}
`;
const other = (name: string, port: number) =>
  workload(
    'Deployment',
    name,
    `{name: main, image: ${name}, ports: [{name: main, containerPort: ${port}}]}`,
  ) + service(name, `{port: ${port + 1}, targetPort: main}`);
const policy = (spec: string) =>
  `---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: guard}\nspec: ${spec}\n`;
const denyAll = policy('{podSelector: {}, policyTypes: [Ingress, Egress]}');
const store = ({ args = '', sidecar = '', type = '' } = {}) =>
  workload('StatefulSet', 'store', `{name: redis, image: 'redis:7', args: [${args}]}${sidecar}`) +
  service('store', '{port: 6379}', type) +
  other('postgres', 5432);
const exporter = ', {name: metrics, image: oliver006/redis_exporter}';

function prepare(manifests: string, changes: Partial<Plan> = {}): Promise<Setup> {
  const setup = { ...plan.setup, topology: null, manifests: file('setup.yaml', manifests) };
  return prepareSetup({ ...plan, setup, ...changes }, 'r1', {
    namespace: 'shop',
    clusterScoped: 'allow',
  });
}

function rulesOf({ applied }: Setup, name: string, direction: string): readonly unknown[] {
  const found = applied.find(
    ({ kind, metadata }) => kind === 'NetworkPolicy' && metadata.name === name,
  );
  if (found) validateObject(found, new Set());
  return asList(valueAt(found, ['spec', direction]));
}

const portsOf = (setup: Setup, name: string, direction: string) =>
  asList(asMap(rulesOf(setup, name, direction)[0]).ports).map((entry) => asMap(entry).port);

test("our pods get the servers' port, their own and DNS, and not the database beside them", async () => {
  const setup = await prepare(store() + denyAll);
  expect(portsOf(setup, 'guard', 'ingress')).toEqual([6379]);
  expect(portsOf(setup, 'rkc-own', 'egress')).toEqual([6379, 5000, 80, 53, 53, 5353, 5353]);
  expect(portsOf(setup, 'rkc-own', 'ingress')).toEqual([5000, 8080]);
});

test.each([
  ['an exporter that declares none', store({ sidecar: exporter }), [6379, 9121]],
  [
    'a Sentinel',
    store({ sidecar: ", {name: sentinel, image: 'redis:7', command: [redis-sentinel]}" }).replace(
      '[{port: 6379}]',
      '[{name: a, port: 6379}, {name: b, port: 26379}]',
    ),
    [6379, 26379],
  ],
  ['an announced address', store({ args: "--cluster-announce-port, '7001'" }), [6379, 7001]],
  [
    'a proxy that a server announces',
    store({ args: '--replica-announce-ip, gate' }) + other('gate', 7100),
    [6379, 7100, 7101],
  ],
  ["the user's app", store() + other('hit-counter-lb', 3000), [3000, 3001, 6379]],
])('the ports of %s are open at both ends', async (_, manifests, ports) => {
  const setup = await prepare(manifests + denyAll);
  expect(portsOf(setup, 'guard', 'ingress')).toEqual(ports);
  expect(portsOf(setup, 'rkc-own', 'egress')).toEqual(expect.arrayContaining(ports));
});

test('node ports are open where the servers have one', async () => {
  const setup = await prepare(store({ type: ', type: NodePort' }) + denyAll);
  expect(portsOf(setup, 'rkc-own', 'egress')).toContain(30_000);
});

test("a URL probe gets its Service's ports, and only an image probe gets all", async () => {
  const url = { kind: 'url', service: 'web', port: null, path: '/', headers: {}, body: null };
  const probes = [{ target: url }, { target: { kind: 'image', image: 'tool', command: 'true' } }];
  const setup = await prepare(store() + other('web', 3000) + denyAll, {
    probes,
  } as unknown as Plan);
  const podSelector = {
    matchExpressions: [{ key: 'redis-k8s-chaos/probe', operator: 'In', values: ['image-1'] }],
  };
  expect(portsOf(setup, 'guard', 'ingress')).toEqual([3000, 3001, 6379]);
  expect(rulesOf(setup, 'guard', 'ingress')[1]).toEqual({ from: [{ podSelector }] });
  expect(rulesOf(setup, 'rkc-image-probes', 'egress')).toEqual([{}]);
});

test('the ports of both set-ups are open throughout an upgrade, which so changes no policy', async () => {
  const toManifests = file('next.yaml', store({ sidecar: exporter }) + denyAll);
  const faults = { ...plan.faults, name: 'upgrade', toManifests } as const;
  const setup = await prepare(store() + denyAll, { faults });
  expect(portsOf(setup, 'guard', 'ingress')).toEqual([6379, 9121]);
  expect(portsOf(setup, 'rkc-own', 'egress')).toContain(9121);
  expect(setup.upgrade?.changes.join()).not.toContain('NetworkPolicy');
});

test('the reaper gets the API server under default-deny egress, and is otherwise left alone', async () => {
  const provider = { ...plan.provider, name: 'kubeconfig' } as const;
  const denied = await prepare(store() + denyAll, { provider });
  expect(portsOf(denied, 'rkc-reaper', 'egress')).toEqual(expect.arrayContaining([443, 6443]));
  for (const spec of [
    '{podSelector: {}}',
    '{podSelector: {matchLabels: {app: store}}, policyTypes: [Egress]}',
  ]) {
    expect(
      rulesOf(await prepare(store() + policy(spec), { provider }), 'rkc-reaper', 'egress'),
    ).toEqual([]);
  }
});

test('pods that join a mesh by a patch wait for their proxy, and it reaches its control plane', async () => {
  const podPatch = file('patch.yaml', '{metadata: {labels: {sidecar.istio.io/inject: "true"}}}');
  const setup = await prepare(store() + denyAll, { provider: { ...plan.provider, podPatch } });
  const observer = setup.applied.find(
    ({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'rkc-observer',
  );
  expect(valueAt(observer, ['spec', 'template', 'metadata'])).toMatchObject({
    labels: { 'sidecar.istio.io/inject': 'true' },
    annotations: {
      'proxy.istio.io/config': '{"holdApplicationUntilProxyStarts":true}',
      'config.linkerd.io/proxy-await': 'enabled',
    },
  });
  expect(portsOf(setup, 'rkc-own', 'egress')).toEqual(expect.arrayContaining([15_012, 4143]));
});
