import { describe, expect, test } from 'vitest';
import { parsePodPatch } from '../../../../../src/kube/own-pods/read-pod-patch.ts';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { NodeView } from '../../../../../src/model/view.ts';
import { gotSentinel } from '../../../../../src/pod/observer/server-view.ts';
import { SetupBroken, type TopologyContext } from '../../../../../src/run/context.ts';
import { parseListening } from '../../../../../src/run/setup/start/listening.ts';
import { refusedLogin, whyUnobservable } from '../../../../../src/run/setup/start/unobservable.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';
import { store } from '../../../source/select/objects.ts';

/** An unreachable server is classified as an infrastructure error or a broken set-up. */
interface Told {
  readonly status?: NodeView['status'];
  readonly error?: string;
  readonly ready?: boolean;
  readonly password?: string | null;
  readonly tls?: boolean;
  /** `--tls` was given. */
  readonly spoken?: boolean;
  /** What /proc/net/tcp holds; null: the image has no `cat`. */
  readonly listens?: string | null;
  /** The runtime reports a missing `cat` with this exit code. */
  readonly catExitCode?: number;
  /** How pod 1 answers, when not like pod 0. */
  readonly other?: NodeView['status'];
  readonly sentinels?: readonly NodeView['status'][];
  readonly sentinelPassword?: string;
  /** The port to which the Service of the servers' pods leads; left out: theirs. */
  readonly offered?: number;
  /** The proxy container of the servers' pods, or `ambient`. */
  readonly mesh?: string;
  /** The observer is in the same mesh. */
  readonly joined?: boolean;
}

const row = (address: string) =>
  `   0: ${address} 00000000:0000 0A 00000000:00000000 00:00000000\n`;
const everywhere = '00000000';
const loopback = '0100007F';
const at6379 = ':18EB';

/** The servers' workload and a Service that selects it. */
function objectsOf(port: number): readonly unknown[] {
  const labels = { app: 'redis', [partLabel]: 'redis' };
  const containers = [{ name: 'redis', image: 'redis:7', command: ['redis-server'] }];
  const template = { metadata: { labels }, spec: { containers } };
  return [
    { kind: 'StatefulSet', metadata: { name: 'redis' }, spec: { template } },
    {
      kind: 'Service',
      metadata: { name: 'web' },
      spec: { selector: { app: 'redis' }, ports: [{ port }] },
    },
  ];
}

function livePod(uid: string, part: string, mesh: string | undefined): unknown {
  const annotations = mesh === 'ambient' ? { 'ambient.istio.io/redirection': 'enabled' } : {};
  return {
    metadata: { name: uid, uid, labels: { [partLabel]: part }, annotations },
    status: { containerStatuses: [{ name: part }, { name: mesh }] },
  };
}

function contextOf(told: Told): TopologyContext {
  const { status = 'unreachable', error = 'ECONNREFUSED', ready = true } = told;
  const view = (index: number, own: NodeView['status']): NodeView => ({
    pod: `redis-${index}`,
    uid: `uid-${index}`,
    address: `${ipOf(index)}:6379`,
    status: own,
    error,
    server: null,
  });
  const pods = [0, 1].map((index) => {
    const pod = podState(index, ipOf(0));
    const proxies = told.mesh?.endsWith('-proxy') ? [{ name: told.mesh }] : [];
    return { ...pod, ready, containers: [...pod.containers, ...proxies] };
  });
  return {
    setup: {
      selector: null,
      user: null,
      sentinelPassword: told.sentinelPassword ?? null,
      password: told.password ?? null,
      tls: told.spoken ?? false,
      redisPorts: new Map([['redis', 6379]]),
      objects: objectsOf(told.offered ?? 6379),
    },
    recorder: {
      world: {
        pods: new Map(pods.map((pod) => [pod.uid, { pod, part: 'redis' }])),
        views: new Map([
          ['uid-0', view(0, status)],
          ['uid-1', view(1, told.other ?? status)],
        ]),
        sentinels: new Map(
          (told.sentinels ?? []).map((own, index) => [`uid-${index}/s`, view(index, own)]),
        ),
      },
    },
    observer: { greet: () => Promise.resolve({ tls: told.tls ?? false, detail: '' }) },
    provider: {
      list: async () => [
        ...pods.map(({ uid }) => livePod(uid, 'redis', told.mesh)),
        livePod('uid-observer', 'observer', told.joined ? told.mesh : undefined),
      ],
      exec: () =>
        told.listens === null
          ? Promise.reject(new InfrastructureError('no cat'))
          : Promise.resolve({
              exitCode: told.catExitCode ?? 0,
              stdout: Buffer.from(
                told.catExitCode ? '' : `  sl  local_address\n${told.listens ?? ''}`,
              ),
              stderr: Buffer.alloc(0),
            }),
    },
    signal: AbortSignal.timeout(60_000),
  } as unknown as TopologyContext;
}
const why = (told: Told) => whyUnobservable(contextOf(told), new Error('waited 30000 ms'));

describe('infrastructure errors', () => {
  test('TLS, whose server closes a plain connection', async () => {
    const error = await why({ error: 'closed', tls: true });
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(error.message).toMatch(/requires TLS.*--tls secret:NAME\/KEY or --tls file:PATH/);
  });
  test('a certificate that one side refuses, at once where every server says so', async () => {
    const spoken = true;
    const wrong = { spoken, status: 'unreachable', error: 'SELF_SIGNED_CERT_IN_CHAIN' } as const;
    expect(refusedLogin(contextOf(wrong))?.message).toMatch(
      /not signed by the CA of --tls.*redis-0/,
    );
    expect(refusedLogin(contextOf({ ...wrong, spoken: false }))).toBeNull();
    expect(refusedLogin(contextOf({ ...wrong, other: 'ok' }))).toBeNull();
    expect((await why({ ...wrong, other: 'ok' })).message).toMatch(/not signed by the CA of --tls/);
  });
  test('--tls for servers without TLS', async () => {
    const plain = { spoken: true, tls: false, listens: row(`${everywhere}${at6379}`) };
    for (const error of ['closed', 'connect-timeout']) {
      const said = await why({ ...plain, error });
      expect(said).toBeInstanceOf(InfrastructureError);
      expect(said.message).toMatch(/does not use TLS.*leave --tls out/);
    }
  });
  test('a password that was not given, or that is not the right one', async () => {
    const none = await why({ status: 'refused', error: 'NOAUTH Authentication required.' });
    expect(none).toBeInstanceOf(InfrastructureError);
    expect(none.message).toContain('--auth env:VARIABLE or --auth secret:NAME/KEY');
    const denied = await why({ status: 'refused', error: "NOPERM no permissions to run 'info'" });
    expect(denied.message).toMatch(/default user lacks permissions.*--auth-user NAME/);
    const wrong = await why({ status: 'refused', error: 'WRONGPASS invalid', password: 'x' });
    expect(wrong).toBeInstanceOf(InfrastructureError);
    expect(wrong.message).toContain('refuse the login of --auth');
  });
  test('a Sentinel that was taken for a data server', async () => {
    const error = await why({ status: 'refused', error: `${gotSentinel} 7.0.15` });
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(error.message).toContain('declare 26379 as its only containerPort');
  });
  test('another port than the guessed one', async () => {
    const error = await why({ listens: row(`${everywhere}:18B3`) });
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(error.message).toMatch(/nothing listens on port 6379 .*\(listening ports: 6323\)/);
  });
  test('a loopback-only server that no Service selects', async () => {
    const error = await why({ listens: row(loopback + at6379), offered: 8000 });
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(error.message).toMatch(/127.0.0.1 only, and no Service selects it.*bind 0.0.0.0/);
  });
  test('a network that drops or refuses what we send', async () => {
    const dropped = await why({ error: 'connect-timeout', listens: row(everywhere + at6379) });
    const refused = await why({ listens: row(everywhere + at6379) });
    const blind = await why({ listens: null });
    const unstarted = await why({ catExitCode: 127 });
    for (const error of [dropped, refused, blind, unstarted]) {
      expect(error).toBeInstanceOf(InfrastructureError);
      expect(error.message).toContain('NetworkPolicy');
    }
  });
});

describe('a service mesh', () => {
  const listens = row(everywhere + at6379);
  test.each([
    ['istio-proxy', { labels: { 'sidecar.istio.io/inject': 'true' } }],
    ['linkerd-proxy', { annotations: { 'linkerd.io/inject': 'enabled' } }],
    ['ambient', { labels: { 'istio.io/dataplane-mode': 'ambient' } }],
  ])(
    '%s that resets our connections is named, with a patch that joins it',
    async (mesh, metadata) => {
      for (const told of [
        {},
        { tls: true },
        { spoken: true },
        { other: 'ok' },
        { listens: null },
      ] as const) {
        const error = await why({ mesh, error: 'ECONNRESET', listens, ...told });
        expect(error).toBeInstanceOf(InfrastructureError);
        expect(error.message).not.toContain('--tls');
        const [, patch = ''] = error.message.split('--pod-patch FILE, where FILE holds: ');
        expect(parsePodPatch(patch, 'mesh.yaml').metadata).toEqual(metadata);
      }
    },
  );
  test("the certificate of its proxy is not taken for the server's", () => {
    const told = { mesh: 'istio-proxy', spoken: true, error: 'SELF_SIGNED_CERT_IN_CHAIN' };
    expect(refusedLogin(contextOf(told))?.message).toContain('--pod-patch');
  });
  test.each([true, false])('only Istio needs a headless Service (joined: %s)', async (joined) => {
    const messageIn = async (mesh: string) =>
      (await why({ mesh, joined, error: 'closed', listens })).message;
    expect(await messageIn('istio-proxy')).toContain('headless Service');
    expect(await messageIn('linkerd-proxy')).not.toContain('headless Service');
  });
  test("from inside, a refusal is its policies' unless the server speaks TLS", async () => {
    const told = { mesh: 'istio-proxy', joined: true, error: 'closed', listens };
    const error = await why(told);
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(error.message).toContain('authorization policies');
    expect((await why({ ...told, tls: true })).message).toContain('requires TLS');
  });
  test.each<[string, Told]>([
    ['does not listen', { listens: '', tls: true }],
    ['is not ready', { ready: false }],
    ['is silent', { error: 'timeout' }],
    ['resets connections without a mesh', { mesh: 'exporter' }],
  ])('a server that %s stays a broken set-up', async (_, told) => {
    const error = await why({ mesh: 'istio-proxy', error: 'closed', listens, ...told });
    expect(error).toBeInstanceOf(SetupBroken);
  });
});

describe('a broken set-up', () => {
  test('a server bound to the pod’s own loopback', async () => {
    const error = await why({ listens: row(loopback + at6379) });
    expect(error).toBeInstanceOf(SetupBroken);
    expect(error.message).toContain('127.0.0.1 only');
  });
  test.each<[string, Told]>([
    ['a server that takes the connection and says nothing', { error: 'timeout' }],
    [
      'one pod that asks for a password, and one that does not',
      { status: 'refused', error: 'NOAUTH x', other: 'ok' },
    ],
    ['protected mode', { status: 'refused', error: 'DENIED Redis is running in protected mode' }],
    ['a pod that is not ready', { ready: false }],
    ['a pod without a listening port', { listens: '' }],
  ])('%s', async (_, told) => {
    const error = await why(told);
    expect(error).toBeInstanceOf(SetupBroken);
    expect(error.message).toContain('waited');
  });
});

test('reports silent servers as violations, so that the checker can name the cause', async () => {
  const unreachable = { kind: 'unreachable', ready: false, error: 'ECONNREFUSED' };
  expect(await why({ ready: false, other: 'ok' })).toMatchObject({
    violations: [{ ...unreachable, server: 'redis-0' }],
  });
  const denied = { status: 'refused', error: 'DENIED protected mode' } as const;
  expect(await why({ ...denied, other: 'ok' })).toMatchObject({
    violations: [{ kind: 'no-answer', server: 'redis-0', ...denied }],
  });
});

test('blames the login only when all servers refuse it', () => {
  const refused: Told = { status: 'refused', error: 'NOAUTH x' };
  const refusal = (told: Told) => refusedLogin(contextOf(told))?.message ?? null;
  expect(refusal(refused)).toContain('redis-0 answers NOAUTH x');
  expect(refusal({ ...refused, other: 'ok' })).toBeNull();
  expect(refusal({ status: 'loading' })).toBeNull();
  const ok: Told = { status: 'ok', error: 'WRONGPASS x' };
  expect(refusal({ ...ok, sentinels: ['refused', 'refused'] })).toMatch(
    /Sentinels refuse the password of the servers .*--sentinel-auth/,
  );
  expect(refusal({ ...ok, sentinels: ['refused'], sentinelPassword: 'x' })).toContain(
    'refuse the password of --sentinel-auth',
  );
  expect(refusal({ ...ok, sentinels: ['refused', 'ok'] })).toBeNull();
});

test('parses IPv4 and IPv6 listeners, and separates loopback-only ports', () => {
  const text = [
    '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt',
    row(loopback + at6379),
    row('00000000000000000000000000000000:1F90'),
    row('0000000000000000FFFF00000100007F:2382'),
    row('00000000000000000000000001000000:0050'),
    row(everywhere + at6379),
    '   4: 0100007F:9999 0100007F:18EB 01 00000000:00000000',
  ].join('\n');
  expect(parseListening(text)).toEqual({ open: [6379, 8080], loopback: [80, 9090] });
  expect(parseListening('')).toEqual({ open: [], loopback: [] });
});

test.each([
  ['$REDIS_PASSWORD', /variable-not-expanded at StatefulSet store/],
  ['tulip', /pass it with --auth/],
])('a refused login with requirepass %s gives %s', (word, message) => {
  const context = contextOf({ status: 'refused', error: 'NOAUTH Authentication required.' });
  const objects = [store({ container: { args: ['--requirepass', word] } })];
  expect(refusedLogin({ ...context, setup: { ...context.setup, objects } })?.message).toMatch(
    message,
  );
});
