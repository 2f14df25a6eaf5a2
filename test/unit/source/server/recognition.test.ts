import { describe, expect, test } from 'vitest';
import { asMap, changeAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { serverWorkloads } from '../../../../src/source/parts/workloads.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import {
  refuseOnlyDragonfly,
  refuseUnsupported,
  unsupportedRemarks,
  unsupportedServers,
} from '../../../../src/source/server/unsupported.ts';

/** Goal: the static model and a run take the same containers for servers. */
const workload = (name: string, ...containers: readonly object[]): KubeObject =>
  ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      template: {
        metadata: { labels: { app: name } },
        spec: {
          containers: containers.map((one) => ({ name: 'main', image: 'acme/base:1', ...one })),
        },
      },
    },
  }) as KubeObject;

const service = (app: string, port: object = { port: 6379 }): KubeObject =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: app },
    spec: { selector: { app }, ports: [port] },
  }) as KubeObject;

const ports = [{ containerPort: 6379 }];
const probe = (...command: string[]) => ({ readinessProbe: { exec: { command } } });

/** `WORKLOAD/CONTAINER` of each server, after checking that both agree. */
function recognised(objects: readonly KubeObject[], kind: 'data' | 'sentinel' = 'data'): string[] {
  const model = serversOf(objects)
    .filter((server) => server.kind === kind)
    .map(({ workload, container }) => `${workload.metadata.name}/${container.name}`);
  const run = serverWorkloads(objects, null);
  const keys = [...(kind === 'data' ? run.redisPorts : run.sentinelPorts).keys()];
  expect(keys.filter((key) => key.includes('/'))).toEqual(model);
  return model;
}

test.each([
  ['trap exit TERM; while :; do sleep 1; done', false],
  ['trap : TERM INT; sleep infinity & wait', false],
  ['echo ready && exec /usr/bin/tail -f /dev/null', false],
  ['while true\ndo\n  sleep 30\ndone\n', false],
  ['sleep 5\n/opt/start', true],
  ['$START & sleep infinity', true],
  ['echo $(/opt/start); sleep infinity', true],
  ['trap /opt/start EXIT; sleep 1', true],
  ['cat /opt/start | sh', true],
])("the script %j in Redis's image may start a server: %s", (script, serves) => {
  const box = workload('box', { image: 'redis:7', command: ['sh', '-c', script] });
  const { redisPorts } = serverWorkloads([workload('kv', { image: 'redis:7' }), box], null);
  expect(redisPorts.has('box/main')).toBe(serves);
});

describe('a script with a server and a Sentinel', () => {
  const starting = (script: string, declared: readonly object[] = ports) => [
    workload('kv', { image: 'redis:7', command: ['sh', '-c', script], ports: declared }),
  ];

  test.each([
    'redis-server &\nredis-sentinel /s.conf &\nwait',
    'redis-sentinel /s.conf & exec redis-server',
    'redis-server --daemonize yes && sleep 1; exec redis-server /s.conf --sentinel',
    'redis-server /daemon.conf\nexec redis-sentinel /s.conf',
    'sh -c "exec redis-server" &\nexec redis-sentinel /s.conf',
    'if first; then redis-server & else redis-server --replicaof a 1 & fi\nredis-sentinel /s.conf',
  ])('starts both in %j', (script) => {
    expect(recognised(starting(script))).toEqual(['kv/main']);
    expect(recognised(starting(script), 'sentinel')).toEqual(['kv/main']);
  });

  test.each([
    'if [ "$ROLE" = s ]; then exec redis-sentinel /s.conf; fi\nexec redis-server',
    'if [ "$ROLE" = s ]; then redis-sentinel /s.conf & else redis-server & fi\nwait',
    'if [ "$ROLE" = s ]; then redis-sentinel /s.conf; exit; fi\nredis-server',
    'case $ROLE in a) redis-sentinel /a & wait; exit;; b) redis-sentinel /b & wait; exit;; esac\nredis-server',
    '[ -z "$WATCH" ] || redis-sentinel /s.conf &\nexec redis-server',
  ])('surely starts only one in %j', (script) => {
    expect(recognised(starting(script))).toEqual(['kv/main']);
    expect(recognised(starting(script), 'sentinel')).toEqual([]);
  });

  test.each<[string, string, object[], number, number]>([
    ['', 'quiet no', [{ containerPort: 26_379 }], 6379, 26_379],
    ['', 'quiet no', ports, 6379, 26_379],
    ['--port 7000', 'quiet no', [], 7000, 26_379],
    ['--port 7000', '$(more)', [], 7000, 26_379],
    ['$more', 'port 5000', [], 6379, 5000],
    ['$more', '$(more)', [{ name: 'redis-sentinel', containerPort: 5000 }], 6379, 5000],
  ])('keeps their ports apart: %j, %j, %j', (flags, line, declared, data, sentinel) => {
    const script = `echo "${line}" > /s.conf; redis-server ${flags} & redis-sentinel /s.conf & wait`;
    const { redisPorts, sentinelPorts } = serverWorkloads(starting(script, declared), null);
    expect([redisPorts.get('kv/main'), sentinelPorts.get('kv/main')]).toEqual([data, sentinel]);
  });

  test('gives each its own settings', () => {
    const script =
      'echo "requirepass a" > /s.conf; redis-server --bind 127.0.0.1 & redis-sentinel /s.conf';
    const states = serversOf(starting(script)).map(({ kind, setting }) => [
      kind,
      setting('requirepass').state,
      setting('bind').state,
    ]);
    expect(states).toEqual([
      ['data', 'default', 'set'],
      ['sentinel', 'set', 'default'],
    ]);
  });
});

test.each([
  ['Always', ['kv/watch']],
  [undefined, []],
])('an init container with restartPolicy %s is the Sentinel %j', (restartPolicy, found) => {
  const command = ['sh', '-c', 'echo "port 5000" > /s.conf; exec redis-sentinel /s.conf'];
  const objects = [
    changeAt(workload('kv', { image: 'redis:7' }), ['spec', 'template', 'spec'], (spec) => ({
      ...asMap(spec),
      initContainers: [{ name: 'watch', image: 'redis:7', command, restartPolicy }],
    })) as KubeObject,
  ];
  expect(recognised(objects)).toEqual(['kv/main']);
  expect(recognised(objects, 'sentinel')).toEqual(found);
  expect(serverWorkloads(objects, null).sentinelPorts.get('kv/watch')).toBe(restartPolicy && 5000);
});

describe("a server in a vendor's image", () => {
  test.each([
    ['an image named after it', { image: 'acme/valkey-hardened:2' }],
    ['an image with a version in its name', { image: 'registry.example:5000/el9/redis-7' }],
    ['its port', { ports }],
    ['a port named after it', { ports: [{ name: 'redis', containerPort: 7000 }] }],
    ['a TCP probe', { livenessProbe: { tcpSocket: { port: 6379 } } }],
    ['a probe with the client', probe('sh', '-c', 'valkey-cli -h localhost ping')],
    ['its port, with a command that we do not know', { command: ['start-store'], ports }],
  ])('is recognised by %s, and its settings are hidden', (_, container) => {
    const objects = [workload('kv', container)];
    expect(recognised(objects)).toEqual(['kv/main']);
    expect(serversOf(objects)[0]?.settings.isOpaque).toBe(true);
  });

  test('is recognised by the target port of its Service', () => {
    const kv = workload('kv', {});
    expect(recognised([kv, service('kv')])).toEqual(['kv/main']);
    expect(recognised([kv, service('kv', { port: 6379, targetPort: 8080 })])).toEqual([]);
    expect(recognised([kv, service('other')])).toEqual([]);
  });

  test('is the container of its name where a Service leads to a pod with several', () => {
    const kv = workload('kv', { name: 'logs' }, { name: 'redis' });
    expect(recognised([kv, service('kv')])).toEqual(['kv/redis']);
  });

  test('has the port that its probe uses', () => {
    const objects = [workload('kv', probe('redis-cli', '-p', '7001', 'ping'))];
    expect(serverWorkloads(objects, null).redisPorts.get('kv/main')).toBe(7001);
  });

  test('needs its name as well next to a known server, where a port alone shows a proxy', () => {
    const known = workload('known', { image: 'redis:8' });
    expect(recognised([known, workload('kv', { ports })])).toEqual(['known/main']);
    expect(recognised([known, workload('kv', { name: 'redis', ports })])).toContain('kv/redis');
  });

  test("is a Sentinel on Sentinel's port", () => {
    const objects = [workload('watch', {}), service('watch', { port: 26_379 })];
    expect(recognised(objects, 'sentinel')).toEqual(['watch/main']);
    expect(recognised(objects)).toEqual([]);
  });
});

describe('no server, even with the name, the port and a Service', () => {
  test.each([
    'acme/redis_exporter:1',
    'redis/redisinsight:2',
    'acme/redis-commander',
    'haproxy:3',
    'envoyproxy/envoy:v1',
    'acme/redis-cluster-proxy',
    'acme/twemproxy',
    'acme/redis-operator:1',
    'acme/redis-tools',
  ])('%s', (image) => {
    const objects = [workload('redis', { name: 'redis', image, ports }), service('redis')];
    expect(recognised(objects)).toEqual([]);
  });

  test.each([
    ['an app that probes another host', probe('redis-cli', '-h', 'store', 'ping')],
    ['an app named after Redis', { image: 'acme/redis-demo', ports: [{ containerPort: 80 }] }],
    [
      'a web app that lists the port',
      { ports: [{ containerPort: 80 }, ...ports], livenessProbe: { httpGet: { port: 80 } } },
    ],
    ["a client in a vendor's image", { image: 'acme/redis-fips', args: ['redis-cli', 'monitor'] }],
    ['an idle pod', { image: 'redis:8', command: ['sh', '-c', 'while true; do sleep 30; done'] }],
  ])('%s', (_, container) => {
    expect(recognised([workload('app', container)])).toEqual([]);
  });

  test("a proxy on Sentinel's port is no Sentinel", () => {
    const proxy = workload('front', { image: 'haproxy:3', ports: [{ containerPort: 26_379 }] });
    expect(recognised([proxy], 'sentinel')).toEqual([]);
  });
});

describe('Dragonfly and KeyDB', () => {
  const resource = (apiVersion: string, kind: string) =>
    ({ apiVersion, kind, metadata: { name: 'kv' } }) as KubeObject;

  test.each([
    [
      'Dragonfly',
      workload('kv', { name: 'redis', image: 'ghcr.io/dragonflydb/dragonfly:v1', ports }),
    ],
    ['Dragonfly', resource('dragonflydb.io/v1alpha1', 'Dragonfly')],
    ['KeyDB', resource('keydb.example.org/v1', 'Keydb')],
  ])('%s is named as not supported', (product, object) => {
    expect(recognised([object])).toEqual([]);
    expect(() => refuseUnsupported([object])).toThrow(`${product} is not supported`);
  });

  test("an operator's Dragonfly is refused unless a Redis is asked for too", () => {
    const dragonfly = resource('dragonflydb.io/v1alpha1', 'Dragonfly');
    expect(() => refuseOnlyDragonfly([dragonfly])).toThrow('Dragonfly is not supported');
    expect(() =>
      refuseOnlyDragonfly([dragonfly, resource('example.org/v1', 'Redis')]),
    ).not.toThrow();
  });

  test('a KeyDB image is still taken for a server, with a remark', () => {
    const objects = [workload('kv', { image: 'eqalpha/keydb:6' })];
    expect(recognised(objects)).toEqual(['kv/main']);
    expect(unsupportedRemarks(objects, objects)).toEqual([
      'Deployment kv runs KeyDB, which is not supported; it is judged as if it were Redis',
    ]);
  });

  test.each([
    'redis:8',
    'dragonflydb/operator:v1',
    'dragonflyoss/dragonfly',
    'acme/keydb-operator',
  ])('%s is neither', (image) => {
    expect(unsupportedServers([workload('kv', { image })])).toEqual([]);
  });
});

describe('a mounted script, with a private image and an unusual port', () => {
  const mount = { volumeMounts: [{ name: 'scripts', mountPath: '/scripts' }] };
  function scripted(line: string, container: object = {}, ...sidecars: object[]): KubeObject[] {
    const main = { command: ['sh', '/scripts/start.sh'], ports: [{ containerPort: 7000 }] };
    const kv = workload('kv', { ...main, ...mount, ...container }, ...sidecars);
    const volumes = [{ name: 'scripts', configMap: { name: 'scripts' } }];
    Object.assign((kv.spec as { template: { spec: object } }).template.spec, { volumes });
    const data = { 'start.sh': `#!/bin/sh\n${line}\n` };
    return [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'scripts' }, data }, kv];
  }

  test.each<[string, object?]>([
    ['exec redis-server --port 7000'],
    ['exec gosu redis redis-server --port 7000'],
    ['exec tini -- redis-server --port 7000'],
    ['if true; then redis-server --port 7000; fi'],
    ['exec redis-server /conf/with-sentinel.conf --port 7000'],
    ['exec redis-stack-server --port 7000'],
    ['exec redis-stack-server --port 7000', { image: 'redis/redis-stack-server:7.4.0-v3' }],
    ['exec numactl -l /usr/bin/redis-server --port 7000'],
    ['exec redis-server --port 7000', { command: ['sh', '-c', 'cp /scripts/start.sh /x; /x'] }],
  ])('starts a server with %s', (line, container = {}) => {
    const objects = scripted(line, container);
    expect(recognised(objects)).toEqual(['kv/main']);
    expect(recognised(objects, 'sentinel')).toEqual([]);
    expect(serverWorkloads(objects, null).redisPorts.get('kv/main')).toBe(7000);
  });

  test('starts a Sentinel behind a wrapper', () => {
    const objects = scripted('redis-cli -h kv ping\nexec gosu redis redis-sentinel /s.conf');
    expect(recognised(objects, 'sentinel')).toEqual(['kv/main']);
    expect(recognised(objects)).toEqual([]);
  });

  test.each([
    'exec redis-cli -h redis-server ping',
    'exec env A=1 redis-cli -h redis-stack-server ping',
    'exec redis-cli -u redis://redis-server ping',
    'exec redis_exporter --redis.addr redis-server',
    'exec worker --host redis-server',
    'redis-server --version',
    'tail -f /logs/redis-server.log',
    'unused() {\nredis-server\n}\nredis-cli ping',
  ])('starts none with %s', (line) => {
    expect(recognised(scripted(line))).toEqual([]);
  });

  test('makes no server of a sidecar that names it', () => {
    const sidecar = { name: 'reload', image: 'redis:8', command: ['/watch', '/scripts/start.sh'] };
    expect(recognised(scripted('exec redis-server', {}, sidecar))).toEqual(['kv/main']);
  });

  test('makes no server of a Job with the client', () => {
    const [script, kv] = scripted('exec redis-cli -h redis-server ping', { image: 'redis:8' });
    expect(recognised([script, { ...kv, kind: 'Job' }] as KubeObject[])).toEqual([]);
  });
});
