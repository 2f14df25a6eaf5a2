import { expect, test } from 'vitest';
import { clientFiles } from '../../../src/model/event/client.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport, runTool } from '../../support/run-tool.ts';

/** A library's defaults wait on the dead socket, so it fails while Redis and its tuned twin pass. */
test('clients run side by side through a blackhole, behind a password, and each is judged', async () => {
  using workspace = openWorkspace();
  const result = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--topology', 'cluster-auth', '--auth-user', 'app'],
    ...['--node-timeout', '2s', '--rate', '60', '--data', '0', '--fault', 'blackhole'],
    ...['--client', 'ioredis', '--client', 'ioredis:tuned'],
  ]);
  expect(result.exitCode, result.stdout + result.stderr).toBe(1);
  const { report, history, file } = readReport(workspace.reportDir);
  expect(finding(report, 'outage-within-budget').verdict).toBe('pass');
  expect(report.clients).toMatchObject([
    { id: 'ioredis', verdict: 'fail', duplicates: 0 },
    { id: 'ioredis-tuned', verdict: 'pass', duplicates: 0, recovered: true },
  ]);
  expect(history.filter(({ key }) => key.includes('ioredis'))).toEqual([]);
  const keys = file(clientFiles('ioredis-tuned').history).match(/rkc:\w+:ioredis-tuned:\w+/g);
  expect(new Set(keys).size).toBe(3);

  const again = await runTool(workspace, ['check', workspace.reportDir, '--json']);
  expect(JSON.parse(again.stdout).clients).toEqual(report.clients);
});
