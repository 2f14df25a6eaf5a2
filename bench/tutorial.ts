/**
 * `npm run bench -- tutorial`: the wall time of the tutorial's failing run on embedded, side by side with
 * release 1.0.0. The target is for a busy host, where the release doubled the recovery deadline.
 * On an idle host both wait for one deadline. An argument starts that many busy loops.
 */
import { join } from 'node:path';
import { startBusyLoops } from '../test/support/starvation.ts';
import { ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { reportTarget } from './target.ts';

const maxRatio = 0.7;
const baseline = 'bc32e25b';
const busyLoops = Number(process.argv[2] ?? 0);
const manifests = join(import.meta.dirname, '..', 'examples', 'guide', 'shop', 'deploy');

async function secondsOf(cli: string): Promise<number> {
  // These flags are the plan that `init` writes for the sample.
  using run = await timedRun(cli, ['--manifests', manifests, '--only-redis', '--seed', '1']);
  const result = `${cli}: ${run.outcome} in ${run.seconds.toFixed(1)} s: ${run.reasons.join('; ')}`;
  console.log(result);
  if (run.outcome !== 'fail' || !result.includes('ip-rewrite')) process.exitCode = 1;
  return run.seconds;
}

using release = unpackRelease(baseline);
using _loops = startBusyLoops(busyLoops);
const [ours, theirs] = await Promise.all([secondsOf(ownCli), secondsOf(release.cli)]);
const ratio = ours / theirs;
reportTarget(`${ratio.toFixed(2)} times ${baseline}`, `at most ${maxRatio}`, ratio <= maxRatio);
