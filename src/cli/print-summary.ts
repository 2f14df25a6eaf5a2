import { printable, printableJson } from '../model/text/printable.ts';
import { shownIn, verbatim } from '../platform/outlet.ts';
import { resultLines } from '../report/result-text.ts';
import { summaryLines } from '../report/summary-text.ts';
import { type Line, laidOut, resultColumns } from '../report/text/terminal-lines.ts';
import { paint } from './colour.ts';

/** Prints a command's result without its secrets: as JSON, or else as `format` words it. */
export function printResult<Result>(
  result: Result,
  json: boolean,
  format: (result: Result) => string | readonly Line[],
): void {
  const safe = shownIn(result);
  if (json) return void verbatim.stdout.write(printableJson(safe));
  const text = format(safe);
  verbatim.stdout.write(typeof text === 'string' ? printable(text) : paintedText(text));
}

/** In colour where that is wanted. */
function paintedText(lines: readonly Line[]): string {
  const { stdout } = verbatim;
  const layout = process.env.GITHUB_ACTIONS === 'true' ? 'unwrapped' : 'wrapped';
  const painted = laidOut(lines, layout, stdout.columns || resultColumns).map((line) =>
    typeof line === 'string'
      ? printable(line)
      : `${paint(stdout, line.tone, printable(line.mark))}${printable(line.rest)}`,
  );
  return `${painted.join('\n')}\n`;
}

/** The result of a run, or with `verbose` its whole summary. */
export function runLines(
  verbose: boolean,
  ...args: Parameters<typeof resultLines>
): readonly Line[] {
  return (verbose ? summaryLines : resultLines)(...args);
}
