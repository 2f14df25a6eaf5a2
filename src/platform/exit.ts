import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { verbatim } from './outlet.ts';

/**
 * Ends the process with this code for certain. On exit Node waits for V8's worker threads. If one
 * of them compiles in the background and finds the heap at its limit, it waits for the main thread
 * to collect garbage, which never happens: both wait for ever (github.com/nodejs/node/issues/54918;
 * seen on Node 24 in 3 of 100 runs of `check`). So this starts no new compile job, and a garbage
 * collection first makes room for those that are running.
 */
export function exitProcess(code: number): never {
  setFlagsFromString('--no-sparkplug');
  setFlagsFromString('--no-maglev');
  setFlagsFromString('--no-turbofan');
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  process.exit(code);
}

/**
 * Waits until the reader of standard output has taken all of it. Writes to a pipe are asynchronous, so
 * an exit would cut off what exceeds the pipe's 64 KiB. `signal` ends the wait.
 */
export async function flushOutput(signal: AbortSignal): Promise<void> {
  if (verbatim.stdout.writableLength === 0) return;
  await new Promise<unknown>((resolve) => {
    verbatim.stdout.write('', resolve);
    signal.addEventListener('abort', resolve);
    // Long enough for a person with a pager; after an interrupt nobody wants to wait.
    setTimeout(resolve, signal.aborted ? 2000 : 600_000);
  });
}
