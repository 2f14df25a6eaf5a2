import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { timeoutHeader } from '../../../src/model/application/probes/probe.ts';
import { listen } from '../../../src/pod/http.ts';
import { type ProbeRequest, type RequestResult, startProber } from '../../../src/pod/prober.ts';
import { tokenHeader } from '../../../src/pod/token.ts';

/** A prober whose probe 0 requests this app. Returns a function that calls the prober. */
async function proberOf(app: RequestListener, given: Partial<ProbeRequest> = {}) {
  const server = createServer(app);
  await listen(server, 0, '127.0.0.1');
  const { port } = server.address() as AddressInfo;
  const request: ProbeRequest = {
    host: '127.0.0.1',
    port,
    path: '/page',
    method: 'GET',
    headers: {},
    body: null,
    expect: null,
    timeoutMs: 20_000,
    ...given,
  };
  const env = {
    PORT: '0',
    RKC_TOKEN: 'token',
    RKC_PROBER_TOKEN: 'own',
    RKC_PROBE_0: JSON.stringify(request),
  };
  const prober = await startProber(env, '127.0.0.1');
  onTestFinished(async () => {
    server.closeAllConnections();
    server.close();
    await prober.stop(0, 0);
  });
  return (path: string, token = 'token', headers = {}): Promise<Response> =>
    fetch(`http://127.0.0.1:${prober.port}${path}`, {
      method: 'POST',
      headers: { ...tokenHeader(token), ...headers },
    });
}

async function tryOf(app: RequestListener, given?: Partial<ProbeRequest>): Promise<RequestResult> {
  const call = await proberOf(app, given);
  return (await (await call('/try/0')).json()) as RequestResult;
}

const endless =
  (status: number): RequestListener =>
  (_, response) => {
    const write = (): void => void response.write('x'.repeat(65_536), (error) => error || write());
    response.writeHead(status);
    write();
  };

test('it sends the method, headers and body, and never the token', async () => {
  const seen: unknown[] = [];
  const result = await tryOf(
    async (request, response) => {
      const { host, authorization } = request.headers;
      seen.push(request.method, request.url, host, authorization, await text(request));
      response.end();
    },
    { method: 'DELETE', headers: { host: 'web' }, body: 'é' },
  );
  expect(result).toEqual({ outcome: 'ok', status: 200 });
  expect(seen).toEqual(['DELETE', '/page', 'web', undefined, 'é']);
});

test('without the token, or for another probe, nothing is sent', async () => {
  let requests = 0;
  const call = await proberOf((_, response) => response.end(String(++requests)));
  expect((await call('/try/0', 'other')).status).toBe(401);
  expect((await call('/try/1')).status).toBe(404);
  expect(requests).toBe(0);
});

test('a redirect is a success and is not followed', async () => {
  const paths: unknown[] = [];
  const result = await tryOf((request, response) => {
    paths.push(request.url);
    response.writeHead(302, { location: '/elsewhere' }).end();
  });
  expect([result.outcome, paths]).toEqual(['ok', ['/page']]);
});

test("only the prober's own token chooses a pod", async () => {
  let requests = 0;
  const pod = createServer((_, response) => response.writeHead(201).end(String(++requests)));
  await listen(pod, 0, '127.0.0.1');
  onTestFinished(() => void pod.close());
  const call = await proberOf((_, response) => response.end());
  const path = `/try/0/127.0.0.1/${(pod.address() as AddressInfo).port}`;
  expect([(await call(path)).status, requests]).toEqual([401, 0]);
  expect(await (await call(path, 'own')).json()).toEqual({ outcome: 'ok', status: 201 });
});

test.each([
  ['https://ann:secret@shop.example/in?code=secret#secret', 'https://shop.example/in'],
  ['//ann:secret@shop.example/in', 'http://shop.example/in'],
  ['/in;jsessionid=secret', '/in'],
  ['?secret', 'the same path'],
])('a redirect to %s is shown as %s', async (location, shown) => {
  const app: RequestListener = (_, response) => response.writeHead(302, { location }).end(location);
  const result = await tryOf(app, { status: 200 });
  expect(result.reason).toBe(`status 302 (a redirect to ${shown}) instead of 200`);
  expect(JSON.stringify(result)).not.toContain('secret');
  expect((await tryOf(app, { status: 302 })).outcome).toBe('ok');
});

test('status 400 fails with its body, even if that has the expected text', async () => {
  const result = await tryOf((_, response) => response.writeHead(400).end('hi'), { expect: 'hi' });
  expect(result).toEqual({ outcome: 'failed', status: 400, reason: 'status 400', output: 'hi' });
});

test('the expected text is found across chunks, and missed where it is absent', async () => {
  const app: RequestListener = (_, response) => response.write('wel', () => response.end('come'));
  expect((await tryOf(app, { expect: 'welcome' })).outcome).toBe('ok');
  expect((await tryOf(app, { expect: 'bye' })).reason).toBe('status 200 without the expected text');
});

test('an endless body is judged by its start', async () => {
  expect((await tryOf(endless(200))).outcome).toBe('ok');
  const { outcome, output } = await tryOf(endless(500));
  expect([outcome, output?.length]).toEqual(['failed', 32 * 1024]);
});

test('a page that hangs times out, and one that is cut off fails', async () => {
  expect((await tryOf(() => {}, { timeoutMs: 100 })).outcome).toBe('timeout');
  const cut = await tryOf((request, response) => response.write('a', () => request.socket.end()));
  expect(cut).toMatchObject({ outcome: 'failed', reason: expect.stringContaining('closed') });
});

test.each([
  ['own', '150ms'],
  ['token', '100ms'],
])('only the run lengthens a timeout: %s waits %s', async (token, waited) => {
  const call = await proberOf(() => {}, { timeoutMs: 100 });
  const response = await call('/try/0', token, { [timeoutHeader]: '150' });
  expect(await response.json()).toMatchObject({ reason: `no answer within ${waited}` });
});
