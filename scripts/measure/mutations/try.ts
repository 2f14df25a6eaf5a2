/** Tries each mutation against the tests in which it changes a value, until one fails. */

import { once } from 'node:events';
import { readFileSync, realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { type Mutation, withSwitches } from './mutate.ts';
import type { Coverage, Outcome, Request } from './worker.ts';

export interface Result {
  readonly mutation: Mutation;
  readonly outcome: Outcome;
  /** The number of tests in which the mutation changes a value. */
  readonly tests: number;
}

/** Ends a test that waits for ever, and so never reaches its limit of CPU time. */
const deadlineMs = 900_000;
/** Leaves time to load the modules after a restart of the worker. */
const spareCpuUs = 15_000_000;

export async function* tryMutations(
  mutations: readonly Mutation[],
  testFiles: readonly string[],
  warn: (message: string) => void,
): AsyncGenerator<Result> {
  const sources = new Map<string, string>();
  for (const file of new Set(mutations.map(({ file }) => file)))
    sources.set(urlOf(file), withSwitches(file, readFileSync(file, 'utf8'), mutations));
  const worker = openWorker(sources);
  try {
    const trials: Coverage['trials'] = [];
    for (const file of testFiles) {
      const coverage = await worker
        .ask<Coverage>({ cover: urlOf(file) }, Infinity)
        .catch((error) => ({ trials: [], failures: [String(error)] }));
      trials.push(...coverage.trials);
      for (const failure of coverage.failures)
        warn(`left out, because it fails without a mutation: ${file}: ${failure.split('\n')[0]}`);
    }
    trials.sort((a, b) => a.cpuUs - b.cpuUs);
    let lastCatcher = '';
    for (const [id, mutation] of mutations.entries()) {
      // Neighbouring mutations are mostly caught by the same test file.
      const relevant = trials
        .filter(({ changedBy }) => changedBy.has(id))
        .sort((a, b) => Number(b.url === lastCatcher) - Number(a.url === lastCatcher));
      let outcome: Outcome = 'survived';
      for (const { url, test, cpuUs } of relevant) {
        outcome = await worker
          .ask<Outcome>({ url, test, mutation: id }, spareCpuUs + 10 * cpuUs)
          .catch(() => 'undecided' as const);
        if (outcome === 'caught') lastCatcher = url;
        if (outcome !== 'survived') break;
      }
      if (outcome === 'undecided') await worker.stop();
      yield { mutation, outcome, tests: relevant.length };
    }
  } finally {
    await worker.stop();
  }
}

function urlOf(file: string): string {
  return pathToFileURL(realpathSync(file)).href;
}

/** The thread starts with the first request, and again after a crash or a timeout. */
function openWorker(workerData: ReadonlyMap<string, string>) {
  let thread: Worker | undefined;
  async function stop(): Promise<void> {
    await thread?.terminate();
    thread = undefined;
  }
  async function ask<Answer>(request: Request, limitCpuUs: number): Promise<Answer> {
    thread ??= new Worker(new URL('worker.ts', import.meta.url), { workerData, execArgv: [] });
    const timeout = new AbortController();
    const before = process.cpuUsage();
    const endMs = performance.now() + deadlineMs;
    const watch = setInterval(() => {
      if (process.cpuUsage(before).user > limitCpuUs || performance.now() > endMs) timeout.abort();
    }, 500);
    try {
      thread.postMessage(request);
      return (await once(thread, 'message', { signal: timeout.signal }))[0];
    } catch (error) {
      await stop();
      throw error;
    } finally {
      clearInterval(watch);
    }
  }
  return { ask, stop };
}
