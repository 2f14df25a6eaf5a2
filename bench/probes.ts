/**
 * `npm run bench -- probes`: an embedded run with two healthy probes, a URL and a command, beside the
 * same run of the last release. Exits with 1 when it takes more than 1.15 times as long.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkIn, deployment, service, writeApplication } from '../test/support/application.ts';
import { median } from '../test/support/performance/figure.ts';
import { readReport } from '../test/support/run-tool.ts';
import { lastRelease, ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { reportTarget } from './target.ts';

const maxRatio = 1.15;
/** An election's time varies by about a second, so one pair would not do. */
const rounds = 3;
const probes = ['http://web/', checkIn('web')];

/** @throws unless the run and each of its probes passed */
async function secondsOf(cli: string, flags: readonly string[]): Promise<number> {
  using run = await timedRun(cli, [...flags, ...probes.flatMap((one) => ['--probe', one])]);
  if (run.outcome !== 'pass') throw new Error(`${run.outcome}: ${run.reasons.join('; ')}`);
  const results = readReport(run.reportDir).report.probes ?? [];
  const passed = results.filter(({ verdict }) => verdict === 'pass').length;
  if (passed !== probes.length) throw new Error(`${passed} of ${probes.length} probes passed`);
  console.log(`${cli === ownCli ? 'ours' : lastRelease}: ${run.seconds.toFixed(1)} s`);
  return run.seconds;
}

using release = unpackRelease(lastRelease);
const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-probes-'));
try {
  const manifests = writeApplication(dir, 'fenced', [deployment('web', ['web']), service('web')]);
  const flags = [...manifests, '--failovers', '1', '--attempts', '1', '--seed', '1'];
  const ours: number[] = [];
  const theirs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const pair = await Promise.all([secondsOf(ownCli, flags), secondsOf(release.cli, flags)]);
    ours.push(pair[0]);
    theirs.push(pair[1]);
  }
  const ratio = median(ours) / median(theirs);
  reportTarget(
    `two probes: ${median(ours).toFixed(1)} s, ${ratio.toFixed(2)} times ${lastRelease}`,
    `at most ${maxRatio}`,
    ratio <= maxRatio,
  );
} finally {
  rmSync(dir, { recursive: true, force: true });
}
