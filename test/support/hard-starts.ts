import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { finding, openWorkspace, readReport, runTool } from './run-tool.ts';
import { root } from './tool-program.ts';

/** Each hard start with the line whose loss it exposes, and the check and cause of that failure. */
export const hardStarts = [
  {
    row: 'start-without-dns',
    defect: [/^ +while getent .*\n/m, ''],
    check: 'single-master',
    cause: 'old-master-not-demoted',
  },
  {
    row: 'all-sentinels-delete',
    defect: [/^ +master=\n/m, '    master=kv-0.$domain\n'],
    check: 'sentinels-agree',
    cause: 'sentinel-names-replica',
  },
];

/** Runs one row of the suite on sentinel-pods.yaml, with its defect or without. */
export async function expectHardStart(
  { row, defect: [line, replacement], check, cause },
  isBroken: boolean,
  providerFlags: readonly string[],
  run = runTool,
): Promise<void> {
  using workspace = openWorkspace();
  const text = readFileSync(join(root, 'test/fixtures/sentinel-pods.yaml'), 'utf8');
  const manifests = join(workspace.dir, 'redis.yaml');
  writeFileSync(manifests, isBroken ? text.replace(line, () => replacement) : text);
  const { exitCode, stdout, stderr } = await run(workspace, [
    ...['suite', ...providerFlags, '--manifests', manifests, '--only', row],
    ...['--rate', '60', '--client', 'none', ...(isBroken ? ['--green-within', '30s'] : [])],
  ]);
  expect(exitCode, stderr + stdout).toBe(isBroken ? 1 : 0);
  const { report } = readReport(join(workspace.reportDir, row));
  expect(report.faults.at(-1)?.name).toBe(row);
  const failed = report.checks.filter(({ verdict }) => verdict === 'fail');
  if (isBroken)
    expect(failed).toContainEqual(
      expect.objectContaining({ id: check, cause: expect.objectContaining({ id: cause }) }),
    );
  if (row === 'start-without-dns')
    expect(finding(report, 'fault-landed').observed).toMatch(
      /12 of 12 test lookups from the new kv-0 failed at once, after [1-9]/,
    );
}
