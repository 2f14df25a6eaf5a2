/**
 * `node scripts/results/npm-test.ts [--runs N] [--loops L]`: `npm test` N times beside L busy loops. A row a run,
 * part by part. Exit 1 unless all are green.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openWorkspace } from '../../test/support/run-tool.ts';
import { addRow, type ResultPage } from '../measuring/page.ts';
import { startBusyLoops } from '../starvation/busy-loops.ts';
import { clock, type PartResult, partNames } from '../test-parts.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '1' }, loops: { type: 'string', default: '0' } },
});
const page: ResultPage = {
  name: 'npm-test',
  title: '`npm test`, part by part',
  about:
    'Minutes and seconds. Two busy loops beside it stand for a machine at half speed. Without Docker there is no e2e part.',
  command: 'node scripts/results/npm-test.ts --runs N --loops L',
  columns: ['commit', 'busy loops', ...partNames, 'together', 'tests'],
};

using _loops = startBusyLoops(Number(values.loops));
for (let run = 0; run < Number(values.runs); run++) {
  using workspace = openWorkspace();
  const file = join(workspace.dir, 'timings.json');
  const commit = execFileSync('git', ['describe', '--always'], { encoding: 'utf8' }).trim();
  const { status } = spawnSync('npm', ['test', '--', '--timings', file], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
  const { parts } = JSON.parse(readFileSync(file, 'utf8')) as { parts: readonly PartResult[] };
  const sum = (of: 'seconds' | 'passed' | 'failed') =>
    parts.reduce((all, part) => all + part[of], 0);
  const times = new Map(parts.map(({ part, seconds }) => [part, clock(seconds)]));
  addRow(page, '–', [
    commit,
    values.loops,
    ...partNames.map((part) => times.get(part) ?? '–'),
    clock(sum('seconds')),
    `${sum('passed')} passed, ${sum('failed')} failed`,
  ]);
}
