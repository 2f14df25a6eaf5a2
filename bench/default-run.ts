/**
 * `npm run bench -- default`: the median wall time of five default runs on embedded, relative to the last
 * release. A seed's two runs go side by side. Needs an otherwise idle machine; exits with 1 above the limit.
 */
import { median } from '../test/support/performance/figure.ts';
import { lastRelease, ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';

const maxRatio = 1.05;
const seeds = ['1', '2', '3', '4', '5'];

async function secondsOf(cli: string, seed: string): Promise<number> {
  using run = await timedRun(cli, ['--seed', seed]);
  if (run.outcome !== 'pass') throw new Error(`${cli}: ${run.outcome}: ${run.reasons.join('; ')}`);
  return run.seconds;
}

using release = unpackRelease(lastRelease);
const ours: number[] = [];
const theirs: number[] = [];
for (const seed of seeds) {
  const [own, released] = await Promise.all([
    secondsOf(ownCli, seed),
    secondsOf(release.cli, seed),
  ]);
  ours.push(own);
  theirs.push(released);
  console.log(`seed ${seed}: ${own.toFixed(1)} s, ${lastRelease} ${released.toFixed(1)} s`);
}
const ratio = median(ours) / median(theirs);
console.log(`median ${median(ours).toFixed(1)} s, ${ratio.toFixed(2)} times ${lastRelease}`);
process.exitCode = ratio > maxRatio ? 1 : 0;
