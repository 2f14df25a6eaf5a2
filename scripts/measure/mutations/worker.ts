/** The thread that runs the tests. The sources with switches exist only in its memory. */

import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import { collect, type Test } from './collect.ts';
import { type Replacement, replace } from './replace.ts';

/** One test, or a whole file if the file computes results while it loads. */
export interface Trial {
  readonly url: string;
  readonly test: number | 'all';
}

export interface Coverage {
  /** `changedBy` holds the mutations that would change a value during the trial. */
  readonly trials: (Trial & { readonly changedBy: Set<number>; readonly cpuUs: number })[];
  readonly failures: string[];
}

export type Outcome = 'caught' | 'survived' | 'undecided';
export type Request = { readonly cover: string } | (Trial & { readonly mutation: number });

const sources: ReadonlyMap<string, string> = workerData;
const collected = new Map<string, Test[]>();
let active: number | null = null;
let changedBy = new Set<number>();

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier === 'vitest' ? new URL('collect.ts', import.meta.url).href : specifier, context),
  load(url, context, next) {
    const source = sources.get(url);
    if (source === undefined) return next(url, context);
    return { source, format: 'module-typescript', shortCircuit: true };
  },
});

// Vitest's fake timers read their defaults from this global.
Reflect.set(globalThis, '__vitest_worker__', { config: {} });
Object.assign(globalThis, {
  mutationSwitch(id: number, replacement: Replacement, value: unknown): unknown {
    return replace(replacement, value, () => {
      if (active === null) changedBy.add(id);
      return id === active;
    });
  },
});

parentPort?.on('message', async (request: Request) => {
  parentPort?.postMessage(
    await ('cover' in request ? cover(request.cover) : attempt(request, request.mutation)),
  );
});

async function testsOf(url: string): Promise<Test[]> {
  const tests = collected.get(url) ?? (await collect(url));
  collected.set(url, tests);
  return tests;
}

async function cover(url: string): Promise<Coverage> {
  const { trials, failures }: Coverage = { trials: [], failures: [] };
  changedBy = new Set();
  const whileLoading = changedBy;
  for (const [test, { name, run }] of (await testsOf(url)).entries()) {
    changedBy = new Set();
    const before = process.threadCpuUsage();
    try {
      await run();
      trials.push({ url, test, changedBy, cpuUs: process.threadCpuUsage(before).user });
    } catch (error) {
      failures.push(`${name}: ${error}`);
    }
  }
  const cpuUs = trials.reduce((sum, trial) => sum + trial.cpuUs, 0);
  if (failures.length === 0) trials.push({ url, test: 'all', changedBy: whileLoading, cpuUs });
  return { trials, failures };
}

/** A failure counts only if the test passes again without the mutation. */
async function attempt(trial: Trial, mutation: number): Promise<Outcome> {
  if (await passes(trial, mutation)) return 'survived';
  if (await passes(trial, null)) return 'caught';
  // The test changes what its file shares, so each side needs a fresh copy of the file.
  collected.delete(trial.url);
  const file = { url: trial.url, test: 'all' } as const;
  if (await passes(file, mutation)) return 'survived';
  return (await passes(file, null)) ? 'caught' : 'undecided';
}

async function passes({ url, test }: Trial, mutation: number | null): Promise<boolean> {
  // Shared modules must load before any mutation is active.
  const tests = await testsOf(url);
  active = mutation;
  try {
    for (const { run } of test === 'all' ? await collect(url) : tests.slice(test, test + 1))
      await run();
    return true;
  } catch {
    return false;
  } finally {
    active = null;
  }
}
