import { join } from 'node:path';
import { expect } from 'vitest';
import { finding, openWorkspace, readReport, runTool } from './run-tool.ts';
import { root } from './tool-program.ts';

/** An init container that cannot run twice fails the suite's reboot, with its complaint. */
export async function expectFailedReboot(...providerFlags: string[]): Promise<void> {
  using workspace = openWorkspace();
  const { exitCode, stdout, stderr } = await runTool(workspace, [
    ...['suite', ...providerFlags, '--manifests', join(root, 'test/fixtures/init-runs-once.yaml')],
    ...['--only', 'all-reboot', '--claims', 'all', '--rate', '60', '--client', 'none'],
  ]);
  expect(exitCode, stderr + stdout).toBe(1);
  const { report } = readReport(join(workspace.reportDir, 'all-reboot'));
  expect(JSON.stringify(finding(report, 'topology-converged').diagnostics)).toContain(
    'File exists',
  );
}
