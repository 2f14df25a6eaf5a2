import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport, redChecks } from '../../support/run-tool.ts';

/**
 * Goal: a set-up whose pods an operator makes is found, hit and judged by who its servers are, not by what they are
 * called. Method: an operator of the tests' own, which makes another node under another name for each pod it loses;
 * its master goes while it is away.
 */
const root = join(import.meta.dirname, '..', '..', '..');
const plan = readFileSync(join(root, 'test/fixtures/operators/cluster-plan.yaml'), 'utf8');

test('a cluster that an operator makes outlives its master while the operator is away', async () => {
  using workspace = openWorkspace();
  const fault = ['--fault', 'operator-away', '--away', '1s', '--rate', '40'];
  // its paths are as from the repository's folder
  writeFileSync(join(workspace.dir, 'plan.yaml'), plan.replaceAll('test/', `${root}/test/`));
  const args = ['run', 'plan.yaml', '--provider', 'embedded', ...fault];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report), stderr + stdout).toEqual([]);
  expect(exitCode, stderr + stdout).toBe(0);
  expect(report.faults.map(({ mode }) => mode)).toEqual(['promoted']);
  expect(finding(report, 'fault-landed').observed).toContain('held');
  expect(finding(report, 'identity-kept')).toMatchObject({
    note: expect.stringMatching(/is a new node that RedisCluster cache created to replace cache-/),
  });
});
