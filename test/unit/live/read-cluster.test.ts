import { getEventListeners } from 'node:events';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { WebSocket } from 'ws';
import { type LiveRequest, readCluster } from '../../../src/live/read/read-cluster.ts';
import { asMap } from '../../../src/model/json-value.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { RespReader } from '../../../src/redis/resp.ts';
import { type LiveScript, liveApi, objectIn, running } from '../../support/live-api.ts';

const { signal } = new AbortController();
const image = 'redis:8.0';
const redis = running('shop', 'kv', { image });
const web = running('front', 'web', { image: 'web:1' }, { kind: 'Deployment' });
const namespaces = ['shop', 'front', 'pay'].map((name) => objectIn('', 'Namespace', name));
const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const info = bulk(
  '# Server\r\nredis_version:8.0.0\r\nredis_mode:standalone\r\nrun_id:a\r\nconnected_clients:1\r\n# Replication\r\nrole:master\r\nconnected_slaves:0\r\n',
);

/** A lone server at the end of each tunnel. */
function server({ password = '', clients = '', infos = Infinity } = {}) {
  const logins: string[] = [];
  const open = new Set<WebSocket>();
  const socket = (tunnel: WebSocket) => {
    open.add(tunnel.on('close', () => open.delete(tunnel)));
    let isIn = password === '';
    const reply = ([command, ...words]: string[]) => {
      if (command === 'AUTH') {
        logins.push(words.join(' '));
        isIn = words.at(-1) === password;
        return isIn ? '+OK\r\n' : '-WRONGPASS no\r\n';
      }
      if (!isIn) return '-NOAUTH no\r\n';
      if (command === 'INFO') return words.length > 0 || infos-- > 0 ? info : '-BUSY script\r\n';
      return command === 'CLIENT' ? bulk(clients) : '*0\r\n';
    };
    const reader = new RespReader((argv) =>
      tunnel.send(Buffer.from(`\0${reply(argv as string[])}`)),
    );
    tunnel.send(Buffer.of(0, 0, 0));
    tunnel.on('message', (frame: Buffer) => reader.read(frame.subarray(1)));
  };
  return { socket, logins, open };
}

async function read(
  objects: readonly KubeObject[],
  script: LiveScript = server(),
  request: Partial<LiveRequest> = {},
) {
  const { kubeconfig, seen, close } = await liveApi(objects, script);
  onTestFinished(close);
  const cluster = await readCluster(
    { kubeconfig, context: null, namespace: null, selector: null, pauseMs: 0, ...request },
    signal,
  );
  const first = cluster.namespaces[0]?.redises[0];
  const names = cluster.namespaces.map(({ name }) => name);
  return {
    ...cluster,
    seen: seen.join('\n'),
    names,
    clients: first?.clients,
    asked: first?.servers[0],
  };
}

describe('the search', () => {
  const objects = [
    ...web,
    ...running(
      'odd',
      'store',
      {
        image: 'corp/base:1',
        command: ['sh', '/s/go'],
        volumeMounts: [{ name: 's', mountPath: '/s' }],
      },
      { volumes: [{ name: 's', configMap: { name: 'start' } }] },
    ),
    objectIn('odd', 'ConfigMap', 'start', { data: { go: 'exec redis-server --port 7000' } }),
    ...running('pay', 'kv', { image }).slice(0, 1),
    ...running('idle', 'kv', { image }, { replicas: 0 }),
    ...namespaces,
  ];

  test('finds a Redis by its script and one without pods, and enters no other namespace', async () => {
    const { names, seen, notes } = await read(objects);
    expect({ names, notes }).toEqual({ names: ['odd', 'pay'], notes: [] });
    expect(seen).not.toMatch(/namespaces\/(front|idle)/);
  });

  test('finds the same where a kind cannot be listed for the whole cluster', async () => {
    const { names } = await read(objects, {
      refuses: (path) => path === '/api/v1/configmaps' && 403,
    });
    expect(names).toEqual(['odd', 'pay']);
  });

  test.each([
    ['namespaces', /shop|namespaces$/],
    ['namespaces and pods', /shop|namespaces$|pods$/],
  ])(
    'gives one note for the forbidden namespaces, with the right to list %s',
    async (_, allowed) => {
      const cluster = await read([...redis, ...web, ...namespaces], {
        refuses: (path) => !allowed.test(path) && 403,
      });
      expect(cluster).toMatchObject({ names: ['shop'], unread: [] });
      expect(cluster.notes).toContain('these namespaces may not be read: front, pay');
    },
  );

  test.each([
    ['is named', 'shop', /nothing/],
    ['has a Redis pod', null, /pods$/],
  ])('leaves a forbidden namespace unread if it %s', async (_, namespace, allowed) => {
    const { unread } = await read(
      redis,
      { refuses: (path) => !allowed.test(path) && 403 },
      { namespace },
    );
    expect(unread).toEqual([{ namespace: 'shop', reason: expect.stringContaining('HTTP 403') }]);
  });
});

describe('with --namespace', () => {
  const clients = `id=1 addr=${asMap(web.at(-1)?.status).podIP}:5000 flags=N`;
  const shop = (script: LiveScript) => read([...redis, ...web], script, { namespace: 'shop' });

  test('all pods are listed only to name a client from elsewhere', async () => {
    expect((await shop(server())).seen).not.toContain('/v1/pods');
    expect((await shop(server({ clients }))).clients).toMatchObject([
      { workload: { name: 'web' } },
    ]);
  });

  test('each optional list that fails is a note', async () => {
    const { notes, asked } = await shop({
      ...server({ clients }),
      refuses: (path) => !path.includes('shop') && 400,
    });
    expect(asked?.view.status).toBe('ok');
    expect(notes).toEqual([
      expect.stringMatching(/^zones.*400/),
      expect.stringMatching(/^some clients.*400/),
    ]);
  });

  test("a failure of the namespace's own lists is an error", async () => {
    await expect(shop({ refuses: () => 400 })).rejects.toThrow('list Pods in namespace shop');
  });
});

const sending = (...frames: string[]): LiveScript => ({
  socket: (tunnel) =>
    void tunnel.once('message', () => {
      for (const frame of frames) tunnel.send(Buffer.from(frame));
    }),
});

test.each([
  ['the port-forward failed: no such pod (HTTP 404 NotFound)', { refusal: 'no such pod' }, false],
  ['the port-forward failed: connection refused', sending('\x01..connection refused\n'), false],
  [
    'it has reached maxclients',
    sending('\0..-ERR max number of clients reached\r\n', '\x01..reset'),
    true,
  ],
  // The first reading sends two plain INFOs.
  ['it refused a command (BUSY)', server({ infos: 2 }), false],
])('a server is unread because %s', async (unread, script, turnsAway) => {
  const { asked } = await read(redis, script);
  expect(asked).toMatchObject({ unread, view: { server: null } });
  expect(asked?.turnsAway).toBe(turnsAway ? unread : undefined);
});

describe('logins', () => {
  const secured = (name: string, time = '2026-01-02') => [
    ...running('shop', name, { image, envFrom: [{ secretRef: { name: 'own' } }] }),
    objectIn(
      'shop',
      'Secret',
      'own',
      { data: { a: btoa('first'), b: btoa('second') } },
      { creationTimestamp: '2026-01-01', managedFields: [{ time, fieldsV1: { 'f:data': {} } }] },
    ),
    objectIn('shop', 'Secret', 'mine', { data: { key: btoa('given') } }),
  ];
  const given = {
    namespace: 'shop',
    authUser: 'reader',
    auth: { kind: 'secret', name: 'mine', key: 'key' },
  } as const;

  test('the one that worked is tried first next time, and never in place of a given one', async () => {
    const script = server({ password: 'second' });
    for (const request of [{}, {}, given]) await read(secured('again'), script, request);
    expect(script.logins).toEqual(['first', 'second', 'second', 'reader given']);
  });

  test('rights to one namespace and the given Secret are enough', async () => {
    const refuses = (path: string) => (!path.includes('shop') || path.endsWith('/own')) && 403;
    expect(
      await read(secured('least'), { ...server({ password: 'given' }), refuses }, given),
    ).toMatchObject({
      asked: { view: { status: 'ok' } },
      unread: [],
      notes: ['zones are unknown without the right to list nodes'],
    });
  });

  test.each([
    ['2026-01-09', /NOAUTH.*Secret own changed after its container started$/],
    ['2026-01-02', /\(NOAUTH\)$/],
  ])('a refusal names the Secret only if it changed after the start: %s', async (time, reason) => {
    const { asked } = await read(secured('rotated', time), server({ password: 'old' }));
    expect(asked?.unread).toMatch(reason);
  });
});

test('a reading leaves no listener and no tunnel behind', async () => {
  const script = server();
  expect((await read(redis, script)).asked?.state).toBeDefined();
  expect(getEventListeners(signal, 'abort')).toEqual([]);
  await expect.poll(() => script.open.size).toBe(0);
});
