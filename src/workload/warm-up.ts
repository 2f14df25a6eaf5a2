import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hitCounterProtocol } from './hit-counter.ts';
import type { HttpTarget, HttpTargetOptions } from './http-target.ts';
import { startOpenLoop } from './open-loop.ts';

/** Below this many requests a second, code that runs for the first time is still fast enough. */
const fastRate = 1000;
/** Measured (bench/lateness.ts): more than 500 requests bring no improvement; they take 0.1 s. */
const requests = 500;
const ratePerSecond = 5000;

/**
 * Runs the load's code against a page of its own, so that it is compiled when the schedule begins.
 * At 5,000 requests a second, the first half second starts up to 20 ms late without this, and 3 ms
 * late with it. The user's app notices nothing, and nothing is recorded. Does nothing when the load
 * is slow.
 * @throws the system's error when there is no free loopback port
 */
export async function warmUp(
  wantedRate: number,
  nowUs: () => number,
  openTarget: (options: HttpTargetOptions) => HttpTarget,
): Promise<void> {
  if (wantedRate < fastRate) return;
  const server = createServer((_, response) => {
    response.setHeader('x-outcome', 'ok').setHeader('x-node', 'warm-up');
    response.end('I have been hit 1 times since deployment.\n');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const origin = `http://127.0.0.1:${port}`;
  const target = openTarget({ origin, timeoutMs: 1000, protocol: hitCounterProtocol() });
  await new Promise<void>((resolve) => {
    let ended = 0;
    const loop = startOpenLoop({
      target,
      keys: ['hits'],
      ratePerSecond,
      maxInFlight: requests,
      latestMs: 1000,
      idPrefix: 'warm-up:',
      nowUs,
      onOperation: () => {
        if (++ended === requests) void loop.drain().then(resolve);
      },
      onSample: () => {},
    });
  });
  await target.close();
  server.closeAllConnections();
  server.close();
}
