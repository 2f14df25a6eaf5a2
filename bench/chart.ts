/**
 * `npm run bench -- chart CHART [FLAGS]`: the default run of a local copy of a chart on embedded, with 1.6.0 and with
 * this checkout. One run each; exits with 1 above the limit, or if their verdicts or warnings differ.
 */
import { resolve } from 'node:path';
import { readReport } from '../test/support/run-tool.ts';
import { ownCli, timedRun } from './beside-release.ts';
import { release160, unpackRelease } from './release.ts';
import { reportTarget } from './target.ts';

const maxRatio = 0.75;
const [chart, ...flags] = process.argv.slice(2);
if (chart === undefined) {
  console.error('bench chart: name the folder of a chart');
  process.exit(64);
}
const args = ['--chart', resolve(chart), '--seed', '1', ...flags];

async function measure(name: string, cli: string): Promise<{ seconds: number; result: string }> {
  using run = await timedRun(cli, args);
  const { outcome, seconds } = run;
  if (outcome !== 'pass' && outcome !== 'fail')
    throw new Error(`${name}: ${outcome}: ${run.reasons.join('; ')}`);
  const { warnings = [] } = readReport(run.reportDir).report;
  const ids = warnings.map(({ id }) => id).sort();
  const result = `${outcome}, warnings: ${ids.join(', ') || 'none'}`;
  console.log(`${name}: ${seconds.toFixed(1)} s, ${result}`);
  return { seconds, result };
}

using release = unpackRelease(release160);
const released = await measure(release160, release.cli);
const own = await measure('this checkout', ownCli);
const ratio = own.seconds / released.seconds;
reportTarget(`${ratio.toFixed(2)} times ${release160}`, `at most ${maxRatio}`, ratio <= maxRatio);
const isSame = own.result === released.result;
reportTarget(`verdict and warnings ${isSame ? 'are the same' : 'differ'}`, 'the same', isSame);
