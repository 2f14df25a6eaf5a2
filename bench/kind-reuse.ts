/**
 * `npm run bench -- kind`: the wall time of a default run on kind: the baseline release and this source on a new cluster,
 * and this source on a reused one. All have one seed, and neither a data set nor a client library, which the release
 * lacks. Exits with 1 unless the reused cluster saves at least the time of its creation.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/model/report.ts';
import { baselineRelease, unpackRelease } from './release.ts';

const cli = join(import.meta.dirname, '..', 'src', 'cli.ts');
const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-kind-'));
// A state folder of its own, so that `clean` removes only what this benchmark made.
const env = { ...process.env, XDG_STATE_HOME: join(dir, 'state') };
const tool = (program: string, args: readonly string[]) =>
  spawnSync(process.execPath, [program, ...args], { env, timeout: 600_000, encoding: 'utf8' });

function timedRun(name: string, program: string, flags: readonly string[]) {
  const reportDir = join(dir, name.replaceAll(/\W+/g, '-'));
  const args = ['run', '--provider', 'kind', '--seed', '1', '--report-dir', reportDir, ...flags];
  const startMs = performance.now();
  const run = tool(program, args);
  const wallS = (performance.now() - startMs) / 1000;
  if (run.status !== 0) throw new Error(`${name} did not pass: ${run.stderr}${run.stdout}`);
  const { phases } = JSON.parse(readFileSync(join(reportDir, 'report.json'), 'utf8')) as Report;
  const secondsOf = (phase: string) =>
    phases
      .filter((one) => one.name === phase)
      .reduce((sum, { beginMs, endMs }) => sum + (endMs - beginMs) / 1000, 0);
  const figures = [wallS, ...['provision', 'ready', 'dispose'].map(secondsOf)];
  console.log(`| ${name} | ${figures.map((seconds) => seconds.toFixed(1)).join(' | ')} |`);
  return { wallS, provisionS: secondsOf('provision') };
}

using release = unpackRelease();
const plain = ['--data', '0', '--client', 'none'];
const reuse = ['--reuse-cluster', `bench-${process.pid}`];
// The signal ends the run that is under way, and the cluster is then removed below.
process.on('SIGINT', () => {});
console.log(`${cpus().length} x ${cpus()[0]?.model}; reports in ${dir}`);
console.log('| run | whole, s | cluster, s | pods ready, s | clean-up, s |\n|---|---|---|---|---|');
try {
  const before = timedRun(`${baselineRelease}, new cluster`, release.cli, []);
  const fresh = timedRun('new cluster', cli, plain);
  timedRun('--assert-only, creating the reused cluster', cli, [...reuse, '--assert-only']);
  const reused = timedRun('reused cluster', cli, [...plain, ...reuse]);
  const savedS = fresh.wallS - reused.wallS;
  console.log(
    `reuse saves ${savedS.toFixed(1)} s (${(before.wallS - reused.wallS).toFixed(1)} s against ${baselineRelease}); creation takes ${fresh.provisionS.toFixed(1)} s`,
  );
  if (savedS < fresh.provisionS) process.exitCode = 1;
} finally {
  process.stdout.write(tool(cli, ['clean']).stdout);
}
