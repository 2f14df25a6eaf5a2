import type { ClientEvent } from '../../model/event/servers.ts';
import type { Clock } from '../../platform/clock.ts';
import { classify, NotSentError } from '../../redis/outcome.ts';
import type { ClientPath, Opened } from './client-path.ts';
import type { ClientRequest } from './observer-protocol.ts';

interface ClientOptions {
  readonly request: ClientRequest;
  readonly path: ClientPath;
  readonly clock: Clock;
  readonly onAnswers: (answers: ClientEvent, atUs: number) => void;
}

const plainEveryMs = 200;
/** After a failure a route's pause shrinks to this share, to see the outage's end sooner. */
const shareAfterFailure = 0.4;
/** How often unchanged results are reported. */
const tellEveryMs = 1000;

type Answer = Pick<ClientEvent, 'server' | 'error'>;

interface RepeatedAnswer extends Answer {
  readonly firstUs: number;
  lastUs: number;
  count: number;
}

/**
 * Sends one command again and again along a path, either with a new connection each time, or on one
 * that it keeps as a pool does. It reports series of equal answers.
 */
export class SteadyClient {
  readonly #options: ClientOptions;
  readonly #stop = new AbortController();
  #kept: Opened | null = null;
  #told: RepeatedAnswer | null = null;

  constructor(options: ClientOptions) {
    this.#options = options;
    void this.#run();
  }

  stop(): void {
    this.#tell();
    this.#stop.abort();
    this.#kept?.connection.close();
  }

  async #run(): Promise<void> {
    const { clock, request } = this.#options;
    const { signal } = this.#stop;
    let hasFailed = false;
    while (!signal.aborted) {
      const startUs = clock.nowUs();
      // Without this, a connection that hangs would look like an observer that does not try.
      const waiting =
        request.route && request.stays
          ? setInterval(() => this.#take({ server: null, error: 'timeout' }), tellEveryMs)
          : null;
      const answer: Answer = await this.#try(hasFailed);
      waiting?.close();
      this.#take(answer);
      hasFailed = answer.error !== null;
      const share = hasFailed ? shareAfterFailure : 1;
      const everyMs = request.route ? share * request.route.everyMs : plainEveryMs;
      const leftMs = everyMs - (clock.nowUs() - startUs) / 1000;
      await clock.sleep(Math.max(1, leftMs), signal).catch(() => {}); // told to stop
    }
  }

  async #try(hasFailed: boolean): Promise<Answer> {
    const { path, request } = this.#options;
    const { signal } = this.#stop;
    let server: string | null = null;
    const attempt = async (open: () => Promise<Opened>): Promise<void> => {
      const opened = await open();
      if (request.stays && !signal.aborted) this.#kept = opened;
      server = opened.server;
      try {
        await opened.send();
      } finally {
        if (this.#kept !== opened) opened.connection.close();
      }
    };
    try {
      const kept = this.#kept;
      if (kept?.connection.isReady) await attempt(() => Promise.resolve(kept));
      else await Promise.any((await path.ways(hasFailed, signal)).map(attempt));
      return { server, error: null };
    } catch (thrown) {
      const error: unknown = thrown instanceof AggregateError ? thrown.errors[0] : thrown;
      const { outcome, errorClass } = classify(error, !(error instanceof NotSentError));
      // A server that refuses is still there. Without an answer, the client closes the connection.
      const isRefused = outcome === 'rejected' && !(error instanceof NotSentError);
      // No library leaves a master that only lacks replicas, although it may have been replaced.
      const looksAgain = path.findsMaster && errorClass !== 'NOREPLICAS';
      if (!isRefused || looksAgain) this.#kept?.connection.close();
      return { server: isRefused ? server : null, error: errorClass };
    }
  }

  #take({ server, error }: Answer): void {
    if (this.#stop.signal.aborted) return;
    const { clock, request } = this.#options;
    const nowUs = clock.nowUs();
    // A series says that the client was served throughout, so none spans a silence.
    const wasSilent = request.route && nowUs - (this.#told?.lastUs ?? nowUs) > 2000 * tellEveryMs;
    if (this.#told?.server !== server || this.#told.error !== error || wasSilent) {
      this.#tell();
      this.#told = { server, error, firstUs: nowUs, lastUs: nowUs, count: 0 };
    }
    this.#told.count++;
    this.#told.lastUs = nowUs;
    if (nowUs - this.#told.firstUs >= 1000 * tellEveryMs) this.#tell();
  }

  #tell(): void {
    if (this.#told === null) return;
    const { server, error, count, firstUs, lastUs } = this.#told;
    this.#told = null;
    const { address, key, stays, route } = this.#options.request;
    const who = { address, key, stays, ...(route && { route: route.id }) };
    const answers = { server, error, count, forUs: lastUs - firstUs };
    this.#options.onAnswers({ kind: 'client', ...who, ...answers }, lastUs);
  }
}
