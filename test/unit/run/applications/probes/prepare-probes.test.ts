import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { textsByKey } from '../../../../../src/kube/resolved/objects.ts';
import { valueAt } from '../../../../../src/model/json-value.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { formatPlan } from '../../../../../src/plan/format.ts';
import { parsePlan } from '../../../../../src/plan/parse.ts';
import { emptySource } from '../../../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../../../src/plan/resolve.ts';
import { hideChartSecrets } from '../../../../../src/redact/chart-secrets.ts';
import { probeSecrets } from '../../../../../src/redact/probe-secrets.ts';
import { redactor } from '../../../../../src/redact/redact.ts';
import { secretsOf } from '../../../../../src/redact/secrets.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { wantedPods } from '../../../../../src/source/parts/wanted-pods.ts';
import { loadManifests } from '../../../../../src/source/render/manifests.ts';
import type { Setup } from '../../../../../src/source/setup.ts';

const service = (name: string, spec: string): string =>
  `{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {${spec}}}`;
const workload = (name: string, container: string): string =>
  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: ${name}}, spec: {selector: {matchLabels: {app: ${name}}}, template: {metadata: {labels: {app: ${name}}}, spec: {containers: [{name: main, ${container}}]}}}}`;

const folder = mkdtempSync(join(tmpdir(), 'rkc-probes-'));
afterAll(() => rmSync(folder, { recursive: true }));
const manifests = join(folder, 'all.yaml');
writeFileSync(
  manifests,
  [
    workload('redis', 'image: "redis:8.0", ports: [{containerPort: 6379}]'),
    service('redis', 'selector: {app: redis}, ports: [{port: 6379}]'),
    '{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {password: zebra-771}}',
    workload('web', 'image: web, envFrom: [{configMapRef: {name: settings}}]'),
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}',
    service('web', 'selector: {app: web}, ports: [{port: 8080, targetPort: 8000}]'),
    service('pods', 'clusterIP: None, selector: {app: web}, ports: [{port: 80, targetPort: 8000}]'),
    service('alias', 'type: ExternalName, externalName: elsewhere.invalid'),
    service('manual', 'ports: [{port: 80}]'),
    workload('worker', 'image: worker'),
  ].join('\n---\n'),
);

function planOf(probes: readonly string[], setup = `manifests: ${manifests}`): Plan {
  const text = `setup: {auth: "secret:login/password", ${setup}}\nprobes: [\n  ${probes.join(',\n  ')}]`;
  return resolveText(text);
}

function resolveText(text: string): Plan {
  const defaults = { seed: 1, provider: 'kind', traits: {} } as const;
  return resolvePlan(parsePlan(text, 'p.yaml'), emptySource, defaults);
}

const where = { namespace: 'shop', clusterScoped: 'allow' } as const;
const prepare = (plan: Plan): Promise<Setup> => prepareSetup(plan, 'r1', where);
const namesOf = ({ applied }: Setup): string[] =>
  applied.map(({ kind, metadata }) => `${kind}/${metadata.name}`);

/** The variables of one of our Deployments; `secret:NAME` for those from a Secret. */
function variablesOf({ applied }: Setup, name: string): Record<string, unknown> {
  const found = applied.find(({ metadata }) => metadata.name === name);
  const [{ env }] = valueAt(found, ['spec', 'template', 'spec', 'containers']) as [
    { env: { name: string; value?: string }[] },
  ];
  const secretOf = (one: unknown) => valueAt(one, ['valueFrom', 'secretKeyRef', 'name']);
  return Object.fromEntries(env.map((one) => [one.name, one.value ?? `secret:${secretOf(one)}`]));
}

test.each([
  ['"http://elsewhere.invalid/"', 'elsewhere.invalid is not a Service of the set-up'],
  ['"http://127.0.0.1/"', 'is not a Service of the set-up'],
  ['"http://web.other/"', 'is not a Service of the set-up in namespace shop'],
  ['"http://alias/"', 'Service alias is an ExternalName'],
  ['"http://manual/"', 'Service manual has no selector'],
  ['"http://web:80/"', 'has no TCP port 80; put one of 8080'],
  ['"deployment/wroker: true"', 'did you mean deployment/worker?'],
  ['"deployment/web/side: true"', 'has no container side (there are: main)'],
])('%s is refused at its line', async (probe, why) => {
  await expect(prepare(planOf(['"http://web"', probe]))).rejects.toMatchObject({
    message: expect.stringContaining(why),
    position: { file: 'p.yaml', line: 4 },
  });
});

test('a command in a workload adds no object', async () => {
  const setup = await prepare(planOf(['"deployment/web: true"']));
  expect(namesOf(setup)).toEqual(namesOf(await prepare(planOf([]))));
});

test('URLs go to their Service in the namespace, at the port that leads to its pods', async () => {
  const { applied } = await prepare(planOf(['"http://web.shop/a"', '"http://pods"']));
  const requests = applied
    .filter(({ metadata }) => metadata.name === 'rkc-probe-requests')
    .flatMap((secret) => [...textsByKey(secret)])
    .flatMap(([key, json]) => (key.startsWith('request-') ? JSON.parse(json) : []));
  expect(requests).toMatchObject([
    { host: 'web.shop.svc', port: 8080, path: '/a', headers: { host: 'web.shop' } },
    { host: 'pods.shop.svc', port: 8000, path: '/' },
  ]);
});

const both = ['"http://web"', '{image: k6, command: k6 version}'];

test('the prober gets no password, an image no token, and no wait counts their pods', async () => {
  const setup = await prepare(planOf(both));
  expect(variablesOf(setup, 'rkc-probe-urls')).toHaveProperty('RKC_TOKEN', 'secret:rkc-token');
  expect(variablesOf(setup, 'rkc-probe-urls')).not.toHaveProperty('REDIS_PASSWORD');
  expect(variablesOf(setup, 'rkc-probe-image-1')).toEqual({
    HOME: '/tmp',
    REDIS_MODE: 'auto',
    REDIS_HOST: 'redis',
    REDIS_PORT: '6379',
    REDIS_PASSWORD: 'secret:rkc-redis-auth',
  });
  expect(wantedPods(setup, 'others')).toBe(wantedPods(await prepare(planOf([])), 'others'));
});

test("beside an existing set-up their names and Secrets have the run's id", async () => {
  const existing = await loadManifests(manifests, {});
  const setup = await prepareSetup(planOf(both), 'r1', { ...where, existing });
  expect(variablesOf(setup, 'rkc-probe-urls-r1')).toMatchObject({
    RKC_TOKEN: 'secret:rkc-token-r1',
    RKC_PROBE_0: 'secret:rkc-probe-requests-r1',
  });
  expect(variablesOf(setup, 'rkc-probe-image-1-r1')).toMatchObject({
    REDIS_HOST: 'redis',
    REDIS_PASSWORD: 'secret:rkc-redis-auth-r1',
  });
});

test('--only-redis keeps what a probe names, with what that needs', async () => {
  const kept = async (probes: readonly string[]): Promise<string[]> =>
    namesOf(await prepare(planOf(probes, `manifests: ${manifests}, onlyRedis: true`)));
  const ofWeb = ['Service/web', 'Deployment/web', 'ConfigMap/settings'];
  expect(await kept(['"http://web"'])).toEqual(expect.arrayContaining(ofWeb));
  expect(await kept(['"http://web"'])).not.toContain('Deployment/worker');
  expect(await kept(['"deployment/worker: true"'])).toContain('Deployment/worker');
});

test('header values and the body are only in a Secret, and hidden in plans and output', async () => {
  const plan = planOf([
    `{url: "http://web", headers: {Authorization: Bearer abcdef123456, Accept: text/html}, body: '{"username":"horse-staple"}'}`,
  ]);
  const { applied } = await prepare(plan);
  const redact = redactor(secretsOf([], probeSecrets(plan.probes)));
  const stored = formatPlan(hideChartSecrets(plan, redact));
  const open = JSON.stringify(applied.filter(({ kind }) => kind !== 'Secret'));
  expect(open + stored).not.toMatch(/abcdef123456|horse-staple/);
  expect(redact('text/html: abcdef123456 of username horse-staple')).toBe(
    'text/html: ****** of username ******',
  );
  await expect(prepare(resolveText(stored))).rejects.toThrow('put it back');
});
