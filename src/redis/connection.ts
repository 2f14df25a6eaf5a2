import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterSockets } from '../platform/after-sockets.ts';
import { type Address, formatAddress } from './address.ts';
import { closedError, NotSentError, timeoutError } from './outcome.ts';
import { encodeCommands, type Reply, RespReader } from './resp.ts';
import type { TlsIdentity } from './tls.ts';

export type { Reply } from './resp.ts';

export interface ConnectionOptions {
  readonly address: Address;
  /** Null when no AUTH should be sent. */
  readonly password: string | null;
  /** Tried when the server rejects `password`: during an upgrade a server may have either. */
  readonly nextPassword?: string;
  /**
   * The ACL user; null or left out for `default`, for which AUTH has its form from before Redis 6.
   */
  readonly username?: string | null;
  /** The login is that of other servers. One that does not know it, and lets everybody in, is fine. */
  readonly borrowed?: boolean;
  /** Null or left out for a connection without TLS. */
  readonly tls?: TlsIdentity | null;
  /** Left out to let the kernel choose the source port. */
  readonly localPort?: number;
  readonly connectTimeoutMs: number;
  readonly commandTimeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Commands that were sent together and wait for their replies. */
interface Batch {
  readonly replies: Reply[];
  readonly size: number;
  /** Null once the sender has its answer. Later replies are still read in order, and dropped. */
  end: ((replies: readonly Reply[]) => void) | null;
  timer: NodeJS.Timeout | undefined;
}

const keepAliveMs = 30_000;
/** All replies except large ledgers fit into this many bytes. */
const readBytes = 32 * 1024;

/**
 * One TCP connection to one server. It never reconnects, resends, queues or retries, so each
 * command is executed at most once. After an error, close it and open a new one.
 *
 * We speak the Redis protocol ourselves because client libraries are made to hide failures: with
 * their defaults, an INCR whose answer is lost is executed up to four times. A library also took a
 * third of the CPU time of the observer and the hit-counter.
 */
export class Connection {
  readonly address: Address;
  readonly #socket: Socket;
  readonly #opensBy: 'connect' | 'secureConnect';
  readonly #commandTimeoutMs: number;
  readonly #batches: Batch[] = [];
  readonly #onClose: ((error: Error | null) => void)[] = [];
  #onPush: ((reply: Reply) => void) | null = null;
  #remoteAddress = '';
  #state: 'connecting' | 'ready' | 'ended' = 'connecting';
  #pending = 0;
  #closing = false;
  #lastError: Error | null = null;

  /** Use openConnection, which also connects and logs in. */
  constructor({ address, localPort, commandTimeoutMs, tls = null }: ConnectionOptions) {
    this.address = address;
    this.#commandTimeoutMs = commandTimeoutMs;
    const reader = new RespReader((reply) => this.#receive(reply));
    const read = (bytes: Buffer) => {
      try {
        reader.read(bytes);
      } catch (error) {
        const notResp = error instanceof Error ? error : new Error(String(error));
        this.#endAll(notResp);
        socket.destroy(notResp);
      }
    };
    this.#opensBy = tls ? 'secureConnect' : 'connect';
    const ends = { host: address.host, port: address.port, localPort };
    const socket = tls ? openTls(ends, tls, read) : openPlain(ends, read);
    this.#socket = socket;
    socket.on(this.#opensBy, () => {
      const { remoteAddress: host = address.host, remotePort: port = address.port } = socket;
      this.#remoteAddress = formatAddress({ host, port });
      this.#state = 'ready';
    });
    socket.on('error', (error) => {
      this.#lastError ??= error;
    });
    socket.on('end', () => {
      this.#state = 'ended'; // the server takes nothing more
      socket.destroy();
    });
    socket.on('close', () => this.#closed());
  }

  /**
   * The other end of the socket as `IP:PORT`. It differs from `address` behind a name or a virtual
   * IP.
   */
  get remoteAddress(): string {
    return this.#remoteAddress;
  }

  get isReady(): boolean {
    return this.#state === 'ready' && !this.#closing && this.#socket.writable;
  }

  /**
   * Calls `listener` once, when the connection is gone, with the socket's error or null for an EOF.
   */
  onClose(listener: (error: Error | null) => void): void {
    if (this.#socket.closed) listener(this.#lastError);
    else this.#onClose.push(listener);
  }

  /** Calls `listener` with what arrives while no command is waiting: a subscription's messages. */
  onPush(listener: (reply: Reply) => void): void {
    this.#onPush = listener;
  }

  /**
   * Resolves when the connection is established.
   * @throws the system's error; a timeout is ETIMEDOUT
   */
  opened(timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const giveUp = () => {
        if (this.#state === 'connecting') this.#socket.destroy(connectTimeout());
      };
      const timer = setTimeout(afterSockets, timeoutMs, giveUp);
      this.#socket.once(this.#opensBy, () => {
        clearTimeout(timer);
        resolve();
      });
      this.onClose((error) => {
        clearTimeout(timer);
        reject(error ?? closedError(null));
      });
    });
  }

  /**
   * Sends one command.
   * @throws NotSentError when it was not sent; the server's error reply; or the connection's error,
   * and then nobody knows whether it was executed. `classify` tells them apart.
   */
  async send(argv: readonly string[]): Promise<unknown> {
    const [reply] = await this.pipeline([argv]);
    if (reply instanceof Error) throw reply;
    return reply;
  }

  /**
   * Sends several commands together and returns their replies in order; a failed one has its error
   * in its place.
   * @throws NotSentError when nothing was sent
   */
  pipeline(argvs: readonly (readonly string[])[]): Promise<readonly Reply[]> {
    return this.pipelineEncoded(encodeCommands(argvs), argvs.length);
  }

  /** Like `pipeline`, for `size` commands that are already RESP. */
  async pipelineEncoded(commands: string | Buffer, size: number): Promise<readonly Reply[]> {
    if (!this.isReady) throw this.#notSent();
    if (size === 0) return [];
    this.#pending++;
    try {
      return await new Promise<readonly Reply[]>((resolve) => {
        const batch: Batch = { replies: [], size, end: resolve, timer: undefined };
        batch.timer = setTimeout(afterSockets, this.#commandTimeoutMs, expire, batch);
        this.#batches.push(batch);
        this.#socket.write(commands);
      });
    } finally {
      this.#pending--;
      if (this.#closing && this.#pending === 0) this.close();
    }
  }

  /** Closes at once. Commands without a reply fail as `closed`. */
  close(): void {
    this.#closing = true;
    this.#socket.destroy();
  }

  /** Accepts no more commands and closes when every sent one has its reply or has timed out. */
  closeWhenIdle(): void {
    this.#closing = true;
    if (this.#pending === 0) this.close();
  }

  #receive(reply: Reply): void {
    const [batch] = this.#batches;
    if (!batch) {
      // Said before anything was asked: why it hangs up on us, in a moment (protected mode, maxclients).
      if (reply instanceof Error) this.#lastError ??= reply;
      else this.#onPush?.(reply);
      return;
    }
    batch.replies.push(reply);
    if (batch.replies.length < batch.size) return;
    this.#batches.shift();
    finish(batch, null);
  }

  #closed(): void {
    this.#state = 'ended';
    this.#endAll(closedError(this.#lastError));
    for (const listener of this.#onClose.splice(0)) listener(this.#lastError);
  }

  #endAll(error: Error): void {
    for (const batch of this.#batches.splice(0)) finish(batch, error);
  }

  #notSent(): NotSentError {
    return new NotSentError(
      `not sent: the connection to ${formatAddress(this.address)} is ${this.#closing ? 'closing' : this.#state}`,
      this.#lastError ? { cause: this.#lastError } : undefined,
    );
  }
}

type SocketEnds = Address & { readonly localPort: number | undefined };

function openPlain(ends: SocketEnds, read: (bytes: Buffer) => void): Socket {
  return connect({
    ...ends,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: keepAliveMs,
    // One buffer for all incoming data, without a stream in between.
    onread: {
      buffer: Buffer.allocUnsafeSlow(readBytes),
      callback: (bytes, buffer) => {
        read(Buffer.from(buffer.buffer, buffer.byteOffset, bytes));
        return true;
      },
    },
  });
}

/**
 * Checks the certificate's chain but not its name, as the servers do by default, because pods
 * are reached by addresses that no certificate contains.
 */
function openTls(
  ends: SocketEnds,
  { context }: TlsIdentity,
  read: (bytes: Buffer) => void,
): Socket {
  const secureContext = context;
  const socket = connectTls({ ...ends, secureContext, checkServerIdentity: () => undefined });
  socket.setNoDelay(true);
  socket.setKeepAlive(true, keepAliveMs);
  socket.on('data', read);
  return socket;
}

/** Ends a batch; replies that have not arrived by then are missing. */
function finish(batch: Batch, error: Error | null): void {
  clearTimeout(batch.timer);
  const { end, replies, size } = batch;
  batch.end = null;
  if (error === null) end?.(replies);
  else end?.([...replies, ...Array.from({ length: size - replies.length }, () => error)]);
}

function expire(batch: Batch): void {
  finish(batch, timeoutError());
}

function connectTimeout(): Error {
  return Object.assign(new Error('connect ETIMEDOUT'), { code: 'ETIMEDOUT', syscall: 'connect' });
}
