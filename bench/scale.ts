/**
 * `npm run bench -- scale [SERVERS…]`: what the observer, the tool and `check` use in one run of the shipped cluster on the
 * embedded provider, at 6 and at 30 servers unless given, and the ratio of the last size to the first. With
 * `KEEP=DIR` the report folders stay in DIR.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunEvent } from '../src/model/event.ts';
import { runSampled, type Sample } from './run-usage.ts';

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [6, 30];
if (!sizes.every((servers) => servers >= 6 && servers % 2 === 0)) {
  throw new Error('expected even numbers of servers from 6, such as 6 30');
}
const shipped = readFileSync(join(import.meta.dirname, '..', 'manifests', 'cluster.yaml'), 'utf8');

using cleanup = new DisposableStack();
const dir = process.env.KEEP ?? mkdtempSync(join(tmpdir(), 'rkc-scale-'));
if (!process.env.KEEP) cleanup.defer(() => rmSync(dir, { recursive: true, force: true }));

async function measure(servers: number): Promise<Record<string, number>> {
  const manifests = join(dir, `cluster-${servers}.yaml`);
  const reportDir = join(dir, `report-${servers}`);
  writeFileSync(manifests, shipped.replace('replicas: 6', `replicas: ${servers}`));
  const run = await runSampled([
    ...['run', '--provider', 'embedded', '--manifests', manifests, '--crash=false'],
    ...['--cluster-replicas', '1', '--client', 'none', '--seed', '1', '--report-dir', reportDir],
  ]);
  if (run.exitCode !== 0) throw new Error(`exit ${run.exitCode}:\n${run.output}`);
  const check = await runSampled(['check', reportDir]);
  if (check.exitCode !== 0) throw new Error(`check: exit ${check.exitCode}:\n${check.output}`);

  const events = readFileSync(join(reportDir, 'events.ndjson'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => ({ ...(JSON.parse(line) as RunEvent), bytes: line.length + 1 }));
  const load = events.filter(({ kind }) => kind === 'generator');
  const fromUs = load[0]?.atUs ?? 0;
  const toUs = load.at(-1)?.atUs ?? 0;
  const bytesOf = (some: typeof events) => some.reduce((sum, { bytes }) => sum + bytes, 0);
  const underLoad = events.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs);
  const views = underLoad.filter(({ kind }) => kind === 'view');
  // The run's clock starts a little after the process, which matters little for an average.
  const sampleAt = (atUs: number) => run.samples.find(({ atMs }) => atMs * 1000 >= atUs);
  const cpuPercent = (who: keyof Omit<Sample, 'atMs'>) =>
    (((sampleAt(toUs)?.[who].cpuMs ?? 0) - (sampleAt(fromUs)?.[who].cpuMs ?? 0)) * 100_000) /
    (toUs - fromUs);
  return {
    'run, s': run.total.atMs / 1000,
    'observer under load, % of a core': cpuPercent('observer'),
    'observer, MiB': run.total.observer.peakMib,
    'tool under load, % of a core': cpuPercent('tool'),
    'tool, MiB': run.total.tool.peakMib,
    'events before the load, KiB': bytesOf(events.filter(({ atUs }) => atUs < fromUs)) / 1024,
    'views of one failover, KiB': bytesOf(views) / 1024,
    'other events under load, KiB/s':
      (bytesOf(underLoad) - bytesOf(views)) / 1024 / ((toUs - fromUs) / 1e6),
    'check, CPU s': check.total.tool.cpuMs / 1000,
    'check, MiB': check.total.tool.peakMib,
  };
}

console.log(`Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}`);
const results: Record<string, number>[] = [];
for (const servers of sizes) results.push(await measure(servers));
const rounded = (value: number) => Number(value.toPrecision(3));
console.table(
  Object.keys(results[0] ?? {}).map((figure) => {
    const values = results.map((result) => result[figure] ?? 0);
    return {
      figure,
      ...Object.fromEntries(values.map((value, at) => [`${sizes[at]} servers`, rounded(value)])),
      ratio: rounded((values.at(-1) ?? 0) / (values[0] ?? 1)),
    };
  }),
);
