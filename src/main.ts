/** The Action's main step: runs the step, then ends the process. */

import { mainStep } from './action/main-step.ts';
import { InterruptedError } from './model/errors.ts';
import { exitProcess } from './platform/exit.ts';
import { printError, withOutlet } from './platform/outlet.ts';
import { healWhenUnexpected, outliveOutput } from './platform/unexpected.ts';
import { filterOf } from './redact/filter.ts';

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
    printError(error);
    return 1;
  }
}

// A socket that a library left open must not keep the job waiting; everything of ours is closed by
// now.
void withOutlet(filterOf, runStep).then(exitProcess);
