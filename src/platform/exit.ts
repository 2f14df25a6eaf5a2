import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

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
