import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describeError, InfrastructureError, UsageError } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import { type Address, authorityOf } from '../../redis/address.ts';
import type { LiveResult } from '../result.ts';
import { lintText } from '../text.ts';
import { LiveMetrics } from './metrics.ts';

const intervalMs = 60_000;
export const readingTimeoutMs = 180_000;

export interface Serving {
  readonly address: Address;
  readonly namespace: string | null;
  readonly clock: Clock;
  read(signal: AbortSignal): Promise<LiveResult>;
  log(text: string): void;
}

/**
 * Reads every minute, serves the last reading as metrics, and logs its findings when they change.
 * @throws the signal's reason; UsageError for an address that cannot be bound, or from the first reading
 */
export async function serveLive(serving: Serving, signal: AbortSignal): Promise<never> {
  const { address, namespace, clock, log } = serving;
  const metrics = new LiveMetrics(namespace);
  const server = await listen(address, metrics);
  try {
    const { port } = server.address() as AddressInfo;
    log(`serving http://${authorityOf({ ...address, port })}/metrics`);
    let logged: string | null = null;
    for (;;) {
      const startUs = clock.nowUs();
      let text: string;
      try {
        const result = await readInTime(serving, signal);
        metrics.record(result, clock.wallMs());
        text = `read the cluster\n${lintText(result, 'quiet').trimEnd()}`;
      } catch (error) {
        signal.throwIfAborted();
        // Later, the same error means that something disappeared, which the metrics must show.
        if (logged === null && error instanceof UsageError) throw error;
        metrics.recordFailure();
        text = `the reading failed: ${describeError(error)}`;
      }
      if (text !== logged) log(`${new Date(clock.wallMs()).toISOString()} ${text}`);
      logged = text;
      await clock.sleep(Math.max(0, intervalMs - (clock.nowUs() - startUs) / 1000), signal);
    }
  } finally {
    server.close().closeAllConnections();
  }
}

/** Ends in time even if the reading ignores its signal. */
async function readInTime({ read, clock }: Serving, signal: AbortSignal): Promise<LiveResult> {
  signal.throwIfAborted();
  const reading = new AbortController();
  const stop = () => reading.abort();
  signal.addEventListener('abort', stop);
  try {
    const deadline = clock.sleep(readingTimeoutMs, reading.signal);
    const result = await Promise.race([read(reading.signal), deadline]);
    if (result) return result;
    throw new InfrastructureError(`it did not end within ${readingTimeoutMs / 1000} s`);
  } finally {
    signal.removeEventListener('abort', stop);
    stop();
  }
}

async function listen(address: Address, { registry }: LiveMetrics): Promise<Server> {
  const server = createServer(async ({ url = '' }, response) => {
    if (url.split('?')[0] !== '/metrics') response.writeHead(404).end('See /metrics.\n');
    else response.setHeader('content-type', registry.contentType).end(await registry.metrics());
  });
  await once(server.listen(address), 'listening').catch((cause: unknown) => {
    throw new UsageError('--serve needs a free port on an address of this machine', { cause });
  });
  return server;
}
