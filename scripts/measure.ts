/**
 * `npm run measure -- NAME [--runs N] [--jobs N] [--seed N] [--keep DIR] [--page FILE] [-- FLAGS]` repeats one
 * measurement of bench/results.md or bench/series.md.
 * FLAGS go to every run and replace the measurement's own of the same name.
 * A published row is overwritten only when it ran as documented, or when `--page` names the file.
 * Exit 1 when a run did not end as expected; its report stays in the `--keep` folder.
 * `causes`, `charts`, `clients`, `differential`, `examples`, `fixes`, `groups`, `mutations` and `variations` have options of their own: see their files in measure/.
 */

import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openWorkspace } from '../test/support/run-tool.ts';
import { startBusyLoops } from '../test/support/starvation.ts';
import { measureCauses } from './measure/causes.ts';
import { measureCharts } from './measure/charts.ts';
import { measureClients } from './measure/clients.ts';
import { measureDifferential } from './measure/differential.ts';
import { measureExamples } from './measure/examples.ts';
import { measureGroups } from './measure/groups.ts';
import { openLabRuns } from './measure/lab-runs.ts';
import { measurements } from './measure/measurements.ts';
import { measureMutations } from './measure/mutations/command.ts';
import { measureRealFixes } from './measure/real-fixes.ts';
import { measureRestarts } from './measure/restarts.ts';
import { type Result, summarize, withRow } from './measure/summary.ts';
import { measureVariations } from './measure/variations.ts';

if (process.argv[2] === 'variations') process.exit(await measureVariations(process.argv.slice(3)));
if (process.argv[2] === 'causes') process.exit(await measureCauses(process.argv.slice(3)));
if (process.argv[2] === 'charts') process.exit(measureCharts(process.argv.slice(3)));
if (process.argv[2] === 'clients') process.exit(await measureClients(process.argv.slice(3)));
if (process.argv[2] === 'differential')
  process.exit(await measureDifferential(process.argv.slice(3)));
if (process.argv[2] === 'examples') process.exit(await measureExamples(process.argv.slice(3)));
if (process.argv[2] === 'fixes') process.exit(await measureRealFixes(process.argv.slice(3)));
if (process.argv[2] === 'restarts') process.exit(await measureRestarts());
if (process.argv[2] === 'groups') process.exit(await measureGroups(process.argv.slice(3)));
if (process.argv[2] === 'mutations') process.exit(await measureMutations(process.argv.slice(3)));

const { values, positionals } = parseOptions();
const [name = '', ...extraFlags] = positionals;
const measurement =
  measurements.get(name) ??
  usageError(
    `name one of: causes, charts, clients, differential, examples, fixes, groups, mutations, restarts, variations, ${[...measurements.keys()].join(', ')}`,
  );
const runs = wholeNumber('runs', measurement.runs, 1);
const jobs = wholeNumber('jobs', measurement.jobs ?? 1, 1);
const firstSeed = wholeNumber('seed', 1, 0);
const asDocumented = extraFlags.length === 0 && !(values.runs ?? values.jobs ?? values.seed);
const hasRow = (file: string): boolean =>
  existsSync(file) && readFileSync(file, 'utf8').includes(`| \`${name}\` |`);
const published = join(import.meta.dirname, '../bench/results.md');
const page = values.page ?? (asDocumented && hasRow(published) ? published : null);
// Find out before the runs, which may take an hour, that there is no row to write to.
if (page !== null && !hasRow(page)) usageError(`${page} has no row for ${name}`);

await using cleanup = new AsyncDisposableStack();
const lab = measurement.sharedCluster
  ? cleanup.adopt(await openLabRuns(), (opened) => opened.close())
  : null;
// Exiting stops the runs, which then heal. A shared cluster has its own handlers.
for (const signal of lab ? [] : ['SIGINT', 'SIGTERM'])
  process.once(signal, () => process.exit(130));
cleanup.use(startBusyLoops(measurement.busyLoops ?? 0, lab ? 'common' : 'own'));

const results: Result[] = [];
let nextIndex = 0;
await Promise.all(
  Array.from({ length: jobs }, async () => {
    while (nextIndex < runs) {
      const index = nextIndex++;
      results[index] = await runTrial(index);
    }
  }),
);

const summary = summarize(results);
console.log(`${name}: ${summary}`);
if (page !== null) {
  const host = `${availableParallelism()} CPUs, Node ${process.versions.node}`;
  const cells = [summary, `${host}, ${new Date().toISOString().slice(0, 10)}`] as const;
  writeFileSync(page, withRow(readFileSync(page, 'utf8'), name, cells));
  console.log(`wrote ${page}`);
}
process.exitCode = results.every(({ expected }) => expected) ? 0 : 1;

async function runTrial(index: number): Promise<Result> {
  using workspace = openWorkspace();
  const seed = firstSeed + index;
  const { group = '', flags, run } = measurement.trial(index, seed, workspace.dir);
  // Every flag of a measurement is followed by its value.
  const replaced = (word = '') => word.startsWith('--') && extraFlags.includes(word);
  const own = flags.filter((word, at) => !replaced(word) && !replaced(flags[at - 1]));
  const args = [...own, '--seed', String(seed), ...extraFlags];
  const outcome = await run({ workspace, args, seed, lab });
  console.error(`${index + 1}/${runs} ${args.join(' ')}: ${outcome.label}`);
  if (!outcome.expected) {
    console.error(outcome.output);
    const kept = join(values.keep, `${name}-seed-${seed}`);
    if (existsSync(workspace.reportDir)) {
      cpSync(workspace.reportDir, kept, { recursive: true });
      console.error(`unexpected result; the report is in ${kept}`);
    }
  }
  return { ...outcome, group };
}

function parseOptions() {
  const text = { type: 'string' } as const;
  const keep = { ...text, default: 'reports/measure' };
  try {
    const options = { runs: text, jobs: text, seed: text, page: text, keep };
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return usageError((error as Error).message);
  }
}

function wholeNumber(option: 'runs' | 'jobs' | 'seed', fallback: number, least: number): number {
  const text = values[option] ?? String(fallback);
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
  return usageError(`--${option} ${text}: expected a whole number of ${least} or more`);
}

function usageError(message: string): never {
  console.error(`measure: ${message}`);
  process.exit(64);
}
