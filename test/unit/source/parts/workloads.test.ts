import { expect, test } from 'vitest';
import { changeAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { proxyService } from '../../../../src/source/parts/services/proxy.ts';
import { serverWorkloads } from '../../../../src/source/parts/workloads.ts';

/** Goal: a page that is a shell script around redis-cli, in the server's image, is an app and no server. */
const workload = (name: string, script: string, containerPort: number): readonly KubeObject[] => [
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { 'run-it': script } },
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      template: {
        spec: {
          containers: [
            {
              name: 'c',
              image: 'redis:7-alpine',
              command: ['/srv/run-it'],
              ports: [{ containerPort }],
              volumeMounts: [{ name: 'src', mountPath: '/srv' }],
            },
          ],
          volumes: [{ name: 'src', configMap: { name } }],
        },
      },
    },
  },
];

test.each([
  ['asks a server', 'n=$(redis-cli -c -h redis INCR n); echo $n', 3000, 'other'],
  ['starts one', 'redis-cli -h peer ping; exec redis-server /c', 7000, 'redis'],
  ['passes its arguments to the client', 'ask() { redis-cli -h r "$@"; }; ask ping', 3000, 'other'],
  ['does so over two lines', 'n=$(redis-cli -h $(cat /h) \\\n  "$@")', 3000, 'other'],
  ['asks, and then runs its arguments', 'redis-cli ping "$1" && exec "$@"', 7000, 'redis'],
  ['gives a reply to a program', 'exec /start $(redis-cli get peer) "$@"', 7000, 'redis'],
  ['becomes what it is told', 'redis-cli -h peer ping; exec "$@"', 7000, 'redis'],
  [
    'waits for the master and watches it',
    'redis-cli -h r ping; exec redis-sentinel /c',
    5000,
    'sentinel',
  ],
  ['listens where Sentinels do', 'redis-cli -h r ping; . /watch', 26379, 'sentinel'],
  ['asks the Sentinels', 'redis-cli -h redis-sentinel sentinel masters', 3000, 'other'],
  ['listens where servers do', 'redis-cli -h peer ping', 6379, 'redis'],
])('a script that %s', (_, script, port, part) => {
  const objects = workload('web', `#!/bin/sh\n${script}\n`, port);
  const found = serverWorkloads(objects, null);
  expect(found.partIn(objects[1] as KubeObject)).toBe(part);
  expect(found.redis).toHaveLength(part === 'redis' ? 1 : 0);
});

test('the container and the port that the plan names decide, whatever the image is called', () => {
  const pods = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'cache' },
    spec: {
      template: {
        metadata: { labels: { app: 'cache' } },
        spec: {
          containers: [
            { name: 'redis', image: 'redis:8.0', command: ['redis-server'] },
            { name: 'store', image: 'registry.example/ours', ports: [{ containerPort: 7001 }] },
          ],
        },
      },
    },
  };
  const named = (given: { container?: string; port?: number }, labels: string | null = null) =>
    Object.fromEntries(serverWorkloads([pods], labels, [], given).redisPorts);
  expect(named({})).toEqual({ 'cache/redis': 6379, redis: 6379 });
  expect(named({ container: 'store' })).toEqual({ 'cache/store': 7001, store: 7001 });
  expect(named({ container: 'store', port: 7002 }, 'app=cache')).toMatchObject({ store: 7002 });
  expect(named({ port: 7003 })).toMatchObject({ redis: 7003 });
  expect(named({ container: 'store' }, 'app=other')).toEqual({});
  expect(named({ container: 'nobody' })).toEqual({});
});

const podsOf = (name: string, ...containers: readonly object[]): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name },
  spec: { template: { metadata: { labels: { app: name } }, spec: { containers } } },
});

test.each([
  ['redis:8', 'm=$(redis-cli -h redis-sentinel -p 26379 ping); exec redis-server /c', 'redis'],
  ['redis:8', 'nslookup redis-sentinel-0.redis-sentinel; exec redis-server /c', 'redis'],
  ['redis:8', 'cp /ro/c /c; /usr/bin/redis-sentinel /c', 'sentinel'],
  ['exporter', 'export --redis.addr redis-sentinel:26379', null],
  ['shop', 'serve --sentinel-host=redis-sentinel', null],
  ['shop', 'celery -b redis://redis-server:6379 worker', null],
])('a host is no program: %s with %s', (image, line, part) => {
  const pods = podsOf('x', { name: 'c', image, command: ['sh', '-c', line] });
  expect(serverWorkloads([pods], null).partIn(pods)).toBe(part);
});

const server = { name: 'redis', image: 'redis:8' };
const sentinel = { name: 'sentinel', image: 'redis:8', command: ['redis-sentinel', '/c'] };

test('Sentinels without the selected labels count, unless they run beside other servers', () => {
  const beside = (other: KubeObject) =>
    serverWorkloads([podsOf('cache', server), other], 'app=cache').sentinels;
  expect(beside(podsOf('watch', sentinel))).toHaveLength(1);
  expect(beside(podsOf('queue', server, sentinel))).toEqual([]);
});

test('a Sentinel container with the servers’ container name is identified by its workload', () => {
  const both = [podsOf('cache', server), podsOf('watch', { ...sentinel, name: 'redis' })];
  expect([...serverWorkloads(both, null).sentinelPorts.keys()]).toEqual(['watch/redis']);
});

const serviceOf = (name: string, app: string, more = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app, ...more }, ports: [{ port: 6379 }] },
});

test.each([
  ['the selected servers', 'cache-0.cache:6379', true],
  ['a pod of the others', 'queue-0.queue:6379', false],
  ['a Service of the others', 'jobs 6379', false],
  ['the master of the others', 'leader:6379', false],
  ['both', 'jobs:6379,cache:6379', true],
  ['nobody', '$MASTER', true],
])('a Sentinel or proxy configured with %s (%s) is ours: %s', (_, host, isOurs) => {
  const env = [{ name: 'TO', value: host }];
  const objects = [
    podsOf('cache', server),
    podsOf('queue', server),
    serviceOf('jobs', 'queue'),
    podsOf('watch', { ...sentinel, env }),
    podsOf('front', { name: 'c', image: 'haproxy', env, ports: [{ containerPort: 6379 }] }),
    serviceOf('leader', 'queue', { role: 'master' }),
    serviceOf('front', 'front'),
  ];
  const { redis, sentinels } = serverWorkloads(objects, 'app=cache');
  expect(sentinels).toHaveLength(Number(isOurs));
  expect(proxyService(objects, redis)).toEqual(isOurs ? { name: 'front', port: 6379 } : null);
});

test.each([
  ['queue', '$IP', 1],
  ['cache', 'queue', 0],
])("a master's name (%s, at %s) is no host", (name, host, ours) => {
  const conf = `sentinel monitor ${name} ${host} 6379 2\nsentinel down-after-milliseconds ${name} 5000`;
  const watch = workload('watch', `cat >/c <<END\n${conf}\nEND\nredis-sentinel /c\n`, 5000);
  const objects = [podsOf('cache', server), podsOf('queue', server), ...watch];
  expect(serverWorkloads(objects, 'app=cache').sentinels).toHaveLength(ours);
});

test.each([
  ['only its image suggests it', 'exec "$@"', 7000, {}, true],
  ['its script starts it', 'exec redis-server', 7000, {}, false],
  ['it declares the usual port', 'exec "$@"', 6379, {}, false],
  ['the plan names its container', 'exec "$@"', 7000, { container: 'c' }, false],
])('a server is presumed or not if %s', (_, script, port, named, isPresumed) => {
  const found = serverWorkloads(workload('web', `#!/bin/sh\n${script}\n`, port), null, [], named);
  expect(found.redis).toHaveLength(1);
  expect(found.presumed).toEqual(isPresumed ? found.redis : []);
});

test('a server to which a Service or the selector leads is not presumed', () => {
  const [files, web] = workload('web', '#!/bin/sh\nexec "$@"\n', 7000) as KubeObject[];
  const objects = [
    files,
    changeAt(web, ['spec', 'template', 'metadata'], () => ({ labels: { app: 'web' } })),
  ] as KubeObject[];
  const spec = { selector: { app: 'web' }, ports: [{ port: 7000 }] };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec };
  expect(serverWorkloads(objects, null).presumed).toHaveLength(1);
  expect(serverWorkloads([...objects, service], null).presumed).toEqual([]);
  expect(serverWorkloads(objects, 'app=web').presumed).toEqual([]);
});
