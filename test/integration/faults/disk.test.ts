import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isRootless } from '../../../src/provider/embedded/namespaces.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';

const shipped = readFileSync(
  join(import.meta.dirname, '../../../manifests/standalone.yaml'),
  'utf8',
);

/** The report of a run on these manifests, which must pass. */
async function passing(manifests: string, ...flags: string[]) {
  using workspace = openWorkspace();
  const file = join(workspace.dir, 'redis.yaml');
  writeFileSync(file, manifests);
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '40', '--data', '1Mi', '--failovers', '1'],
    ...['--manifests', file, ...flags],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  return { report: readReport(workspace.reportDir).report, output: stderr + stdout };
}

describe.concurrent('a single server', { tags: 'nightly' }, () => {
  test('is restarted after a full disk, although its start script outlives it', async () => {
    const wrapped = shipped
      .replace(
        'args: [redis-server, /conf/redis.conf]',
        'command: [sh, -c, "redis-server /conf/redis.conf --appendfsync everysec; sleep infinity"]',
      )
      .replace(/^ {10}livenessProbe:\n( {12}.*\n)+/m, '');
    const { report, output } = await passing(wrapped, '--fault', 'disk-full');
    expect(output).toContain('to see that its files load');
    expect(report.operations.lost).toBe(0);
  });

  test.skipIf(isRootless())('loses nothing in a power loss with appendfsync always', async () => {
    const { report } = await passing(shipped, '--fault', 'power-loss');
    expect(report.faults.map(({ rpo }) => rpo)).toMatchObject([{ lost: 0, promisedMs: 0 }]);
  });
});
