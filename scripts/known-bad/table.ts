import { failedChecks } from './expectations.ts';
import type { Row } from './run.ts';

/** The results as a Markdown table. */
export function rowTable(rows: readonly Row[]): string {
  const lines = rows.map(({ entry, bad, control, mismatches }) => {
    const cells = [
      entry.name,
      entry.failingCheck,
      failedChecks(bad.report).join(' ') || '–',
      bad.report?.verdict ?? 'no report',
      bad.seconds.toFixed(0),
      `${control.report?.verdict ?? 'no report'} (${entry.control})`,
      mismatches.length === 0 ? 'yes' : 'NO',
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return [
    '| set-up | must fail | failed | verdict | seconds | control | as expected |',
    '|---|---|---|---|---|---|---|',
    ...lines,
  ].join('\n');
}
