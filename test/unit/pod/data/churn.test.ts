import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { DataWorker } from '../../../../src/pod/data/data-worker.ts';
import { RespReader } from '../../../../src/redis/resp.ts';

/** Rewrites one block on a loopback server that has only these keys. */
async function churnWith(keys: readonly string[]) {
  const server = createServer((socket) => {
    const reader = new RespReader((command) => {
      const [, key = ''] = command as readonly string[];
      socket.write(keys.includes(key) ? '+OK\r\n' : '$-1\r\n');
    });
    socket.on('data', (bytes: Buffer) => reader.read(bytes)).on('error', () => {});
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return await new DataWorker({ password: null }).handle({
    action: 'churn',
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    seed: 1,
    blocks: [{ name: 'rkc:r:data:0', number: 0 }],
    version: 1,
  });
}

test('a rewrite is acknowledged when some keys are missing', async () => {
  expect((await churnWith(['{rkc:r:data:0}:5'])).error).toBeNull();
});

test('a rewrite is not acknowledged by an empty server', async () => {
  expect((await churnWith([])).error?.class).toBe('no-keys');
});
