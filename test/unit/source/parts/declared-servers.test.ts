import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { declaredSentinel, declaredServer } from '../../../../src/source/parts/declared-servers.ts';
import { serverWorkloads } from '../../../../src/source/parts/workloads.ts';

/** A server's port comes from its command and configuration, not from its declared ports. */
const files = (data: Readonly<Record<string, string>>): KubeObject =>
  ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data }) as KubeObject;
const workload = (container: object, more: object = {}): KubeObject =>
  ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'kv' },
    spec: {
      template: {
        spec: {
          containers: [
            { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/conf' }], ...container },
          ],
          volumes: [{ name: 'v', configMap: { name: 'conf' } }],
          ...more,
        },
      },
    },
  }) as KubeObject;
const declared = { ports: [{ containerPort: 6379 }] };
const own = { image: 'registry/own:1' };
const start = '#!/bin/sh\nset -e\nexec redis-server /conf/redis.conf\n';

describe('the port', () => {
  test.each<[string, object, Readonly<Record<string, string>>, number]>([
    [
      'of the file',
      { image: 'redis:8', command: ['redis-server', '/conf/redis.conf'] },
      { 'redis.conf': 'port 6371\n' },
      6371,
    ],
    [
      'of the file, whatever is declared',
      { image: 'redis:8', ...declared, args: ['/conf/redis.conf'] },
      { 'redis.conf': 'port 6371' },
      6371,
    ],
    [
      'of the arguments, which win',
      { image: 'redis:8', args: ['/conf/redis.conf', '--port', '6372'] },
      { 'redis.conf': 'port 6371' },
      6372,
    ],
    [
      'of a variable in the arguments',
      {
        image: 'redis:8',
        args: ['redis-server', '--port', '$(REDIS_PORT)'],
        env: [{ name: 'REDIS_PORT', value: '7100' }],
      },
      {},
      7100,
    ],
    [
      'of a variable in a script',
      {
        image: 'redis:8',
        command: ['/conf/start.sh'],
        env: [{ name: 'REDIS_PORT', value: '7100' }],
      },
      // biome-ignore lint/suspicious/noTemplateCurlyInString: a shell's
      { 'start.sh': '#!/bin/sh\nexec redis-server --port "${REDIS_PORT:-6379}"' },
      7100,
    ],
    [
      'of TLS where the plain one is off',
      { image: 'redis:8', args: ['/conf/redis.conf'] },
      { 'redis.conf': 'port 0\ntls-port 6390' },
      6390,
    ],
    [
      'that a mounted script writes',
      { image: 'redis:8', command: ['/conf/start.sh'] },
      {
        'start.sh':
          '#!/bin/sh\necho "port 6373" >> /data/redis.conf\nexec redis-server /data/redis.conf',
      },
      6373,
    ],
    [
      'that a script gives as an argument',
      { image: 'redis:8', command: ['/conf/start.sh'] },
      { 'start.sh': '#!/bin/sh\nexec redis-server --port 6374' },
      6374,
    ],
    [
      'that the command writes',
      {
        image: 'redis:8',
        command: ['sh', '-c', 'echo "port 6375" > /tmp/r.conf; exec redis-server /tmp/r.conf'],
      },
      {},
      6375,
    ],
    [
      'of TLS where an argument turns the plain one off',
      { image: 'redis:8', args: ['--port', '0', '--tls-port', '6391'] },
      {},
      6391,
    ],
    [
      'of a script’s argument, which wins over the file',
      { image: 'redis:8', command: ['/conf/start.sh'] },
      { 'start.sh': `${start.trim()} --port 6376`, 'redis.conf': 'port 6371' },
      6376,
    ],
    [
      'of the file, in an image from a mirror',
      { image: 'mirror.example/redis:8', args: ['/conf/redis.conf'] },
      { 'redis.conf': 'port 6371' },
      6371,
    ],
    [
      'of the file, where a script starts the server in one of two ways',
      { image: 'redis:8', command: ['/conf/start.sh'] },
      {
        'start.sh':
          '#!/bin/sh\n[ "$M" ] && exec redis-server /conf/a.conf\nexec redis-server /conf/a.conf --save 1 1',
        'a.conf': 'port 6371',
      },
      6371,
    ],
    [
      'of the arguments, whatever is declared',
      { image: 'redis:8', ...declared, args: ['redis-server', '--port', '6371'] },
      {},
      6371,
    ],
    [
      'of a file that `cat` joins with a here-document',
      {
        image: 'redis:8',
        command: [
          'sh',
          '-c',
          'cat - /conf/a.conf > /tmp/c <<E\nport 1111\nE\nexec redis-server /tmp/c',
        ],
      },
      { 'a.conf': 'port 6371' },
      6371,
    ],
    [
      'of the first of two servers in one command',
      {
        image: 'redis:8',
        command: ['sh', '-c', 'redis-server --port 7000 & redis-server --port 7001'],
      },
      {},
      7000,
    ],
    [
      'not that of an unused file',
      { image: 'redis:8', args: ['redis-server'] },
      { 'redis.conf': 'port 6371' },
      6379,
    ],
    [
      'not one of two that a script chooses from',
      { image: 'redis:8', command: ['/conf/start.sh'] },
      {
        'start.sh':
          '#!/bin/sh\nif true; then\nP="--port 1111"; else\nP="--port 2222"; fi\nexec redis-server $P',
      },
      6379,
    ],
    [
      'not what is to be put in later',
      { image: 'redis:8', args: ['/conf/redis.conf'] },
      // biome-ignore lint/suspicious/noTemplateCurlyInString: it is what the file says
      { 'redis.conf': 'port ${PORT}' },
      6379,
    ],
    [
      'not a Sentinel’s beside it',
      { image: 'redis:8', args: ['/conf/all.sh'] },
      {
        'all.sh': '#!/bin/sh\nexec redis-server /conf/redis.conf\n# sentinel.conf',
        'redis.conf': 'port 6371',
        'sentinel.conf': 'port 26380\nsentinel monitor m h 1 2',
      },
      6371,
    ],
  ])('%s', (_, container, data, port) => {
    expect(declaredServer([files(data)], workload(container), false)).toMatchObject({
      name: 'c',
      port,
    });
  });
  test('of a Sentinel', () => {
    const conf = { 'sentinel.conf': 'port 26380\nsentinel monitor m h 6379 2' };
    const sentinel = workload({
      image: 'redis:8',
      args: ['redis-sentinel', '/conf/sentinel.conf'],
    });
    expect(declaredSentinel([files(conf)], sentinel)?.port).toBe(26_380);
  });
  test('of a Sentinel’s arguments', () => {
    const sentinel = workload({ ...own, command: ['redis-sentinel', '/c', '--port', '5000'] });
    expect(declaredSentinel([], sentinel)?.port).toBe(5000);
  });
  test('of the file that an init container copies', () => {
    const init = { initContainers: [{ name: 'i', command: ['cp', '/conf/redis.conf', '/data/'] }] };
    const server = workload({ image: 'redis:8', args: ['redis-server', '/data/r.conf'] }, init);
    expect(declaredServer([files({ 'redis.conf': 'port 6371' })], server, false)?.port).toBe(6371);
  });
});

describe('a server in an image of any name', () => {
  test('is found by the script that starts it', () => {
    const found = declaredServer(
      [files({ 'start.sh': start })],
      workload({ ...own, command: ['/conf/start.sh'] }),
      false,
    );
    expect(found).toEqual({ name: 'c', port: 6379 });
  });
  test.each<[string, string]>([
    ['is a client', '#!/bin/sh\nexec redis-cli -h redis-server ping'],
    ['speaks of one', '#!/bin/sh\n# redis-server is elsewhere\nexec app'],
    ['starts a Sentinel', '#!/bin/sh\nexec redis-server /s.conf --sentinel'],
  ])('is not found by a script that %s', (_, text) => {
    const client = workload({ ...own, command: ['/conf/start.sh'] });
    expect(declaredServer([files({ 'start.sh': text })], client, false)).toBeNull();
  });
});

describe('a Sentinel by the script that starts it, in an image of Redis and without a declared port', () => {
  test.each(['exec redis-sentinel /data/s.conf', 'exec redis-server /data/s.conf --sentinel'])(
    '%s',
    (line) => {
      const conf = files({
        'run.sh': `#!/bin/sh\ncp /conf/s.conf /data\n${line}\n`,
        'redis.sh': start,
      });
      const pods = workload({ image: 'redis:8', command: ['sh', '/conf/run.sh'] });
      expect(declaredSentinel([conf], pods)).toEqual({ name: 'c', port: 26_379 });
      expect(declaredServer([conf], pods, false)).toBeNull();
    },
  );
  const either =
    '#!/bin/sh\nif [ $1 = s ]; then\nexec redis-sentinel /s.conf\nfi\nexec redis-server';
  test('is not detected when the script can start either kind', () => {
    const pods = workload({ image: 'redis:8', command: ['sh', '/conf/run.sh'] });
    expect(declaredSentinel([files({ 'run.sh': either })], pods)).toBeNull();
    expect(declaredServer([files({ 'run.sh': either })], pods, false)?.name).toBe('c');
  });
  test.each<[string, object]>([
    ['its port', { ports: [{ containerPort: 26_379 }] }],
    ['its name', { name: 'redis-sentinel' }],
  ])('is detected when the script can start either kind and %s shows which', (_, told) => {
    const pods = workload({ image: 'redis:8', command: ['sh', '/conf/run.sh'], ...told });
    const conf = files({ 'run.sh': either });
    expect(declaredSentinel([conf], pods)?.port).toBe(26_379);
    expect(declaredServer([conf], pods, false)).toBeNull();
    expect(serverWorkloads([conf, pods], null).redis).toEqual([]);
  });
});
