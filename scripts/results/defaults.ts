/**
 * `node scripts/results/defaults.ts [--topology NAME]… [--runs N] [--act N] [--keep DIR]`: what people start first,
 * `run --provider kind` with nothing but the topology said, N times each; then the Action N times in a workflow
 * under act, on this machine. Exit 1 unless all pass.
 */
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openActionCopy, runUnderAct } from '../../test/e2e/action-copy.ts';
import { countNow, loadBetween } from '../../test/support/machine/load.ts';
import { openWorkspace } from '../../test/support/run-tool.ts';
import { addRow, type ResultPage, seconds } from '../measuring/page.ts';
import { reportCells, reportColumns, reportOf, startRun } from '../measuring/tool-run.ts';

const { values } = parseArgs({
  options: {
    topology: { type: 'string', multiple: true, default: ['cluster'] },
    runs: { type: 'string', default: '1' },
    act: { type: 'string', default: '0' },
    keep: { type: 'string' },
  },
});
const page: ResultPage = {
  name: 'defaults',
  title: 'The defaults on kind',
  about:
    '`redis-k8s-chaos run --provider kind --topology NAME` and nothing else, each time with a seed of its own; `act`: the Action in a workflow, which tells less. Idle is the share of the two cores that nobody used meanwhile. The rows of 2026-12-26 are one series (`--runs 20 --act 5`) with nothing else on the machine: 20 of 20 pass, and 5 of 5 under act. The earlier rows are of older source; those with 0 % idle ran beside other work.',
  command: 'node scripts/results/defaults.ts',
  columns: ['what', 'idle', ...reportColumns],
};

for (const topology of values.topology) {
  for (let run = 0; run < Number(values.runs); run++) {
    using workspace = openWorkspace();
    const idle = idleFromNow();
    const flags = ['--provider', 'kind', '--topology', topology];
    const { exitCode, stderr } = await startRun(workspace, flags).ended;
    const report = reportOf(workspace);
    const seed = report?.run.seed ?? '–';
    addRow(page, seed, [topology, idle(), ...reportCells(report, exitCode)]);
    if (report === null) console.error(stderr);
    if (exitCode !== 0) process.exitCode = 1;
    if (values.keep !== undefined && existsSync(workspace.reportDir)) {
      cpSync(workspace.reportDir, join(values.keep, `${topology}-${seed}`), { recursive: true });
    }
  }
}
for (let run = 0; run < Number(values.act); run++) await actOnce();

async function actOnce(): Promise<void> {
  using copy = await openActionCopy();
  const state = mkdtempSync(join(tmpdir(), 'rkc-act-'));
  const idle = idleFromNow();
  const startMs = performance.now();
  const variables = { NODE_IMAGE: process.env.KIND_NODE_IMAGE ?? '' };
  const { exitCode, output } = await runUnderAct(copy, '-self-hosted', variables, state);
  rmSync(state, { recursive: true, force: true });
  const told = JSON.parse(/outputs: (\{.*\})/.exec(output)?.[1] ?? '{}') as Record<string, string>;
  const time = (name: string) => (told[name] ? seconds(Number(told[name])) : '–');
  const cells: Partial<Record<(typeof reportColumns)[number], string>> = {
    verdict: `${told.verdict ?? 'none'} (exit ${exitCode})`,
    'promoted after the exit': time('promotion-ms'),
    'longest outage': time('outage-ms'),
    lost: told.lost || '–',
    wall: seconds(performance.now() - startMs),
  };
  const row = reportColumns.map((column) => cells[column] ?? '–');
  addRow(page, told.seed ?? '–', ['act', idle(), ...row]);
  if (exitCode === 0) return;
  console.error(output);
  process.exitCode = 1;
}

/** Says, when it is called, how much of the processors' time nobody used since. */
function idleFromNow(): () => string {
  const before = countNow();
  return () => {
    const { idle } = loadBetween(before, countNow());
    return idle === null ? '–' : `${Math.round(idle * 100)} %`;
  };
}
