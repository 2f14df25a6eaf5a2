/**
 * `npm run bench -- fill [SMALL LARGE]`: the rate of `--data` relative to `redis-cli --pipe` with the same data, each
 * against one standalone server without persistence, and the tool's peak memory at both sizes (100Mi and 1Gi unless
 * given). The fill is that of a whole run on the embedded provider.
 */
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DataFilledEvent } from '../src/model/event/data.ts';
import type { RunEvent } from '../src/model/event.ts';
import type { Report } from '../src/model/report.ts';
import { parseSizeBytes } from '../src/model/size.ts';
import { DataSet, keysPerBlock } from '../src/pod/data/data-set.ts';
import { encodeCommands } from '../src/redis/resp.ts';
import { RedisProcess } from '../test/integration/support/redis-process.ts';
import { runSampled } from './run-usage.ts';

const root = join(import.meta.dirname, '..');
const sizes = process.argv.length > 2 ? process.argv.slice(2) : ['100Mi', '1Gi'];
if (sizes.length !== 2 || !sizes.every(parseSizeBytes)) {
  throw new Error('expected two sizes, such as 100Mi 1Gi');
}
const seed = 1;
const runTimeoutMs = 15 * 60_000;

async function runTool(manifests: string, size: string) {
  const reportDir = join(dir, 'report');
  const args = [
    ...['run', '--provider', 'embedded', '--manifests', manifests],
    ...['--fault', 'noop', '--failovers', '1', '--rate', '60', '--seed', String(seed)],
    ...['--data', size, '--report-dir', reportDir],
  ];
  const { exitCode, output, total } = await runSampled(args);
  // A busy machine may make the verdict inconclusive, which does not affect the fill.
  if (exitCode !== 0 && exitCode !== 2) throw new Error(`exit ${exitCode}:\n${output}`);
  const filled = readFileSync(join(reportDir, 'events.ndjson'), 'utf8')
    .split('\n')
    .flatMap((line) => (line === '' ? [] : (JSON.parse(line) as RunEvent)))
    .find((event) => event.kind === 'data-filled');
  if (!filled) throw new Error(`the run wrote no data:\n${output}`);
  const report = JSON.parse(readFileSync(join(reportDir, 'report.json'), 'utf8')) as Report;
  const peak = { toolMib: total.tool.peakMib, observerMib: total.observer.peakMib };
  return { filled, runId: report.run.id, ...peak };
}

/** The commands are encoded beforehand, so that redis-cli only has to send them. */
async function pipeMs({ keys }: DataFilledEvent, runId: string): Promise<number> {
  const path = join(dir, 'commands.resp');
  const dataSet = new DataSet(seed);
  await using cleanup = new AsyncDisposableStack();
  const output = cleanup.adopt(openSync(path, 'w'), closeSync);
  for (let number = 0; number < keys / keysPerBlock; number++) {
    const name = `rkc:${runId}:data:${number}:@master`;
    writeSync(output, encodeCommands(dataSet.writes({ name, number })));
  }
  const input = cleanup.adopt(openSync(path, 'r'), closeSync);
  const redis = cleanup.adopt(await RedisProcess.start(), (started) => started.dispose());
  const startMs = performance.now();
  const { stdout, error } = spawnSync('redis-cli', ['-p', String(redis.port), '--pipe'], {
    stdio: [input, 'pipe', 'inherit'],
    encoding: 'utf8',
    timeout: runTimeoutMs,
  });
  const tookMs = performance.now() - startMs;
  if (error || !stdout.includes(`errors: 0, replies: ${keys}`)) {
    throw new Error(`redis-cli --pipe: ${error?.message ?? stdout}`);
  }
  return tookMs;
}

const dir = mkdtempSync(join(tmpdir(), 'rkc-fill-'));
using cleanup = new DisposableStack();
cleanup.defer(() => rmSync(dir, { recursive: true, force: true }));
const manifests = join(dir, 'standalone.yaml');
const shipped = readFileSync(join(root, 'manifests', 'standalone.yaml'), 'utf8');
writeFileSync(manifests, shipped.replace('appendonly yes', 'appendonly no'));

console.log(`Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}`);
const rows = [];
for (const size of sizes) {
  const { filled, runId, toolMib, observerMib } = await runTool(manifests, size);
  const peerMs = await pipeMs(filled, runId);
  const rate = (ms: number) => Math.round(filled.bytes / 2 ** 20 / (ms / 1000));
  rows.push({
    size,
    'ours, MiB/s': rate(filled.tookMs),
    'redis-cli --pipe': rate(peerMs),
    'ratio (aim: 0.7)': Number((peerMs / filled.tookMs).toFixed(2)),
    'tool, MiB': Math.round(toolMib),
    'observer, MiB': Math.round(observerMib),
  });
}
console.table(rows);
for (const column of ['tool, MiB', 'observer, MiB'] as const) {
  const [small = 0, large = 0] = rows.map((row) => row[column]);
  console.log(`${column}: ${Math.round(100 * (large / small - 1))} % more (aim: within 20 %)`);
}
