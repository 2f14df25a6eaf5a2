import { markdownTable } from '../../src/report/tables/tables.ts';
import { failedChecks } from './expectations.ts';
import type { Row } from './run.ts';

/** The results as a Markdown table. */
export function rowTable(rows: readonly Row[]): string {
  const cells = rows.map(({ entry, bad, control, mismatches }) => [
    entry.name,
    entry.failingCheck,
    failedChecks(bad.report).join(' ') || '–',
    bad.report?.verdict ?? 'no report',
    bad.seconds.toFixed(0),
    `${control.report?.verdict ?? 'no report'} (${entry.control})`,
    mismatches.length === 0 ? 'yes' : 'NO',
  ]);
  const heads = ['set-up', 'must fail', 'failed', 'verdict', 'seconds', 'control', 'as expected'];
  return markdownTable(heads, cells).join('\n');
}
