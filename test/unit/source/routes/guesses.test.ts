import { describe, expect, test } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { type DialContext, tryDial } from '../../../../src/run/routes/dial.ts';
import { planTries } from '../../../../src/run/routes/plan-tries.ts';
import { routingOfSetup, serviceClients } from '../../../../src/source/routes/routing.ts';
import { podState } from '../../checker/script-cluster.ts';

/** Goal: a route is not judged by a port or a name that we guessed, and any other route still is. */

type Variables = Readonly<Record<string, string>>;

function sourceOf(variables: Variables, script = 'true') {
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const service = (name: string, spec: string) =>
    `{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {selector: {app: redis}, ${spec}}}`;
  const workload = (name: string, containers: readonly object[]) =>
    `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: ${name}}, spec: {serviceName: pods, selector: {matchLabels: {app: ${name}}}, template: {metadata: {labels: {app: ${name}}}, spec: {containers: ${JSON.stringify(containers)}}}}}`;
  const sentinel = 'echo "sentinel monitor main redis-0.pods 6379 2" > /s; exec redis-sentinel /s';
  const documents = [
    workload('redis', [
      { name: 'redis', image: 'redis:8' },
      { name: 'sentinel', image: 'redis:8', command: ['sh', '-c', sentinel] },
    ]),
    service('pods', 'clusterIP: None, ports: [{port: 6379}]'),
    service('both', 'ports: [{name: a, port: 6379}, {name: b, port: 26379}]'),
    service('data', 'ports: [{port: 6379}]'),
    workload('web', [{ name: 'web', image: 'web:1', env, command: ['sh', '-c', script] }]),
  ];
  return { objects: parseManifests(documents.join('\n---\n'), 'all.yaml'), selector: null };
}

/** The result of the first route, where every Service lists only `redis-0`, a replica. */
async function tried(variables: Variables, script?: string) {
  const source = sourceOf(variables, script);
  const own = { user: null, password: null, sentinelPassword: null, tls: false, madeUp: [] };
  const [first] = planTries(routingOfSetup(source), { ...own, ...source })[0].routes[0].tries;
  const pod = podState(0, '10.0.0.1');
  const context = {
    runId: 'r',
    observer: { askAll: async (_, argvs) => argvs.map(() => ({ ok: true, reply: 0 })) },
    world: {
      pods: new Map([[pod.uid, { pod, part: 'redis' }]]),
      views: new Map([[pod.uid, { server: { replication: { role: 'slave' } } }]]),
      endpoints: new Map(['pods', 'both', 'data'].map((name) => [name, pod.ips])),
    },
  } as unknown as DialContext;
  return 'outcome' in first ? first : tryDial(context, first);
}

const hostOf = (pod: string) => `${pod}.pods.default.svc.cluster.local`;
const master = { REDIS_MASTER_NAME: 'main' };

describe('a host without a port', () => {
  test.each([hostOf('redis-0'), 'both.default.svc'])(
    "is not judged beside a master's name, if %s has a Sentinel too",
    async (host) => {
      expect(await tried({ REDIS_0_DNS: host, ...master })).toEqual({
        outcome: 'unread',
        text: expect.stringContaining('a port in the address would decide'),
      });
    },
  );

  // biome-ignore format: one case in each line
  test.each<[string, Variables]>([
    ['nothing names a master', { REDIS_HOST: 'both' }],
    ["the master is another program's", { REDIS_HOST: 'both', SPARK_MASTER_NAME: 'spark' }],
    ['a switch turns the Sentinels off', { REDIS_HOST: 'both', REDIS_SENTINEL_MASTER: 'main', REDIS_SENTINEL_ENABLED: 'false' }],
    ['another route asks for that master', { CACHE_HOST: 'both', REDIS_SENTINELS: 'both:26379', ...master }],
    ['the Service has no port for a Sentinel', { REDIS_0_DNS: 'data.default.svc', ...master }],
    ['the port is named after all', { REDIS_0_DNS: `${hostOf('redis-0')}:6379`, ...master }],
    ['a URL implies the port', { CACHE: 'redis://both', ...master }],
  ])('is found to reach a replica if %s', async (_, variables) => {
    expect(await tried(variables)).toMatchObject({ outcome: 'replica' });
  });

  test('is broken on any port if its pod does not exist', async () => {
    expect(await tried({ REDIS_0_DNS: hostOf('redis-7'), ...master })).toMatchObject({
      outcome: 'unreachable',
    });
  });

  test('makes no plain client of its Service if the port is a guess', () => {
    const isPlain = (more: Variables) => {
      const { objects } = sourceOf({ REDIS_0_DNS: 'both.default.svc', ...more });
      return serviceClients({ objects, redis: objects.slice(0, 1) }).map((one) => one.isPlain);
    };
    expect([isPlain({}), isPlain(master)]).toEqual([[true], [false]]);
  });
});

test.each([
  ['redis-$i', {}, 'unread'],
  ['redis-$(cat /n)', {}, 'unread'],
  ['redis-$N', { N: '0' }, 'replica'],
  ['redis-$N', { N: '7' }, 'unreachable'],
])('the pod %s with variables %j is %s', async (pod, variables, outcome) => {
  const script = `for i in 0 1 2; do redis-cli -h ${hostOf(pod)} -p 6379 ping; done`;
  expect(await tried(variables, script)).toMatchObject({ outcome });
});
