/**
 * `npm run bench -- load [SECONDS]`: the load generator's closed-loop throughput relative to autocannon's against the
 * same server, and how late its requests start in open loop. A round takes 4 s unless SECONDS is given.
 * Exits with 1 when too few requests are acknowledged at 5,000 a second.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { HitCounterProcess } from '../test/integration/support/hit-counter-process.ts';
import { RedisProcess } from '../test/integration/support/redis-process.ts';
import { median } from '../test/support/performance/figure.ts';
import { drive, startLoadServer } from '../test/support/performance/load.ts';
import { measureLateness } from './lateness.ts';
import type { ClientResult, ClientRun } from './load-client.ts';
import { reportTarget } from './target.ts';

const seconds = Number(process.argv[2] ?? 4);
const connections = 64;
const minAcknowledgedPercent = 99;

function runClient(client: ClientRun['client'], origin: string): ClientResult {
  const historyPath = join(dir, 'history.ndjson');
  const run: ClientRun = { client, historyPath, origin, connections, seconds };
  const program = join(import.meta.dirname, 'load-client.ts');
  const output = execFileSync(process.execPath, [program, JSON.stringify(run)], {
    timeout: (seconds + 30) * 1000,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const result = JSON.parse(output.toString('utf8')) as ClientResult;
  // A busy machine causes a few timeouts; with more, the figure is not a throughput.
  const maxFailed = 0.001 * result.requestsPerSecond * seconds;
  if (result.failed > maxFailed) throw new Error(`${client}: ${result.failed} requests failed`);
  return result;
}

/** The order alternates between rounds, so that neither client always gets the warmer server. */
function compare(origin: string, count: number) {
  const rounds = Array.from({ length: count }, (_, round) => {
    const first = round % 2 === 0 ? runClient('autocannon', origin) : null;
    const ours = runClient('product', origin);
    return { ours, peer: first ?? runClient('autocannon', origin) };
  });
  const ratios = rounds.map(({ ours, peer }) => ours.requestsPerSecond / peer.requestsPerSecond);
  return {
    'ours, requests/s': Math.round(median(rounds.map(({ ours }) => ours.requestsPerSecond))),
    autocannon: Math.round(median(rounds.map(({ peer }) => peer.requestsPerSecond))),
    'median ratio': median(ratios).toFixed(2),
    range: `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
  };
}

const dir = mkdtempSync(join(tmpdir(), 'rkc-load-'));
await using cleanup = new AsyncDisposableStack();
cleanup.defer(() => rmSync(dir, { recursive: true, force: true }));
const server = cleanup.use(await startLoadServer());
const redis = cleanup.adopt(await RedisProcess.start(), (started) => started.dispose());
const app = cleanup.adopt(await HitCounterProcess.start(redis), (started) => started.dispose());

console.log(`Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}`);
const openLoop = [];
for (const ratePerSecond of [1000, 2000, 5000]) {
  const run = { origin: app.origin, ratePerSecond, seconds: 2 * seconds, dir };
  const { scheduled, recorded, p50Ms, p99Ms, maxMs } = await measureLateness(run);
  openLoop.push({ ratePerSecond, scheduled, recorded, p50Ms, p99Ms, maxMs });
}
console.table(openLoop);
const full = await drive(server, { ratePerSecond: 5000, seconds: 2 * seconds, dir });
const acknowledgedPercent = (100 * full.acknowledged) / full.scheduled;
reportTarget(
  `acknowledged at 5,000 requests/s, without Redis: ${acknowledgedPercent.toFixed(2)} %`,
  `at least ${minAcknowledgedPercent} %`,
  acknowledgedPercent >= minAcknowledgedPercent,
);
console.table({
  'without Redis': compare(server.origin, 7),
  'hit-counter with Redis': compare(app.origin, 3),
});
