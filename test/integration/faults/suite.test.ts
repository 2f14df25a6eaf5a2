import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SuiteReport } from '../../../src/model/suite.ts';
import { findJournals } from '../../../src/run/undo/journal.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, readReport, runTool } from '../../support/run-tool.ts';

/**
 * Goal: a row that destroys the data does not affect the next, and each row agrees with its report.
 * Method: one server without persistence, which returns empty from a delete and survives a stall.
 */
const manifests = join(
  import.meta.dirname,
  '..',
  '../../manifests/known-bad/standalone-no-persistence.yaml',
);

test.concurrent('a failed row is followed by a passed one on a new deployment', async () => {
  using workspace = openWorkspace();
  using _slot = await takeRunSlot('many');
  const { exitCode, stdout, stderr } = await runTool(workspace, [
    ...['suite', '--provider', 'embedded', '--manifests', manifests, '--rate', '40'],
    ...['--only', 'plain-delete,stall'],
  ]);
  expect(exitCode, stderr + stdout).toBe(1);
  const file = (name: string) => readFileSync(join(workspace.reportDir, name), 'utf8');
  const { rows } = JSON.parse(file('suite.json')) as SuiteReport;
  expect(
    rows.map(({ id, outcome }) => `${id} ${outcome}`),
    stdout,
  ).toEqual(['plain-delete fail', 'stall pass']);
  for (const { id, outcome, figures } of rows.filter(({ report }) => report !== null)) {
    const { verdict, operations } = readReport(join(workspace.reportDir, id)).report;
    expect(outcome).toBe(verdict);
    expect(figures).toMatchObject({ lost: operations.lost, outageMs: operations.longestOutageMs });
    expect(file('report.html')).toContain(`href="${id}/report.html"`);
  }
  expect(findJournals(join(workspace.dir, 'state/redis-k8s-chaos/journal'))).toEqual([]);
});
