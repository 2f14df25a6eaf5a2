import { describeError } from '../../model/errors.ts';
import type { DataReply, DataRequest } from '../../pod/data/data-protocol.ts';
import type {
  AskBatchReply,
  AskReply,
  ConnectionsReply,
  GreetReply,
  ReadReply,
  ScrapeReply,
} from '../../pod/observer/observer-protocol.ts';
import type { ObserverHttp } from './observer-http.ts';

/** Requests that the observer sends to single servers. */
export interface ObserverQuestions {
  /**
   * Sends one command once, on a new connection. If the observer itself does not answer, the reply
   * has error class `observer` and the command's outcome is indeterminate.
   */
  ask(
    address: string,
    argv: readonly string[],
    options?: { auth?: boolean; tls?: boolean; timeoutMs?: number; kind?: 'sentinel' },
  ): Promise<AskReply>;
  /** Sends several commands together on a new connection and returns a reply for each. */
  askAll(
    address: string,
    argvs: readonly (readonly string[])[],
    options?: { auth?: boolean; tls?: boolean; timeoutMs?: number; kind?: 'sentinel' },
  ): Promise<readonly AskReply[]>;
  /** Writes, verifies or removes some blocks of the data set. */
  data(request: DataRequest): Promise<DataReply>;
  /** How many clients a server has from each address. */
  connections(address: string, kind?: 'sentinel'): Promise<ConnectionsReply>;
  /** Whether a server speaks TLS. */
  greet(address: string): Promise<GreetReply>;
  /** What an exporter reports about its Redis server. */
  scrape(address: string): Promise<ScrapeReply>;
  /**
   * Reads a key as a new client would that knows only this address, and follows redirects. With
   * `sentinel`, the address is a Sentinel's, which is asked for the master of that name.
   */
  read(seed: string, key: string, sentinel?: string): Promise<ReadReply>;
}

/** Added to a request's own timeout, for a busy observer. */
const marginMs = 10_000;

export function observerQuestions(http: ObserverHttp, signal: AbortSignal): ObserverQuestions {
  /** The error for a request that the observer did not answer; throws if the run was aborted. */
  const observerError = (error: unknown) => {
    signal.throwIfAborted();
    return { class: 'observer', message: describeError(error) } as const;
  };
  return {
    ask: (address, argv, { auth = true, tls = true, timeoutMs = 2000, kind } = {}) =>
      http.post('/ask', { address, argv, auth, tls, timeoutMs, kind }, timeoutMs + marginMs).then(
        (answer) => answer as AskReply,
        (error: unknown) => ({
          ok: false,
          error: { ...observerError(error), outcome: 'indeterminate' },
        }),
      ),
    async askAll(address, argvs, options) {
      if (argvs.length === 0) return [];
      const answer = await http.post('/ask', { address, argvs, timeoutMs: 5000, ...options }, 8000);
      return (answer as AskBatchReply).replies;
    },
    data: (request) =>
      http.post('/data', request, 20_000 + marginMs).then(
        (answer) => answer as DataReply,
        (error: unknown) => ({ error: observerError(error) }),
      ),
    connections: (address, kind) =>
      http.post('/connections', { address, kind, timeoutMs: 1000 }, 5000).then(
        (answer) => answer as ConnectionsReply,
        (error: unknown) => ({
          failure: `could not be asked: ${observerError(error).message}`,
          lasting: false,
        }),
      ),
    greet: async (address) =>
      (await http.post('/greet', { address, timeoutMs: 2000 }, 5000)) as GreetReply,
    scrape: (address) =>
      http.post('/scrape', { address, timeoutMs: 2000 }, 2000 + marginMs).then(
        (answer) => answer as ScrapeReply,
        (error: unknown) => ({
          up: null,
          role: null,
          error: `observer: ${observerError(error).message}`,
        }),
      ),
    read: (seed, key, sentinel) =>
      http.post('/read', { seed, key, sentinel }, 15_000 + marginMs).then(
        (answer) => answer as ReadReply,
        (error: unknown) => ({
          value: null,
          owner: null,
          hops: [seed],
          error: observerError(error),
        }),
      ),
  };
}
