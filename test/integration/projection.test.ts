import { expect, test } from 'vitest';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../support/run-tool.ts';

test('--project-to measures a save, a load and a full sync of real servers', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--topology', 'sentinel-claims', '--failovers', '1'],
    ...['--rate', '40', '--node-timeout', '2s', '--data', '24Mi', '--data-churn', '200'],
    ...['--project-to', '20Gi'],
  ]);
  const output = stderr + stdout;
  expect(exitCode, output).toBe(0);
  const { projection, warnings = [], untested } = readReport(workspace.reportDir).report;
  const measured = { projectedMs: expect.any(Number) };
  expect(projection, output).toMatchObject({ save: measured, load: measured, fullSync: measured });
  expect(output).toContain('to 20 GiB');
  expect(warnings.map(({ id }) => id)).not.toContain('replica-differs');
  expect(untested).toBeUndefined();
});
