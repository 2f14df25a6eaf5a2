import { type Dispatcher, Pool } from 'undici';
import { afterSockets } from '../platform/after-sockets.ts';
import { classifyAnswer, classifyFailure, type HttpAnswer } from './http-answer.ts';
import { cookiesAfter, mostRedirects, nextPath, pageRequest } from './page-request.ts';
import { pageText } from './page-text.ts';

/** The app behind its LoadBalancer. */
export interface HttpTarget {
  /** Sends one request and never repeats it; `end` is called exactly once. */
  hit(key: string, opId: string, end: (answer: HttpAnswer) => void): void;
  close(): Promise<void>;
}

interface HttpTargetOptions {
  readonly origin: string;
  readonly timeoutMs: number;
  /** Finds the counter's value on the page: its first group, or the whole match. */
  readonly pattern: RegExp;
  /**
   * The page of a key: its path, or `POST /PATH`. Our own app has `/` for `hits` and `/?key=K` for
   * other keys.
   */
  readonly pathOf: (key: string) => string;
  /** What the app wants to see in each request, such as its own `host`. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The text on the page according to docs/design/contract.md. */
export const ownPattern = /I have been hit (\d+) times since deployment\./;
export const ownPath = (key: string) => (key === 'hits' ? '/' : `/?key=${encodeURIComponent(key)}`);

/**
 * Enough for every request of a second to have its own connection at the usual rates, so that a
 * slow request never delays the next. Without this limit, a standstill at thousands of requests a
 * second would open as many connections at once and overload the generator.
 */
const mostConnections = 1024;

/**
 * Uses undici's lowest interface without a promise and a stream for each request, which takes less
 * CPU time than `pool.request`.
 */
export function openHttpTarget(options: HttpTargetOptions): HttpTarget {
  const pool = new Pool(options.origin, {
    connections: mostConnections,
    pipelining: 1,
    keepAliveTimeout: 10_000,
    connect: { timeout: options.timeoutMs },
    headersTimeout: 0,
    bodyTimeout: 0,
  });
  return {
    hit(key, opId, end) {
      const headers = { ...options.headers, 'x-op-id': opId };
      const { method, path } = pageRequest(options.pathOf(key));
      const hit = new Hit(options, end, { pool, headers, path });
      pool.dispatch({ method, path, headers, ...(method === 'POST' ? { body: '' } : {}) }, hit);
    },
    close: () => pool.destroy(),
  };
}

type Headers = Readonly<Record<string, string | string[] | undefined>>;

class RequestTimeout extends Error {
  readonly code: 'timeout' | 'connect-timeout';
  constructor(code: RequestTimeout['code']) {
    super(code);
    this.code = code;
  }
}

/** Where a visitor is, who may be led on to the page with the number. */
interface Visit {
  readonly pool: Pool;
  readonly headers: Readonly<Record<string, string>>;
  readonly path: string;
}

/** One request, with the redirects that it is answered by. Its time includes the wait for a connection. */
class Hit implements Dispatcher.DispatchHandler {
  readonly #options: HttpTargetOptions;
  #visit: Visit;
  #redirects = 0;
  #end: ((answer: HttpAnswer) => void) | null;
  readonly #timer: NodeJS.Timeout;
  #controller: Dispatcher.DispatchController | null = null;
  #isLate = false;
  #status = 0;
  #headers: Headers = {};
  #body: Buffer[] = [];

  constructor(options: HttpTargetOptions, end: (answer: HttpAnswer) => void, visit: Visit) {
    this.#options = options;
    this.#visit = visit;
    this.#end = end;
    this.#timer = setTimeout(expire, options.timeoutMs, this);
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
    if (this.#status >= 300 && this.#status < 400 && this.#isLedOn()) return;
    const body = pageText(Buffer.concat(this.#body), this.#headers['content-encoding']);
    this.#finish(classifyAnswer(this.#status, this.#headers, body, this.#options.pattern));
  }

  #isLedOn(): boolean {
    const { pool, headers, path } = this.#visit;
    const at = { origin: this.#options.origin, path, host: headers.host };
    const next = nextPath(this.#status, this.#headers.location, at);
    if (next === null || this.#redirects === mostRedirects || this.#end === null) return false;
    this.#redirects++;
    this.#body = [];
    const cookie = cookiesAfter(headers.cookie ?? '', this.#headers['set-cookie']);
    this.#visit = { pool, path: next, headers: cookie === '' ? headers : { ...headers, cookie } };
    pool.dispatch({ method: 'GET', path: next, headers: this.#visit.headers }, this);
    return true;
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    this.#finish(classifyFailure(error));
  }

  #finish(answer: HttpAnswer): void {
    clearTimeout(this.#timer);
    const end = this.#end;
    this.#end = null;
    // What led on may have counted already, as a form does; a later error says nothing about it.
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
