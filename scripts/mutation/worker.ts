/** A process that runs the tests, as they are or with one mutant, as often as it is asked to. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Infection } from './infection.ts';
import { Modules } from './modules.ts';
import { mutated } from './mutants.ts';
import type {
  Answer,
  BaselineRequest,
  BaselineTest,
  Covering,
  Fate,
  Noticed,
  Request,
  TryRequest,
} from './protocol.ts';
import { Sources } from './sources.ts';
import { beginFile, declaredTests, runTest, type Test, vitestFacade } from './suite.ts';

const root = join(import.meta.dirname, '..', '..');
/** A mutant that does so many times the work of a test, and at least this much, loops for ever. */
const patience = 5;
const leastMs = 1000;
/** For loading a test file, in which hardly anything is done: what a busy machine needs for it, and more. */
const loadTimeoutMs = 120_000;
/** Unmutated nothing loops: the longest that a timer can take, however busy the machine is. */
const noTimeoutMs = 2 ** 31 - 1;

const sources = new Sources();
const modules = new Modules(sources, new Map([['vitest', vitestFacade]]), loadTimeoutMs);

process.on('disconnect', () => process.exit());
process.on('message', async (request: Request) => {
  try {
    process.send?.(await answer(request));
  } catch (error) {
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    process.send?.({ kind: 'broken', message } satisfies Answer);
  }
});

async function answer(request: Request): Promise<Answer> {
  if (request.kind === 'baseline') {
    return { kind: 'baseline', tests: await baselineOf(request) };
  }
  let fate = await fateOf(request);
  while (fate === null) fate = await fateOf(request);
  return { kind: 'fate', fate, memoryMb: process.memoryUsage.rss() / 2 ** 20 };
}

/** Runs every test of these files unmutated, which must pass, and says which mutants each may notice. */
async function baselineOf({ mutants, testFiles }: BaselineRequest): Promise<readonly Covering[]> {
  const infection = new Infection(mutants);
  const files = new Set(mutants.map(({ file }) => file));
  for (const file of files) {
    const path = join(root, file);
    modules.replace(path, infection.watched(file, sources.of(path).text));
  }
  for (const file of files) await modules.evaluate(join(root, file));
  const loading = infection.take();
  const tests: Covering[] = [];
  for (const file of testFiles) {
    beginFile(file);
    await modules.evaluate(join(root, file));
    const declaring = infection.take();
    for (const test of declaredTests()) {
      const began = process.cpuUsage();
      await runTest(test, noTimeoutMs).catch(async () => {
        // an expression that was evaluated twice may have changed something
        infection.compares = false;
        await runTest(test, noTimeoutMs);
        infection.compares = true;
      });
      const { user } = process.cpuUsage(began);
      const costMs = user / 1000 + sources.reached(join(root, file)).size / 10;
      const covers = [...new Set([...loading, ...declaring, ...infection.take()])];
      tests.push({ file, name: test.name, costMs, covers });
    }
  }
  return tests;
}

/** Null when the machine was too busy to load a test file. */
async function fateOf({ mutant, tests, effortMs }: TryRequest): Promise<Fate | null> {
  const path = join(root, mutant.file);
  const isType =
    sources
      .of(path)
      .text.slice(mutant.offset, mutant.offset + mutant.from.length)
      .trim() === '';
  if (isType) return { fate: 'invalid' };
  let load: (file: string) => Promise<void>;
  try {
    load = modules.changed(path, mutated(readFileSync(path, 'utf8'), mutant));
  } catch {
    return { fate: 'invalid' };
  }
  const loaded = new Map<string, readonly Test[]>();
  const began = process.cpuUsage();
  for (const { file, name, costMs } of tests) {
    if (workedSince(began) > effortMs) return { fate: 'survived', isCutShort: true };
    let declared = loaded.get(file);
    if (!declared) {
      beginFile(file);
      const failure = await attemptLoad(() => load(join(root, file)));
      if (failure === 'busy') return null;
      if (failure) return { ...failure, file, name, costMs, why: `loading: ${failure.why}` };
      declared = declaredTests();
      loaded.set(file, declared);
    }
    for (const test of declared.filter((one) => one.name === name)) {
      const failure = await attempt(test, Math.ceil(Math.max(leastMs, patience * costMs)));
      if (failure) return { ...failure, file, name, costMs };
    }
  }
  return { fate: 'survived' };
}

type Failure = Omit<Noticed, keyof BaselineTest>;

async function attemptLoad(action: () => Promise<void>): Promise<Failure | 'busy' | null> {
  const before = process.cpuUsage();
  try {
    await action();
    return null;
  } catch (error) {
    if (!isTimeout(error)) return { fate: 'killed', why: firstLine(error) };
    const workedMs = workedSince(before);
    if (workedMs < loadTimeoutMs / 10) return 'busy';
    return { fate: 'hung', why: `loading, after ${workedMs} ms of work` };
  }
}

function workedSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return Math.round((user + system) / 1000);
}

/** What went wrong; out of time counts only when it was spent on work, else it gets more of it. */
async function attempt(test: Test, workMs: number): Promise<Failure | null> {
  for (let ms = 2 * workMs; ; ms *= 2) {
    const before = process.cpuUsage();
    try {
      await runTest(test, ms);
      return null;
    } catch (error) {
      if (!isTimeout(error)) return { fate: 'killed', why: firstLine(error) };
      const workedMs = workedSince(before);
      if (workedMs >= workMs) return { fate: 'hung', why: `after ${workedMs} ms of work` };
    }
  }
}

function isTimeout(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
}

function firstLine(error: unknown): string {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return (text.split('\n')[0] ?? '').slice(0, 200);
}
