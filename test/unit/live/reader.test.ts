import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lintLive } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { lintText } from '../../../src/lint/text.ts';
import { accessTo } from '../../../src/live/access.ts';
import {
  deniedCommands,
  givesVote,
  hasNoPassword,
  lackedCommands,
  promotionCommands,
  secretNewerThanLogin,
  withoutUnsentCommands,
} from '../../../src/live/acl.ts';
import { askServer } from '../../../src/live/read/ask-server.ts';
import { changeOf } from '../../../src/live/read/read-objects.ts';
import { openSession } from '../../../src/live/read/session.ts';
import type { DataState, LiveServer } from '../../../src/live/reading.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { issueServingCertificate } from '../../../src/platform/certificates.ts';
import { sha256 } from '../../../src/platform/sha256.ts';
import { replyError } from '../../../src/redis/outcome.ts';
import { RespReader } from '../../../src/redis/resp.ts';
import { objectIn, running } from '../../support/live-api.ts';
import { statefulSet } from './cluster.ts';

const { signal } = new AbortController();

/** A server on loopback that records each command. */
async function listening(reply: (argv: readonly string[]) => string, tls?: TlsOptions) {
  const received: string[] = [];
  const serve = (socket: Socket) => {
    const reader = new RespReader((argv) => {
      received.push((argv as string[]).join(' '));
      socket.write(reply(argv as string[]));
    });
    socket.on('data', (bytes: Buffer) => reader.read(bytes)).on('error', () => {});
  };
  const server = tls ? createTlsServer(tls, serve) : createServer(serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return {
    server,
    received,
    address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
  };
}

test('a command that is not on the list never reaches the server', async () => {
  const { address, received } = await listening(([name]) => `+${name}\r\n`);
  const session = await openSession(address, null, 10_000, signal);
  const replies = await session.pipeline([
    ['KEYS', '*'],
    ['PING'],
    ['CONFIG', 'SET', 'a', 'b'],
    ['INFO'],
  ]);
  session.close();
  expect(replies).toEqual([expect.any(Error), 'PING', expect.any(Error), 'INFO']);
  expect(received).toEqual(['PING', 'INFO']);
});

test.each([
  ['hangs', '', 50, /did not answer/],
  ['is full', '-ERR max number of clients + cluster connections reached\r\n', 10_000, /maxclients/],
  ['refuses the login', '-NOAUTH no\r\n', 10_000, /^it refused the login \(NOAUTH\)$/],
  [
    'quotes the password',
    "-ERR unknown command 'NAME' hunter2\r\n",
    10_000,
    /^it refused a command \(ERR\)$/,
  ],
])('a server that %s is unread', async (_, reply, timeoutMs, reason) => {
  const { address } = await listening(([name = '']) => reply.replace('NAME', name));
  const access = { transports: [null], logins: [{ user: null, password: 'hunter2' }] };
  const asked = await askServer(address, { pod: 'a', uid: 'a', address: '' }, access, {
    timeoutMs,
    pauseMs: 0,
    inTurn: (read) => read(),
    signal,
  });
  expect(asked).toMatchObject({ unread: expect.stringMatching(reason), view: { server: null } });
});

test.each([
  ['lasts', '-BUSY a script runs', '-BUSY a script runs', /keeps answering BUSY/],
  [
    'no list of ours has',
    '-FROZEN hunter2',
    '-FROZEN hunter2',
    /^it keeps answering FROZEN to commands$/,
  ],
  ['is about loading', '-LOADING wait', '-LOADING wait', /loading its data/],
  ['ends', '-BUSY a script runs', '+PONG', null],
  ['is about one command', "-ERR unknown command 'INFO'", "-ERR unknown command 'PING'", null],
  ['is about our login', '-NOAUTH no', '-NOAUTH no', null],
  ['is about our rights', '-NOPERM no', '-NOPERM no', null],
])('whether an error that %s turns every client away', async (_, info, ping, reason) => {
  const replies: Record<string, string> = { AUTH: '+OK', INFO: info, PING: ping };
  const { address } = await listening(([name = '']) => `${replies[name]}\r\n`);
  const access = { transports: [null], logins: [{ user: 'reader', password: 'hunter2' }] };
  const options = { timeoutMs: 10_000, pauseMs: 0, inTurn: <T>(read: () => T) => read(), signal };
  const asked = await askServer(address, { pod: 'a', uid: 'a', address: '' }, access, options);
  expect(asked.unread).toBeDefined();
  expect(asked.turnsAway).toEqual(reason ? expect.stringMatching(reason) : undefined);
});

test.each([
  [['user default on nopass +@all'], undefined, true],
  [['user default off nopass -@all'], undefined, true],
  [['user default on #abc +@all', 'user probe on nopass +ping'], undefined, false],
  [replyError('NOPERM'), 'secret', false],
  [replyError('NOPERM'), '', null],
])('whether protected mode would apply, case %#', (users, requirepass, expected) => {
  expect(hasNoPassword(users, requirepass)).toBe(expected);
});

describe('the logins for a server', () => {
  const secret = (name: string): KubeObject => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData: { password: `of-${name}` },
  });
  const container = (name: string) => ({
    name,
    image: name,
    env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name, key: 'password' } } }],
  });
  const spec = { containers: ['redis', 'backup'].map(container) };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'redis-0' }, spec };
  const loginsWith = (user: string | null, password: string | null) =>
    accessTo(
      ['redis', 'backup', 'other'].map(secret),
      pod,
      { name: 'redis', kind: 'data', port: 6379 },
      { user, password, sentinelPassword: null },
    ).logins;

  test("are its own container's, and not a sidecar's or another pod's", () => {
    expect(loginsWith(null, null)).toEqual([{ user: null, password: 'of-redis' }]);
  });

  test('are the given one alone', () => {
    expect(loginsWith('reader', 'given')).toEqual([{ user: 'reader', password: 'given' }]);
  });
});

describe('TLS', () => {
  const issue = (validDays = 1) =>
    issueServingCertificate(['kv'], [], { authority: 'root', validDays });
  const [own, expired] = [issue(), issue(-1)];

  function accessWith({ certificate, key }: typeof own) {
    const container = {
      image: 'redis:8.0',
      args: ['--port', '0', '--tls-port', '6379'],
      volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
    };
    const [, pod] = running('shop', 'kv', container, {
      volumes: [{ name: 'tls', secret: { secretName: 'tls' } }],
    });
    const secret = objectIn('shop', 'Secret', 'tls', { stringData: { certificate, key } });
    const given = { user: null, password: 'given', sentinelPassword: null };
    return accessTo([secret], pod as KubeObject, { name: 'main', kind: 'data', port: 6379 }, given);
  }
  const options = { timeoutMs: 10_000, pauseMs: 0, inTurn: <T>(read: () => T) => read(), signal };
  const identity = { pod: 'a', uid: 'a', address: '' };

  test.each([
    ['is mounted without its root', own, own, true],
    ['is not the mounted one', own, issue(), false],
    ['has expired', expired, expired, false],
  ])(
    "a server's certificate that %s",
    async (_, mounted, { certificate: cert, key }, isTrusted) => {
      const { address, received } = await listening(() => '-NOAUTH no\r\n', { cert, key });
      const { unread } = await askServer(address, identity, accessWith(mounted), options);
      expect(unread).toMatch(isTrusted ? 'NOAUTH' : 'the TLS handshake failed');
      expect(received.includes('AUTH given')).toBe(isTrusted);
    },
  );

  test('a server that refuses its own certificate from a client is asked without one', async () => {
    const tls = {
      cert: own.certificate,
      key: own.key,
      requestCert: true,
      rejectUnauthorized: false,
    };
    const { address, received, server } = await listening(() => '-NOAUTH no\r\n', tls);
    server.on('secureConnection', (socket) => socket.getPeerX509Certificate() && socket.destroy());
    await askServer(address, identity, accessWith(own), options);
    expect(received).toContain('AUTH given');
  });
});

const known = promotionCommands.map((name) => [name]);

test.each([
  ["the Sentinels' user", known, '-config', ['s'], ['config']],
  ['one of their two users', known, '-config', ['s', 'default'], []],
  ['a user as whom no Sentinel is logged in', known, '-config', [], []],
  ['a user with a selector', known, '-config (~* -@all +config)', ['s'], []],
  ['a renamed command', known.map(() => null), '-config', ['s'], []],
])(
  'the commands that are provably denied by a rule for %s',
  (_, commands, rule, watchers, denied) => {
    const users = ['user default on +@all', `user s on +@all ${rule}`];
    expect(deniedCommands(commands, users, watchers)).toEqual(denied);
  },
);

test.each([
  [['valkey 9.0.0'], ['failover'], ['failover']],
  [['valkey 9.0.0', 'valkey 9.0.1'], ['failover'], []],
  [['valkey 8.1.0', 'valkey 9.0.1', '9.0.0'], [], []],
  [[], [], []],
])('whether Sentinels of %j need FAILOVER', (versions, lacksCommands, deniesCommands) => {
  const first = new Map([['master_failover_state', 'no-failover']]);
  const servers = [
    { kind: 'data', state: { first, lacksCommands: ['failover'], deniesCommands: ['failover'] } },
    ...versions.map((version) => ({ kind: 'sentinel', view: { sentinel: { version } } })),
  ] as unknown as LiveServer[];
  expect(withoutUnsentCommands(servers)[0]?.state).toEqual({
    first,
    lacksCommands,
    deniesCommands,
  });
});

test.each([
  [known, ['user default on nopass +@all'], []],
  [
    known,
    ['user default on -@all +multi +slaveof +exec +config|rewrite +client|kill'],
    ['failover'],
  ],
  [known, ['user default on +@all', 'user app on -@all +get'], []],
  [known, replyError('ERR unknown command'), []],
  [known, ['user default on +@all -@dangerous +client'], ['slaveof', 'config', 'failover']],
  [known.map((one) => (one[0] === 'config' ? null : one)), ['user default on +@all'], ['config']],
  [known, replyError('NOPERM'), null],
])("the Sentinels' commands that a server lacks, case %#", (commands, users, lacked) => {
  expect(lackedCommands(commands, users, ['default'])).toEqual(lacked);
});

test.each([
  [['user default on nopass +@all', 'user reader on -@all +info'], true],
  [['user default on -@all +sentinel|is-master-down-by-addr'], true],
  [replyError('ERR unknown command'), true],
  [['user default on -@all +sentinel|masters'], false],
  [replyError('NOPERM'), null],
])('whether a Sentinel gives its vote, case %#', (users, gives) => {
  expect(givesVote(users, ['default'])).toBe(gives);
});

test.each([
  ['has the password and changed after the login', 'new', 3, 2, 'auth'],
  ['changed before the login', 'new', 2, 3, undefined],
  ['never changed', 'new', 1, 0, undefined],
  ['has a certificate', 'certificate', 3, 2, undefined],
])('a Secret that %s', (_, value, writtenDay, loginDay, name) => {
  const day = (number: number) => new Date(Date.UTC(2026, 0, number));
  const secrets = changeOf({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: {
      name: 'auth',
      creationTimestamp: day(1).toISOString(),
      managedFields: [
        { time: day(writtenDay).toISOString(), fieldsV1: { 'f:data': {} } },
        { time: day(9).toISOString(), fieldsV1: { 'f:metadata': {} } },
      ],
    },
    data: { key: btoa(value) },
  });
  const accepts: DataState['accepts'] = new Map([['default', [sha256('new')]]]);
  const state = { accepts, watchedSinceMs: day(loginDay).getTime() } as DataState;
  expect(secretNewerThanLogin(state, secrets)).toBe(name);
});

test.each([
  [['--context', 'prod'], /only with --live/],
  [['--live', 'plan.yaml'], /no plan/],
  [['--live', '--base', 'main'], /no --base/],
])('lint %j is refused', (words, message) => {
  expect(() => parseArguments(['lint', ...words])).toThrow(message);
});

test.each([
  [{ auth: 'env:PASSWORD' }, /add --namespace/],
  [{ namespace: 'shop', authUser: 'reader' }, /needs its password/],
  [{ manifests: 'k8s' }, /reads only the cluster/],
])('%j is refused before a kubeconfig is read', async (options, message) => {
  await expect(lintLive({ kubeconfig: '/no/such/file', ...options })).rejects.toThrow(message);
});

test('lint names namespaces only where the servers are in several', () => {
  const within = (namespace: string) =>
    statefulSet('redis', 6, 'redis-server --cluster-enabled yes', { namespace });
  const text = lintText(lintObjects([within('shop'), within('pay')]), 'quiet');
  expect(text).toMatch(/in 2 Redis workloads.*StatefulSet redis in namespace pay: /s);
  expect(lintText(lintObjects([within('shop')]), 'quiet')).not.toContain('in namespace');
});
