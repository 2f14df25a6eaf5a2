/**
 * `npm run starvation -- [--runs N] [--jobs J] [--provider embedded] [--loops L] [--seed S]`: N runs of healthy and N
 * of broken set-ups, J at a time, which are the load of each other, beside L busy loops. A healthy one must never be
 * red, a broken one never green. A row a run, and one for each kind at the end. Stopped and begun again it goes on
 * where it was: what has a row of that seed is not made again. `--one-cluster`: the runs on kind share one, each in a
 * namespace of its own. `--keep DIR`: where the reports stay.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openWorkspace, startTool } from '../../test/support/run-tool.ts';
import { openLabRuns, placeIn } from '../measuring/lab-runs.ts';
import { addRow, type ResultPage, rowsOf, seconds } from '../measuring/page.ts';
import { reportOf } from '../measuring/tool-run.ts';
import { startBusyLoops } from '../starvation/busy-loops.ts';
import { acceptable, type StarvedSetUp, starvedSetUps } from '../starvation/set-ups.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '40' },
    jobs: { type: 'string', default: '8' },
    provider: { type: 'string', default: 'embedded' },
    loops: { type: 'string', default: '8' },
    seed: { type: 'string', default: '1' },
    'one-cluster': { type: 'boolean', default: false },
    keep: { type: 'string' },
  },
});
const [runs, jobs, loops, firstSeed] = [values.runs, values.jobs, values.loops, values.seed].map(
  Number,
) as [number, number, number, number];
if (![runs, jobs, loops, firstSeed].every((n) => Number.isInteger(n) && n >= 0) || jobs < 1) {
  console.error('starvation: --runs, --jobs, --loops and --seed are whole numbers');
  process.exit(64);
}

const page: ResultPage = {
  name: 'starvation',
  title: 'A starved machine',
  about:
    'Runs beside busy loops that take all the CPU they get, on two cores. Healthy set-ups must come out as pass or inconclusive, never as fail; broken ones as fail or inconclusive, never as pass; neither as an error. On embedded each loop is a session of its own, as each pod is; beside kind they share one, and so take half of the machine.',
  command: 'npm run starvation -- --provider PROVIDER --runs N --jobs J --seed S [--one-cluster]',
  columns: ['provider', 'set-up', 'kind', 'verdict', 'servers', 'tool', 'wall', 'ok'],
};

const cluster = values['one-cluster'] && values.provider === 'kind' ? await openLabRuns() : null;
using _loops = startBusyLoops(loops, values.provider === 'kind' ? 'common' : 'own');
const kinds = ['healthy', 'broken'] as const;
const verdicts = { healthy: [] as string[], broken: [] as string[] };
let wrong = 0;
const tell = (kind: StarvedSetUp['kind'], verdict: string): boolean => {
  const ok = acceptable(kind, verdict);
  verdicts[kind].push(verdict);
  if (!ok) wrong++;
  return ok;
};
const made = new Map(
  rowsOf(page).map(([provider, name, , verdict = '', ...more]) => [
    `${provider} ${name} ${more.at(-1)}`,
    verdict.split(':')[0] ?? '',
  ]),
);
const queue = Array.from({ length: runs }, (_, index) =>
  kinds.map((kind) => {
    const ofKind = starvedSetUps.filter((setUp) => setUp.kind === kind);
    return { setUp: ofKind[index % ofKind.length] as StarvedSetUp, seed: firstSeed + index };
  }),
)
  .flat()
  .filter(({ setUp, seed }) => {
    const verdict = made.get(`${values.provider} ${setUp.name} ${seed}`);
    if (verdict !== undefined) tell(setUp.kind, verdict);
    return verdict === undefined;
  });

await Promise.all(Array.from({ length: jobs }, work)).finally(() => cluster?.close());
for (const kind of kinds)
  addRow(page, firstSeed, [
    values.provider,
    `all, ${jobs} at a time${cluster ? ' in one cluster' : ''} beside ${loops} loops`,
    kind,
    summary(verdicts[kind]),
    ...rest(),
  ]);
process.exitCode = wrong === 0 ? 0 : 1;

async function work(): Promise<void> {
  for (let next = queue.shift(); next; next = queue.shift()) await runOnce(next.setUp, next.seed);
}

async function runOnce({ name, kind, flags }: StarvedSetUp, seed: number): Promise<void> {
  using workspace = openWorkspace();
  await using place = cluster && placeIn(cluster, `${kind}-${seed}`);
  const args = [
    'run',
    ...(place?.flags ?? ['--provider', values.provider]),
    '--seed',
    `${seed}`,
    '--rate',
    '80',
    ...flags,
  ];
  const { exitCode } = await startTool(workspace, [...args, '--report-dir', workspace.reportDir])
    .result;
  const report = reportOf(workspace);
  if (values.keep !== undefined && report !== null) {
    cpSync(workspace.reportDir, join(values.keep, `${values.provider}-${kind}-${seed}`), {
      recursive: true,
    });
  }
  const verdict = report?.verdict ?? `no report, exit ${exitCode}`;
  const ok = tell(kind, verdict);
  addRow(page, seed, [
    values.provider,
    name,
    kind,
    report === null
      ? verdict
      : `${verdict}: ${report.reasons.slice(0, 2).join('; ') || 'all checks hold'}`,
    report?.environment.redis ?? '–',
    report?.tool.version ?? '–',
    seconds(report?.run.wallMs),
    ok ? 'ok' : 'NOT OK',
  ]);
}

function summary(some: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const verdict of some) counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  return [...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', ');
}

function rest(): readonly string[] {
  return ['–', '–', '–', wrong === 0 ? 'ok' : `${wrong} NOT OK`];
}
