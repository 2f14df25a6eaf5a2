import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

/**
 * Goal: the crash shows what a lone server with snapshots loses, and fails it only if the plan is
 * strict. In a Redis Cluster, it restarts a former replica.
 */

const server = readFileSync(join(root, 'examples/guide/swap/redis.yaml'), 'utf8');

test.for([
  { flags: [], faults: 2, says: /^PASS.*, [\d,]+ writes lost[\s\S]*of\s+any\s+age/m },
  { flags: ['--fault', 'process-kill'], faults: 1, says: /^PASS.*, [\d,]+ writes lost/m },
  { flags: ['--loss', 'strict'], faults: 2, says: /^FAIL .*\(process-kill\)/m },
])('with $flags', { tags: 'nightly' }, async ({ flags, faults, says }) => {
  using workspace = openWorkspace();
  const manifests = join(workspace.dir, 'redis.yaml');
  writeFileSync(manifests, server.replace("'yes', --save, ''", "'no', --save, '300 100'"));
  const { stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--manifests', manifests, '--provider', 'embedded', '--rate', '60', '--crash'],
    ...flags,
  ]);
  expect(stdout, stderr).toMatch(says);
  const { report } = readReport(workspace.reportDir);
  expect(report.faults.filter(({ repeats }) => !repeats)).toHaveLength(faults);
  expect(report.beside).toBeNull();
});

test("a cluster's crash kills the deleted master's successor", { tags: 'nightly' }, async () => {
  using workspace = openWorkspace();
  const args = ['run', '--provider', 'embedded', '--rate', '60', '--crash'];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
  expect(exitCode, stderr + stdout).toBe(0);
  const [deletion, crash] = readReport(workspace.reportDir).report.faults;
  expect(crash).toMatchObject({ name: 'process-kill', target: { shard: deletion.target.shard } });
  expect(crash.target.pod).not.toBe(deletion.target.pod);
});
