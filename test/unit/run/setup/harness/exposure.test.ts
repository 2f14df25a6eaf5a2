import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseManifests } from '../../../../../src/kube/manifest-text.ts';
import { asMap } from '../../../../../src/model/json-value.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { redactor } from '../../../../../src/redact/redact.ts';
import { secretsOf } from '../../../../../src/redact/secrets.ts';
import { isExposed, withExposure } from '../../../../../src/run/setup/harness/exposure.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../../src/source/plan-from.ts';
import { selectionRemarks } from '../../../../../src/source/select/plan-selection.ts';
import type { Setup } from '../../../../../src/source/setup.ts';
import { plan } from '../../../checker/script-plan.ts';

/** Goal: on the user's cluster nothing is public unless asked. Method: the prepared objects. */
type Settings = Partial<Plan['provider']>;
const where = { namespace: 'shop', clusterScoped: 'refuse' } as const;
const provider = (settings: Settings) => ({
  ...plan.provider,
  name: 'kubeconfig' as const,
  ...settings,
});
const shipped = (settings: Settings = {}) =>
  prepareSetup(
    { ...plan, provider: provider(settings), setup: { ...plan.setup, topology: 'sentinel' } },
    'r1',
    where,
  );

const running = parseManifests(
  `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache}
spec:
  serviceName: cache
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec: {containers: [{name: redis, image: 'redis:8.0'}]}
---
apiVersion: v1
kind: Service
metadata: {name: cache}
spec: {selector: {app: cache}, ports: [{port: 6379}]}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {app: shop}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec: {clusterIP: None, selector: {app: shop}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: elsewhere}
spec: {type: ExternalName, externalName: db.example}
`,
  'running.yaml',
);
const existing = (
  service: string | null,
  settings: Settings = {},
  load: object = {},
  objects = running,
) =>
  prepareSetup(
    {
      ...plan,
      provider: provider(settings),
      setup: { ...plan.setup, topology: null, existing: true, nodeTimeoutMs: null },
      load: { ...plan.load, service, ...load },
    },
    'r1',
    { ...where, existing: objects },
  );

const balancers = ({ applied }: Setup) => applied.filter(isExposed);
const publicNames = (setup: Setup) => balancers(setup).map(({ metadata }) => metadata.name);
const textOf = ({ applied }: Setup, name: string) =>
  JSON.stringify(applied.filter(({ metadata }) => metadata.name === name));

test.each<Settings>([{}, { expose: ['app', 'redis'] }])(
  'with %j the observer is a pod without a Service or a node affinity',
  async (settings) => {
    for (const setup of [await shipped(settings), await existing(null, settings)]) {
      const observer = setup.applied.filter(({ metadata }) => metadata.name.includes('observer'));
      expect(observer.map(({ kind, metadata }) => [kind, metadata.name])).toEqual([
        ['Pod', setup.observerPod],
      ]);
      expect(Object.keys(asMap(asMap(observer[0]?.spec).affinity))).toEqual(['podAntiAffinity']);
    }
  },
);

test('the shipped Redis Services are internal unless exposed, or on a cluster of our own', async () => {
  const setup = await shipped({ sourceRanges: ['203.0.113.0/24'] });
  expect(publicNames(setup)).toEqual([]);
  expect(setup.remarks.join()).toMatch(/ClusterIP .*redis-master.*--expose redis/);
  expect(publicNames(await shipped({ expose: ['app'] }))).toEqual(['hit-counter-lb']);
  expect(publicNames(await shipped({ expose: ['redis'] }))).toContain('redis-master');
  expect(publicNames(await shipped({ name: 'kind' }))).toContain('redis-master');
});

test("the user's internal app gets no LoadBalancer unless exposed", async () => {
  const setup = await existing('shop');
  expect(setup.applied.filter(({ kind }) => kind === 'Service')).toEqual([]);
  expect(setup.app.service).toBe('shop');
  expect(publicNames(await existing('shop', { expose: ['app'] }))).toEqual(['shop-rkc-load']);
});

test('with generators no LoadBalancer is added unless it is asked for', async () => {
  const load = { generators: 2 };
  for (const service of [null, 'shop', 'headless']) {
    const setup = await existing(service, {}, load);
    expect(publicNames(setup)).toEqual([]);
  }
  expect((await existing('headless', {}, load)).app.service).toBe('headless-rkc-load');
  expect(publicNames(await existing(null, { expose: ['app'] }, load))).toEqual([
    'hit-counter-lb-r1',
  ]);
});

const ownCluster = (values: object) =>
  planFrom(
    null,
    { values: { provider: 'kubeconfig', allowContext: 'test', ...values }, origins: {} },
    'kind',
  );

test.each([
  [{}, 1],
  [{ existing: true }, 1],
  [{ workload: 'queue' }, 1],
  [{ expose: ['redis'] }, 1],
  [{ generators: 3, expose: ['app'] }, 3],
  [{ expose: ['app'] }, undefined],
  [{ assertOnly: true }, undefined],
  [{ provider: 'kind', allowContext: undefined }, undefined],
])('with %j the number of generators is %s', async (values, count) => {
  expect((await ownCluster(values)).load.generators).toBe(count);
});

async function ownManifests(values: object) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-exposure-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const manifests = join(dir, 'redis.yaml');
  const services = `
apiVersion: v1
kind: Service
metadata: {name: cache}
spec: {type: NodePort, externalTrafficPolicy: Local, selector: {app: cache}, ports: [{port: 6379, nodePort: 30079}]}
---
apiVersion: v1
kind: Service
metadata:
  name: shop
  annotations: {team: a, service.beta.kubernetes.io/load-balancer-source-ranges: 192.0.2.0/24}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  healthCheckNodePort: 30081
  allocateLoadBalancerNodePorts: true
  loadBalancerClass: example.com/lb
  loadBalancerIP: 192.0.2.1
  loadBalancerSourceRanges: [192.0.2.0/24]
  selector: {app: shop}
  ports: [{port: 80, nodePort: 30080}]
`;
  writeFileSync(manifests, `${JSON.stringify(running[0])}\n---${services}`);
  return prepareSetup(await ownCluster({ manifests, service: 'shop', ...values }), 'r1', where);
}

test("the user's own Services become ClusterIP, without the fields of their types", async () => {
  const setup = await ownManifests({});
  const services = setup.applied.filter(({ kind }) => kind === 'Service');
  expect(services.map(({ spec }) => spec)).toEqual([
    { type: 'ClusterIP', selector: { app: 'cache' }, ports: [{ port: 6379 }] },
    { type: 'ClusterIP', selector: { app: 'shop' }, ports: [{ port: 80 }] },
  ]);
  expect(services[1]?.metadata.annotations).toEqual({ team: 'a' });
  expect(setup.closedServices).toEqual(['cache']);
  expect(setup.remarks.join()).toMatch(/Service cache; --expose redis.*Service shop; --expose app/);
});

test.each([
  [{ expose: ['app'] }, ['shop']],
  [{ expose: ['redis'] }, ['cache']],
  [{ assertOnly: true }, []],
])("with %j the user's public Services are %j", async (values, names) => {
  expect(publicNames(await ownManifests(values))).toEqual(names);
});

test('every LoadBalancer that we add has the source ranges and the annotations', async () => {
  const settings: Settings = {
    expose: ['app', 'redis'],
    sourceRanges: ['203.0.113.0/24'],
    serviceAnnotations: ['lb.example/tags=a=1,b=2'],
  };
  const added = [await shipped(settings), await existing('shop', settings)].flatMap(balancers);
  expect(added).toHaveLength(5);
  for (const service of added) {
    expect(service).toMatchObject({
      metadata: { annotations: { 'lb.example/tags': 'a=1,b=2' } },
      spec: { loadBalancerSourceRanges: ['203.0.113.0/24'] },
    });
  }
});

test('the token is random, stored only in a Secret, and redacted', async () => {
  const setup = await shipped();
  expect(setup.token).not.toBe((await shipped()).token);
  const holders = setup.applied.filter((object) => JSON.stringify(object).includes(setup.token));
  expect(holders.map(({ kind }) => kind)).toEqual(['Secret']);
  const redact = redactor(secretsOf(setup.objects, []));
  expect(redact(`saw ${setup.token}`)).not.toContain(setup.token);
});

test("beside the user's data our app has no public page, and the observer no external name", async () => {
  const setup = await existing(null);
  expect(textOf(setup, 'hit-counter-r1')).toContain('{"name":"RKC_PAGE","value":"none"}');
  expect(textOf(setup, 'hit-counter-r1')).toContain('{"name":"rkc-token-r1","key":"token"}');
  expect(textOf(setup, 'rkc-observer-r1')).toContain(
    '{"name":"RKC_SERVICES","value":"cache,shop,headless"}',
  );
});

test.each([
  ['kind', { name: 'kind' }, 'public'],
  ['kubeconfig', {}, 'token'],
  ['kubeconfig with --expose redis', { expose: ['redis'] }, 'token'],
  ['kubeconfig with --expose app', { expose: ['app'] }, 'public'],
] as const)('the page of a shipped topology on %s', async (_, settings, page) => {
  const app = textOf(await shipped(settings), 'hit-counter');
  expect(app).toContain(`{"name":"RKC_PAGE","value":"${page}"}`);
});

test.each([
  ['public', { service: 'hit-counter-lb', own: false }],
  ['token', { service: 'hit-counter-lb-r1', own: true }],
])(
  'with --existing, a kept app whose page is %s gets the load only if it is open',
  async (page, app) => {
    const kept = parseManifests(
      `
apiVersion: apps/v1
kind: Deployment
metadata: {name: hit-counter}
spec:
  selector: {matchLabels: {app: myapp}}
  template:
    metadata: {labels: {app: myapp}}
    spec: {containers: [{name: app, image: 'node:26-slim', env: [{name: RKC_PAGE, value: ${page}}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: hit-counter-lb}
spec: {type: LoadBalancer, selector: {app: myapp}, ports: [{port: 80}]}
`,
      'kept.yaml',
    );
    expect((await existing(null, {}, {}, [...running, ...kept])).app).toEqual(app);
  },
);

const claiming = parseManifests(
  `
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {rules: [{host: shop.example}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: b}}
---
{apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: c}}
---
apiVersion: v1
kind: Service
metadata:
  name: d
  annotations: {external-dns.alpha.kubernetes.io/hostname: redis.example, pool/ips: 192.0.2.3, team: shop}
spec: {type: LoadBalancer, externalIPs: [192.0.2.1], loadBalancerIP: 192.0.2.2, ports: [{port: 6379}]}
`,
  'claiming.yaml',
);

test('no outside name or address is claimed, even by an exposed Service, and the remark names each', () => {
  const { objects, remarks } = withExposure([...claiming, ...running], {
    ...plan,
    provider: provider({ expose: ['redis'] }),
  });
  expect(objects).toEqual([
    {
      ...claiming[3],
      metadata: { name: 'd', annotations: { team: 'shop' } },
      spec: { type: 'LoadBalancer', ports: [{ port: 6379 }] },
    },
    ...running,
  ]);
  expect(selectionRemarks(remarks).join()).toMatch(
    /Ingress a, HTTPRoute b, Route c, externalIPs of Service d, loadBalancerIP .*hostname .*ips of Service d; --expose hosts/,
  );
});

test.each<Settings>([{ expose: ['redis', 'hosts'] }, { name: 'kind' }])(
  'with %j outside names are deployed as written',
  (settings) => {
    const { objects, remarks } = withExposure(claiming, { ...plan, provider: provider(settings) });
    expect([objects, remarks]).toEqual([claiming, []]);
  },
);
