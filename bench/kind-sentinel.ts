/**
 * `npm run bench -- kind-sentinel`: the default Sentinel run on a new kind cluster, relative to the last
 * release. Two cores carry one cluster, so the runs follow each other.
 */
import { lastRelease, ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { reportTarget } from './target.ts';
import { timeShares } from './time-shares.ts';

const maxRatio = 0.8;

async function secondsOf(name: string, cli: string): Promise<number> {
  using run = await timedRun(cli, ['--topology', 'sentinel', '--seed', '1'], 'kind');
  if (run.outcome !== 'pass') throw new Error(`${name}: ${run.outcome}: ${run.reasons.join('; ')}`);
  console.log(`${name}: ${run.seconds.toFixed(0)} s: ${timeShares(run)}`);
  return run.seconds;
}

using release = unpackRelease(lastRelease);
const theirs = await secondsOf(lastRelease, release.cli);
const ratio = (await secondsOf('this checkout', ownCli)) / theirs;
reportTarget(`${ratio.toFixed(2)} times as long`, `at most ${maxRatio}`, ratio <= maxRatio);
