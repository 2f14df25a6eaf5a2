import { AsyncLocalStorage } from 'node:async_hooks';
import { fstatSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { InfrastructureError } from '../model/errors.ts';
import { exitProcess } from './exit.ts';
import { printError, printForeign, verbatim } from './outlet.ts';

/** All deadlines for healing are shorter, so after this it will not happen any more. */
const healingTimeoutMs = 180_000;

/**
 * An error that nobody awaits (from a timer or a stream's listener) must not end the process at
 * once and leave a hold or a cluster behind. `end` aborts what is going on, which then heals.
 */
export function healWhenUnexpected(end: (error: InfrastructureError) => void): void {
  const heal = (error: unknown) => {
    process.exitCode = 3;
    printError(error, 'unexpected: ');
    printForeign(frames(error));
    end(new InfrastructureError('the tool itself failed', { cause: error }));
    setTimeout(() => exitProcess(3), healingTimeoutMs).unref();
  };
  // The error may come from outside the command's scope, which knows the secrets.
  process.on('uncaughtException', AsyncLocalStorage.bind(heal));
}

/**
 * Ignores failures to write output, when a full disk or a reader that went away (`| head`) causes
 * them. The run must go on to its end, because it has things to heal.
 * @returns a function that tells why output was lost, other than to a reader that wanted no more;
 * null when none was
 */
export function outliveOutput(): () => Promise<Error | null> {
  let lost: Error | null = null;
  for (const stream of [verbatim.stdout, verbatim.stderr]) {
    // Node's own stream for a file does not notice that the disk took only a part of a chunk.
    if (fstatSync(stream.fd).isFile())
      stream._write = (chunk, _, done) => {
        try {
          writeFileSync(stream.fd, chunk);
          done();
        } catch (error) {
          done(error as Error);
        }
      };
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') lost ??= error;
    });
  }
  // A stream reports its error only after the present task.
  return () => setImmediate().then(() => lost);
}

/** Only the stack frames, for a bug report, because the message may contain text of others. */
function frames(error: unknown): string {
  const lines = ((error instanceof Error && error.stack) || '')
    .split('\n')
    .filter((line) => /^\s+at /.test(line));
  return lines.map((line) => `${line}\n`).join('');
}
