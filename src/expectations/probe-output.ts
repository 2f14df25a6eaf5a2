/** Reads what a failed try of a probe printed. */
import { mayExplainFailure, quotedReply } from './workloads/redis-error.ts';

const stackFrame = /^\s+(at|File|from) /;
/** An error with its message, as opposed to a line of source code that names one. */
const raisedError = /(error|exception)( \[\w+\])?: |\([\w:]+Error\)$|^(panic|fatal): /i;
/** Output of so few lines has no room for a traceback, and is shown whole. */
const fewLines = 3;

/**
 * The line of a command's output that says what went wrong, since a test runner ends with its
 * totals. It is the whole output when that is short, or when no line stands out.
 */
export function decisiveLine(output: string): string {
  const all = output.split('\n').filter((line) => line.trim() !== '');
  if (all.length <= fewLines) return output;
  const lines = all.filter((line) => !stackFrame.test(line));
  const errors = lines.filter((line) => raisedError.test(line));
  const candidates = errors.length > 0 ? errors : lines;
  return (
    candidates.findLast((line) => quotedReply(line) !== null) ??
    candidates.findLast(mayExplainFailure) ??
    errors.at(-1) ??
    output
  );
}

/** Where in the report folder the output of a probe's failed tries is. */
export function probeLogFile(name: string): string {
  return `logs/${name}.probe.log`;
}
