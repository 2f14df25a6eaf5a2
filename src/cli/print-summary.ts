import type { SuiteReport } from '../model/suite.ts';
import { printable } from '../model/text/printable.ts';
import { suiteLines } from '../report/suite/suite-table.ts';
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

/** A suite's verdict in colour, and its table. */
export function printSuite(report: SuiteReport, reportDir: string): void {
  const [{ mark, tone, rest }, ...lines] = suiteLines(report, reportDir);
  process.stdout.write(
    paint(process.stdout, tone, mark) + printable(`${[rest, ...lines].join('\n')}\n`),
  );
}
