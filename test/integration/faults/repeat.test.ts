import type { ChildProcess } from 'node:child_process';
import { expect, test } from 'vitest';
import { starvation } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport, redChecks, runTool } from '../../support/run-tool.ts';

const budgetMs = 10_000;
/** The stall outlasts the budget, so the run cannot tell whether the outage stayed within it. */
const stallMs = budgetMs + 3000;

function stallAtFirstFault(child: ChildProcess): void {
  let progress = '';
  child.stderr?.on('data', function watch(text: string) {
    progress += text;
    if (!/master-delete: redis-cluster-\d/.test(progress)) return;
    child.stderr?.off('data', watch);
    child.kill('SIGSTOP');
    setTimeout(() => child.kill('SIGCONT'), stallMs);
  });
}

test('a fault that a stall left undecided is repeated by default, and the repeat decides', async () => {
  using workspace = openWorkspace();
  const args = [
    ...['run', '--provider', 'embedded', '--rate', '40', '--node-timeout', '2s', '--away', '1s'],
    ...['--outage-budget', `${budgetMs}ms`],
  ];
  // runForVerdict would switch repeats off.
  const { exitCode, stdout, stderr } = await runTool(workspace, args, 'many', stallAtFirstFault);
  const output = stderr + stdout;
  const { report, events } = readReport(workspace.reportDir);
  expect(redChecks(report), output).toEqual([]);
  expect(report.faults.map(({ id }) => id).slice(0, 2), output).toEqual(['f1', 'f1.2']);

  // A busy machine may leave the repeats undecided too.
  const lastAttempt = events.slice(events.findLastIndex(({ kind }) => kind === 'repeat'));
  if (exitCode === 2 && starvation(lastAttempt) !== null) return;
  expect(exitCode, output).toBe(0);
  expect(report.superseded?.map(({ faultId }) => faultId)).toContain('f1');
});
