/**
 * `npm run bench -- crash`: the median wall time of three default runs with `--crash` on embedded,
 * relative to those with `--crash=false`. Needs an otherwise idle machine; exits with 1 above a limit.
 */
import { median } from '../test/support/performance/figure.ts';
import { ownCli, timedRun } from './beside-release.ts';

const maxRatios = { cluster: 1.6, sentinel: 1.3 };
const seeds = ['1', '2', '3'];

async function secondsOf(flags: readonly string[]): Promise<number> {
  using run = await timedRun(ownCli, [...flags, ...process.argv.slice(2)]);
  const name = flags.join(' ');
  if (run.outcome !== 'pass') throw new Error(`${name}: ${run.outcome}: ${run.reasons.join('; ')}`);
  console.log(`${name}: ${run.seconds.toFixed(1)} s`);
  return run.seconds;
}

for (const [topology, maxRatio] of Object.entries(maxRatios)) {
  const without: number[] = [];
  const withCrash: number[] = [];
  for (const seed of seeds) {
    const flags = ['--topology', topology, '--seed', seed];
    without.push(await secondsOf([...flags, '--crash=false']));
    withCrash.push(await secondsOf([...flags, '--crash']));
  }
  const ratio = median(withCrash) / median(without);
  console.log(`${topology}: ${ratio.toFixed(2)} times as long with the crash (limit ${maxRatio})`);
  if (ratio > maxRatio) process.exitCode = 1;
}
