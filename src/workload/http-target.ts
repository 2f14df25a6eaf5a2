import { type Dispatcher, Pool } from 'undici';
import { afterSockets } from '../platform/after-sockets.ts';
import { classifyFailure, type HttpAnswer, type HttpResponse } from './http-answer.ts';

/** The app behind its LoadBalancer. */
export interface HttpTarget {
  /** Sends one request and never repeats it; `end` is called exactly once. */
  hit(key: string, opId: string, end: (answer: HttpAnswer) => void): void;
  close(): Promise<void>;
}

export interface HttpRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** A workload's operations as HTTP. The target adds `x-op-id` to each request. */
export interface HttpProtocol {
  request(key: string): HttpRequest;
  answer(response: HttpResponse, body: Buffer): HttpAnswer;
  /** The request that follows a response after so many redirects; null when it is the answer. */
  redirect?(sent: HttpRequest, response: HttpResponse, redirects: number): HttpRequest | null;
}

interface HttpTargetOptions {
  readonly origin: string;
  readonly timeoutMs: number;
  readonly protocol: HttpProtocol;
}

/**
 * Enough for every request of a second to have its own connection at the usual rates, so that a
 * slow request never delays the next. Without this limit, a stall at thousands of requests a
 * second would open as many connections at once and overload the generator.
 */
const maxConnections = 1024;

/**
 * Uses undici's lowest interface without a promise and a stream for each request, which takes less
 * CPU time than `pool.request`.
 */
export function openHttpTarget(options: HttpTargetOptions): HttpTarget {
  const pool = new Pool(options.origin, {
    connections: maxConnections,
    pipelining: 1,
    keepAliveTimeout: 10_000,
    connect: { timeout: options.timeoutMs },
    headersTimeout: 0,
    bodyTimeout: 0,
  });
  return {
    hit(key, opId, end) {
      const { method, path, headers } = options.protocol.request(key);
      new Hit(options, end, pool).send({ method, path, headers: { ...headers, 'x-op-id': opId } });
    },
    close: () => pool.destroy(),
  };
}

type Headers = HttpResponse['headers'];

class RequestTimeout extends Error {
  readonly code: 'timeout' | 'connect-timeout';
  constructor(code: RequestTimeout['code']) {
    super(code);
    this.code = code;
  }
}

/** One request, with its redirects. Its time includes the wait for a connection. */
class Hit implements Dispatcher.DispatchHandler {
  readonly #options: HttpTargetOptions;
  readonly #pool: Pool;
  #sent: HttpRequest | null = null;
  #redirects = 0;
  #end: ((answer: HttpAnswer) => void) | null;
  readonly #timer: NodeJS.Timeout;
  #controller: Dispatcher.DispatchController | null = null;
  #isLate = false;
  #status = 0;
  #headers: Headers = {};
  #body: Buffer[] = [];

  constructor(options: HttpTargetOptions, end: (answer: HttpAnswer) => void, pool: Pool) {
    this.#options = options;
    this.#pool = pool;
    this.#end = end;
    this.#timer = setTimeout(expire, options.timeoutMs, this);
  }

  send(request: HttpRequest): void {
    this.#sent = request;
    this.#body = [];
    this.#pool.dispatch(request.method === 'POST' ? { ...request, body: '' } : request, this);
  }

  /**
   * An answer that arrived in time and was not read yet still counts. Otherwise every request of a
   * late generator would fail and need a new connection, which would make it even later.
   */
  expire(): void {
    this.#isLate = true;
    afterSockets(giveUp, this);
  }

  /** If it has no connection yet, it was never sent and will not be. */
  giveUp(): void {
    if (this.#end === null) return;
    const timeout = new RequestTimeout(this.#controller ? 'timeout' : 'connect-timeout');
    this.#finish(classifyFailure(timeout));
    this.#controller?.abort(timeout);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    // Thrown and not aborted, because that would close the connection, which the next request can
    // use.
    if (this.#isLate) throw new RequestTimeout('connect-timeout');
  }

  onResponseStart(_: Dispatcher.DispatchController, status: number, headers: Headers): void {
    this.#status = status;
    this.#headers = headers;
  }

  onResponseData(_: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#body.push(chunk);
  }

  onResponseEnd(): void {
    const { protocol } = this.#options;
    const response = { status: this.#status, headers: this.#headers };
    const next =
      this.#sent && this.#end && protocol.redirect?.(this.#sent, response, this.#redirects);
    if (next) {
      this.#redirects++;
      this.send(next);
    } else this.#finish(protocol.answer(response, Buffer.concat(this.#body)));
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    this.#finish(classifyFailure(error));
  }

  #finish(answer: HttpAnswer): void {
    clearTimeout(this.#timer);
    const end = this.#end;
    this.#end = null;
    // The request that was redirected may have been applied, whatever the later error.
    const isUnknown = this.#redirects > 0 && answer.outcome === 'rejected';
    end?.(isUnknown ? { ...answer, outcome: 'indeterminate' } : answer);
  }
}

function expire(hit: Hit): void {
  hit.expire();
}

function giveUp(hit: Hit): void {
  hit.giveUp();
}
