/**
 * Mutation testing of src/checker and src/topology: changes one place at a time and runs those of their unit
 * tests in which that changes a value, one of which must fail. StrykerJS 10.1 stops at TypeScript 7 (its sandbox calls
 * `ts.parseConfigFileTextToJson`, which the native compiler does not have). `npm run mutate [-- --sample 300]
 * [--seed 1] [--only history,load] [--minutes 10] [--again]`; out of time it reports on what it got to.
 * `--effort`: the CPU seconds after which a mutant counts as a survivor, the likeliest tests first.
 * `--again` takes over what earlier runs saw of tests that are still the same, and tries only the others.
 * A run of everything writes docs/results/mutation.md.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { seededRandom } from '../src/platform/random.ts';
import { Memory } from './mutation/memory.ts';
import { type Mutant, mutantsOf } from './mutation/mutants.ts';
import { Order } from './mutation/order.ts';
import { mutationPage, scoreOf, survivorText, type Tried } from './mutation/page.ts';
import type { BaselineTest } from './mutation/protocol.ts';
import { filesBelow, sourceFolders } from './mutation/scope.ts';
import { isEquivalent } from './mutation/survivors.ts';
import { WorkerProcess } from './mutation/worker-process.ts';

const root = join(import.meta.dirname, '..');
const wantedScore = 0.99;

interface Begun {
  readonly mutant: Mutant;
  /** Those that it has yet to be tried with. */
  readonly tests: readonly BaselineTest[];
  /** How many did not notice it. */
  readonly seen: number;
}

const { values: options } = parseArgs({
  options: {
    sample: { type: 'string', default: '0' },
    seed: { type: 'string', default: '1' },
    workers: { type: 'string', default: '2' },
    only: { type: 'string', default: '' },
    minutes: { type: 'string', default: '600' },
    again: { type: 'boolean', default: false },
    effort: { type: 'string', default: '2' },
  },
});

const workers = Array.from({ length: Number(options.workers) }, (_, index) => index);
const only = options.only.split(',');
const files = filesBelow(root, ...sourceFolders);
// In the order of `--only`: what is named first is there when the time is up.
const chosen = new Set(only.flatMap((part) => files.filter((name) => name.includes(part))));
const all = [...chosen].flatMap((name) => mutantsOf(name, readFileSync(join(root, name), 'utf8')));
const count = Number(options.sample);
const mutants =
  count > 0 ? seededRandom(Number(options.seed)).shuffle(all).slice(0, count) : [...all];

const memory = new Memory(root, options.again);
const looked = mutants.map((mutant) => ({ mutant, ...memory.of(mutant) }));
const tried: Tried[] = looked.flatMap(({ known, testFiles }) =>
  known && testFiles.length === 0 ? [known] : [],
);
const takenOver = tried.length;
const left = looked.filter(({ known, testFiles }) => !known || testFiles.length > 0);
const order = new Order();
/** Those that the test which noticed them the last time does not notice, or that have none. */
const unnoticed: typeof left = [];
const untried = [...left];
await Promise.all(workers.map(tryAsLastTime));
const begun = await withTests();
const waiting = begun.filter(({ mutant }) => !isEquivalent(mutant));
/** They take the whole effort, and do not count: last. */
const argued = begun.filter(({ mutant }) => isEquivalent(mutant));
await changeNothing();
await Promise.all(workers.map(work));
memory.save();
report();

async function tryAsLastTime(): Promise<void> {
  using worker = new WorkerProcess();
  while (performance.now() < Number(options.minutes) * 60_000) {
    const next = untried.shift();
    if (!next) break;
    const { mutant } = next;
    const last = memory.lastNoticedBy(mutant);
    const fate = last && (await worker.try(mutant, [last]));
    if (fate === null || fate.fate === 'survived') unnoticed.push(next);
    else remember({ mutant, fate, tests: 1 });
  }
}

function remember(now: Tried): void {
  tried.push(now);
  memory.keep(now);
  if (tried.length % 100 === 0) memory.save();
  order.learn(now.mutant.file, now.fate);
  if (tried.length % 100 === 0) console.error(`${tried.length} of ${mutants.length}`);
}

/** The mutants that are left, each with the tests that may notice it. */
async function withTests(): Promise<Begun[]> {
  const left = unnoticed;
  const mutants = left.map(({ mutant }) => mutant);
  const testFiles = [...new Set(left.flatMap((entry) => entry.testFiles))];
  const shares = workers.map((_, worker) =>
    testFiles.filter((_, index) => index % workers.length === worker),
  );
  const found = left.map(({ mutant, known }) => ({
    mutant,
    seen: known?.tests ?? 0,
    tests: [] as BaselineTest[],
  }));
  const baselines = await Promise.all(
    shares.map((share) => (share.length > 0 ? new WorkerProcess().baseline(mutants, share) : [])),
  );
  for (const { covers, ...test } of baselines.flat()) {
    for (const number of covers) {
      if (left[number]?.testFiles.includes(test.file)) found[number]?.tests.push(test);
    }
  }
  return found;
}

/** What notices a change of nothing is no test, but a mistake in these scripts. */
async function changeNothing(): Promise<void> {
  const most = begun.reduce<Begun | null>(
    (found, one) => (found && found.tests.length >= one.tests.length ? found : one),
    null,
  );
  if (!most) return;
  using worker = new WorkerProcess();
  const fate = await worker.try({ ...most.mutant, to: most.mutant.from }, most.tests);
  if (fate.fate !== 'survived') throw new Error(`unchanged: ${JSON.stringify(fate)}`);
}

async function work(): Promise<void> {
  using worker = new WorkerProcess();
  while (performance.now() < Number(options.minutes) * 60_000) {
    const next = waiting.shift() ?? argued.shift();
    if (!next) break;
    const { mutant } = next;
    const tests = order.of(mutant.file, next.tests);
    const fate = await worker.try(mutant, tests, Number(options.effort) * 1000);
    remember({ mutant, fate, tests: next.seen + tests.length });
  }
}

function report(): void {
  const { text } = mutationPage(tried, {
    possible: all,
    command: `npm run mutate -- ${process.argv.slice(2).join(' ')}`.replace(/ -- $/, ''),
    date: new Date().toISOString().slice(0, 10),
    minutes: performance.now() / 60_000,
    takenOver,
    vitest: vitestVersion(),
  });
  const open = tried.filter(
    ({ mutant, fate }) => fate.fate === 'survived' && !isEquivalent(mutant),
  );
  open.sort((a, b) => all.indexOf(a.mutant) - all.indexOf(b.mutant));
  for (const { mutant } of open) console.log(survivorText(mutant));
  console.log(`${(100 * scoreOf(tried)).toFixed(1)} % of ${tried.length}, ${open.length} survive`);
  if (chosen.size === files.length && count === 0) {
    writeFileSync(join(root, 'docs', 'results', 'mutation.md'), text);
  }
  process.exitCode = scoreOf(tried) >= wantedScore ? 0 : 1;
}

function vitestVersion(): string {
  const path = join(root, 'node_modules', 'vitest', 'package.json');
  return (JSON.parse(readFileSync(path, 'utf8')) as { version: string }).version;
}
