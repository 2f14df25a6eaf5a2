import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { loginsOf } from '../../../src/pod/logins.ts';
import { ask } from '../../../src/pod/observer/ask.ts';
import { type DialContext, tryDial } from '../../../src/run/routes/dial.ts';
import { type Deployed, planTries } from '../../../src/run/routes/plan-tries.ts';
import { routingAround } from '../../../src/source/routes/routing.ts';
import { emptyWorld, type WorldState } from '../../../src/topology/state.ts';
import { RedisProcess } from '../support/redis-process.ts';

/** Goal: a route's state comes from Redis's replies. Every address leads to a server of this test. */

const password = 'right-Zq81';
const argsOf = {
  closed: ['--requirepass', password, '--user', 'app', 'on', '>own-Zq81', '~app:*', '+@all'],
  limited: ['--user', 'reader', 'on', '>own-Zq81', '~*', '+@read'],
  open: [],
  fenced: ['--min-replicas-to-write', '1'],
  withoutAuth: ['--rename-command', 'AUTH', ''],
};
const servers = new Map<string, RedisProcess>();
beforeAll(async () => {
  for (const [name, args] of Object.entries(argsOf))
    servers.set(name, await RedisProcess.start(args));
});
afterAll(() => Promise.all([...servers.values()].map((one) => one.dispose())));

const manifests = (url: string, namespace: string) => `
{apiVersion: v1, kind: Pod, metadata: {name: kv-0, labels: {app: kv}}, spec: {containers: [{name: redis, image: 'redis:8'}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: kv}, spec: {selector: {app: kv}, ports: [{port: 6379}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: redis.invalid, selector: {app: kv}, ports: [{port: 6379}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: manual}, spec: {ports: [{port: 6379}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ${namespace}}, spec: {containers: [{name: web, image: 'web:1', env: [{name: REDIS_URL, value: '${url}'}]}]}}
`;

interface Options extends Partial<Deployed> {
  readonly server?: keyof typeof argsOf;
  readonly isCluster?: boolean;
  /** Of the client. */
  readonly namespace?: string;
  readonly role?: string;
  /** No server is known behind the port, as with a proxy. */
  readonly isHidden?: boolean;
  readonly endpoints?: readonly string[];
  /** The master's host in the reply of a Sentinel, or in a cluster's slots. */
  readonly announced?: string;
}

async function tryUrl(url: string, options: Options = {}) {
  const { server = 'closed', role = 'master', endpoints = ['10.0.0.1'], announced } = options;
  const objects = parseManifests(manifests(url, options.namespace ?? 'default'), 'all.yaml');
  const own = { user: null, password, sentinelPassword: null, tls: false, madeUp: [] };
  const routing = routingAround({ objects, redis: objects.slice(0, 1) });
  const tries = planTries(routing, { ...own, objects, ...options })[0]?.routes[0]?.tries ?? [];
  const slots = options.isCluster ? [{ nodes: [{ ip: announced ?? '10.0.0.1' }] }] : [];
  const world = {
    ...emptyWorld,
    pods: new Map([['u', { part: 'redis', pod: { name: 'kv-0', uid: 'u', ips: ['10.0.0.1'] } }]]),
    views: new Map([['u', { address: '10.0.0.1:6379', server: { replication: { role }, slots } }]]),
    endpoints: new Map(['kv', 'alias', 'manual'].map((name) => [name, endpoints])),
  } as unknown as WorldState;
  const dialled: string[] = [];
  const local = { address: `127.0.0.1:${servers.get(server)?.port}`, timeoutMs: 20_000 };
  const observer: DialContext['observer'] = {
    async askAll(address, argvs) {
      dialled.push(address);
      if (announced && argvs[0]?.[0] === 'SENTINEL')
        return [{ ok: true, reply: [announced, '6379'] }];
      return await ask(local, argvs, loginsOf({}));
    },
  };
  const context = { observer, world, runId: 'r0', isCluster: options.isCluster ?? false };
  const results = await Promise.all(
    tries.map((one) =>
      'outcome' in one
        ? one
        : tryDial(context, options.isHidden ? { ...one, listener: null } : one),
    ),
  );
  const said = results
    .map(({ outcome, login = 'own', text }) => `${outcome} ${login} ${text}`)
    .join();
  return { said, dialled, results };
}

test.each<[string, Options, RegExp]>([
  [`redis://:${password}@kv/1`, {}, /^master own/],
  [`redis://:${password}@kv`, { role: 'slave' }, /^replica own .*kv-0/],
  [`redis://:${password}@kv/99`, {}, /^refused .*DB index/],
  ['redis://:wrong-Zq81@kv', {}, /^refused .*WRONGPASS/],
  ['redis://:wrong-Zq81@kv', { madeUp: [password] }, /^master assumed/],
  ['redis://app:own-Zq81@kv', {}, /^master own/],
  ['redis://reader:own-Zq81@kv', { server: 'limited' }, /^master limited/],
  ['redis://reader:own-Zq81@kv', { server: 'limited', isCluster: true }, /^refused .*slots/],
  ['redis://app:own-Zq81@kv', { isCluster: true }, /^master own/],
  [
    'sentinel://kv.default:6379',
    { announced: 'kv-0.kv', namespace: 'shop' },
    /^unreachable .*resolve/,
  ],
  ['sentinel://kv.default:6379', { announced: 'kv-0.kv.default', namespace: 'shop' }, /^master/],
  ['sentinel://kv.default:6379', { announced: 'kv-0.kv' }, /^master/],
  [
    'redis://kv.default',
    { isCluster: true, announced: 'kv-0.kv', namespace: 'shop' },
    /^unreachable .*cluster announces kv-0.kv,/,
  ],
  ['redis://kv.default', { isCluster: true, announced: 'kv-0.kv' }, /^master/],
  ['redis://kv.default', { isCluster: true, namespace: 'shop' }, /^master/],
  ['redis://app:own-Zq81@kv', { isHidden: true }, /^master own/],
  ['rediss://kv', {}, /^refused .*without TLS/],
  ['redis://kv', { role: 'slave' }, /^replica assumed/],
  ['redis://kv', { endpoints: [] }, /^unreachable .*no ready endpoint/],
  ['redis://kv', { server: 'fenced', password: null }, /^server-error .*NOREPLICAS/],
  ['redis://:some-Zq81@kv', { server: 'open', password: null }, /^master needless/],
  ['redis://:some-Zq81@kv', { server: 'withoutAuth' }, /^refused .*unknown command/],
  ['sentinel://kv:6379', { server: 'open', password: null }, /^refused .*SENTINEL/],
])('%s with %j gives %s, and no password', async (url, options, expected) => {
  const { said } = await tryUrl(url, options);
  expect(said).toMatch(expected);
  expect(said).not.toContain('Zq81');
});

test.each<[string, Options, string[]]>([
  ['redis://:pw@redis.invalid', {}, []],
  ['redis://:pw@kv.default.invalid', {}, []],
  ['redis://:pw@alias', {}, []],
  ['redis://:pw@manual', {}, []],
  ['redis://:pw@kv', { endpoints: ['10.0.0.1', '192.0.2.1'] }, []],
  ['redis://:pw@redis.invalid:6379,kv:6379', {}, ['kv:6379']],
  ['sentinel://:pw@kv:6379', { announced: 'redis.invalid' }, ['kv:6379', '10.0.0.1:6379']],
])('%s with %j dials nothing outside the run', async (url, options, expected) => {
  const { said, dialled } = await tryUrl(url, options);
  expect(said).not.toBe('');
  expect(dialled).toEqual(expected);
});

test.each([true, undefined])('needs a cluster client if isCluster is %s', async (isCluster) => {
  const { results } = await tryUrl('redis://app:own-Zq81@kv', { isCluster });
  expect(results.map((one) => one.needsClusterClient)).toEqual([isCluster]);
});
