import { printable } from '../model/text/printable.ts';
import { resultLines } from '../report/result-text.ts';
import { summaryLines } from '../report/summary-text.ts';
import { type Line, laidOut, resultColumns } from '../report/text/terminal-lines.ts';
import { paint } from './colour.ts';

/** Prints on standard output, in colour where that is wanted. */
export function printLines(lines: readonly Line[]): void {
  const { stdout } = process;
  const layout = process.env.GITHUB_ACTIONS === 'true' ? 'unwrapped' : 'wrapped';
  const painted = laidOut(lines, layout, stdout.columns || resultColumns).map((line) =>
    typeof line === 'string'
      ? printable(line)
      : `${paint(stdout, line.tone, printable(line.mark))}${printable(line.rest)}`,
  );
  stdout.write(`${painted.join('\n')}\n`);
}

/** Prints the result of a run, or with `verbose` its whole summary. */
export function printSummary(verbose: boolean, ...args: Parameters<typeof resultLines>): void {
  printLines((verbose ? summaryLines : resultLines)(...args));
}
