import { once } from 'node:events';
import { createSecureServer, type Http2ServerResponse } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import { issueServingCertificate } from '../../../../src/platform/certificates.ts';
import { folderOf } from '../manifest-files.ts';

/**
 * Goal: a connection that died silently costs one request, and a slow request costs no other.
 * Method: an API server with HTTP/2, behind a relay that can stop forwarding without closing.
 */
const signal = new AbortController().signal;
const get = (path: string, timeoutMs = 10_000) =>
  ({ method: 'GET', path, what: `read ${path}`, timeoutMs }) as const;

async function openApi() {
  const { ca, certificate, key } = issueServingCertificate(['api'], ['127.0.0.1'], {
    authority: 'test',
  });
  const held = Promise.withResolvers<Http2ServerResponse>();
  const api = createSecureServer({ cert: certificate, key }, (request, response) => {
    if (request.url === '/held') held.resolve(response);
    else if (request.url !== '/hangs') response.end('ok');
  });
  const links: (readonly [near: Socket, far: Socket])[] = [];
  const relay = createServer((near) => {
    const far = connect((api.address() as AddressInfo).port, '127.0.0.1');
    for (const socket of [near, far]) socket.on('error', () => {});
    near.pipe(far).pipe(near);
    links.push([near, far]);
  });
  await Promise.all([api, relay].map((one) => once(one.listen(0, '127.0.0.1'), 'listening')));
  const server = `https://127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const folder = await folderOf({
    config: JSON.stringify({
      'current-context': 'c',
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
      clusters: [{ name: 'c', cluster: { server, 'certificate-authority-data': btoa(ca) } }],
      users: [{ name: 'u', user: { token: 'token' } }],
    }),
  });
  const connection = await connectKube({ kubeconfig: join(folder, 'config'), context: null }, {});
  onTestFinished(async () => {
    await connection.close();
    for (const socket of links.flat()) socket.destroy();
    for (const one of [api, relay]) one.close();
  });
  expect(await connection.send(get('/'), signal)).toBe('ok');
  const drop = () => {
    for (const socket of links.flat()) socket.unpipe().resume();
  };
  return { connection, links, drop, held: held.promise };
}

test('requests that are answered share one connection', async () => {
  const { connection, links } = await openApi();
  expect(await connection.send(get('/'), signal)).toBe('ok');
  expect(links).toHaveLength(1);
});

test.each([
  ['its own deadline', 100, () => signal],
  ["its caller's deadline", 10_000, () => AbortSignal.timeout(100)],
])('after a request has met %s, the next opens a connection', async (_, timeoutMs, signalOf) => {
  const { connection, links, drop } = await openApi();
  drop();
  await expect(connection.send(get('/', timeoutMs), signalOf())).rejects.toThrow(/time/);
  expect(await connection.send(get('/'), signal)).toBe('ok');
  expect(links).toHaveLength(2);
  await expect.poll(() => links[0]?.[0].destroyed, { timeout: 10_000 }).toBe(true);
});

test("a request in flight outlives another one's timeout", async () => {
  const { connection, held } = await openApi();
  const inFlight = connection.send(get('/held'), signal);
  const response = await held;
  response.write('first, ');
  await expect(connection.send(get('/hangs', 100), signal)).rejects.toThrow(/timed out/);
  expect(await connection.send(get('/'), signal)).toBe('ok');
  response.end('last');
  expect(await inFlight).toBe('first, last');
});

test('closing also ends a request on a connection that was replaced', async () => {
  const { connection, held } = await openApi();
  const inFlight = connection.send(get('/held'), signal).catch((error: Error) => error.message);
  await held;
  await expect(connection.send(get('/hangs', 100), signal)).rejects.toThrow(/timed out/);
  await connection.close();
  expect(await inFlight).toMatch(/is closed$/);
});
