/**
 * `npm run test:known-bad -- [--provider embedded|kind] [--only NAME]… [--jobs N] [--one-cluster]
 * [--seed N] [--keep DIR] [--record] [-- FLAGS]`: runs every known-bad set-up and its control, and
 * prints a table. Exits with 1 when a set-up does not fail its check, or a control does not pass.
 * `--one-cluster`: the runs on kind share a cluster, each in a namespace of its own.
 * `--record`: stores the evidence of the runs that end as expected in test/fixtures/known-bad.
 */
import { mkdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { openLabRuns, placeIn } from '../measure/lab-runs.ts';
import { entries } from './entries.ts';
import { type SuiteOptions, startSuite } from './run.ts';
import { rowTable } from './table.ts';

const own = process.argv.slice(2);
const separator = own.indexOf('--');
const { values } = parseArgs({
  args: separator < 0 ? own : own.slice(0, separator),
  options: {
    provider: { type: 'string', default: 'embedded' },
    only: { type: 'string', multiple: true, default: [] },
    jobs: { type: 'string', default: '2' },
    'one-cluster': { type: 'boolean', default: false },
    seed: { type: 'string', default: '1' },
    keep: { type: 'string' },
    record: { type: 'boolean', default: false },
  },
});
const names = entries.map(({ name }) => name);
const unknown = values.only.filter((name) => !names.includes(name));
if (unknown.length > 0)
  usageError(`the suite has no ${unknown.join(', ')}; it has ${names.join(', ')}`);
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort());

const options: SuiteOptions = {
  provider: values.provider,
  jobs: wholeNumber('jobs', values.jobs, 1),
  seed: wholeNumber('seed', values.seed, 0),
  only: values.only,
  flags: separator < 0 ? [] : own.slice(separator + 1),
  keepDir: values.keep ?? null,
  record: values.record,
  signal: stop.signal,
};
if (options.keepDir !== null) mkdirSync(options.keepDir, { recursive: true });

const cluster = values['one-cluster'] && values.provider === 'kind' ? await openLabRuns() : null;
let runs = 0;
const shared = cluster && { place: () => placeIn(cluster, `known-bad-${++runs}`) };

const startedAt = new Date();
const rows = await Promise.all(
  [...startSuite({ ...options, ...shared })].map(async ([name, pending]) => {
    const row = await pending;
    const text =
      row.mismatches.length === 0
        ? `${row.entry.failingCheck} failed`
        : row.mismatches.join('\n  ');
    console.error(
      `${row.mismatches.length === 0 ? 'ok' : 'WRONG'} ${name} (${row.bad.seconds.toFixed(0)} s): ${text}`,
    );
    return row;
  }),
).finally(() => cluster?.close());
const seconds = (Date.now() - startedAt.getTime()) / 1000;
console.log(rowTable(rows));
const failed = rows.filter(({ mismatches }) => mismatches.length > 0);
for (const { entry, mismatches } of failed)
  console.log(`\n${entry.name}:\n  ${mismatches.join('\n  ')}`);
console.log(
  `\n${rows.length - failed.length} of ${rows.length} as expected, ${Math.round(seconds)} s`,
);
process.exitCode = stop.signal.aborted ? 130 : failed.length === 0 ? 0 : 1;

function wholeNumber(name: string, text: string, least: number): number {
  const number = Number(text);
  if (Number.isInteger(number) && number >= least) return number;
  return usageError(`--${name} ${text}: expected a whole number of ${least} or more`);
}

function usageError(message: string): never {
  console.error(message);
  process.exit(64);
}
