import { expect, test } from 'vitest';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { checked, storedRun } from '../checker/stored/stored-run.ts';

test('a handover is named as one, and a failover is not', () => {
  const report = checked(storedRun('sentinel'));
  expect(JSON.stringify(report)).not.toContain('handover');
  expect(summaryMarkdown(report)).toContain('Predicted promotion');

  const faults = report.faults.map((fault) => ({ ...fault, handover: true }));
  const summary = summaryMarkdown({ ...report, faults });
  expect(summary).toContain('a planned handover each time, so failure detection was not tested');
  expect(summary).toContain('| planned handover |');
  expect(summary).not.toContain('Predicted promotion');
});
