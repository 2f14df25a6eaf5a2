import { expect, test } from 'vitest';
import { routeSecrets } from '../../../src/init/snapshot/live-export.ts';
import { liveValues } from '../../../src/init/snapshot/live-facts.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import type { LiveRedis } from '../../../src/live/reading.ts';
import { service, workload } from '../cli/searched-repository.ts';
import { repository } from './init-repository.ts';

const mebibyte = 2 ** 20;
const within = (namespace: string, text: string) =>
  parseManifests(text, 'export.yaml').map((one) => ({
    ...one,
    metadata: { ...one.metadata, namespace, uid: `${one.kind}/${one.metadata.name}` },
  }));
const objects = within(
  'shop',
  workload('kv', 'image: redis:8.0\nargs: [--maxmemory, 100mb]') + service('kv'),
);
const connected = (name: string) => ({
  workload: { namespace: 'front', kind: 'Deployment', name },
});

function server(name: string, role: string, settings: object | null = {}, cluster = '0') {
  return {
    kind: 'data',
    workload: objects[0],
    container: 'main',
    pod: { name, containers: [] },
    view: { server: { replication: { role } } },
    ...(settings && {
      state: { settings, second: new Map([['cluster_enabled', cluster]]) },
      connections: {},
    }),
  };
}

const redisWith = (more: object) =>
  ({
    namespace: 'shop',
    servers: [server('kv-0', 'master', { maxmemory: String(100 * mebibyte) })],
    zones: ['a'],
    dataBytes: mebibyte,
    clients: [],
    ...more,
  }) as unknown as LiveRedis;
const valuesOf = (more: object) =>
  liveValues({ context: 'prod', redis: redisWith(more), objects, notes: [] }, objects);

test('a small Redis in one zone that runs as declared adds nothing to the plan', () => {
  expect(valuesOf({})).toEqual({});
});

test("the plan has production's zones, size and shape", () => {
  const roles = ['master', 'replica', 'replica', 'master', 'replica', 'replica'];
  const servers = roles.map((role, at) => server(`kv-${at}`, role, {}, '1'));
  expect(valuesOf({ zones: ['a', 'b'], dataBytes: 4096.5 * mebibyte, servers })).toEqual({
    zones: 2,
    nodes: 3,
    dataBytes: 100 * mebibyte,
    projectToBytes: 4096 * mebibyte,
    clusterReplicas: 2,
  });
});

test('the plan lists changed settings, unread servers and clients without a route', () => {
  const barred = { 'replica-priority': '0' };
  const servers = [
    server('kv-0', 'master', null),
    server('kv-1', 'replica', barred),
    server('kv-2', 'replica', barred),
  ];
  expect(valuesOf({ servers, clients: [connected('web')] }).assumes).toEqual([
    expect.stringMatching(/could not be read on kv-0$/),
    expect.stringMatching(/^replica-priority 0 is not tested.* 100; .* kv-1, kv-2$/),
    expect.stringMatching(/not tested.*Deployment front\/web$/),
    expect.stringContaining('not all connections'),
  ]);
});

test.each([
  ['main', 4],
  ['injected', 9],
])('the plan counts the connections without a name, in a pod with container %s', (name, count) => {
  const pod = { ips: ['10.0.0.1'], containers: [{ name, state: 'running' }] };
  const servers = [
    { ...server('kv-0', 'master'), pod, connections: { '127.0.0.1': 3, '10.0.0.1': 3 } },
  ];
  expect(valuesOf({ servers, clients: [{ workload: null, connections: 4 }] }).assumes).toEqual([
    expect.stringMatching(`behind a mesh.*: ${count}$`),
  ]);
});

test("only the Secrets that this Redis's routes name are read", () => {
  const from = (name: string, secret: string) => ({
    name,
    valueFrom: { secretKeyRef: { name: secret, key: 'value' } },
  });
  const app = (name: string, ...env: object[]) =>
    workload(name, `image: node:26\nenv: ${JSON.stringify([from('STRIPE_KEY', 'pay'), ...env])}`);
  const apps = [
    app('parts', { name: 'REDIS_HOST', value: 'kv.shop' }, from('REDIS_PASSWORD', 'login')),
    app('inner', from('PW', 'word'), { name: 'REDIS_URL', value: 'redis://:$(PW)@kv.shop' }),
    app('whole', from('REDIS_URL', 'url')),
    app('idle', from('REDIS_URL', 'unconnected')),
    app('other', { name: 'REDIS_HOST', value: 'q.ops' }, from('REDIS_PASSWORD', 'foreign')),
  ];
  const redis = redisWith({ clients: [connected('whole'), connected('other')] });
  const wanted = routeSecrets([...objects, ...within('front', apps.join(''))], redis, null);
  expect(new Set(wanted.get('front'))).toEqual(new Set(['login', 'word', 'url']));
});

test.each([
  [['--live'], 'add --namespace'],
  [['--live', '--namespace', 'shop', '--chart', 'a'], 'the whole source'],
  [['--live', '--namespace', 'shop', '--auth-user', 'reader'], 'add --auth'],
  [['--live', '--all'], 'no workflow'],
  [['--live', '--snapshot', '-'], 'either'],
  [['--context', 'prod'], 'only for --live'],
  [['--namespace', 'shop'], 'for --live or --snapshot'],
])('refuses %j before it asks a cluster', async (flags, message) => {
  expect(await repository({}).refusal(...flags)).toContain(message);
});
