/**
 * `npm run bench -- starved [SEEDS]`: the set-ups of `measure starved` beside its eight busy loops, each
 * seed with this checkout's bundle and with 1.6.0, six runs at a time. The reports of our
 * runs without the expected verdict stay in reports/starved/.
 * Exits with 1 when one of ours is wrong, or more of ours than of the release's are inconclusive.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import {
  acceptable,
  type StarvedSetUp,
  startBusyLoops,
  starvedSetUpAt,
} from '../test/support/starvation.ts';
import { ownCli, timedRun } from './beside-release.ts';
import { release160, unpackRelease } from './release.ts';

const jobs = 6;
const busyLoops = 8;
const seeds = Number(process.argv[2] ?? 24);
if (!Number.isInteger(seeds) || seeds < 1) {
  console.error('bench starved: expected a number of seeds, such as 24');
  process.exit(64);
}

interface Result {
  readonly version: string;
  readonly kind: StarvedSetUp['kind'];
  readonly outcome: string;
  readonly seconds: number;
}

// Exiting stops the runs, which then heal.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));
using release = unpackRelease(release160);
using _loops = startBusyLoops(busyLoops);
const versions = [
  { version: 'ours', cli: ownCli },
  { version: release160, cli: release.cli },
];
// A seed's two runs follow each other in the queue, so they meet the same load.
const queue = Array.from({ length: seeds }, (_, index) =>
  versions.map((one) => ({ ...one, index })),
).flat();
const results: Result[] = [];

async function work(): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { version, cli, index } = next;
    const { name, kind, flags } = starvedSetUpAt(index);
    const seed = String(index + 1);
    using run = await timedRun(cli, ['--client', 'none', '--rate', '80', '--seed', seed, ...flags]);
    const { outcome, seconds } = run;
    results.push({ version, kind, outcome, seconds });
    console.error(`seed ${seed}, ${name}, ${version}: ${outcome} in ${seconds.toFixed(0)} s`);
    if (outcome === (kind === 'healthy' ? 'pass' : 'fail')) continue;
    console.error(`  ${run.reasons.join('\n  ')}`);
    if (version === 'ours' && !outcome.startsWith('exit'))
      cpSync(run.reportDir, join('reports', 'starved', `seed-${seed}`), { recursive: true });
  }
}
await Promise.all(Array.from({ length: jobs }, work));

function tally(version: string, kind?: Result['kind']) {
  const runs = results.filter((one) => one.version === version && (kind ?? one.kind) === one.kind);
  const inconclusive = runs.filter(({ outcome }) => outcome === 'inconclusive').length;
  const wrong = runs.filter((one) => !acceptable(one.kind, one.outcome)).length;
  const times = runs.map(({ seconds }) => Math.round(seconds)).sort((a, b) => a - b);
  return {
    right: runs.length - inconclusive - wrong,
    inconclusive,
    wrong,
    'median s': times[Math.floor(times.length / 2)],
    'longest s': times.at(-1),
    'total s': times.reduce((sum, seconds) => sum + seconds, 0),
  };
}

console.table(
  versions.flatMap(({ version }) =>
    (['healthy', 'broken'] as const).map((kind) => ({ version, kind, ...tally(version, kind) })),
  ),
);
const ours = tally('ours');
process.exitCode = ours.wrong > 0 || ours.inconclusive > tally(release160).inconclusive ? 1 : 0;
