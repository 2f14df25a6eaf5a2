import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { PassThrough, type Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import WebSocket from 'ws';
import { describeError } from '../../model/errors.ts';
import { firstWords } from '../../model/text/text-ends.ts';
import { beforeAbort, type KubeConnection } from './connection.ts';
import { apiError } from './errors.ts';

interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/** A local connection, and what it has sent. */
interface Client {
  readonly socket: Socket;
  readonly request: Readable;
}

/** A port on this host that leads to a port of a pod. */
export interface Forward extends AsyncDisposable {
  readonly host: string;
  readonly port: number;
}

/**
 * The channels of one forwarded port, given in the first byte of each frame. Each channel begins
 * with the port's number in two bytes.
 */
const channel = { data: 0, error: 1 } as const;
const protocol = 'v4.channel.k8s.io';
const greetingBytes = 2;

/**
 * Each tunnel costs the API server a TLS handshake and a connection to the kubelet. An open-loop
 * load opens a connection for every request that finds none idle, so without a limit a slow API
 * server would get more handshakes the slower it is.
 */
const maxHandshakes = 4;
const handshakeTimeoutMs = 30_000;
const failed = 'the port-forward failed';

/**
 * Listens on this host and passes every connection to the pod through the API server, as `kubectl
 * port-forward` does, for things that need no address of their own. A connection that cannot be
 * passed on is closed, and the client tries again. A function as `to` chooses the pod for each
 * connection. `onError` hears why a tunnel failed.
 */
export async function forwardPort(
  connection: KubeConnection,
  to: PodPort | (() => Promise<PodPort>),
  signal: AbortSignal,
  onError: (error: Error) => void = () => {},
): Promise<Forward & { isOpening(): boolean }> {
  const open = new Set<Socket>();
  const waiting: Client[] = [];
  let handshakes = 0;
  const openTunnels = () => {
    while (handshakes < maxHandshakes) {
      // Newest first: the client of the oldest is about to give up.
      const client = waiting.pop();
      if (client === undefined) return;
      if (client.socket.destroyed) continue;
      handshakes++;
      const fail = (error: Error) => {
        if (!client.socket.destroyed) onError(error);
        client.socket.destroy();
      };
      Promise.resolve(typeof to === 'function' ? to() : to)
        .then((pod) => passOn(connection, pod, client, signal, fail))
        // A login plugin's error may quote its output.
        .catch(() => fail(tunnelError('no pod or no credentials')))
        .finally(() => {
          handshakes--;
          openTunnels();
        });
    }
  };
  const server = createServer({ noDelay: true }, (socket) => {
    open.add(socket);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => open.delete(socket));
    // Read at once, or the close of a client that gave up would not be seen.
    const request = socket.pipe(new PassThrough());
    waiting.push({ socket, request });
    openTunnels();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return {
    host: '127.0.0.1',
    port: typeof address === 'object' && address ? address.port : 0,
    isOpening: () => handshakes > 0,
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Resolves when the tunnel is open or has failed. */
async function passOn(
  connection: KubeConnection,
  to: PodPort,
  { socket, request }: Client,
  signal: AbortSignal,
  fail: (error: Error) => void,
): Promise<void> {
  const options: WebSocket.ClientOptions = {};
  await beforeAbort(connection.config.applyToHTTPSOptions(options), signal);
  if (socket.destroyed) return;
  const remote = new WebSocket(forwardUrl(connection.server, to), protocol, {
    ...options,
    perMessageDeflate: false,
    handshakeTimeout: handshakeTimeoutMs,
  });
  const greeted = new Set<number>();
  socket.once('close', () => remote.terminate());
  remote.on('error', (error) => fail(tunnelError(describeError(error))));
  remote.on('unexpected-response', async (_, response) => {
    fail(apiError(failed, response.statusCode ?? 0, await text(response).catch(() => '')));
  });
  remote.on('close', () => socket.end());
  remote.on('open', () => {
    request.on('data', (data) => remote.send(Buffer.concat([Buffer.of(channel.data), data])));
  });
  remote.on('message', (message) => {
    const frame = message as Buffer;
    const from = frame[0] ?? channel.error;
    const data = frame.subarray(greeted.has(from) ? 1 : 1 + greetingBytes);
    greeted.add(from);
    if (data.length === 0) return;
    // Nobody listens on that port, or the pod is gone.
    if (from !== channel.data) return fail(tunnelError(String(data)));
    if (socket.write(data)) return;
    remote.pause();
    socket.once('drain', () => remote.resume());
  });
  await new Promise((resolve) => remote.once('open', resolve).once('close', resolve));
}

function tunnelError(reason: string): Error {
  return new Error(`${failed}: ${firstWords(reason.replace(/\s+/g, ' ').trim(), 1000)}`);
}

function forwardUrl(server: string, { namespace, pod, port }: PodPort): URL {
  const url = new URL(
    `${server}/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/portforward`,
  );
  url.protocol = url.protocol === 'http:' ? 'ws:' : 'wss:';
  url.searchParams.set('ports', String(port));
  return url;
}
