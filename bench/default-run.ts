/**
 * `npm run bench -- default`: the median wall time of five default runs on embedded, relative to the last
 * release. A seed's two runs go side by side. Needs an otherwise idle machine; exits with 1 above the limit.
 */
import { median } from '../test/support/performance/figure.ts';
import { lastRelease, ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { timeShares } from './time-shares.ts';

const maxRatio = 1.05;
const seeds = ['1', '2', '3', '4', '5'];

async function secondsOf(name: string, cli: string, seed: string): Promise<number> {
  using run = await timedRun(cli, ['--seed', seed, ...process.argv.slice(2)]);
  if (run.outcome !== 'pass') throw new Error(`${cli}: ${run.outcome}: ${run.reasons.join('; ')}`);
  console.log(`seed ${seed}, ${name}: ${run.seconds.toFixed(1)} s: ${timeShares(run)}`);
  return run.seconds;
}

using release = unpackRelease(lastRelease);
const ours: number[] = [];
const theirs: number[] = [];
for (const seed of seeds) {
  const [own, released] = await Promise.all([
    secondsOf('this checkout', ownCli, seed),
    secondsOf(lastRelease, release.cli, seed),
  ]);
  ours.push(own);
  theirs.push(released);
}
const ratio = median(ours) / median(theirs);
console.log(`median ${median(ours).toFixed(1)} s, ${ratio.toFixed(2)} times ${lastRelease}`);
process.exitCode = ratio > maxRatio ? 1 : 0;
