import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../../src/model/errors.ts';
import { asList, valueAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../../../src/model/plan.ts';
import { parsePlan } from '../../../../src/plan/parse.ts';
import { emptySource } from '../../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import type { packageClient } from '../../../../src/run/client-package/package-client.ts';
import { clientObjects, clientWorkload } from '../../../../src/run/clients/client-objects.ts';
import { prepareClients } from '../../../../src/run/clients/prepare-clients.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { podChanges } from '../../../../src/run/watch/pod-changes.ts';

const planOf = (text: string): Plan =>
  resolvePlan(parsePlan(text, 'p.yaml'), emptySource, { seed: 1, provider: 'kind', traits: {} });

/** A machine without Java. */
const pack: typeof packageClient = async ({ name, version }) => {
  if (name === 'lettuce' || name === 'jedis') throw new UsageError('it needs javac');
  const image = name === 'redis-py' ? 'python:3' : 'node:26-slim';
  const app = { image, command: ['run'], env: {}, files: {}, binaryFiles: {}, load: null };
  return { ...app, version: version ?? '1.0.0' };
};

async function prepare(text: string, packer = pack) {
  const plan = planOf(text);
  const setup = await prepareSetup(plan, 'r1', { namespace: 'default', clusterScoped: 'allow' });
  const { signal } = new AbortController();
  const context = { provider: 'kind' as const, env: {}, signal, progress: () => {} };
  return { plan, setup, ...(await prepareClients(plan, setup, context, packer)) };
}

describe('preparing clients', () => {
  test('all says which it left out, and repeats none that is named', async () => {
    const { clients, leftOut } = await prepare(
      'workload: {clients: [ioredis, all, ioredis@5.0.0, "ioredis:tuned"]}',
    );
    expect(clients.map(({ id, app }) => `${id} ${app.version}`)).toEqual([
      'ioredis 1.0.0',
      'node-redis 1.0.0',
      'redis-py 1.0.0',
      'go-redis 1.0.0',
      'ioredis-2 5.0.0',
      'ioredis-tuned 1.0.0',
    ]);
    expect(leftOut).toEqual([
      'left out client lettuce: it needs javac',
      'left out client jedis: it needs javac',
    ]);
  });

  test.each([
    ['workload: {clients: [jedis]}', 'it needs javac'],
    ['workload: {name: queue, clients: [go-redis]}', 'only counts'],
    ['{setup: {images: [pyton=x]}, workload: {clients: [redis-py]}}', 'matches nothing'],
  ])('refuses %s', async (text, message) => {
    await expect(prepare(text)).rejects.toThrow(UsageError);
    await expect(prepare(text)).rejects.toThrow(message);
  });

  test('no error of the informational client stops the run', async () => {
    const broken = () => Promise.reject(new Error('a file is missing'));
    expect(await prepare('seed: 1', broken)).toMatchObject({
      clients: [],
      leftOut: ['left out client ioredis: a file is missing'],
    });
  });
});

describe("a client's objects", () => {
  const text = `{setup: {topology: cluster-auth, authUser: app, images: ["python=mirror/python"]},
    workload: {clients: [redis-py]}}`;
  const objectsOn = async (provider: ProviderName, existing = false) => {
    const { plan, setup, clients } = await prepare(text);
    const [client] = clients;
    const access = setup.clientAccess;
    if (!client || !access) throw new Error('no client');
    const where = { ...setup, existing: existing ? new Map() : null };
    const place = { plan, runId: 'r1', provider, setup: where, access };
    const objects = clientObjects(client, { CLIENT_OPTIONS: '{"a":"$(RKC_TOKEN)"}' }, place);
    const [, service, deployment] = objects;
    const pod = valueAt(deployment, ['spec', 'template']) as KubeObject;
    const [container] = asList(valueAt(pod, ['spec', 'containers']));
    return { setup, objects, service, pod, container };
  };

  test('refer to the Secrets of the run, and hold no secret', async () => {
    const { setup, objects, container } = await objectsOn('kind');
    const from = (name: string, key: string) => ({ secretKeyRef: { name, key } });
    expect(container).toMatchObject({
      image: 'mirror/python:3',
      env: expect.arrayContaining([
        { name: 'RKC_TOKEN', valueFrom: from('rkc-token', 'token') },
        { name: 'REDIS_PASSWORD', valueFrom: from('rkc-redis-auth', 'password') },
        { name: 'REDIS_USERNAME', value: 'app' },
        { name: 'CLIENT_OPTIONS', value: '{"a":"$$(RKC_TOKEN)"}' },
      ]),
    });
    expect(JSON.stringify(objects)).not.toMatch(new RegExp(`${setup.token}|${setup.password}`));
  });

  test("in the user's namespace have the run's id and label, and no LoadBalancer", async () => {
    const { objects, service, pod, container } = await objectsOn('kubeconfig', true);
    for (const { metadata } of objects) {
      expect(metadata).toMatchObject({
        name: 'rkc-client-redis-py-r1',
        labels: { 'redis-k8s-chaos/run': 'r1' },
      });
    }
    const selector = { 'redis-k8s-chaos/client': 'rkc-client-redis-py-r1' };
    expect(service?.spec).toMatchObject({ type: 'ClusterIP', selector });
    expect(pod.metadata.labels).toMatchObject({ ...selector, 'redis-k8s-chaos/part': 'app' });
    expect(JSON.stringify(container)).toContain('"rkc-token-r1"');
  });

  test('give a pod that is no evidence about the set-up', async () => {
    const { setup, pod } = await objectsOn('kind');
    const recorded: unknown[] = [];
    const recorder = { record: (event: unknown) => recorded.push(event) };
    const plain = { ...pod, metadata: { name: 'web', uid: 'u2' } };
    podChanges({ setup, recorder } as never).record([pod, plain]);
    expect(recorded).toMatchObject([{ pod: { name: 'web' } }]);
  });
});

describe('the CPU of a client', () => {
  const containerOf = async (name: 'jedis' | 'go-redis', provider: ProviderName) => {
    const [client] = (await prepare('workload: {clients: [go-redis]}')).clients;
    if (!client) throw new Error('no client');
    const app = { ...client.app, command: ['nproc'] };
    const deployment = clientWorkload({ ...client, name, app }, {}, provider).at(-1);
    const [container] = asList(valueAt(deployment, ['spec', 'template', 'spec', 'containers']));
    return container as { command: [string, ...string[]]; resources: { limits?: unknown } };
  };

  test('is limited to one core for a library that busy-waits', async () => {
    const { command, resources } = await containerOf('jedis', 'kind');
    expect([command, resources.limits]).toEqual([['nproc'], { cpu: '1' }]);
  });

  test.runIf(process.platform === 'linux')('is one core on embedded too', async () => {
    const [file, ...args] = (await containerOf('jedis', 'embedded')).command;
    expect(execFileSync(file, args, { encoding: 'utf8' })).toBe('1\n');
  });

  test('is not limited for a library that sizes its pool by the cores', async () => {
    const { command, resources } = await containerOf('go-redis', 'embedded');
    expect([command, resources.limits]).toEqual([['nproc'], undefined]);
  });
});
