import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import { execInPod } from '../../../../src/kube/client/exec.ts';
import { proxyFromEnvironment } from '../../../../src/kube/client/proxy.ts';
import { refuse, type Script, scriptedApi } from './scripted-api.ts';

/** Goal: a kubeconfig and environment that work with kubectl work with us. */
const { signal } = new AbortController();
const read = { method: 'GET', path: '/x', what: 'read x' } as const;

async function open(script: Script, user: object, env: NodeJS.ProcessEnv = {}, host = '127.0.0.1') {
  const api = await scriptedApi(script);
  const config = JSON.parse((await readFile(api.kubeconfig, 'utf8')).replace('127.0.0.1', host));
  await writeFile(api.kubeconfig, JSON.stringify({ ...config, users: [{ name: 'u', user }] }));
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null }, env);
  onTestFinished(async () => {
    await connection.close();
    await api.close();
  });
  return { api, connection };
}

describe('the proxy', () => {
  test.each([
    ['https://api.example.test', '', true],
    ['https://127.0.0.1:6443', '', false],
    ['https://[::1]:6443', '', false],
    ['https://localhost', '', false],
    ['http://api.example.test', '', false],
    ['https://api.example.test', '*', false],
    ['https://api.example.test', 'other, Example.test', false],
    ['https://api.example.test', '*.example.test', false],
    ['https://example.test', '.example.test', true],
    ['https://badexample.test', 'example.test', true],
    ['https://api.example.test', 'example.test:443', false],
    ['https://api.example.test:6443', 'example.test:443', true],
    ['https://192.0.2.7', '192.0.2.0/24', false],
    ['https://192.0.2.7:6443', '192.0.2.7:6443', false],
    ['https://192.0.2.7', '192.0.2.128/25,192.0.2.0/99,2.7', true],
    ['https://[2001:db8::1]', '2001:db8::/32', false],
  ])('for %s with no_proxy "%s" is used: %s', (server, list, used) => {
    const proxy = proxyFromEnvironment(server, { HTTPS_PROXY: 'proxy:3128', no_proxy: list });
    expect(proxy).toBe(used ? 'http://proxy:3128' : null);
  });

  test('carries requests and exec', async () => {
    const proxy = createServer((_, response) => response.end('proxied'));
    proxy.on('connect', (request, client) => {
      const server = connect(Number(request.url?.split(':')[1]), '127.0.0.1');
      for (const socket of [client, server]) socket.on('error', () => {});
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      client.pipe(server).pipe(client);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void proxy.close());
    const env = { HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    const script: Script = {
      answer: (_, response) => response.end('proxied'),
      socket: (socket) => socket.send(Buffer.from('\x03{"status":"Success"}')),
    };
    // Only the proxy knows this name.
    const { connection } = await open(script, { token: 't' }, env, 'api.invalid');
    expect(await connection.send(read, signal)).toBe('proxied');
    const command = { namespace: 'n', pod: 'p', container: 'c', argv: ['true'], timeoutMs: 20_000 };
    expect((await execInPod(connection, command, signal)).exitCode).toBe(0);
  });
});

describe('a credential plugin', () => {
  const apiVersion = 'client.authentication.k8s.io/v1';
  const plugin = (code: string, more: object = {}) => ({
    exec: { apiVersion, command: process.execPath, args: ['-e', code], ...more },
  });
  const printsToken = (token: string) => `console.log(JSON.stringify({status: {token: ${token}}}))`;

  test('gets KUBERNETES_EXEC_INFO', async () => {
    const user = plugin(printsToken('process.env.KUBERNETES_EXEC_INFO'), {
      provideClusterInfo: true,
    });
    const { connection } = await open(
      { answer: (request, response) => response.end(request.headers.authorization?.slice(7)) },
      user,
    );
    expect(JSON.parse(await connection.send(read, signal))).toMatchObject({
      apiVersion,
      kind: 'ExecCredential',
      spec: { interactive: false, cluster: { server: connection.server } },
    });
  });

  test('is asked again after a 401, and its new token is kept', async () => {
    const tokens: unknown[] = [];
    const script: Script = {
      answer({ headers }, response) {
        tokens.push(headers.authorization);
        if (headers.authorization === tokens[0]) refuse(response, 401, 'Unauthorized', 'revoked');
        else response.end('ok');
      },
    };
    const { connection } = await open(script, plugin(printsToken('crypto.randomUUID()')));
    expect(await connection.send(read, signal)).toBe('ok');
    await connection.send(read, signal);
    expect(tokens).toEqual([tokens[0], tokens[1], tokens[1]]);
  });

  const echo: Script = { answer: ({ headers }, response) => response.end(headers.authorization) };

  function watchStderr() {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => void vi.restoreAllMocks());
    return () => write.mock.calls.map(([text]) => text).join('');
  }

  /** Its prompt is its process id, and SIGUSR2 stands for the user's login. */
  async function waitingLogin() {
    const shown = watchStderr();
    const deadlines = new Map<number, AbortController>();
    vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
      const deadline = new AbortController();
      deadlines.set(ms, deadline);
      return deadline.signal;
    });
    const code = `const wait = setTimeout(() => {}, 60000);
      process.on('SIGUSR2', () => { ${printsToken('"t"')}; clearTimeout(wait); });
      process.stderr.write('code ' + process.pid)`;
    const { connection } = await open(echo, plugin(code));
    const answer = connection.sendPersistently(read, signal).catch(String);
    await expect.poll(shown, { timeout: 20_000 }).toMatch(/^code \d+$/);
    return { connection, answer, deadlines, pid: Number(shown().slice(5)) };
  }
  const ended = (pid: number) =>
    vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow('ESRCH'), 20_000);

  test("shows its prompt, and the request's deadline starts after the login", async () => {
    const { answer, deadlines, pid } = await waitingLogin();
    expect([...deadlines.keys()]).toEqual([300_000]);
    process.kill(pid, 'SIGUSR2');
    expect(await answer).toBe('Bearer t');
    expect([...deadlines.keys()]).toEqual([300_000, 15_000]);
  });

  test('is killed and named at its own deadline', async () => {
    const { answer, deadlines, pid } = await waitingLogin();
    deadlines.get(300_000)?.abort();
    expect(await answer).toMatch(/credential plugin .* gave no credential in 300 s$/);
    await ended(pid);
  });

  test('ends with its connection', async () => {
    const { connection, answer, pid } = await waitingLogin();
    await connection.close();
    expect(await answer).toContain('is closed');
    await ended(pid);
  });

  test('starts once for all requests and connections, until its credential expires', async () => {
    const expiry = '2999-01-01T00:00:00Z';
    const { api } = await open(
      echo,
      plugin(printsToken(`crypto.randomUUID(), expirationTimestamp: "${expiry}"`)),
    );
    const token = async () => {
      const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null }, {});
      return connection.send(read, signal).finally(() => connection.close());
    };
    const [first, second] = await Promise.all([token(), token()]);
    expect([second, await token()]).toEqual([first, first]);
    const now = vi.spyOn(Date, 'now').mockReturnValue(Date.parse(expiry));
    onTestFinished(() => now.mockRestore());
    expect(await token()).not.toBe(first);
  });

  test('that fails is started again only later, and its output is made safe for a log', async () => {
    const shown = watchStderr();
    const now = vi.spyOn(Date, 'now').mockReturnValue(0);
    const { connection } = await open(
      echo,
      plugin('console.error("::error::password=hunter22"); process.exit(1)'),
    );
    for (const [atMs, starts] of [
      [0, 1],
      [1000, 1],
      [60_000, 2],
    ] as const) {
      now.mockReturnValue(atMs);
      await expect(connection.sendPersistently(read, signal)).rejects.toThrow('password=******');
      expect(shown()).toBe('| ::error::password=******\n'.repeat(starts));
    }
  });

  test('whose new token is refused too ends with the 401', async () => {
    const { api, connection } = await open(
      { answer: (_, response) => refuse(response, 401, 'Unauthorized', 'no') },
      plugin(printsToken('"t"')),
    );
    await expect(connection.sendPersistently(read, signal)).rejects.toThrow('HTTP 401');
    expect(api.seen).toHaveLength(2);
  });

  test.each([
    [
      'is missing',
      { exec: { apiVersion, command: '/no/such-plugin', installHint: 'Install\nit.' } },
      /^the credential plugin \/no\/such-plugin .* is not installed or not on PATH: Install it\.$/,
    ],
    ['fails', plugin('console.error("log in first"); process.exit(1)'), /failed: log in first$/],
    ['prints no JSON', plugin('console.log("secret")'), /u printed no valid ExecCredential$/],
  ])('that %s is named, and the API server is not blamed', async (_, user, message) => {
    const { connection } = await open({}, user);
    await expect(connection.send(read, signal)).rejects.toThrow(message);
  });
});
