import { Client } from 'undici';
import { DeadlineError, describeError, InfrastructureError } from '../../model/errors.ts';
import { tokenHeader } from '../../pod/token.ts';
import { type ObserverClock, observerClock, type RunClock } from './observer-clock.ts';
import { type ObserverEvents, observerEvents } from './observer-events.ts';
import { observerHttp } from './observer-http.ts';
import { type ObserverQuestions, observerQuestions } from './observer-questions.ts';
import { type ObserverSettings, observerSettings } from './observer-settings.ts';

/** The client of the observer pod: its event stream, its clock, and commands to single servers. */
export interface ObserverClient extends ObserverSettings, ObserverQuestions {
  close(): Promise<void>;
}

interface ObserverOptions extends RunClock {
  readonly origin: string;
  readonly token: string;
  readonly signal: AbortSignal;
}

const compareEveryMs = 5000;
const reconnectAfterMs = 100;

/** Connects to the observer, compares its clock with ours, and starts the event stream. */
export async function openObserver(options: ObserverOptions): Promise<ObserverClient> {
  const { clock, origin, record } = options;
  const closing = new AbortController();
  const signal = AbortSignal.any([options.signal, closing.signal]);
  const http = observerHttp(origin, options.token, signal);
  const { resendAll, ...settings } = observerSettings(http, clock, signal);
  const remoteClock = observerClock(http, options, () => {
    record({ kind: 'note', text: 'the observer restarted' });
    events.reset();
    const { boot } = remoteClock;
    void resendAll(() => remoteClock.boot === boot);
  });
  const events = observerEvents(options, remoteClock);

  /** Repeats an action until the observer is closed; a failure is only noted. */
  const repeat = async (what: string, pauseMs: number, act: () => Promise<void>) => {
    while (!signal.aborted) {
      await act().catch((error: unknown) => {
        if (!signal.aborted) record({ kind: 'note', text: `${what}: ${describeError(error)}` });
      });
      await clock.sleep(pauseMs, signal).catch(() => {});
    }
  };

  await awaitFirstEcho(remoteClock, options);
  const running = Promise.all([
    repeat('observer stream broke', reconnectAfterMs, () =>
      readStream(options, remoteClock, events, signal),
    ),
    repeat('echo failed', compareEveryMs, () => remoteClock.compare()),
  ]);
  return {
    ...settings,
    ...observerQuestions(http, signal),
    async close() {
      closing.abort(new InfrastructureError('the observer was closed'));
      await running;
    },
  };
}

/** Reads events until the stream ends. */
async function readStream(
  { origin, token }: ObserverOptions,
  remoteClock: ObserverClock,
  events: ObserverEvents,
  signal: AbortSignal,
): Promise<void> {
  const client = new Client(origin, { bodyTimeout: 2000, headersTimeout: 2000 });
  try {
    const path = `/events?from=${events.next}`;
    const { statusCode, headers, body } = await client.request({
      method: 'GET',
      path,
      headers: tokenHeader(token),
      signal,
    });
    if (statusCode !== 200 || headers['x-boot'] !== remoteClock.boot) {
      // The observer restarted, so its clock and its targets must be set up again first.
      return await remoteClock.compare();
    }
    let rest = '';
    for await (const chunk of body.setEncoding('utf8')) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line !== '') events.read(line);
    }
  } finally {
    await client.destroy().catch(() => {});
  }
}

async function awaitFirstEcho(remoteClock: ObserverClock, options: ObserverOptions): Promise<void> {
  const startUs = options.clock.nowUs();
  for (;;) {
    try {
      return await remoteClock.compare();
    } catch (error) {
      options.signal.throwIfAborted();
      const waitedMs = Math.round((options.clock.nowUs() - startUs) / 1000);
      if (waitedMs > 90_000) {
        throw new DeadlineError(
          `the observer at ${options.origin} to answer`,
          waitedMs,
          describeError(error),
          error,
        );
      }
      await options.clock.sleep(50, options.signal);
    }
  }
}
