import { readdirSync, readlinkSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { judgeCluster } from '../src/lint/live/judge.ts';
import { readingTimeoutMs, serveLive } from '../src/lint/live/serve.ts';
import type { LiveResult } from '../src/lint/result.ts';
import { readCluster } from '../src/live/read/read-cluster.ts';
import { systemClock } from '../src/platform/clock.ts';
import { reportTarget } from './target.ts';

const [kubeconfig, namespace] = process.argv.slice(2);
if (kubeconfig === undefined || namespace === undefined)
  throw new Error('name the kubeconfig of a test cluster, and a namespace with a healthy Redis');
const request = { kubeconfig, context: null, namespace, selector: null, pauseMs: 0 };
const [early, late] = [50, 500];
const maxRatio = 1.2;
/** The real pause, in which sockets close and V8 returns memory, precedes each measurement. */
const idleMs = 55_000;

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

function isSocket(descriptor: string): boolean {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`).startsWith('socket:');
  } catch {
    return false; // the descriptor of the listing itself
  }
}

function usage(): Record<string, number> {
  collectGarbage();
  const { rss, heapUsed, external } = process.memoryUsage();
  return {
    'resident memory in KiB': Math.round(rss / 1024),
    'heap and buffers in KiB': Math.round((heapUsed + external) / 1024),
    'open sockets': readdirSync('/proc/self/fd').filter(isSocket).length,
  };
}

const done = new AbortController();
const samples: Record<string, number>[] = [];
let url = '';
let readings = 0;
let good = 0;

async function read(signal: AbortSignal): Promise<LiveResult> {
  if (++readings % 25 === 0) console.error(`reading ${readings} of ${late}`);
  return judgeCluster(await readCluster(request, signal), request, true);
}

/** A scrape takes the place of the pause between two readings. */
async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  if (ms === readingTimeoutMs) return systemClock.sleep(ms, signal);
  if (/answer="(yes|none)"\} 1/.test(await (await fetch(url)).text())) good++;
  if (readings !== early && readings !== late) return;
  await systemClock.sleep(idleMs);
  samples.push(usage());
  if (readings === late) done.abort();
}

function log(text: string): void {
  url ||= text.replace('serving ', '');
}

const address = { host: '127.0.0.1', port: 0 };
const clock = { ...systemClock, sleep };
await serveLive({ address, namespace, clock, read, log }, done.signal).catch((error: unknown) => {
  if (!done.signal.aborted) throw error;
});

// A reading that ends early leaks nothing.
reportTarget(`${good} of ${late} readings found it healthy`, 'at least 95 %', good >= 0.95 * late);
for (const [what, before] of Object.entries(samples[0] ?? {})) {
  const after = samples[1]?.[what] ?? Number.NaN;
  reportTarget(
    `${what} after ${late} and ${early} readings: ${after} / ${before} = ${(after / before).toFixed(2)}`,
    `at most ${maxRatio}`,
    after <= maxRatio * before,
  );
}
