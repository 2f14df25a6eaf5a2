import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { expectHardStart, hardStarts } from '../../support/hard-starts.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

const onEmbedded = ['--provider', 'embedded'];

describe.concurrent.each(hardStarts)('$row', (one) => {
  test('fails a start script that cannot meet it', () =>
    expectHardStart(one, true, onEmbedded, runForVerdict));

  test('passes the control', { tags: 'nightly' }, () =>
    expectHardStart(one, false, onEmbedded, runForVerdict),
  );
});

test.concurrent('a default run deletes one Sentinel that has a pod of its own', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const manifests = join(root, 'test/fixtures/sentinel-pods.yaml');
  const args = ['run', ...onEmbedded, '--manifests', manifests, '--rate', '60'];
  const { exitCode, stdout } = await runForVerdict({ ...workspace, withDefaultClient: true }, args);
  expect(exitCode, stdout).toBe(0);
  const names = readReport(workspace.reportDir).report.faults.map(({ name }) => name);
  expect(names.slice(-2)).toEqual(['sentinel-delete', 'process-kill']);
});

test.concurrent.each([
  'sentinel',
  'sentinel-claims',
  'sentinel-handover',
  'cluster-dns',
  'cluster-handover',
])('%s survives a start without DNS', { tags: 'nightly' }, async (topology) => {
  using workspace = openWorkspace();
  const { exitCode, stdout } = await runForVerdict(workspace, [
    ...['run', ...onEmbedded, '--topology', topology, '--rate', '60'],
    ...['--fault', 'start-without-dns', '--failovers', '1'],
  ]);
  expect(exitCode, stdout).toBe(0);
  const { faults } = readReport(workspace.reportDir).report;
  expect(faults.map(({ isRaceOpen }) => isRaceOpen)).toEqual([undefined]);
});
