/**
 * `npm run bench -- clients [FLAGS]`: the wall time of a run with every `:tuned` client, relative to the same faults
 * without a client, at `--rate 60` on the embedded provider. The clients are built first, outside the measurement.
 * Exits with 1 above the limit, or when a client was left out or not measured.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientFaults } from '../src/model/client/client-faults.ts';
import { clientNames } from '../src/model/client/library.ts';
import type { Report } from '../src/model/report.ts';
import { packageClient } from '../src/run/client-package/package-client.ts';

const maxRatio = 1.5;
const runTimeoutMs = 15 * 60_000;
const cli = join(import.meta.dirname, '..', 'src', 'cli.ts');
const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-clients-'));
const planFile = join(dir, 'plan.yaml');
const steps = clientFaults('embedded').map((fault) => ({ fault }));
writeFileSync(planFile, JSON.stringify({ faults: { steps }, seed: 1 }));

function timedRun(client: string, folder: string) {
  const reportDir = join(dir, folder);
  const args = [
    ...[cli, 'run', planFile, '--provider', 'embedded', '--rate', '60', '--client', client],
    ...['--report-dir', reportDir, ...process.argv.slice(2)],
  ];
  const startMs = performance.now();
  const run = spawnSync(process.execPath, args, { timeout: runTimeoutMs, encoding: 'utf8' });
  const seconds = (performance.now() - startMs) / 1000;
  // A client may fail and a busy machine may be inconclusive; such a run took its time all the same.
  if (run.status === null || run.status > 2) throw new Error(`${run.stderr}${run.stdout}`);
  const report = JSON.parse(readFileSync(join(reportDir, 'report.json'), 'utf8')) as Report;
  const faults = new Set(report.faults.map(({ id }) => id)).size;
  if (faults !== steps.length) throw new Error(`${faults} faults were injected; see ${reportDir}`);
  console.log(`--client ${client}: ${seconds.toFixed(1)} s, ${report.verdict}`);
  return { seconds, report };
}

const signal = AbortSignal.timeout(runTimeoutMs);
for (const name of clientNames) {
  const context = {
    provider: 'embedded',
    env: process.env,
    signal,
    progress: console.log,
  } as const;
  await packageClient({ name, version: null }, context);
}
console.log(`${cpus().length} x ${cpus()[0]?.model}; reports in ${dir}`);
const without = timedRun('none', 'none');
const withAll = timedRun('all:tuned', 'tuned');
const measured = (withAll.report.clients ?? []).filter(({ outageMs }) => outageMs !== null).length;
const ratio = withAll.seconds / without.seconds;
console.log(
  `ratio ${ratio.toFixed(2)} (at most ${maxRatio}), ${measured} of ${clientNames.length} clients measured`,
);
if (ratio > maxRatio || measured < clientNames.length) process.exitCode = 1;
