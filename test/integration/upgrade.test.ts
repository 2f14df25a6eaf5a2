import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport, redChecks } from '../support/run-tool.ts';

test('switching appendonly on in a rollout loses the data', async () => {
  using workspace = openWorkspace();
  const before = join(import.meta.dirname, '../fixtures/upgrade/standalone.yaml');
  const next = join(workspace.dir, 'next.yaml');
  writeFileSync(next, readFileSync(before, 'utf8').replace('appendonly no', 'appendonly yes'));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '60', '--fault', 'upgrade'],
    ...['--manifests', before, '--to-manifests', next],
  ]);
  const output = stderr + stdout;
  expect(exitCode, output).toBe(1);
  expect(redChecks(readReport(workspace.reportDir).report).join(), output).toContain('data-kept');
  expect(output).toContain('whose pod template did not change');
});
