/**
 * `node scripts/results/all-pods.ts [--provider NAME] [--runs N] [--jobs N] [--one-cluster] [--seed N] [--rate N] [--keep DIR]`: the
 * Sentinel set-up with claims loses all its pods at once, N times. Ends with 1 unless each time one master is back
 * within 20 s with the data. `--one-cluster`: the runs on kind share one. `--keep`: the reports that are not OK stay there.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { CheckId } from '../../src/model/finding.ts';
import type { Report } from '../../src/model/report.ts';
import { openWorkspace } from '../../test/support/run-tool.ts';
import { openLabRuns } from '../measuring/lab-runs.ts';
import { addRow, type ResultPage, seconds } from '../measuring/page.ts';
import { firstReason, reportOf, startRun } from '../measuring/tool-run.ts';

const { values } = parseArgs({
  options: {
    provider: { type: 'string', default: 'embedded' },
    runs: { type: 'string', default: '20' },
    jobs: { type: 'string', default: '1' },
    'one-cluster': { type: 'boolean', default: false },
    seed: { type: 'string', default: '1' },
    rate: { type: 'string', default: '80' },
    keep: { type: 'string' },
  },
});
const limitMs = 20_000;
const page: ResultPage = {
  name: 'all-pods',
  title: 'All pods of a Sentinel set-up at once, with claims',
  about:
    'The shipped `sentinel-claims`, down-after 5 s, 80 requests a second unless the row says how many; all its pods are deleted plainly at the same moment, and all is claimed to survive. A master again: from the deletion to the first write that is acknowledged. OK: that took 20 s at most, `single-master` and `data-kept` are green, and so is the run.',
  command: 'node scripts/results/all-pods.ts',
  columns: [
    ...['provider', 'mode', 'a master again', 'all replicas in sync', 'single-master'],
    ...['data-kept', 'longest outage', 'lost', 'verdict', ''],
  ],
};

const firstSeed = Number(values.seed);
let failed = 0;
const cluster = values['one-cluster'] && values.provider === 'kind' ? await openLabRuns() : null;
await using _closed = { [Symbol.asyncDispose]: async () => cluster?.close() };
const seeds = Array.from({ length: Number(values.runs) }, (_, index) => firstSeed + index).values();
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (const seed of seeds) await measure(seed);
  }),
);
process.exitCode = failed === 0 ? 0 : 1;

async function measure(seed: number): Promise<void> {
  using workspace = openWorkspace();
  const { exitCode, stderr } = await startRun(workspace, [
    ...(cluster?.flagsFor(`all-pods-${seed}`) ?? ['--provider', values.provider]),
    ...['--topology', 'sentinel-claims', '--rate', values.rate],
    ...['--fault', 'all-delete', '--failovers', '1', '--hold', 'none', '--claims', 'one-pod,all'],
    ...['--seed', String(seed)],
  ]).ended;
  const report = reportOf(workspace);
  if (report === null) throw new Error(`there is no report (exit ${exitCode}): ${stderr}`);
  const backMs = sinceDeletion(report, 'firstAckMs');
  const kept = [verdictOf(report, 'single-master'), verdictOf(report, 'data-kept')];
  const ok =
    exitCode === 0 && backMs !== null && backMs <= limitMs && kept.every((one) => one === 'pass');
  if (!ok) failed++;
  if (!ok && values.keep !== undefined) {
    cpSync(workspace.reportDir, join(values.keep, `all-pods-${seed}`), { recursive: true });
  }
  addRow(page, seed, [
    `${values.provider}${values.rate === '80' ? '' : `, ${values.rate} a second`}`,
    report.faults[0]?.mode ?? '–',
    seconds(backMs),
    seconds(sinceDeletion(report, 'redundantMs')),
    ...kept,
    seconds(report.operations.longestOutageMs),
    String(report.operations.lost),
    exitCode === 0
      ? report.verdict
      : `${report.verdict} (exit ${exitCode}): ${firstReason(report)}`,
    ok ? 'ok' : 'NOT OK',
  ]);
}

/** From the deletion to that moment of the master that was deleted. */
function sinceDeletion({ faults }: Report, moment: 'firstAckMs' | 'redundantMs'): number | null {
  const timeline = faults.find(({ target }) => target.role === 'master')?.timeline;
  const atMs = timeline?.[moment] ?? null;
  return timeline == null || atMs === null ? null : atMs - (timeline.injectedMs ?? 0);
}

function verdictOf({ checks }: Report, id: CheckId): string {
  return checks.find((check) => check.id === id)?.verdict ?? 'not there';
}
