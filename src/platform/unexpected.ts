import { describeError, InfrastructureError } from '../model/errors.ts';
import { printable } from '../model/text/printable.ts';
import { exitProcess } from './exit.ts';

/** All deadlines for healing are shorter, so after this it will not happen any more. */
const healingTimeoutMs = 180_000;

/**
 * An error that nobody awaits (from a timer or a stream's listener) must not end the process at
 * once and leave a hold or a cluster behind. `end` aborts what is going on, which then heals.
 */
export function healWhenUnexpected(end: (error: InfrastructureError) => void): void {
  process.on('uncaughtException', (error) => {
    process.exitCode = 3;
    process.stderr.write(
      `redis-k8s-chaos: unexpected: ${printable(describeError(error))}\n${frames(error)}`,
    );
    end(new InfrastructureError('the tool itself failed', { cause: error }));
    setTimeout(() => exitProcess(3), healingTimeoutMs).unref();
  });
}

/**
 * Ignores failures to write output, when a full disk or a reader that went away (`| head`) causes
 * them. The run must go on to its end, because it has things to heal.
 * @returns a function that tells what output was lost, other than to a reader that wanted no more;
 * null when none was
 */
export function outliveOutput(): () => Error | null {
  let lost: Error | null = null;
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') lost ??= error;
    });
  }
  return () => lost;
}

/** Only the stack frames, for a bug report, because the message may contain text of others. */
function frames(error: Error): string {
  const lines = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  return lines.map((line) => `${line}\n`).join('');
}
