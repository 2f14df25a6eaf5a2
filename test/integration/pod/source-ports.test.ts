import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { loginsOf } from '../../../src/pod/logins.ts';
import { pathOf } from '../../../src/pod/observer/client-path.ts';

/** Goal: no connection of a client can follow the conntrack entry of an earlier one. */

/** A server that resets each connection, so that no TIME_WAIT keeps the kernel from a port. */
async function startResetter() {
  const sourcePorts = [];
  const server = createServer((socket) => {
    sourcePorts.push(socket.remotePort);
    socket.on('error', () => {}).once('data', () => socket.resetAndDestroy());
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { sourcePorts, port: server.address().port };
}

async function tryOnce(address) {
  const path = pathOf({ address, key: 'rkc:r0:plain', stays: false }, { logins: loginsOf({}) });
  const [open] = await path.ways(false, new AbortController().signal);
  await open().catch(() => {});
}

test('a client uses no source port twice in 6,000 connections', async () => {
  const { sourcePorts, port } = await startResetter();
  for (let count = 0; count < 6000; count++) await tryOnce(`127.0.0.1:${port}`);
  expect(new Set(sourcePorts).size).toBe(6000);
});

test.each(['127.0.0.1', 'localhost'])('a client of %s skips a port that is taken', async (host) => {
  const { sourcePorts, port } = await startResetter();
  await tryOnce(`${host}:${port}`);
  const nextPort = sourcePorts[0] + 2;
  const listener = createServer().listen(nextPort);
  onTestFinished(() => void listener.close());
  // If another program has the port, it is taken all the same.
  await once(listener, 'listening').catch(() => {});

  await tryOnce(`${host}:${port}`);
  expect(sourcePorts).toHaveLength(2);
  expect(sourcePorts[1]).not.toBe(nextPort);
});
