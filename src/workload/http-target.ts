import { afterSockets } from '../platform/after-sockets.ts';
import { classifyFailure, type HttpAnswer, type HttpResponse } from './http-answer.ts';

/** The app behind its Service. */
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
  readonly spec: ProtocolSpec;
  request(key: string): HttpRequest;
  answer(response: HttpResponse, body: Buffer): HttpAnswer;
  /** The request that follows a response after so many redirects; null when it is the answer. */
  redirect?(sent: HttpRequest, response: HttpResponse, redirects: number): HttpRequest | null;
}

/** A protocol as JSON, from which a generator pod builds the same one (protocols.ts). */
export type ProtocolSpec = { readonly headers: HttpRequest['headers'] } & (
  | { readonly kind: 'hit-counter' | 'jobs' }
  | {
      readonly kind: 'page';
      readonly path: string;
      readonly pattern: string;
      readonly isUserPattern: boolean;
      readonly namesServer: boolean;
    }
);

/** The same protocol with a connection for each request, so that every pod of a Service gets some. */
export function withoutKeepAlive(protocol: HttpProtocol): HttpProtocol {
  const closing = <T extends Pick<HttpRequest, 'headers'>>(one: T): T => ({
    ...one,
    headers: { ...one.headers, connection: 'close' },
  });
  return {
    ...protocol,
    spec: closing(protocol.spec),
    request: (key) => closing(protocol.request(key)),
  };
}

export interface HttpTargetOptions {
  readonly origin: string;
  readonly timeoutMs: number;
  readonly protocol: HttpProtocol;
}

/**
 * Enough for every request of a second to have its own connection at the usual rates, so that a
 * slow request never delays the next. Without this limit, a stall at thousands of requests a
 * second would open as many connections at once and overload the generator.
 */
export const maxConnections = 1024;
/** An idle connection is closed after this long. */
export const keepAliveMs = 10_000;

/** The connections to the app: undici's pool in the run, and node:http in a generator pod. */
export interface Transport {
  dispatch(request: HttpRequest & { readonly body?: string }, handler: Exchange): void;
  destroy(): Promise<void>;
}

/** What a transport reports of one request; the methods are those of undici's dispatch handler. */
export interface Exchange {
  /** Whether its time is up, so that it needs no connection any more. */
  readonly isLate: boolean;
  /** It is connected and about to be sent, unless this throws. */
  onRequestStart(controller: Controller): void;
  onResponseStart(controller: Controller, status: number, headers: Headers): void;
  onResponseData(controller: Controller, chunk: Buffer): void;
  onResponseEnd(): void;
  onResponseError(controller: Controller | null, error: Error): void;
}

interface Controller {
  abort(reason: Error): void;
}

/** Timeouts, redirects and outcomes, which are the same over every transport. */
export function httpTarget(pool: Transport, options: HttpTargetOptions): HttpTarget {
  return {
    hit(key, opId, end) {
      const { method, path, headers } = options.protocol.request(key);
      new Hit(options, end, pool).send({ method, path, headers: { ...headers, 'x-op-id': opId } });
    },
    close: () => pool.destroy(),
  };
}

type Headers = HttpResponse['headers'];

export class RequestTimeout extends Error {
  readonly code: 'timeout' | 'connect-timeout';
  constructor(code: RequestTimeout['code']) {
    super(code);
    this.code = code;
  }
}

/** One request, with its redirects. Its time includes the wait for a connection. */
class Hit implements Exchange {
  readonly #options: HttpTargetOptions;
  readonly #pool: Transport;
  #sent: HttpRequest | null = null;
  #redirects = 0;
  #end: ((answer: HttpAnswer) => void) | null;
  readonly #timer: NodeJS.Timeout;
  #controller: Controller | null = null;
  isLate = false;
  #status = 0;
  #headers: Headers = {};
  #body: Buffer[] = [];

  constructor(options: HttpTargetOptions, end: (answer: HttpAnswer) => void, pool: Transport) {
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
    this.isLate = true;
    afterSockets(giveUp, this);
  }

  /** If it has no connection yet, it was never sent and will not be. */
  giveUp(): void {
    if (this.#end === null) return;
    const timeout = new RequestTimeout(this.#controller ? 'timeout' : 'connect-timeout');
    this.#finish(classifyFailure(timeout));
    this.#controller?.abort(timeout);
  }

  onRequestStart(controller: Controller): void {
    this.#controller = controller;
    // Thrown and not aborted, because that would close the connection, which the next request can
    // use.
    if (this.isLate) throw new RequestTimeout('connect-timeout');
  }

  onResponseStart(_: Controller, status: number, headers: Headers): void {
    this.#status = status;
    this.#headers = headers;
  }

  onResponseData(_: Controller, chunk: Buffer): void {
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

  onResponseError(_: Controller | null, error: Error): void {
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
