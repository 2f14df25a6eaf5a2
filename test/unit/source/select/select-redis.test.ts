import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { type SelectOptions, selectRedis } from '../../../../src/source/select/select-redis.ts';
import {
  account,
  namesOf,
  object,
  script,
  secretVariable,
  service,
  store,
  withMetadata,
  workload,
} from './objects.ts';

const redis = [store(), service('store')];
const shop = [workload('Deployment', 'shop'), service('shop', 80)];

function expectSplit(
  kept: readonly KubeObject[],
  leftOut: readonly KubeObject[],
  options?: SelectOptions,
): readonly string[] {
  const selection = selectRedis([...kept, ...leftOut], options);
  expect(namesOf(selection.kept)).toEqual(namesOf(kept));
  expect(selection.leftOut).toEqual(leftOut);
  return selection.remarks;
}

const inNamespace = (namespace: string, objects: readonly KubeObject[]): KubeObject[] =>
  objects.map((one) => withMetadata(one, { namespace }));
const policy = (name: string, podSelector: unknown): KubeObject =>
  object('NetworkPolicy', name, { spec: { podSelector } });
const resource = (apiVersion: string, kind: string, name: string, spec: unknown = {}): KubeObject =>
  object(kind, name, { apiVersion, spec });

describe('what the servers name', () => {
  test('is kept with what that names in turn', () => {
    const server = store({
      container: secretVariable('login'),
      pod: {
        serviceAccountName: 'reader',
        priorityClassName: 'high',
        volumes: [
          { name: 'a', projected: { sources: [{ configMap: { name: 'settings' } }] } },
          { name: 'b', persistentVolumeClaim: { claimName: 'disk' } },
        ],
      },
    });
    expectSplit(
      [
        withMetadata(server, { namespace: 'shop' }),
        object('Namespace', 'shop'),
        object('Secret', 'login'),
        object('ConfigMap', 'settings'),
        object('PriorityClass', 'high'),
        object('PersistentVolumeClaim', 'disk', { spec: { storageClassName: 'local' } }),
        object('StorageClass', 'local'),
        object('PersistentVolume', 'one', { spec: { storageClassName: 'local', hostPath: {} } }),
        object('LimitRange', 'limits'),
        ...account('reader', { verbs: ['get'], resources: ['nodes'] }, 'ClusterRole'),
      ],
      [
        ...shop,
        object('Namespace', 'other'),
        object('Secret', 'shop'),
        object('PriorityClass', 'low'),
        ...account('shop', {}),
      ],
    );
  });

  test('a class whose driver is missing, and what a secret store fills, stay only where they are served', () => {
    const claim = { metadata: { name: 'data' }, spec: { storageClassName: 'cloud' } };
    const server = store({
      container: secretVariable('login'),
      spec: { volumeClaimTemplates: [claim] },
    });
    const supplied = [
      object('StorageClass', 'cloud', { provisioner: 'disks.example.com' }),
      resource('external-secrets.io/v1', 'ExternalSecret', 'from-vault', {
        target: { name: 'login' },
      }),
    ];
    const ofShop = resource('external-secrets.io/v1', 'ExternalSecret', 'shop');
    expectSplit([server], [...supplied, ofShop]);
    expectSplit([server, ...supplied], [ofShop], { isServed: () => true });
  });

  test('a plain Secret takes the place of an encrypted one', () => {
    expectSplit(
      [store({ container: secretVariable('login') }), object('Secret', 'login')],
      [object('Secret', 'login', { sops: { version: '3' } })],
      { keep: ['Secret/login'] },
    );
  });

  test('a Service that a script waits for stays with its pods, but not one in a shared variable', () => {
    const envFrom = [{ configMapRef: { name: 'shared' } }];
    const shared = object('ConfigMap', 'shared', { data: { SHOP: 'shop' } });
    const waiting = { name: 'wait', image: 'busybox', envFrom, ...script('nc -z $SHOP 80') };
    expectSplit([store({ container: { envFrom } }), shared], shop);
    expect(
      expectSplit([store({ pod: { initContainers: [waiting] } }), shared, ...shop], []),
    ).toEqual([
      'a test of Redis alone keeps Deployment shop, because StatefulSet store connects to its Service shop',
    ]);
  });

  test('pods that a required affinity asks for stay', () => {
    const requiredDuringSchedulingIgnoredDuringExecution = [
      { labelSelector: { matchLabels: { app: 'shop' } } },
    ];
    const term = { requiredDuringSchedulingIgnoredDuringExecution };
    expectSplit([store({ pod: { affinity: { podAffinity: term } } }), ...shop], []);
    expectSplit([store({ pod: { affinity: { podAntiAffinity: term } } })], shop);
  });
});

describe('what selects the servers', () => {
  test('a default-deny policy stays with every policy that allows something to them', () => {
    expectSplit(
      [
        ...redis,
        policy('deny', {}),
        policy('by-expression', {
          matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['shop'] }],
        }),
        policy('by-role', { matchLabels: { role: 'master' } }),
        policy('by-pod', { matchLabels: { 'statefulset.kubernetes.io/pod-name': 'store-0' } }),
      ],
      [
        ...shop,
        policy('shop', { matchLabels: { app: 'shop' } }),
        policy('gone', { matchLabels: { app: 'gone' } }),
      ],
    );
  });

  test('a policy whose controller is missing is named as not tested', () => {
    const cilium = resource('cilium.io/v2', 'CiliumNetworkPolicy', 'wall', {
      endpointSelector: {},
    });
    expect(expectSplit(redis, [cilium])).toEqual([
      expect.stringMatching(/CiliumNetworkPolicy wall.*not tested/),
    ]);
  });

  const labels = { part: 'all' };
  const web = workload('Deployment', 'web', { labels });

  test("a Service on Redis's port that selects the app too keeps the app, whose pods refuse its clients", () => {
    expect(expectSplit([store({ labels }), service('store', 6379, labels), web], [])).toHaveLength(
      1,
    );
  });

  test("the app's Service is left out although it selects the servers too", () => {
    expectSplit([store({ labels })], [service('web', 80, labels), web]);
  });

  test("a port's name leads only to the pods that have it", () => {
    const server = store({ labels, container: { ports: [{ name: 'data', containerPort: 6379 }] } });
    const spec = { selector: labels, ports: [{ port: 6379, targetPort: 'data' }] };
    expectSplit([server, object('Service', 'both', { spec })], [web]);
  });

  test("Redis's Service stays when its selector is wrong", () => {
    expectSplit([store(), service('cache', 6379, { app: 'stoer' })], [service('old', 80)]);
  });

  test('a budget that counts the app too keeps it only when pods are evicted', () => {
    const budget = object('PodDisruptionBudget', 'all', {
      spec: { selector: { matchLabels: labels } },
    });
    expectSplit([store({ labels }), budget], [web]);
    expectSplit([store({ labels }), budget, web], [], { evicts: true });
  });
});

describe('workloads beside the servers', () => {
  const job = (name: string, container: Record<string, unknown>): KubeObject =>
    workload('Job', name, { container });
  const cli = (name: string, text: string): KubeObject =>
    job(name, { image: 'redis:8.0', ...script(text) });

  test('a Job that forms the set-up stays, and one that waits for it or uses it does not', () => {
    expectSplit(
      [
        ...redis,
        cli('once', 'redis-cli --cluster \\\n create store-0.store:6379'),
        cli('follow', 'redis-cli -h store-1.store REPLICAOF store-0.store 6379'),
        job('redis-cluster-init', {}),
      ],
      [
        cli('redis-init-wait', 'until redis-cli -h store ping; do sleep 1; done'),
        cli('seed', 'redis-cli -h store set a 1'),
        job('db-init', { env: [{ name: 'REDIS', value: 'store' }] }),
        job('rollout', script('kubectl rollout status statefulset/store')),
      ],
    );
  });

  test("a release that is called redis does not make the app's Jobs Redis's", () => {
    const of = (chart: string): KubeObject =>
      withMetadata(job('redis-create-it', {}), {
        labels: { 'helm.sh/chart': chart, 'app.kubernetes.io/instance': 'redis' },
      });
    expectSplit(redis, [of('shop-1.0.0')]);
    expectSplit([...redis, of('redis-1.0.0')], []);
  });

  test('a Job that makes the missing Secret stays, and one that merely may does not', () => {
    const server = store({ container: secretVariable('login') });
    const rights = account('maker', { verbs: ['create'], resources: ['secrets'] });
    const making = (name: string, secret: string): KubeObject =>
      workload('Job', name, {
        container: script(`kubectl create secret generic ${secret}`),
        pod: { serviceAccountName: 'maker' },
      });
    expectSplit([server, making('first', 'login'), ...rights], [making('second', 'webhook')]);
    const given = object('Secret', 'login', { stringData: { password: 'p' } });
    expectSplit([server, given], [making('first', 'login'), ...rights]);
  });

  test("Redis's proxies stay, and the app's does not", () => {
    const haproxy = (name: string, backend: string): KubeObject =>
      workload('Deployment', name, {
        container: { image: 'haproxy:3', env: [{ name: 'TO', value: backend }] },
      });
    expectSplit(
      [
        ...redis,
        workload('Deployment', 'gate'),
        service('gate'),
        haproxy('door', 'store:6379'),
        service('door', 7000),
      ],
      [...shop, haproxy('front', 'shop:80')],
    );
  });

  test('a proxy with a sidecar stays, and an app with a proxy beside it does not', () => {
    const beside = (name: string, image: string, bind: string): KubeObject => {
      const proxy = { name: 'proxy', image: 'haproxy:3', args: [`bind ${bind} server store:6379`] };
      return workload('Deployment', name, { pod: { containers: [{ name, image }, proxy] } });
    };
    expectSplit(
      [...redis, beside('door', 'fluent-bit:3', ':7000'), service('door', 7000)],
      [beside('shop', 'shop:1', '127.0.0.1:6379'), service('shop', 80)],
    );
  });

  test('a role labeller stays, and a controller with the same rights does not', () => {
    const rights = account('mighty', { verbs: ['patch'], resources: ['pods'] });
    const pod = { serviceAccountName: 'mighty' };
    const container = { args: ['--sentinel-address=store:26379'] };
    const labeller = workload('Deployment', 'marker', { pod, container });
    expectSplit(
      [...redis, service('writer', 6379, { app: 'store', role: 'master' }), labeller, ...rights],
      [workload('Deployment', 'controller', { pod })],
    );
    expectSplit(redis, [labeller, ...rights]);
    const labelled = store({
      labels: { role: 'master' },
      spec: { selector: { matchLabels: { app: 'store' } } },
    });
    expectSplit(
      [labelled, service('store', 6379, { app: 'store', role: 'master' }), labeller, ...rights],
      [],
    );
  });

  test('a selector leaves out the other servers with their Jobs and Services', () => {
    expectSplit(
      [...redis, cli('one', 'redis-cli --cluster create store-0.store:6379')],
      [
        store({}, 'queue'),
        service('queue'),
        cli('two', 'redis-cli --cluster create queue-0.queue:6379'),
      ],
      { selector: 'app=store' },
    );
  });

  test("an operator's resource keeps what it names, its definitions and its operator", () => {
    const group = 'caches.example.com';
    expectSplit(
      [
        resource(`${group}/v1`, 'RedisFailover', 'main', { auth: { secretPath: 'login' } }),
        object('Secret', 'login'),
        object('CustomResourceDefinition', 'failovers', { spec: { group } }),
        workload('Deployment', 'manager', { pod: { serviceAccountName: 'manager' } }),
        ...account(
          'manager',
          { apiGroups: [group], verbs: ['*'], resources: ['*'] },
          'ClusterRole',
        ),
        policy('deny', {}),
        policy('allow', { matchLabels: { made: 'by-operator' } }),
      ],
      [
        ...shop,
        resource('redis.cnrm.cloud.google.com/v1beta1', 'RedisInstance', 'managed'),
        object('Secret', 'shop'),
      ],
    );
  });

  test.each([
    ['writes pods and names the group', true, 'patch', 'caches.example.com'],
    ['deletes pods and names the group', true, 'delete', 'caches.example.com'],
    ['only reads pods, whatever it may do in the group', false, 'get', 'caches.example.com'],
    ['names every group', false, 'patch', '*'],
  ])('a Job whose role %s is kept: %s', (_, isKept, verb, group) => {
    const rules = [
      { apiGroups: [''], resources: ['pods'], verbs: [verb] },
      { apiGroups: [group], resources: ['*'], verbs: ['*'] },
    ];
    const job = [
      workload('Job', 'mend', { pod: { serviceAccountName: 'mend' } }),
      ...account('mend', {}).map((one) => (one.kind === 'Role' ? { ...one, rules } : one)),
    ];
    const main = resource('caches.example.com/v1', 'Redis', 'main');
    expectSplit(isKept ? [main, ...job] : [main], isKept ? [] : job);
  });

  test('a default-deny policy stays for the pods that an operator will make', () => {
    expectSplit(
      [resource('caches.example.com/v1', 'Redis', 'main'), policy('deny', {})],
      [...shop, policy('shop', { matchLabels: { app: 'shop' } })],
    );
  });
});

test('an included app brings its Services and those that it calls, and nothing else', () => {
  const env = [{ name: 'DB', value: 'postgres://db:5432/shop' }];
  const app = [
    workload('Deployment', 'web', { container: { env } }),
    service('web', 80),
    workload('StatefulSet', 'db'),
    service('db', 5432),
  ];
  expectSplit([...redis, ...app], shop, { include: ['deployment/web'] });
  expectSplit([...redis, ...app], shop, { include: ['Service/web'] });
});

describe('namespaces', () => {
  const foreign = inNamespace('monitoring', [
    policy('deny', {}),
    object('Secret', 'login'),
    service('store'),
  ]);
  const server = store({ container: secretVariable('login') });

  test("another namespace's objects of the same names are left out", () => {
    expectSplit([...inNamespace('shop', [server]), object('Secret', 'login')], foreign);
    expectSplit([server], [...foreign, ...inNamespace('web', shop)]);
  });

  test("the run's namespace chooses among servers", () => {
    expectSplit(inNamespace('live', redis), inNamespace('test', redis), { namespace: 'live' });
  });
});

test('a server that is too broken to recognise stays, so that validation reports it', () => {
  const broken = (name: string, image: string): KubeObject =>
    object('Deployment', name, { spec: { template: { spec: { containers: { image } } } } });
  expectSplit(
    [...redis, broken('watch', 'redis:8.0')],
    [broken('web', 'web:1'), object('Service', 'web'), object('Job', 'bare')],
  );
});

test('nothing is kept of a source without Redis', () => {
  expectSplit([], [...shop, policy('deny', {})]);
});

test.each([
  ['may patch Services and names the servers', ['services'], ['patch'], 'store', true],
  ['may patch pods, whose labels no Service follows', ['pods'], ['get', 'patch'], 'store', false],
  ['names something else', ['services'], ['patch'], 'shop', false],
  ['launches pods', ['pods'], ['create', 'patch'], 'store', false],
  ['may only read', ['services'], ['get'], 'store', false],
])('a workload of any name that %s is kept: $4', (_, resources, verbs, host, isKept) => {
  const container = { env: [{ name: 'TARGET', value: host }] };
  const mover = workload('Deployment', 'mover', { container, pod: { serviceAccountName: 'own' } });
  const { kept } = selectRedis([...redis, ...shop, ...account('own', { resources, verbs }), mover]);
  expect(namesOf(kept).includes('Deployment/mover')).toBe(isKept);
});
