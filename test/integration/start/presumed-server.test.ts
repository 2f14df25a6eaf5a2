import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openWorkspace, readReport, runTool } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

test("a script in the server's image is left out with a note", { tags: 'nightly' }, async () => {
  using workspace = openWorkspace();
  const { stdout, stderr } = await runTool(workspace, [
    ...'run --provider embedded --failovers 1 --rate 60'.split(' '),
    ...['--manifests', join(root, 'test/fixtures/presumed-server.yaml')],
    ...['--report-dir', workspace.reportDir],
  ]);
  const { report } = readReport(workspace.reportDir);
  expect(report.verdict, stdout + stderr).toBe('pass');
  expect(report.environment.fidelity).toContainEqual(
    expect.stringContaining('not tested as a Redis server: Deployment/agent,'),
  );
});
