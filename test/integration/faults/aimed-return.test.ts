import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';

/** redis-0 always starts as the master, and has its data. Sentinels notice its return at once. */
const podZero = readFileSync(join(import.meta.dirname, '../../fixtures/pod-zero.yaml'), 'utf8');

async function defaultRun(manifests: string) {
  using workspace = openWorkspace();
  const file = join(workspace.dir, 'redis.yaml');
  writeFileSync(file, manifests);
  const flags = ['--provider', 'embedded', '--rate', '60', '--client', 'none'];
  await runForVerdict(workspace, ['run', '--manifests', file, ...flags]);
  return readReport(workspace.reportDir).report;
}

test('a default run never gives a plain pass to a pod 0 that returns as the master', async () => {
  const report = await defaultRun(podZero);
  const attempts = report.faults.filter(({ id }) => id.startsWith('f1'));
  expect(attempts[0]).toMatchObject({
    target: { pod: 'redis-0' },
    return: { planned: 'during-election', asMaster: true },
  });
  const lost = report.checks.find(({ id }) => id === 'counter-continuity');
  // A stalled host can make the server miss the election, which the result must then say.
  const isHit = attempts.some((one) => one.target.pod === 'redis-0' && one.return.aim === 'hit');
  if (isHit && lost.verdict === 'fail') expect(lost.cause.id).toBe('returned-during-election');
  else expect(attempts.some((one) => one.return.isRaceOpen) || attempts.length === 3).toBe(true);
});
