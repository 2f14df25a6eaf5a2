import { printable } from '../model/printable.ts';
import { summaryLines } from '../report/summary-text.ts';
import { paint } from './colour.ts';

/** Prints the summary of a run on standard output, in colour where that is wanted. */
export function printSummary(...args: Parameters<typeof summaryLines>): void {
  const { stdout } = process;
  const lines = summaryLines(...args).map((line) =>
    typeof line === 'string'
      ? printable(line)
      : `${paint(stdout, line.tone, printable(line.mark))}${printable(line.rest)}`,
  );
  stdout.write(`${lines.join('\n')}\n`);
}
