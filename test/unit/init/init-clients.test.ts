import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { acceptedClients, type LeftOutClient } from '../../../src/init/plan/clients.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { repository } from './init-repository.ts';

function workload(name: string, container: string, port?: string): string {
  const service = `---\napiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec: {selector: {app: ${name}}, ports: [${port}]}\n`;
  return `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: main
          ${container.split('; ').join('\n          ')}
${port ? service : ''}`;
}

const redis =
  workload('kv', 'image: redis:7.0', '{port: 6379}') +
  workload('other', 'image: other:1', '{port: 80}');
const client = 'image: shop:1; env: [{name: REDIS_URL, value: "redis://kv:6379"}]';

test('a plan without its comment signs deploys and probes the clients', async () => {
  const { root, written } = repository({
    'k8s/all.yaml': [
      redis,
      workload(
        'api',
        `${client}; ports: [{name: p, containerPort: 9000}]; readinessProbe: {httpGet: {port: p, path: /ready}}`,
        '{port: 81, targetPort: 9000}',
      ),
      workload('broken', `${client}; imagePullPolicy: Sometimes`),
      workload('rpc', client, '{name: grpc, port: 8080}'),
      workload('web', client, '{port: 80}'),
      workload('worker', `${client}; readinessProbe: {exec: {command: [sh, -c, "a\\nb"]}}`),
    ].join(''),
  });
  const { planText, plan, output } = await written();
  expect([plan.setup.include, plan.probes]).toEqual([undefined, undefined]);
  expect(output).toContain(
    'left out: Deployment/api, Deployment/rpc (no probe found), Deployment/web, Deployment/worker;',
  );
  expect(output).toMatch(/Deployment\/broken .* cannot be included yet: .*Sometimes/);
  const text = planText.replaceAll(/^( *)# (?=include:|probes:| )/gm, '$1');
  expect(parse(text).probes).toEqual([
    { url: 'http://api:81/ready' },
    { url: 'http://web:80/' },
    { workload: 'deployment/worker/main', command: ['sh', '-c', 'a\nb'] },
  ]);
  writeFileSync(join(root, 'plan.yaml'), text);
  const flags = { values: { manifests: join(root, 'k8s') }, origins: {} };
  const { setup } = await checkPlan(
    await planFrom(join(root, 'plan.yaml'), flags, 'kind'),
    new AbortController().signal,
  );
  expect([...new Set(setup.leftOut?.map(({ metadata }) => metadata.name))]).toEqual([
    'other',
    'broken',
  ]);
});

test('a workload that does not name Redis is no client', async () => {
  const { planText, output } = await repository({ 'k8s/all.yaml': redis }).written();
  expect(planText).not.toMatch(/include:|probes:/);
  expect(output).not.toContain('clients');
  expect(output).toContain('redis-k8s-chaos fix ');
});

test('a client whose address is in an absent Secret is named, but not included', async () => {
  const web = workload(
    'web',
    'image: shop:1; env: [{name: REDIS_URL, valueFrom: {secretKeyRef: {name: a, key: b}}}]',
  );
  const { planText, output } = await repository({ 'k8s/all.yaml': redis + web }).written();
  expect(planText).not.toContain('include:');
  expect(output).toMatch(/possible clients .*Deployment\/web \(REDIS_URL\)/);
});

test.each([
  ['redis-cli -h queue --rdb', true],
  ['touch', false],
])('a left-out CronJob that runs %s is offered the drill: %s', async (command, isOffered) => {
  const manifests = readFileSync(
    join(import.meta.dirname, '../../fixtures/restore/jobs.yaml'),
    'utf8',
  );
  const files = { 'k8s/all.yaml': manifests.replace('redis-cli -h queue --rdb', command) };
  const { output } = await repository(files).written();
  expect(/CronJob backup reads Redis.*restore drill/.test(output)).toBe(isOffered);
});

test('a port that its readiness probe reaches over HTTPS gets no plain HTTP probe', async () => {
  const secure = `${client}; readinessProbe: {httpGet: {port: 8080, scheme: HTTPS}}`;
  const files = { 'k8s/all.yaml': redis + workload('web', secure, '{port: 8080}') };
  const { planText } = await repository(files).written();
  expect(planText).toContain('Deployment/web');
  expect(planText).not.toContain('http://web');
});

test('of 17 clients with a probe, the plan has all, and the first 16 probes', async () => {
  const apps = Array.from({ length: 17 }, (_, at) => workload(`a${at + 10}`, client, '{port: 80}'));
  const { planText, output } = await repository({
    'k8s/all.yaml': redis + apps.join(''),
  }).written();
  expect(planText.match(/Deployment\/a/g)).toHaveLength(17);
  expect(planText.match(/url: /g)).toHaveLength(16);
  expect(output).toMatch(/a25, Deployment\/a26 \(without its probe\); .* at most 16 probes/);
});

/** 150 clients with a probe each, of which the check refuses some. */
async function amongMany(isRefused: (client: LeftOutClient) => boolean) {
  const all = Array.from({ length: 150 }, (_, at) => ({ workload: `c${at}`, probe: {} }));
  let checks = 0;
  const result = await acceptedClients(all, (some) => {
    checks++;
    return some.some(isRefused) ? Promise.reject(new UsageError('no')) : Promise.resolve();
  });
  const probed = result.clients.filter(({ probe }) => probe).map(({ workload }) => workload);
  return { ...result, checks, probed };
}

test('many sound clients take one check', async () => {
  const { clients, probed, checks } = await amongMany(() => false);
  expect([clients.length, probed.length, checks]).toEqual([150, 16, 1]);
});

test('a refused client or probe is found in few checks, and leaves its place to a later probe', async () => {
  const { clients, probed, checks, notes } = await amongMany(
    ({ workload, probe }) => workload === 'c3' || (workload === 'c9' && probe !== null),
  );
  expect([clients.length, probed.length, probed.at(-1)]).toEqual([149, 16, 'c17']);
  expect(checks).toBeLessThan(30);
  expect(notes).toEqual([
    expect.stringContaining('c8, c9 (without its probe), c10,'),
    'the client c3 is left out, and cannot be included yet: no',
  ]);
});

test('where all clients are refused, the checks are bounded and every client is named', async () => {
  const { clients, checks, notes } = await amongMany(() => true);
  expect([clients.length, checks]).toEqual([0, 48]);
  expect(notes.at(-1)).toMatch(/unchecked.* c149$/);
  expect(new Set(notes.join().match(/\bc\d+/g)).size).toBe(150);
});
