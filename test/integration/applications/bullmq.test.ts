import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport } from '../../support/run-tool.ts';

test('BullMQ workers resume after a failover and process every acknowledged job', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--workload', 'bullmq', '--rate', '20', '--data', '0'],
    // The test is not about how soon the library reconnects.
    ...['--node-timeout', '2s', '--away', '1s', '--outage-budget', '30s'],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  const { report, history } = readReport(workspace.reportDir);
  expect(report.faults.map(({ mode }) => mode)).toEqual(['promoted']);
  expect(finding(report, 'consumers-resume').verdict).toBe('pass');
  expect(finding(report, 'jobs-processed').verdict).toBe('pass');
  const promotedUs = (report.faults[0]?.timeline.promotedMs ?? Number.NaN) * 1000;
  const later = history.filter(({ outcome, startUs }) => outcome === 'ok' && startUs > promotedUs);
  expect(new Set(later.map(({ key }) => key)).size).toBe(3);
  expect(report.operations.jobs?.unprocessed).toBe(0);
  expect(report.operations.jobs?.processed).toBeGreaterThanOrEqual(later.length);
});
