/**
 * `npm run bench -- election`: the wall time of a default Sentinel run on embedded, relative to
 * 1.7.0, which aimed at no election. Needs an otherwise idle machine; exits with 1 above the limit.
 */
import { ownCli, timedRun } from './beside-release.ts';
import { release170, unpackRelease } from './release.ts';

const maxRatio = 1.1;

async function secondsOf(cli: string, topology: string): Promise<number> {
  const flags = ['--topology', topology, '--seed', '1', '--rate', '60', ...process.argv.slice(2)];
  using run = await timedRun(cli, flags);
  if (run.outcome === 'pass') return run.seconds;
  throw new Error(`${topology}: ${run.outcome}: ${run.reasons.join('; ')}`);
}

using release = unpackRelease(release170);
for (const topology of ['sentinel', 'sentinel-handover']) {
  // Side by side, so that both meet the same host.
  const [own, old] = await Promise.all([
    secondsOf(ownCli, topology),
    secondsOf(release.cli, topology),
  ]);
  const ratio = own / old;
  console.log(
    `${topology}: ${own.toFixed(1)} s against ${old.toFixed(1)} s, ${ratio.toFixed(2)} times as long (limit ${maxRatio})`,
  );
  if (ratio > maxRatio) process.exitCode = 1;
}
