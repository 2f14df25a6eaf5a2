/**
 * `npm run bench -- kind-images [FLAGS]`: a default run on a new kind cluster with 1.3.0 and with this checkout, and
 * once more with the servers' image behind a mirror that has no address. One run each; exits with 1 above a limit.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../src/model/report.ts';
import { ownCli, timedRun } from './beside-release.ts';
import { release130, unpackRelease } from './release.ts';
import { reportTarget } from './target.ts';

const maxRatio = 1.05;
const maxAddedShare = 0.1;

async function secondsOf(name: string, cli: string, mirror?: string): Promise<number> {
  const mapping = mirror ? ['--image', `redis=${mirror}`] : [];
  using run = await timedRun(cli, ['--seed', '1', ...mapping, ...process.argv.slice(2)], 'kind');
  if (run.outcome !== 'pass') throw new Error(`${name}: ${run.outcome}: ${run.reasons.join('; ')}`);
  const report = JSON.parse(readFileSync(join(run.reportDir, 'report.json'), 'utf8')) as Report;
  if (mirror && !report.environment.replacedImages)
    throw new Error(`${name}: nothing was replaced`);
  console.log(`${name}: ${run.seconds.toFixed(1)} s`);
  return run.seconds;
}

using release = unpackRelease(release130);
const releasedS = await secondsOf(release130, release.cli);
const ownS = await secondsOf('this checkout', ownCli);
const replacedS = await secondsOf('with a replaced image', ownCli, 'mirror.invalid/library/redis');
const [ratio, addedShare] = [ownS / releasedS, (replacedS - ownS) / releasedS];
reportTarget(`${ratio.toFixed(2)} times ${release130}`, `at most ${maxRatio}`, ratio <= maxRatio);
reportTarget(
  `a replaced image adds ${addedShare.toFixed(2)} of that run`,
  `at most ${maxAddedShare}`,
  addedShare <= maxAddedShare,
);
