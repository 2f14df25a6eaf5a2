import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { podState } from '../../../../../src/kube/pod-state.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { SetupPlan } from '../../../../../src/model/plan.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import { issueServingCertificate } from '../../../../../src/platform/certificates.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import { startObserver } from '../../../../../src/pod/observer/observer.ts';
import type { ObservedContext } from '../../../../../src/run/context.ts';
import { observerTokenIn } from '../../../../../src/run/setup/harness/access.ts';
import { logIn, withLiveSecrets } from '../../../../../src/run/setup/login/log-in.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { followPods } from '../../../../../src/run/setup/start/deploy.ts';
import { openObserver } from '../../../../../src/run/watch/observer-client.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import type { Setup } from '../../../../../src/source/setup.ts';
import { plan as basePlan } from '../../../checker/script-plan.ts';

/**
 * Goal: the server decides which value of the live Secret is its login. Method: the real observer
 * on loopback, and a listener that knows only AUTH and ACL rights.
 */
type Users = Readonly<Record<string, { readonly password: string; readonly mayWrite?: false }>>;

const certificate = issueServingCertificate(['kv'], ['127.0.0.1'], { authority: 'test' });

async function startServer(users: Users | null, tls: boolean): Promise<number> {
  const serve = (socket: Socket) => {
    onTestFinished(() => void socket.destroy());
    let user: Users[string] | undefined = users === null ? { password: '' } : undefined;
    const reply = ([command, ...args]: readonly string[]) => {
      if (command === 'AUTH') {
        const named = users?.[args.length > 1 ? String(args[0]) : 'default'];
        if (named === undefined || named.password !== args.at(-1)) return '-WRONGPASS no';
        user = named;
      }
      if (user === undefined) return '-NOAUTH Authentication required.';
      return ['SET', 'SENTINEL'].includes(command) && user.mayWrite === false
        ? '-NOPERM no'
        : '+OK';
    };
    socket.on('error', () => {});
    socket.on('data', (data) => {
      for (const command of `\r\n${data}`.split(/\r\n\*\d+(?=\r\n)/).slice(1)) {
        socket.write(
          `${reply(
            command
              .replace(/\r\n$/, '')
              .split(/\r\n\$\d+\r\n/)
              .slice(1),
          )}\r\n`,
        );
      }
    });
  };
  const { certificate: cert, key } = certificate;
  const server = tls ? createTlsServer({ cert, key }, serve) : createServer(serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const sentinelContainer = (port: number) => `
        - name: sentinel
          image: redis:8
          command: [redis-sentinel, /etc/sentinel.conf, --port, '${port}']
          ports: [{containerPort: ${port}}]`;

const manifests = (keys: readonly string[], port: number, sentinelPort?: number) => `
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {${keys.map((key) => `${key}: rendered-${key}`).join(', ')}}
---
apiVersion: v1
kind: Service
metadata: {name: kv}
spec: {selector: {app: kv}, ports: [{name: a, port: ${port}}${sentinelPort ? `, {name: b, port: ${sentinelPort}}` : ''}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      containers:
        - name: server
          image: redis:8
          ports: [{containerPort: ${port}}]
          volumeMounts: [{name: login, mountPath: /login}]${sentinelPort ? sentinelContainer(sentinelPort) : ''}
      volumes: [{name: login, secret: {secretName: login}}]
`;

/** Logs in to a server whose Secret has other values in the cluster than in the manifests. */
async function loggedIn(
  live: Readonly<Record<string, string>>,
  users: Users | null,
  {
    tls = false,
    flags = {},
    sentinel,
  }: { tls?: boolean; flags?: Partial<SetupPlan>; sentinel?: Users } = {},
) {
  const port = await startServer(users, tls);
  const sentinelPort = sentinel && (await startServer(sentinel, tls));
  const folder = mkdtempSync(join(tmpdir(), 'rkc-login-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'kv.yaml'), manifests(Object.keys(live), port, sentinelPort));
  const plan = {
    ...basePlan,
    setup: { ...basePlan.setup, topology: null, manifests: folder, ...flags },
  };
  const setup = await prepareSetup(plan, 'r1', { namespace: 'default', clusterScoped: 'allow' });
  const token = observerTokenIn(setup.applied);
  const service = await startObserver({ PORT: '0', RKC_OBSERVER_TOKEN: token }, '127.0.0.1');
  const [clock, signal] = [systemClock, new AbortController().signal];
  const zeroUs = clock.nowUs();
  const recorder = openRecorder(clock, zeroUs, { write() {} } as unknown as NdjsonWriter);
  const names = sentinel ? ['server', 'sentinel'] : ['server'];
  const pod = podState({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'kv-0', uid: 'u0' },
    spec: { nodeName: 'n', containers: names.map((name) => ({ name })) },
    status: {
      phase: 'Running',
      podIP: '127.0.0.1',
      podIPs: [{ ip: '127.0.0.1' }],
      containerStatuses: names.map((name) => ({ name, ready: true, state: { running: {} } })),
    },
  });
  recorder.record({ kind: 'pod', pod, part: 'redis' });
  const observer = await openObserver({
    origin: `http://127.0.0.1:${service.port}`,
    token,
    clock,
    zeroUs,
    signal,
    record: recorder.record,
  });
  const stopFollowing = followPods({ recorder, setup, clock, signal }, observer);
  onTestFinished(async () => {
    stopFollowing();
    await observer.close();
    await service.stop(0, 100);
  });
  const said: string[] = [];
  const applied: KubeObject[] = [];
  const told: Setup[] = [];
  const secret = { kind: 'Secret', metadata: { name: 'login' }, stringData: live };
  const context = await logIn({
    plan,
    setup,
    recorder,
    observer,
    clock,
    signal,
    progress: { say: (text: string) => said.push(text) },
    onSetupChange: (now: { setup: Setup }) => told.push(now.setup),
    provider: {
      name: 'embedded',
      traits: providerTraits.embedded,
      list: async (kind: string) => (kind === 'Secret' ? [secret] : []),
      apply: async (objects: readonly KubeObject[]) => applied.push(...objects),
    },
  } as unknown as ObservedContext);
  const ping = await observer.ask(`127.0.0.1:${port}`, ['PING']);
  const ofSentinel =
    sentinel && (await observer.ask(`127.0.0.1:${sentinelPort}`, ['PING'], { kind: 'sentinel' }));
  return { ...context, said, applied, told, ping, ofSentinel };
}

test('the accepted value of the live Secret reaches the observer, our app and the redaction', async () => {
  const { setup, said, applied, told, ping } = await loggedIn(
    { password: 'for-backups', word: 'generated' },
    { default: { password: 'generated' } },
  );
  expect(setup).toMatchObject({ password: 'generated', user: null, tls: false });
  expect(said).toEqual(['the servers accept the password from Secret login, key word']);
  expect(ping.ok).toBe(true);
  expect(applied.map(({ kind }) => kind)).toEqual(['Secret', 'Deployment']);
  expect(applied[0]?.stringData).toEqual({ password: 'generated' });
  expect(JSON.stringify(applied[1])).toContain('"name":"rkc-redis-auth"');
  expect(told.at(-1)?.liveSecrets?.[0]?.stringData).toMatchObject({ password: 'for-backups' });
});

test('a server without a password gets none, and its mounted CA is not used', async () => {
  const { setup, said, applied } = await loggedIn(
    { password: 'for-backups', 'ca.crt': certificate.ca },
    null,
  );
  expect(setup).toMatchObject({ password: null, tls: false });
  expect(said).toEqual([]);
  expect(applied.map(({ kind }) => kind)).toEqual(['Deployment']);
});

test('the mounted CA is used when the server speaks TLS', async () => {
  const { plan, setup, ping } = await loggedIn(
    { word: 'generated', 'ca.crt': certificate.ca },
    { default: { password: 'generated' } },
    { tls: true },
  );
  expect(plan.setup.tls).toEqual({ kind: 'secret', name: 'login', key: 'ca.crt' });
  expect(setup).toMatchObject({ password: 'generated', tls: true });
  expect(ping.ok).toBe(true);
});

const ofUsers = { exporter: 'word-1', 'app-password': 'word-2' };

test('of several users the one with the rights is taken', async () => {
  const { setup, ping } = await loggedIn(ofUsers, {
    exporter: { password: 'word-1', mayWrite: false },
    app: { password: 'word-2' },
  });
  expect(setup).toMatchObject({ user: 'app', password: 'word-2' });
  expect(ping.ok).toBe(true);
});

test('users with the same rights need --auth-user, and nothing more', async () => {
  const users = { exporter: { password: 'word-1' }, app: { password: 'word-2' } };
  await expect(loggedIn(ofUsers, users)).rejects.toThrow(/\(exporter, app\).*--auth-user NAME/);
  const { setup } = await loggedIn(ofUsers, users, { flags: { authUser: 'exporter' } });
  expect(setup).toMatchObject({ user: 'exporter', password: 'word-1' });
});

test("the Sentinels' own user with the rights reaches the observer and our app", async () => {
  const { plan, setup, applied, ofSentinel } = await loggedIn(ofUsers, null, {
    sentinel: { exporter: { password: 'word-1', mayWrite: false }, app: { password: 'word-2' } },
  });
  expect(setup).toMatchObject({ password: null, sentinelUser: 'app', sentinelPassword: 'word-2' });
  expect(plan.setup.foundLogin).toMatchObject({ user: null, sentinelUser: 'app' });
  expect(ofSentinel?.ok).toBe(true);
  expect(JSON.stringify(applied)).toContain('{"name":"SENTINEL_USERNAME","value":"app"}');
});

test.each([
  ["the servers' login", 'word-1', null],
  ['another password', 'word-2', 'word-2'],
])('Sentinels with %s for their default user need no other user', async (_, password, own) => {
  const { setup, ofSentinel } = await loggedIn(
    ofUsers,
    { default: { password: 'word-1' } },
    { sentinel: { default: { password }, app: { password: 'word-2' } } },
  );
  expect([setup.sentinelUser, setup.sentinelPassword]).toEqual([undefined, own]);
  expect(ofSentinel?.ok).toBe(true);
});

test.each([
  ['a step created', [], false, 1],
  ['the manifests have', [{ kind: 'Secret', metadata: { name: 'made' } }], false, undefined],
  ['an existing set-up reads', [], true, undefined],
])(
  'without a question of login, a Secret that %s is read or not',
  async (_, more, existing, count) => {
    const containers = [{ name: 'a', envFrom: [{ secretRef: { name: 'made' } }] }];
    const job = {
      kind: 'Job',
      metadata: { name: 'a' },
      spec: { template: { spec: { containers } } },
    };
    const { setup } = await withLiveSecrets({
      plan: { setup: { existing } },
      setup: { objects: [job, ...more] },
      provider: { list: async () => ['made', 'other'].map((name) => ({ metadata: { name } })) },
    });
    expect(setup.liveSecrets?.length).toBe(count);
  },
);
