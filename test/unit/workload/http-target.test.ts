import { createServer, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { afterEach, describe, expect, test } from 'vitest';
import { openNodeTarget } from '../../../src/generator/node-target.ts';
import { ownPattern } from '../../../src/workload/hit-counter.ts';
import { classifyAnswer, type HttpAnswer } from '../../../src/workload/http-answer.ts';
import { readPageNumber } from '../../../src/workload/http-counter/page/page-number.ts';
import { pageProtocol } from '../../../src/workload/http-counter/page/page-request.ts';
import { openHttpTarget } from '../../../src/workload/undici-target.ts';

/** Goal: every way a request can end gets its outcome. Method: real servers on loopback that fail so. */
const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

async function listening(server: Server | ReturnType<typeof createTcpServer>): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closers.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

describe('an answer without our headers', () => {
  const classify = (status: number, body: string) =>
    classifyAnswer({ status, headers: {} }, readPageNumber(body, /(\d[\d,]*) visits/));
  test('2xx with a number is ok', () => {
    expect(classify(200, '1,234 visits')).toMatchObject({ outcome: 'ok', value: 1234 });
  });
  test('2xx without a number is not an acknowledgement', () => {
    expect(classify(200, 'sorry, try again')).toMatchObject({
      outcome: 'indeterminate',
      error: 'no-number',
    });
  });
  test('4xx is rejected, 5xx is not known', () => {
    expect(classify(404, '')).toMatchObject({ outcome: 'rejected', error: 'http-404' });
    expect(classify(502, '')).toMatchObject({ outcome: 'indeterminate', error: 'http-502' });
  });
  test('503 that names a time to come back says so', () => {
    const error = (headers: Readonly<Record<string, string>>) =>
      classifyAnswer({ status: 503, headers }, null).error;
    expect(error({})).toBe('http-503');
    expect(error({ 'retry-after': '1' })).toBe('http-503-retry-after');
  });
});

test('our app may say that an answer of any status was rejected', () => {
  const answer = classifyAnswer(
    { status: 503, headers: { 'x-outcome': 'rejected', 'x-error': 'CLUSTERDOWN' } },
    null,
  );
  expect(answer).toMatchObject({ outcome: 'rejected', error: 'CLUSTERDOWN', value: null });
});

describe.each([
  ['undici, in the run', openHttpTarget],
  ['node:http, in a generator pod', openNodeTarget],
])('over %s', (_name, openTarget) => {
  async function hitOnce(port: number, timeoutMs = 4000): Promise<HttpAnswer> {
    const origin = `http://127.0.0.1:${port}`;
    const protocol = pageProtocol({ origin, pattern: ownPattern, path: '/', headers: {} });
    const target = openTarget({ origin, timeoutMs, protocol });
    closers.push(() => void target.close());
    return new Promise((resolve) => target.hit('hits', 'a:1', resolve));
  }

  describe('what becomes of a request', () => {
    test.each<[string, (body: string) => Buffer]>([
      ['gzip', gzipSync],
      ['deflate', deflateSync],
      ['br', brotliCompressSync],
    ])(
      'reads a page that comes as %s although that encoding was not requested',
      async (encoding, encode) => {
        const server = createServer((request, response) => {
          expect(request.headers['accept-encoding']).toBeUndefined();
          response.setHeader('content-encoding', encoding);
          response.end(encode('I have been hit 7 times since deployment.\n'));
        });
        expect(await hitOnce(await listening(server))).toMatchObject({ outcome: 'ok', value: 7 });
      },
    );
    test('one that says gzip and is none has no number that could be believed', async () => {
      const server = createServer((_, response) => {
        response.setHeader('content-encoding', 'gzip');
        response.end(gzipSync('I have been hit 7 times since deployment.\n').subarray(0, 20));
      });
      const answer = await hitOnce(await listening(server));
      expect(answer).toMatchObject({ outcome: 'indeterminate', error: 'no-number' });
    });
    test('a closed port: rejected, it was never sent', async () => {
      const server = createTcpServer();
      const port = await listening(server);
      await new Promise((resolve) => server.close(resolve));
      expect(await hitOnce(port)).toMatchObject({ outcome: 'rejected', error: 'ECONNREFUSED' });
    });
    test('the connection breaks after the request: indeterminate', async () => {
      const port = await listening(
        createTcpServer((socket) => socket.once('data', () => socket.resetAndDestroy())),
      );
      const answer = await hitOnce(port);
      expect(answer.outcome).toBe('indeterminate');
      expect(answer.error).not.toBeNull();
    });
    test('no answer in time: indeterminate', async () => {
      const port = await listening(
        createTcpServer((socket) => void closers.push(() => socket.destroy())),
      );
      expect(await hitOnce(port, 100)).toMatchObject({
        outcome: 'indeterminate',
        error: 'timeout',
      });
    });
    test('an answer that ends in the middle: indeterminate', async () => {
      const port = await listening(
        createTcpServer((socket) =>
          socket.once('data', () =>
            socket.end('HTTP/1.1 200 OK\r\ncontent-length: 90\r\n\r\nI have been hit 7'),
          ),
        ),
      );
      expect((await hitOnce(port)).outcome).toBe('indeterminate');
    });
    test('the page: ok with its number, the op id sent once', async () => {
      const seen: unknown[] = [];
      const port = await listening(
        createServer((request, response) => {
          seen.push(request.headers['x-op-id'], request.url);
          response.setHeader('x-outcome', 'ok').setHeader('x-node', 'abc@10.0.0.1:6379');
          response.end('I have been hit 41 times since deployment.\n');
        }),
      );
      expect(await hitOnce(port)).toEqual({
        outcome: 'ok',
        value: 41,
        error: null,
        node: 'abc@10.0.0.1:6379',
      });
      expect(seen).toEqual(['a:1', '/']);
    });
  });

  describe('a page that counts on POST', () => {
    /** A form, and the page that its answer leads to. */
    async function vote(page: (response: ServerResponse) => void): Promise<HttpAnswer> {
      const port = await listening(
        createServer((request, response) => {
          if (request.method === 'GET') return page(response);
          response.writeHead(303, { location: '/result' }).end();
        }),
      );
      const origin = `http://127.0.0.1:${port}`;
      const pattern = /(\d+) votes/;
      const target = openTarget({
        origin,
        timeoutMs: 2000,
        protocol: pageProtocol({ origin, pattern, path: 'POST /vote', headers: {} }),
      });
      closers.push(() => void target.close());
      return new Promise((resolve) => target.hit('votes', 'a:1', resolve));
    }
    test('shows its number where the answer leads', async () => {
      const answer = await vote((response) => response.end('7 votes'));
      expect(answer).toMatchObject({ outcome: 'ok', value: 7 });
    });
    test('was counted, whatever the page after it says', async () => {
      const answer = await vote((response) => response.writeHead(404).end());
      expect(answer).toMatchObject({ outcome: 'indeterminate', error: 'http-404' });
    });
  });

  test('follows redirects until the cookie comes back, with no cookie kept between requests', async () => {
    let visits = 0;
    const cookies: (string | undefined)[] = [];
    const port = await listening(
      createServer(({ headers: { cookie } }, response) => {
        cookies.push(cookie);
        const set = ['a=1; Path=/', 'sid=x; HttpOnly'];
        if (cookie !== 'a=1; sid=x') response.writeHead(302, { location: '/', 'set-cookie': set });
        response.end(`I have been hit ${cookie ? ++visits : 0} times since deployment.`);
      }),
    );
    expect(await hitOnce(port)).toMatchObject({ outcome: 'ok', value: 1 });
    expect(await hitOnce(port)).toMatchObject({ outcome: 'ok', value: 2 });
    expect(cookies).toEqual([undefined, 'a=1; sid=x', undefined, 'a=1; sid=x']);
  });

  test('a page that leads round for ever is not known to have counted', async () => {
    const port = await listening(
      createServer((_, response) => response.writeHead(302, { location: '/' }).end()),
    );
    expect(await hitOnce(port)).toMatchObject({ outcome: 'indeterminate', error: 'http-302' });
  });
});
