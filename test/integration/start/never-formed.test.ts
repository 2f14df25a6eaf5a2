import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterManifest } from '../../support/broken-cluster.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport, redChecks } from '../../support/run-tool.ts';

/**
 * Goal: pods that their own probe kills before anybody has formed the cluster are the set-up's fault.
 * Method: the shipped manifests with such a probe, on the embedded provider. Other broken set-ups are in the known-bad suite.
 */
test('a liveness kill before the cluster is formed is reported by topology-formed, not as an error', async () => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'cluster.yaml');
  writeFileSync(path, clusterManifest('liveness-elsewhere'));
  const args = ['run', '--provider', 'embedded', '--manifests', path];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
  const { report } = readReport(workspace.reportDir);
  const output = stderr + stdout;
  expect(redChecks(report), output).toEqual(['topology-formed']);
  const formed = finding(report, 'topology-formed');
  // The cluster may form between two kills, and then another wait expires.
  const said = [formed.observed, ...formed.diagnostics.map(({ summary }) => summary)];
  expect(said.join(), output).toContain('exit code 0');
  expect(formed.cause?.id, output).toBe('container-exits-cleanly');
  expect(exitCode, output).toBe(1);
});
