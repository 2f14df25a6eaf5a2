import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { clientModes } from '../../../src/model/client/library.ts';
import { issueServingCertificate } from '../../../src/platform/certificates.ts';
import { start } from '../../support/started-program.ts';
import { freePorts, RedisProcess } from '../support/redis-process.ts';

/**
 * Goal: the Node apps of clients/ count in every mode with an ACL user and mutual TLS, and both
 * HTTP servers keep the contract.
 * Method: real servers on loopback. The libraries come from node_modules; redis-py would need a
 * download, so server.py gets an app without a library.
 */
const clients = join(import.meta.dirname, '..', '..', '..', 'clients');
const dir = mkdtempSync(join(tmpdir(), 'rkc-client-apps-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

async function startApp(server: 'server.cjs' | 'server.py', app: string, env: NodeJS.ProcessEnv) {
  const own = { PORT: '0', LISTEN_HOST: '127.0.0.1', RKC_TOKEN: 'token', RKC_RUN_ID: 'r' };
  const program = server === 'server.py' ? 'python3' : process.execPath;
  const started = start(program, [join(clients, server), app], {
    cwd: dir,
    env: { PATH: process.env.PATH, TMPDIR: dir, PYTHONDONTWRITEBYTECODE: '1', ...own, ...env },
  });
  onTestFinished(() => started.kill());
  await expect.poll(() => started.output()).toMatch(/listening on \d+\n/);
  const port = /listening on (\d+)/.exec(started.output())?.[1];
  return async (path: string, headers: Record<string, string> = {}) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, {
      headers: { authorization: 'Bearer token', 'x-op-id': 'op1', ...headers },
      signal: AbortSignal.timeout(30_000),
    });
    const { status } = response;
    return { status, body: await response.text(), ...Object.fromEntries(response.headers) };
  };
}

describe('with an ACL user and mutual TLS', () => {
  const pem = issueServingCertificate(['other'], [], { authority: 'test', peers: true });
  const file = (name: keyof typeof pem) => join(dir, name);
  const tls = (port: number) =>
    Object.entries({
      'tls-port': String(port),
      'tls-ca-cert-file': file('ca'),
      'tls-cert-file': file('certificate'),
      'tls-key-file': file('key'),
      'tls-replication': 'yes',
    });
  const ports = { single: 0, cluster: 0, sentinel: 0 };
  let single: RedisProcess;
  let cluster: RedisProcess;
  let sentinel: ChildProcess | undefined;
  let sentinelLog = '';

  beforeAll(async () => {
    for (const name of ['ca', 'certificate', 'key'] as const) writeFileSync(file(name), pem[name]);
    [ports.single = 0, ports.cluster = 0, ports.sentinel = 0] = await freePorts(3);
    const flags = (port: number) => [
      ...tls(port).flatMap(([name, value]) => [`--${name}`, value]),
      ...'--user app on >secret ~rkc:* +@all'.split(' '),
      // An app that left its login out would be this user, which may not count.
      ...'--user default on nopass ~* &* +@all -@scripting'.split(' '),
    ];
    single = await RedisProcess.start(flags(ports.single));
    cluster = await RedisProcess.start([
      ...flags(ports.cluster),
      ...['--cluster-enabled', 'yes', '--tls-cluster', 'yes', '--cluster-announce-ip', '127.0.0.1'],
    ]);
    await cluster.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    // This Sentinel has no password and does not know the user.
    const lines = [
      'port 0',
      'bind 127.0.0.1',
      ...tls(ports.sentinel).map((pair) => pair.join(' ')),
    ];
    const config = join(dir, 'sentinel.conf');
    writeFileSync(
      config,
      [...lines, `sentinel monitor main 127.0.0.1 ${ports.single} 1`].join('\n'),
    );
    const program = ['/usr/bin/redis-server', '/usr/bin/redis-check-rdb'].find(existsSync) ?? '';
    sentinel = spawn(program, [config], { argv0: 'redis-sentinel', cwd: dir });
    sentinel.stdout?.on('data', (text) => {
      sentinelLog += text;
    });
  });
  afterAll(async () => {
    sentinel?.kill('SIGKILL');
    await Promise.all([single?.dispose(), cluster?.dispose()]);
  });

  const cases = ['ioredis', 'node-redis'].flatMap((app) =>
    clientModes.map((mode) => ({ app, mode })),
  );
  test.each(cases)('$app counts in $mode mode', async ({ app, mode }) => {
    await expect.poll(() => sentinelLog).toContain('+monitor');
    await expect
      .poll(async () => String(await cluster.call('CLUSTER', 'INFO')))
      .toContain('state:ok');
    const get = await startApp('server.cjs', join(clients, app), {
      REDIS_MODE: mode,
      REDIS_HOST: '127.0.0.1',
      REDIS_PORT: String(ports[mode]),
      REDIS_SENTINELS: `127.0.0.1:${ports.sentinel}`,
      REDIS_MASTER_NAME: 'main',
      REDIS_USERNAME: 'app',
      REDIS_PASSWORD: 'secret',
      REDIS_TLS_CA: pem.ca,
      REDIS_TLS_CERT: pem.certificate,
      REDIS_TLS_KEY: pem.key,
    });
    const key = `rkc:r:{${app}-${mode}}`;
    expect(await get(`/?key=${key}`)).toMatchObject({
      status: 200,
      body: 'I have been hit 1 times since deployment.\n',
      'x-node': expect.stringMatching(/^[0-9a-f]{40}$/),
    });
    const server = mode === 'cluster' ? cluster : single;
    expect(String(await server.call('LRANGE', `${key}:ledger`, '0', '-1'))).toBe('op1');
  });
});

describe.each(['server.cjs', 'server.py'] as const)('%s', (server) => {
  // Each app fails with the ledger's name and the options that it got.
  beforeAll(() => {
    writeFileSync(
      join(dir, 'counter.cjs'),
      `class Refusal extends Error {}
      exports.open = async ({ options }) => async ({ ledger }) => {
        throw new Refusal(ledger + ' ' + options.socket.timeout);
      };`,
    );
    writeFileSync(
      join(dir, 'counter.py'),
      `class Refusal(Exception): pass
def open_app(settings):
    def hit(key, ledger, op_id): raise Refusal(f"{ledger} {settings.options['socket']['timeout']}")
    return hit`,
    );
  });

  test("guards the keys, nests the options, and reports a library's error", async () => {
    const env = { REDIS_MODE: 'single', CLIENT_OPTIONS: '{"socket.timeout":7}' };
    const get = await startApp(server, dir, env);
    expect(await get('/healthz', { authorization: '' })).toMatchObject({ status: 200 });
    expect(await get('/?key=rkc:r:a', { authorization: 'Bearer x' })).toMatchObject({
      status: 401,
    });
    expect(await get('/?key=hits')).toMatchObject({ status: 403 });
    expect(await get('/?key=rkc:r:a', { 'x-op-id': 'a b' })).toMatchObject({ status: 400 });
    expect(await get('/?key=rkc:r:a')).toMatchObject({
      status: 503,
      body: '{rkc:r:a}:ledger 7\n',
      'x-outcome': 'indeterminate',
      'x-error': 'Refusal',
    });
  });
});
