import { once } from 'node:events';
import { createServer } from 'node:http';
import { Agent } from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { fetchWhole } from '../../../src/platform/program-download.ts';

async function download(statuses, retryAfter, signal = new AbortController().signal) {
  let requests = 0;
  const server = createServer((_, response) => {
    response.writeHead(statuses[requests++] ?? 200, retryAfter && { 'retry-after': retryAfter });
    response.end('file');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const agent = new Agent();
  onTestFinished(async () => {
    await agent.destroy();
    server.close();
  });
  const url = `http://127.0.0.1:${server.address().port}`;
  return { text: await fetchWhole(url, agent, signal).then(String, String), requests };
}

test.each([
  [[429, 503], '0', 'file', 3],
  [[502], undefined, 'file', 2],
  [[500, 500, 500, 500, 500], '0', 'HTTP 500', 5],
  [[429], '3600', 'HTTP 429', 1],
  [[403], '0', 'HTTP 403', 1],
])('the answers %j with Retry-After %s end in %s', async (statuses, after, text, requests) => {
  expect(await download(statuses, after)).toEqual({
    text: expect.stringContaining(text),
    requests,
  });
});

test('the deadline ends the wait for a retry', async () => {
  expect((await download([503], '60', AbortSignal.timeout(200))).text).toMatch(/abort/i);
});
