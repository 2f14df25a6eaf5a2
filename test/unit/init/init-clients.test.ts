import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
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

test('a port that its readiness probe reaches over HTTPS gets no plain HTTP probe', async () => {
  const secure = `${client}; readinessProbe: {httpGet: {port: 8080, scheme: HTTPS}}`;
  const files = { 'k8s/all.yaml': redis + workload('web', secure, '{port: 8080}') };
  const { planText } = await repository(files).written();
  expect(planText).toContain('Deployment/web');
  expect(planText).not.toContain('http://web');
});
