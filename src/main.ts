/** The Action's main step: runs the step, then ends the process. */

import { mainStep } from './action/main-step.ts';
import { describeError, InterruptedError } from './model/errors.ts';
import { printable } from './model/text/printable.ts';
import { exitProcess } from './platform/exit.ts';
import { healWhenUnexpected, outliveOutput } from './platform/unexpected.ts';

async function runStep(): Promise<number> {
  // A cancelled job gets SIGINT, SIGTERM 7.5 s later, and 2.5 s after that the whole process tree
  // is killed. The first signal starts healing and cleaning up; `post` finishes what is then still
  // in the journal.
  const abort = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => abort.abort(new InterruptedError(`stopped by ${signal}`)));
  }
  healWhenUnexpected((error) => abort.abort(error));
  outliveOutput();
  try {
    return (await mainStep(abort.signal)) === 'success' ? 0 : 1;
  } catch (error) {
    process.stderr.write(`redis-k8s-chaos: ${printable(describeError(error))}\n`);
    return 1;
  }
}

// A socket that a library left open must not keep the job waiting; everything of ours is closed by
// now.
void runStep().then(exitProcess);
