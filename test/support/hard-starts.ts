import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { finding, openWorkspace, readReport, runTool } from './run-tool.ts';
import { root } from './tool-program.ts';

/** Each hard start with a healthy set-up, and the edit after which a Sentinel stays with the old master. */
export const hardStarts = [
  {
    row: 'start-without-dns',
    file: 'manifests/sentinel.yaml',
    defect: [/^ +await_dns\n/gm, ''],
  },
  {
    row: 'all-sentinels-delete',
    file: 'test/fixtures/sentinel-pods.yaml',
    defect: [/^ +master=\n/m, '    master=kv-0.$domain\n'],
  },
];

/** Runs one row of the suite with its defect or without. */
export async function expectHardStart(
  { row, file, defect: [line, replacement] },
  isBroken: boolean,
  providerFlags: readonly string[],
  run = runTool,
): Promise<void> {
  using workspace = openWorkspace();
  const text = readFileSync(join(root, file), 'utf8');
  const manifests = join(workspace.dir, 'redis.yaml');
  writeFileSync(manifests, isBroken ? text.replace(line, () => replacement) : text);
  const { exitCode, stdout, stderr } = await run(workspace, [
    ...['suite', ...providerFlags, '--manifests', manifests, '--only-redis', '--only', row],
    ...['--rate', '60', '--client', 'none', ...(isBroken ? ['--green-within', '30s'] : [])],
  ]);
  expect(exitCode, stderr + stdout).toBe(isBroken ? 1 : 0);
  const { report } = readReport(join(workspace.reportDir, row));
  expect(report.faults.at(-1)?.name).toBe(row);
  const failed = report.checks.filter(({ verdict }) => verdict === 'fail');
  if (isBroken)
    expect(failed).toContainEqual(
      expect.objectContaining({
        id: 'sentinels-agree',
        cause: expect.objectContaining({ id: 'sentinel-names-replica' }),
      }),
    );
  if (row === 'start-without-dns')
    expect(finding(report, 'fault-landed').observed).toMatch(
      /12 of 12 test lookups from the new redis-0 failed at once, after [1-9]/,
    );
}
