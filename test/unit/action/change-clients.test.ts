import { expect, test } from 'vitest';
import { client, tried } from '../checker/applications/tried-routes.ts';
import { secret, server } from '../lint/releases.ts';
import { pullRequest, redis } from './pull-request.ts';

/** Goal: a pull request fails for a mistake that it adds to an app which no run deploys. */

const app = (port: number, image = 'web:1', annotations = '') => ({
  'deploy/web.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, annotations: {${annotations}}}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: ${image}
          env:
            - {name: REDIS_URL, value: 'redis://store:${port}/0'}
            - {name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
`,
});
const shop = (port: number) => ({
  'plan.yaml': 'setup: {manifests: deploy, onlyRedis: true}\n',
  'deploy/redis.yaml': redis,
  ...app(port),
});
const tuned = { 'deploy/redis.yaml': redis.replace('appendonly no', 'hz 20') };

test.each([
  ['alone', {}],
  ['beside a change to Redis', tuned],
])('a new wrong port fails %s, at its line and without a run', async (_, more) => {
  const { outcome, faults, log, outputs, comment } = await pullRequest(shop(6379), {
    ...app(6380),
    ...more,
  });
  expect([outcome, outputs.verdict, faults]).toEqual(['failure', 'fail', []]);
  expect(log).toMatch(/^::error .*web\.yaml,line=13.*port 6380/m);
  expect(comment).toContain('lint-ignore: client-port-wrong');
});

test.each([
  ['a new image beside a wrong port of the base', 6380, app(6380, 'web:2')],
  ['a change to Redis beside a wrong port of the base', 6380, tuned],
  ['a corrected port', 6380, app(6379)],
  [
    'a suppressed finding',
    6379,
    app(6380, 'web:1', 'redis-k8s-chaos/lint-ignore: client-port-wrong'),
  ],
])('%s passes', async (_, port, changes) => {
  const { outcome } = await pullRequest(shop(port), changes, { inputs: { 'fail-on': 'error' } });
  expect(outcome).toBe('success');
});

test('a new password that restarts neither Redis nor the app fails', async () => {
  const { outcome, log } = await pullRequest(
    { ...shop(6379), 'deploy/redis.yaml': server, 'deploy/login.yaml': secret('password: first') },
    { 'deploy/login.yaml': secret('password: second') },
  );
  expect(outcome).toBe('failure');
  expect(log).toMatch(/^::error .*refuse the next pod of Deployment web/m);
});

test.each([
  [['master'], 'success'],
  [['refused', 'refused'], 'success'],
  [['refused', 'master'], 'failure'],
] as const)(
  'another database, with the tries %j, is a %s without a fault',
  async (tries, expected) => {
    const { outcome, faults, installs, log } = await pullRequest(
      shop(6379),
      { 'deploy/web.yaml': app(6379)['deploy/web.yaml'].replace('6379/0', '6379/3') },
      { installs: tries.map((one) => [tried([client([one])])]) },
    );
    expect([outcome, faults, installs.length]).toEqual([expected, [], tries.length]);
    expect(/^::error title=routes-kept.*web\.yaml,line=13/m.test(log)).toBe(expected === 'failure');
  },
);

test('a new tag of the app installs nothing', async () => {
  const { runs, installs } = await pullRequest(shop(6379), app(6379, 'web:2'));
  expect([runs, installs]).toEqual([[], []]);
});

test("the base is installed where the head's plan says", async () => {
  const on = (provider: string) => ({
    'plan.yaml': `${shop(6379)['plan.yaml']}provider: {${provider}}`,
  });
  const { installs } = await pullRequest(
    { ...shop(6379), ...on('name: kubeconfig, allowContext: old') },
    { ...tuned, ...on('name: kind') },
    { events: [tried([client(['replica'])])] },
  );
  expect(installs).toMatchObject([{ provider: { name: 'kind', allowContext: null } }]);
});

test('the summary says what the tries of routes could not judge', async () => {
  const { summary } = await pullRequest(
    shop(6379),
    { 'deploy/web.yaml': app(6379)['deploy/web.yaml'].replace('6379/0', '6379/3') },
    { installs: [[tried([client([{ login: 'limited' }])])]] },
  );
  expect(summary).toMatch(/not judged.*whether its ACL user may write/i);
});

const denial = (name: string) => ({
  'deploy/policy.yaml': `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: ${name}}, spec: {podSelector: {matchLabels: {app: web}}, policyTypes: [Egress]}}`,
});

test.each([
  ['a new image', app(6379, 'web:2')],
  ['a change to Redis', tuned],
  ['a new name of the policy', denial('closed')],
])('%s passes beside a client that the base blocks too', async (_, changes) => {
  const base = { ...shop(6379), ...denial('deny') };
  const { outcome } = await pullRequest(base, changes, { inputs: { 'fail-on': 'error' } });
  expect(outcome).toBe('success');
});

test('a new policy that blocks a client fails, with one finding', async () => {
  const { outcome, log } = await pullRequest(shop(6379), denial('deny'));
  expect(outcome).toBe('failure');
  expect(log).toContain('policy-blocks-client');
  expect(log).not.toContain('client-blocked');
});
