import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import type { KubeConnection } from '../../../../src/kube/client/connection.ts';
import { forwardPort } from '../../../../src/kube/client/forward.ts';

/** An API server that answers handshakes only when told to, and then echoes. */
async function slowApiServer() {
  const sockets = new WebSocketServer({ noServer: true });
  const pending: (() => void)[] = [];
  const server = createServer().on('upgrade', (request, socket, head) => {
    pending.push(() =>
      sockets.handleUpgrade(request, socket, head, (tunnel) => {
        tunnel.send(Buffer.of(0, 80, 0));
        tunnel.on('message', (frame) => tunnel.send(frame));
      }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const connection = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    config: { applyToHTTPSOptions: async () => {} },
  } as unknown as KubeConnection;
  return { connection, pending };
}

test('a slow API server gets four handshakes at a time, the newest client first', async () => {
  const { connection, pending } = await slowApiServer();
  let begun = 0;
  const pod = async () => {
    begun++;
    return { namespace: 'shop', pod: 'web-0', port: 80 };
  };
  await using forward = await forwardPort(connection, pod, AbortSignal.timeout(60_000));
  const client = async (text: string) => {
    const socket = connect(forward.port, forward.host).setEncoding('utf8');
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    socket.write(text);
    return socket;
  };
  for (let count = 0; count < 4; count++) await client('early');
  await expect.poll(() => pending.length).toBe(4);
  const newest = await client('older').then(() => client('newest'));
  // The server closes its side once it has seen this client give up, and so has accepted the others.
  await once((await client('gave up')).end().resume(), 'close');
  expect(begun).toBe(4);

  pending[0]?.();
  await expect.poll(() => pending.length).toBe(5);
  pending[4]?.();
  expect(await once(newest, 'data')).toEqual(['newest']);
  await expect.poll(() => pending.length).toBe(6);
  for (const at of [1, 2, 3, 5]) pending[at]?.();
});
