import { availableParallelism } from 'node:os';
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';

/**
 * Numbered results from worker threads, for a caller that stays synchronous: it waits on shared
 * memory and takes messages from a port, so neither side needs its event loop.
 */

/** The counters that all threads share. */
const cells = { claimed: 0, taken: 1, posted: 2 } as const;
/** Threads stay at most so many results ahead of the caller, which bounds the memory. */
const maxAhead = 8;
/** More threads would only wait for the caller. */
const maxThreads = 3;
/** A thread that is silent for so long is taken for dead. */
export const threadTimeoutMs = 60_000;

/** What a thread gets as `workerData`. */
export interface ThreadData<Task> {
  readonly task: Task;
  readonly port: MessagePort;
  readonly state: Int32Array;
}

/** How many threads keep this machine's other cores busy. */
export function spareThreads(): number {
  return Math.min(maxThreads, availableParallelism() - 1);
}

export interface Threads<Result> extends Disposable {
  /** Claims the next job for the caller, if it is below `count` and not too far ahead. */
  claim(count: number): number | null;
  /** The result with this number if a thread has posted it; results are taken in order. */
  poll(index: number): { readonly result: Result } | null;
  /** Waits for any new result since the last `poll`; false after `threadTimeoutMs`. */
  wait(): boolean;
  /** Lets the threads go on, because all results up to this one are used. */
  took(index: number): void;
}

export function startThreads<Result>(entry: string, task: unknown, count: number): Threads<Result> {
  const state = new Int32Array(new SharedArrayBuffer(4 * Object.keys(cells).length));
  const threads = Array.from({ length: count }, () => startThread(entry, task, state)).flat();
  const arrived = new Map<number, { readonly result: Result }>();
  let seen = 0;
  return {
    claim(jobs) {
      const next = Atomics.load(state, cells.claimed);
      if (next >= Math.min(jobs, Atomics.load(state, cells.taken) + maxAhead)) return null;
      const index = Atomics.add(state, cells.claimed, 1);
      return index < jobs ? index : null;
    },
    poll(index) {
      seen = Atomics.load(state, cells.posted);
      for (const { port } of threads) {
        for (let got = receiveMessageOnPort(port); got; got = receiveMessageOnPort(port)) {
          arrived.set(got.message.index, got.message);
        }
      }
      const found = arrived.get(index) ?? null;
      arrived.delete(index);
      return found;
    },
    wait: () =>
      threads.length > 0 &&
      Atomics.wait(state, cells.posted, seen, threadTimeoutMs) !== 'timed-out',
    took(index) {
      Atomics.store(state, cells.taken, index + 1);
      Atomics.notify(state, cells.taken);
    },
    [Symbol.dispose]() {
      for (const { worker, port } of threads) {
        void worker.terminate();
        port.close();
      }
    },
  };
}

/** None where threads are forbidden, as under Node's permission model. */
function startThread(entry: string, task: unknown, state: Int32Array) {
  const { port1: port, port2 } = new MessageChannel();
  const workerData: ThreadData<unknown> = { task, port: port2, state };
  try {
    // The process's own options and preloads may be anybody's, as under the API.
    const options = { execArgv: [], env: {}, workerData, transferList: [port2] };
    const worker = new Worker(entry, options);
    worker.on('error', () => {}); // the caller notices the missing result
    worker.unref();
    return [{ worker, port }];
  } catch {
    port.close();
    return [];
  }
}

/** In a thread: waits until the caller is near enough, then posts what `make` returns. */
export function post<Result>(
  { port, state }: ThreadData<unknown>,
  index: number,
  make: () => Result,
  moved: (result: Result) => ArrayBuffer[] = () => [],
): void {
  // The caller ends this wait, at the latest by ending the thread.
  for (let taken = 0; index >= taken + maxAhead; taken = Atomics.load(state, cells.taken)) {
    Atomics.wait(state, cells.taken, taken);
  }
  const result = make();
  port.postMessage({ index, result }, moved(result));
  Atomics.add(state, cells.posted, 1);
  Atomics.notify(state, cells.posted);
}

/** In a thread: does jobs that nobody has claimed yet. A job that throws is left to the caller. */
export function serveJobs<Result>(
  data: ThreadData<unknown>,
  count: number,
  run: (index: number) => Result,
  moved: (result: Result) => ArrayBuffer[] = () => [],
): void {
  const claim = () => Atomics.add(data.state, cells.claimed, 1);
  for (let index = claim(); index < count; index = claim()) {
    const attempt = () => {
      try {
        return run(index);
      } catch {
        return null;
      }
    };
    post(data, index, attempt, (result) => (result === null ? [] : moved(result)));
  }
}

/**
 * The results of the jobs that `serveJobs` does, in order. The caller works too instead of waiting,
 * and does again what a thread did not deliver, so the results are the same with no thread at all.
 */
export function* resultsOf<Result>(
  threads: Threads<Result | null>,
  count: number,
  run: (index: number) => Result,
): Generator<Result> {
  const own = new Map<number, Result>();
  for (let index = 0; index < count; index++) {
    while (!own.has(index)) {
      const posted = threads.poll(index);
      const claimed = posted ? null : threads.claim(count);
      if (claimed !== null) own.set(claimed, run(claimed));
      else if (posted || !threads.wait()) own.set(index, posted?.result ?? run(index));
    }
    const result = own.get(index) as Result;
    own.delete(index);
    threads.took(index);
    yield result;
  }
}
